package pageserver

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
	"github.com/raftarium/raftarium/raft"
)

func TestAPageWithoutTheTokenGetsOnlyTheVerdict(t *testing.T) {
	for _, offered := range [][]string{nil, {subprotocol}} {
		f := newFixture(t)
		f.showMarked()
		f.shows = f.dial("/v1/lab", offered...)
		m := f.nextShow()
		if m.NoSource != "noToken" || m.Run != f.run || m.Verdict.Title != "wrong" ||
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
	f.token = ""
	conn, _ := f.openRun()
	f.ask(conn, 1, framing.Fork{New: 2})
	f.nextFrame(conn) // the branch's header
	for stream := uint64(1); stream <= 2; stream++ {
		got := f.ask(conn, stream, framing.Advance{Until: raft.Second, Max: 1})
		if events, _ := got.(framing.Events); events.N != 0 || events.Reached != raft.Second {
			t.Errorf("stream %d: %+v", stream, got)
		}
	}
}

func TestBothWebsocketsNeedTheTokenUnlessTheClientIsLocal(t *testing.T) {
	const right = "the lab's token"
	proxied := http.Header{"X-Forwarded-For": {"192.0.2.1"}}
	for name, c := range map[string]struct {
		bind, token string
		header      http.Header
		denial      string
	}{
		"local":                      {},
		"local, wrong token":         {token: "OUTDATED", denial: denial.BadToken},
		"proxy":                      {header: proxied, denial: denial.NoToken},
		"proxy, wrong token":         {header: proxied, token: "OUTDATED", denial: denial.BadToken},
		"proxy, token":               {header: proxied, token: right},
		"other address":              {bind: "[::]:9", denial: denial.NoToken},
		"other address, wrong token": {bind: "[::]:9", token: "OUTDATED", denial: denial.BadToken},
		"other address, token":       {bind: "[::]:9", token: right},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			if c.bind != "" {
				f.guard.Bind = c.bind // the listener itself stays on loopback
			}
			if c.token != right {
				f.token = c.token
			}
			f.header = c.header

			shows := f.dial("/v1/lab", subprotocol, f.token)
			if c.denial != "" {
				_ = shows.Write(f.ctx, websocket.MessageText, []byte("again")) // it may be closed
			}
			_, _, err := shows.Read(f.ctx)
			closed, _ := errors.AsType[websocket.CloseError](err)
			if closed.Reason != c.denial || (err == nil) != (c.denial == "") {
				t.Errorf("/v1/lab: want the denial %q, have %v", c.denial, err)
			}

			_, first := f.openRun()
			end, _ := first.(framing.End)
			if end.Why != c.denial || (first.Type() == framing.TypeHeader) != (c.denial == "") {
				t.Errorf("the run: want the denial %q, have %+v", c.denial, first)
			}
			if len(f.Again()) > 0 {
				t.Error("a refused client has started another round")
			}
		})
	}
}

func TestTheOwnPageMayRunAgainWithoutTheToken(t *testing.T) {
	f := newFixture(t)
	f.header = http.Header{"Origin": {f.URL()}}
	if err := f.dial("/v1/lab").Write(f.ctx, websocket.MessageText, []byte("again")); err != nil {
		t.Fatal(err)
	}
	select {
	case <-f.Again():
	case <-f.ctx.Done():
		t.Fatal("no signal")
	}
}
