package pageserver

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func TestAPageWithoutTheTokenGetsOnlyTheVerdict(t *testing.T) {
	for _, offered := range [][]string{nil, {subprotocol}, {subprotocol, "OUTDATED"}} {
		f := newFixture(t)
		f.showMarked()
		f.shows = f.dial("/v1/lab", offered...)
		m := f.nextShow()
		if m.NoSource != "noToken" || m.Run == f.run || m.Verdict.Title != "wrong" ||
			m.Verdict.Example != nil ||
			m.Verdict.Story[0].Lines[0].Number != 7 || strings.Contains(fmt.Sprint(m.Verdict), "secret") {
			t.Errorf("with %q the page received %+v and %+v", offered, m, m.Verdict)
		}
		f.Show(Show{Status: "raft.go:7: undefined: secret", Failed: true})
		if got := f.nextShow().Status; got != hiddenError {
			t.Errorf("with %q the status is %q", offered, got)
		}
	}
}

func TestARunAndItsBranchesHaveNoPrintsWithoutTheToken(t *testing.T) {
	f := newFixture(t)
	f.shows = f.dial("/v1/lab")
	f.run = f.nextShow().Run
	conn, _ := f.openRun()
	f.ask(conn, 1, wire.Fork{New: 2})
	f.nextFrame(conn) // the branch's header
	for stream := uint64(1); stream <= 2; stream++ {
		got := f.ask(conn, stream, wire.Advance{Until: raft.Second, Max: 1})
		if events, _ := got.(wire.Events); events.N != 0 || events.Reached != raft.Second {
			t.Errorf("stream %d: %+v", stream, got)
		}
	}
}
