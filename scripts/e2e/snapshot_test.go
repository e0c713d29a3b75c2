package e2e

import "testing"

const (
	snapshotButton  = "welcome-screen [data-step=snapshot]"
	snapshotOffered = `document.querySelector("` + snapshotButton + `").hasAttribute("data-suggested")`
)

func TestThreeButtonsCauseASnapshotInstall(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?welcome", "touch", 360, 740)
	v.waitForSentence("The leader copies y = 7 to the others")
	v.act(`{type: "speed", factor: 0.25}`)
	v.waitForSentence("Try to break it.")
	v.is("no snapshot is offered while all servers run", "!"+snapshotOffered)

	v.use(killButton)
	v.waitFor("a snapshot is offered", snapshotOffered)
	v.waitForSentence("The others have elected")
	v.fitsEverywhere("snapshot-offered")
	v.use(snapshotButton)
	v.waitForSentence("Now restart")
	v.waitFor("the leader has compacted its log", "!"+snapshotOffered)
	v.use(restartButton)
	v.waitForSentence("has installed the leader's snapshot")

	v.use("page-header [data-part=explore]")
	v.act(`{type: "propose", key: "z", value: "1"}`)
	v.waitFor("the write is applied", `raftarium.state().nodes.every(n => n.lastApplied > n.snapshotIndex)`)
	v.use("action-bar [data-step=snapshot]")
	v.waitFor("the snapshots cover it", `raftarium.state().nodes.every(n => n.lastApplied === n.snapshotIndex)`)
	v.quiet()
}
