package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/lab/levels"
)

// TestReadmePictures checks the size of the README's pictures. With -pictures ('make pictures') it
// first regenerates them. A scene fails if the page does not show what the README says about it.
func TestReadmePictures(t *testing.T) {
	if *writePictures {
		t.Run("scenes", func(t *testing.T) { // returns when the parallel scenes have finished
			t.Run("incident", pictureIncident) // not parallel, because other scenes would stall its servers
			t.Run("film", filmLostWrite)
			t.Run("explore", pictureExplore)
			t.Run("sequence", pictureSequence)
			t.Run("board", pictureBoard)
			t.Run("ask", pictureAsk)
			t.Run("build", pictureBuild)
			t.Run("lab", pictureLab)
		})
	}
	files, err := os.ReadDir(picturesDir)
	if err != nil {
		t.Fatal(err)
	}
	var total int64
	for _, file := range files {
		info, err := file.Info()
		if err != nil {
			t.Fatal(err)
		}
		total += info.Size()
	}
	if total >= 3e6 {
		t.Errorf("the README's pictures have %d bytes, want less than 3 MB", total)
	}
}

// filmLostWrite joins two scenes of the course. In the first a write is confirmed. In the second,
// voters do not compare logs, and the visitor makes the cluster lose a confirmed write.
func filmLostWrite(t *testing.T) {
	url := served(t).url
	v := openForPicture(t, url+"/?course=leader", 880, 364)
	film := screencast{browser: v.browser}
	expectWrite := func(want string) {
		t.Helper()
		if got := eval[string](v.browser, `raftarium.state().receipts[0]?.status`); got != want {
			t.Fatalf("the write is %q, want %q", got, want)
		}
	}
	v.atStep("leader", "paused")
	v.pass(1500)
	film.hold(1200)
	v.use(nextButton)
	film.playTo("wait", 1.6)
	v.use("course-card .answers [data-of='1']")
	v.step()
	v.use(nextButton)
	film.playTo("commit", 1.6)
	expectWrite("confirmed")
	film.hold(2000)

	v.run(chromedp.Navigate(url + "/?course=blind-vote"))
	v.atStep("blind-vote", "paused")
	v.pass(600)
	expectWrite("confirmed")
	film.hold(3000)
	v.startMove("timeout S3")
	film.playTo("lost-write", 0.8)
	expectWrite("lost")
	film.hold(3000)
	// The loop starts during the last picture, which a reader without animations therefore sees.
	film.frames = slices.Insert(film.frames, 0, screencastFrame{v.capture(), 1200})
	v.savePicture("lost-write.gif", film.encode())
}

// pictureExplore shows a partition with a leader on each side. Only the new one can commit.
func pictureExplore(t *testing.T) {
	v := openForPicture(t, served(t).url+"/?nodes=5&seed=7&clients=0&checkQuorum=off", 1320, 680)
	eval[any](v.browser, `raftarium.ready.then(() => 1)`)
	v.standAt(600_000)
	v.act(`{type: "partition", groups: [[1, 2], [3, 4, 5]]}`)
	v.standAt(1_400_000)
	v.act(`{type: "propose", key: "x", value: "1", node: 1}`)
	v.act(`{type: "propose", key: "x", value: "2"}`)
	v.standAt(1_550_000)
	v.longStep(200) // until the notice about the partition has gone
	v.pass(600)
	s := v.state()
	old := s.Nodes[0]
	if leader, _ := s.leader(); leader < 3 || old.Role != "leader" ||
		old.CommitIndex == old.LastIndex || s.Nodes[leader-1].CommitIndex <= old.LastIndex {
		t.Fatalf("want two leaders, of which only the new one commits, but have %+v", s.Nodes)
	}
	v.savePicture("explore.png", v.capture())
}

// pictureSequence shows the sequence diagram of an election, after which the new leader repairs a log.
func pictureSequence(t *testing.T) {
	v := openForPicture(t, served(t).url+"/?nodes=3&seed=7&clients=0&preVote=off&layout=sequence", 1180, 841)
	eval[any](v.browser, `raftarium.ready.then(() => 1)`)
	v.standAt(600_000)
	v.act(`{type: "cut", from: 1, to: 3, both: true}`)
	v.act(`{type: "propose", key: "x", value: "1"}`)
	v.standAt(680_000)
	v.act(`{type: "kill", node: 1}`)
	v.standAt(1_100_000)
	v.longStep(200) // until the notice about the kill has gone
	v.pass(600)
	for _, text := range []string{"RequestVote", "leader of term", "rejected", "prevLogIndex"} {
		v.waitFor("the diagram shows "+text,
			`document.querySelector("sequence-view").textContent.includes("`+text+`")`)
	}
	v.savePicture("sequence.png", v.withPalette(v.capture()))
}

// pictureBoard shows the analysis of Figure 8 (c), with the votes for the server that can erase entry 2.
func pictureBoard(t *testing.T) {
	v := openForPicture(t, served(t).url+"/?logs=1,2,4/1,2/1,2/1/1,3", 1140, 720)
	v.showsLogs("answers", "1,2,4/1,2/1,2/1/1,3")
	v.use("position-card [data-node='5']")
	v.boardSays("Can win: 4 of 5 votes", "Entry 1 is safe")
	v.pass(600)
	v.savePicture("board.png", v.capture())
}

// pictureAsk shows an answer at its decisive step.
func pictureAsk(t *testing.T) {
	v := openForPicture(t, served(t).url+"/ask/stale-reads/", 1200, 930)
	v.waitFor("the answer is shown", `document.querySelector(".diagram").textContent.includes("stale")`)
	v.savePicture("ask.png", v.capture())
}

// pictureBuild shows a level whose unfinished code breaks a rule.
func pictureBuild(t *testing.T) {
	v := openForPicture(t, served(t).url+"/?build=3", 1100, 620)
	v.runOpenedLevel()
	v.awaitResult("failed")
	if !eval[bool](v.browser, `!!`+editorRoot+`.querySelector(".cm-editor")`) {
		t.Fatal("the page has no CodeMirror; install npm")
	}
	v.waitFor("the verdict is a second vote",
		`document.querySelector("result-card").innerText.includes("voted for two candidates")`)
	v.use("result-card [data-act=forward]")
	v.pass(3000)
	eval[any](v.browser, `[...`+editorRoot+`.querySelectorAll(".cm-line")]
		.find(line => line.textContent.includes("onRequestVote(")).scrollIntoView()`)
	v.pass(300)
	v.savePicture("build.png", v.capture())
}

// pictureLab shows the terminal after 'raftarium lab' has tested a Raft with a common mistake.
func pictureLab(t *testing.T) {
	beside(t)
	const (
		command = "raftarium lab --no-page --seed 2 myraft.js"
		before  = "let index = prevLogIndex;"
		mistake = "this.log = this.log.slice(0, prevLogIndex).concat(entries);"
	)
	dir := t.TempDir()
	source := strings.Replace(levels.Final().Solution(), before, mistake+"\n"+before, 1)
	if err := os.WriteFile(filepath.Join(dir, "myraft.js"), []byte(source), 0o644); err != nil {
		t.Fatal(err)
	}
	bin, err := filepath.Abs(filepath.Dir(program))
	if err != nil {
		t.Fatal(err)
	}
	// script provides a terminal, so that the lab uses colour. Progress goes to standard error.
	cmd := exec.CommandContext(t.Context(), "script", "-qec", command+" 2>/dev/null", os.DevNull)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), "TERM=xterm", "NO_COLOR=")
	out, err := cmd.Output()
	// The picture leaves out the paragraphs before the verdict and after its rule.
	verdict := regexp.MustCompile(`.*Your Raft broke a rule(?s:.*)The rule \((?s:.*?)\.\r`).
		FindString(string(out))
	marked := regexp.MustCompile(`! +myraft.js:\d+ +` + regexp.QuoteMeta(mistake))
	if cmd.ProcessState.ExitCode() != 3 || !marked.MatchString(verdict) {
		t.Fatalf("%s did not report the wrong line: %v\n%s", command, err, out)
	}
	v := openTerminal(t, "$ "+command+"\n...\n"+verdict+"\n...")
	v.savePicture("lab.png", v.capture())
}
