//go:build unix

package e2e

// This file tests a page that stays open while 'raftarium run' is stopped and started again.

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/apitest"
	"github.com/raftarium/raftarium/internal/testenv/ports"
)

// restartable is a 'raftarium run' that can be started again at the same address.
type restartable struct {
	*aquarium
	t       *testing.T
	address string
	data    string
}

func startRestartable(t *testing.T, args ...string) *restartable {
	beside(t)
	r := &restartable{t: t, address: ports.MustReserve(t, 1)[0], data: filepath.Join(t.TempDir(), "data")}
	r.start(args...)
	t.Cleanup(func() {
		_ = r.cmd.Process.Signal(syscall.SIGCONT) // it may have exited already
		if err := r.end(); err != nil {
			t.Error(err)
		}
	})
	return r
}

func (r *restartable) start(args ...string) {
	r.t.Helper()
	// After SIGKILL, the old servers hold their directories until they have noticed it.
	poll(r.t, "raftarium run starts", func() bool {
		a, err := begin(program, r.data, append([]string{"--listen", r.address}, args...)...)
		if err == nil {
			r.aquarium = a
		}
		return err == nil
	})
}

func (r *restartable) signal(s syscall.Signal) {
	r.t.Helper()
	if err := r.cmd.Process.Signal(s); err != nil {
		r.t.Fatal(err)
	}
}

func (r *restartable) stop(s syscall.Signal) {
	r.t.Helper()
	r.signal(s)
	_ = r.cmd.Wait() // the exit status after a signal does not matter
}

// writes waits until a write from the page is confirmed.
func (b *browser) writes(key string) {
	b.t.Helper()
	accepted := 0
	b.eventually("the write of "+key+" is confirmed", func() bool {
		shown := eval[int](b, `raftarium.state().receipts.filter(r => r.key === %q).length`, key)
		status := b.receiptOf(key)
		pending := shown < accepted || status == "waiting"
		if pending || status == "confirmed" {
			return !pending
		}
		if hasLeader(b.state()) && b.ask(fmt.Sprintf(`{type: "propose", key: %q, value: "1"}`, key)) == "" {
			accepted++
		}
		return false
	})
}

// receiptOf returns the status of the newest request for a key, or "".
func (b *browser) receiptOf(key string) string {
	b.t.Helper()
	return eval[string](b, `raftarium.state().receipts.findLast(r => r.key === %q)?.status ?? ""`, key)
}

// expectedOutage discards the console's complaints about failed connections, and reports any other.
func (b *browser) expectedOutage() {
	b.t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, problem := range b.problems {
		if !strings.HasPrefix(problem, "log: ") {
			b.t.Errorf("the console said %s", problem)
		}
	}
	b.problems = nil
}

// The texts that acknowledge an action are loaded at the first action.
func TestTheFirstActionAfterRunHasStoppedThrowsNoException(t *testing.T) {
	r := startRestartable(t, "--nodes", "1")
	b := open(t, r.url+"/?nodes=3", 1366, 625)
	b.until("there is a leader", hasLeader)
	r.stop(syscall.SIGINT)
	b.act(`{type: "propose", key: "x", value: "1"}`)
	b.until("the write is confirmed", func(state) bool { return b.receiptOf("x") == "confirmed" })
	b.expectedOutage()
}

func TestAnOpenPageFollowsRestartsOfRun(t *testing.T) {
	r := startRestartable(t)
	b := open(t, r.url+"/?attach=ws://"+r.address, 1366, 625)
	b.until("there is a leader", hasLeader)
	b.writes("first")

	r.signal(syscall.SIGSTOP)
	b.waitForText("alert-banner", "No connection to "+r.address)
	if got := eval[string](b, `new URLSearchParams(location.search).get("attach")`); got != "ws://"+r.address {
		t.Errorf("the page's address names %s", got)
	}
	r.signal(syscall.SIGCONT)
	b.writes("thawed")

	// Without a majority, a write is still waiting when run is killed.
	leader, _ := b.until("there is a leader", hasLeader).leader()
	b.act(fmt.Sprintf(`{type: "pause", node: %d}`, leader))
	b.act(fmt.Sprintf(`{type: "propose", key: "flying", value: "1", node: %d}`, leader))
	b.eventually("the write has a receipt", func() bool { return b.receiptOf("flying") != "" })
	r.stop(syscall.SIGKILL)
	b.waitForText("alert-banner", "If you have stopped raftarium run, start it again.")
	b.eventually("its outcome is unknown", func() bool { return b.receiptOf("flying") == "unknown" })

	r.start()
	b.writes("restarted")
	if got := b.receiptOf("first"); got != "confirmed" {
		t.Errorf("the same cluster is back, and its first write is %q", got)
	}

	r.stop(syscall.SIGINT)
	if err := os.RemoveAll(r.data); err != nil {
		t.Fatal(err)
	}
	r.start("--nodes", "1", "--store", "memory")
	b.waitForText("alert-banner", "The page shows it with a new history.")
	b.writes("new")
	if n := eval[int](b, `raftarium.state().nodes.length`); n != 1 || b.receiptOf("first") != "" {
		t.Errorf("%d servers are shown, and the old cluster's write is %q", n, b.receiptOf("first"))
	}
	b.click("alert-banner button")
	b.waitFor("the notice is closed", `document.querySelector("alert-banner").hidden`)
	b.expectedOutage()
}

func TestTheFirstScreenLeadsOutOfADeadEnd(t *testing.T) {
	r := startRestartable(t, "--store", "memory")
	v := newVisitor(t, r.url+"/?live", "mouse", 1366, 625)
	v.waitForSentence("Nothing here is simulated")
	v.act(`{type: "kill", node: 1}`)
	v.act(`{type: "kill", node: 2}`)
	v.waitForText("alert-banner", "For a new cluster, stop raftarium run and start it again.")
	v.waitFor("no replacement is offered", `!document.querySelector(%q)`, restartButton)
	v.waitFor("the banner leaves the stage free", `document.querySelector("alert-banner").getBoundingClientRect().top
		>= document.querySelector("#theatre").getBoundingClientRect().bottom`)
	v.shot("live-dead-end")

	// A write that is asked for during the outage must not wait for the next cluster's leader.
	r.stop(syscall.SIGINT)
	v.waitForSentence("cannot tell what the servers are doing")
	v.use(writeButton)
	r.start("--store", "memory")
	v.waitForText("alert-banner", "The page shows it with a new history.")
	v.writes("b")
	if got := apitest.New(t).Do(http.MethodGet, r.url+"/v1/kv/a", ""); got.Status != http.StatusNotFound {
		t.Errorf("the new cluster has a = %q", got.Body)
	}
	v.shot("live-replaced")
	v.expectedOutage()
}

func TestServersThatStopAfterTheirDataWasDeletedHaveLostIt(t *testing.T) {
	const backUp = "raftarium backup FILE"
	r := startRestartable(t)
	v := newVisitor(t, r.url+"/?live", "mouse", 1366, 625)
	v.waitForSentence("Nothing here is simulated")
	v.writes("a")
	// The servers may create files while their directories are being emptied.
	poll(t, "the data is deleted", func() bool { return os.RemoveAll(r.data) == nil })
	v.waitForSentence(backUp)

	v.act(`{type: "kill", node: 1}`)
	v.waitForText(restartButton, "Replace")
	v.waitForSentence(backUp)
	v.shot("live-data-lost")

	v.act(`{type: "kill", node: 2}`)
	v.waitForText("alert-banner", "Restore a backup, or start raftarium run with a new --data directory.")
	v.waitFor("no backup is advised without a majority", `!document.body.innerText.includes(%q)`, backUp)
	v.shot("live-data-lost-dead-end")
	v.expectedOutage()
}

func TestLiveClusterKeepsThePageWhileRunIsStopped(t *testing.T) {
	r := startRestartable(t, "--nodes", "1")
	first := open(t, r.url+"/", 1366, 625)
	course := open(t, r.url+"/?course", 1366, 625)
	explore := open(t, r.url+"/?explore", 1366, 625)
	first.until("the simulation runs", hasLeader)
	eval[any](explore, `raftarium.ready.then(() => 1)`)
	eval[any](course, `raftarium.ready.then(() => 1)`)
	course.click("chapter-menu .contents")
	course.waitFor("the contents have a link", `document.querySelector(".further .live")`)
	r.stop(syscall.SIGINT)

	first.toLive()
	course.click(".further .live")
	explore.click("page-header [data-part=learn]")
	for _, b := range []*browser{first, course, explore} {
		b.waitForText("quick-toast", "If you have stopped raftarium run, start it again.")
		if source := b.state().Source; source == "live" {
			t.Error("the simulation is gone")
		}
		b.expectedOutage()
	}

	r.start("--nodes", "1")
	first.toLive()
	first.waitForLoaded("the live cluster is shown",
		`document.querySelector("welcome-screen h2")?.innerText === "These are real processes"`)
	first.expectedOutage()
}
