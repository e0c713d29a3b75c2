package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/apitest"
)

// TestAVisitorBreaksTheLiveCluster attaches the page to the cluster of processes that the same
// command started, writes to it, and kills one of its processes with the page's own command.
func TestAVisitorBreaksTheLiveCluster(t *testing.T) {
	a := start(t)
	b := visit(t, a, "")
	b.act(fmt.Sprintf(`{type: "open", uri: "ws://%s"}`, a.host()))
	s := b.until("the live cluster has a leader", func(s state) bool {
		return s.Source == "live" && len(s.Nodes) == 3 && hasLeader(s)
	})
	old, term := s.leader()
	put(t, a, "x", "7")
	b.until("the write is committed everywhere", func(s state) bool {
		return committed(s) && s.Nodes[0].CommitIndex == s.Nodes[1].CommitIndex
	})
	b.act(`{type: "propose", key: "a", value: "1"}`)
	b.hearsReceipts("Your write a = 1 is confirmed.") // x = 7 was written by another client
	b.shot("live")
	b.click("action-bar [value=sequence]")
	b.waitFor("the sequence diagram has the write", `%s.includes("write a = 1")`, sequenceText)
	b.click("sequence-view .details input")
	b.waitFor("it has details", `%s.includes("matchIndex") && location.search.includes("&details")`, sequenceText)
	b.mouseOn("page-header .share")
	b.waitFor("its rows can be shared, although the run has no link", shown+" && !"+shown,
		"share-card .mermaid", "share-card .link")
	b.shot("live-sequence")
	b.click("share-card .close")
	b.click("action-bar [value=ring]")
	b.readsAMessage()

	b.act(fmt.Sprintf(`{type: "kill", node: %d}`, old))
	b.until("the process is down and another leads", func(s state) bool {
		id, now := s.leader()
		return !s.Nodes[old-1].Alive && id != 0 && id != old && now > term
	})
	b.shot("live-killed")
	put(t, a, "y", "8")
	b.goesOnInASimulation(old)
	b.act(fmt.Sprintf(`{type: "restart", node: %d}`, old))
	b.until("it is back and has caught up", func(s state) bool {
		n := s.Nodes[old-1]
		return n.Alive && n.Role == "follower" && n.CommitIndex == s.Nodes[old%3].CommitIndex
	})
	pauseAndCut(b)
	if n := len(b.state().Violations); n != 0 {
		t.Errorf("%d properties are broken", n)
	}
	b.quiet()
}

// goesOnInASimulation simulates what follows from the moment that is shown, in which a server is
// down, and comes back to the live cluster.
func (b *browser) goesOnInASimulation(down int) {
	b.t.Helper()
	live := b.until("the last write is committed", committed)
	b.is("the panels show it", `!document.querySelector(".what-if").hidden`)
	b.chooseInMenu(".what-if")
	b.until("a simulation has a leader and goes on", func(s state) bool {
		id, term := s.leader()
		if s.Source != "simulation" || id == 0 {
			return false
		}
		_, was := live.leader()
		return term > was && s.Nodes[id-1].CommitIndex > live.Nodes[id-1].CommitIndex &&
			!s.Nodes[down-1].Alive
	})
	b.shot("what-if")
	b.navigateBy("history.back()")
	b.until("the live cluster is back", func(s state) bool { return s.Source == "live" && hasLeader(s) })
}

// readsAMessage takes one that passed between two processes, while the picture waits.
func (b *browser) readsAMessage() {
	b.t.Helper()
	const arrives = `[...document.querySelectorAll("inspect-panel .arrives")]
		.filter(e => e.checkVisibility()).map(e => e.textContent).join()`
	// Selecting a message pauses the picture. If that happens before the message is delivered,
	// the inspector can show neither its duration nor its outcome, so select another message.
	b.eventually("a delivered message is selected", func() bool {
		b.takeOne()
		b.strike("Enter")
		b.is("it says how long it took, or that this is not known",
			`/^(after [0-9.]+ ms|not known)$/.test(`+arrives+`)`)
		if eval[bool](b, arrives+` !== "not known"`) {
			return true
		}
		b.strike("Escape")
		b.is("the message is closed", arrives+` === ""`)
		return false
	})
	b.is("it shows the recorded decision with its values", `/currentTerm \d/.test(document
		.querySelector("inspect-panel .checks:has([aria-current]) code")?.textContent)`)
	b.shot("live-message")
	b.strike("Escape")
	b.until("the picture goes on", func(state) bool { return b.grip() == nil })
}

// pauseAndCut stops a follower and lets it go on, and cuts the leader off.
func pauseAndCut(b *browser) {
	b.t.Helper()
	s := b.until("a leader leads", hasLeader)
	leader, term := s.leader()
	follower := leader%3 + 1
	b.act(fmt.Sprintf(`{type: "pause", node: %d}`, follower))
	b.until("it is paused", func(s state) bool { return s.Nodes[follower-1].Paused })
	b.act(fmt.Sprintf(`{type: "resume", node: %d}`, follower))
	b.until("it goes on", func(s state) bool { return !s.Nodes[follower-1].Paused })
	b.act(fmt.Sprintf(`{type: "partition", groups: [[%d],[%d,%d]]}`, leader, follower,
		follower%3+1))
	b.until("the others have a leader", func(s state) bool {
		id, now := s.leader()
		return id != leader && now > term
	})
	b.shot("live-partition")
	b.act(`{type: "healAll"}`)
	b.until("all agree again", sameTerm)
}

func committed(s state) bool {
	for _, n := range s.Nodes {
		if n.CommitIndex < 2 {
			return false
		}
	}
	return true
}

// put writes a key as a client does.
func put(t *testing.T, a *aquarium, key, value string) {
	t.Helper()
	putAt(t, a.url+"/v1/kv/"+key, value)
}

func putAt(t *testing.T, url, value string) {
	t.Helper()
	apitest.New(t).Must(http.MethodPut, url, value)
}

// TestAttachByTheAddress opens the page with ?attach=.
func TestAttachByTheAddress(t *testing.T) {
	a := start(t, "--nodes", "1")
	b := visit(t, a, "?attach=ws://"+a.host())
	b.until("the live cluster is shown", func(s state) bool {
		return s.Source == "live" && len(s.Nodes) == 1 && hasLeader(s)
	})
}

// TestAWatcherBringsTheToken attaches a page that another program served: it may only watch, until
// it brings the cluster's token.
func TestAWatcherBringsTheToken(t *testing.T) {
	page, err := pages()
	if err != nil {
		t.Fatal(err)
	}
	a := start(t, "--nodes", "1", "--allow-origin", page.url)
	b := visit(t, page, "?attach=ws://"+a.host()+a.viewerKey)
	b.until("the live cluster is shown", func(s state) bool { return len(s.Nodes) == 1 && hasLeader(s) })
	if why := b.ask(`{type: "kill", node: 1}`); why == "" {
		t.Error("a page from elsewhere killed a node without the token")
	}
	b.click("source-note .watching")
	b.waitFor("the token is asked for", `document.querySelector("token-card:not([hidden]) form")`)
	b.shot("live-token")
	token, err := os.ReadFile(filepath.Join(a.dir, "token"))
	if err != nil {
		t.Fatal(err)
	}
	eval[any](b, `document.querySelector("token-card [name=token]").value = %q`, token)
	eval[any](b, `document.querySelector("token-card form").requestSubmit()`)
	b.waitFor("it may act", `document.querySelector("source-note .watching").hidden`)
	b.act(`{type: "kill", node: 1}`)
	b.until("the node is down", func(s state) bool { return !s.Nodes[0].Alive })
	b.quiet()
}
