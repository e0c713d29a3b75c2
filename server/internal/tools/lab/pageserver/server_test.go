package pageserver

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// printer is a source that prints one line. Its forks share its closed channel.
type printer struct {
	printed bool
	caps    trace.Caps
	closed  chan struct{} // receives one value for each source that is closed
}

func (p *printer) Header() trace.Header {
	return trace.Header{Major: trace.Major, Engine: trace.LabEngine, Caps: p.caps}
}

func (p *printer) Next(until raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	if !p.printed {
		p.printed, dst = true, append(dst, trace.Event{Body: trace.Printed{Node: 1, Text: "hi"}})
	}
	return dst, until, nil
}

func (*printer) Do(trace.Command) error { return nil }

func (p *printer) Close() error {
	p.closed <- struct{}{}
	return nil
}

func (p *printer) Fork(trace.Position) (trace.Source, error) {
	return &printer{caps: p.caps, closed: p.closed}, nil
}

// fixture is a server that shows a printer, and a page's connection to /v1/lab.
type fixture struct {
	*Server
	t      *testing.T
	ctx    context.Context
	closed chan struct{}
	shows  *websocket.Conn
	run    string
	token  string      // what the page presents
	header http.Header // what the page's websockets send
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	s, err := Listen(ctx, "127.0.0.1:0", func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	f := &fixture{Server: s, t: t, ctx: ctx, closed: make(chan struct{}, 2*maxSources)}
	f.token = s.guard.Token
	s.Show(Show{Open: func(context.Context) (trace.Source, error) {
		return &printer{caps: trace.CanFork, closed: f.closed}, nil
	}})
	f.shows = f.dial("/v1/lab", subprotocol, f.token)
	f.run = f.nextShow().Run
	return f
}

func (f *fixture) dial(path string, subprotocols ...string) *websocket.Conn {
	f.t.Helper()
	conn, _, err := websocket.Dial(f.ctx, f.URL()+path,
		&websocket.DialOptions{Subprotocols: subprotocols, HTTPHeader: f.header})
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { conn.CloseNow() })
	return conn
}

func (f *fixture) nextShow() (m message) {
	f.t.Helper()
	_, text, err := f.shows.Read(f.ctx)
	if err == nil {
		err = json.Unmarshal(text, &m)
	}
	if err != nil {
		f.t.Fatal(err)
	}
	return m
}

// ask sends a frame and returns the next frame that it receives.
func (f *fixture) ask(conn *websocket.Conn, stream uint64, b framing.Body) framing.Body {
	f.t.Helper()
	if err := conn.Write(f.ctx, websocket.MessageBinary, framing.Append(nil, stream, b)); err != nil {
		f.t.Fatal(err)
	}
	return f.nextFrame(conn)
}

func (f *fixture) nextFrame(conn *websocket.Conn) (b framing.Body) {
	f.t.Helper()
	_, frame, err := conn.Read(f.ctx)
	if err == nil {
		_, b, err = framing.Decode(frame)
	}
	if err != nil {
		f.t.Fatal(err)
	}
	return b
}

// openRun connects to the run and returns the answer to Open.
func (f *fixture) openRun() (*websocket.Conn, framing.Body) {
	f.t.Helper()
	conn := f.dial("/v1/lab/runs/" + f.run)
	hello := framing.Append(nil, 0, framing.Hello{Major: trace.Major, Token: f.token, Credit: 1 << 20})
	if err := conn.Write(f.ctx, websocket.MessageBinary, hello); err != nil {
		f.t.Fatal(err)
	}
	return conn, f.ask(conn, 1, framing.Open{})
}

func TestAPageReceivesTheEventsOfTheRun(t *testing.T) {
	f := newFixture(t)
	conn, _ := f.openRun()
	events, _ := f.ask(conn, 1, framing.Advance{Until: raft.Second, Max: 10}).(framing.Events)
	var ev trace.Event
	if _, err := new(trace.Decoder).Next(events.Bytes, &ev); err != nil {
		t.Fatal(err)
	}
	if want := (trace.Printed{Node: 1, Text: "hi"}); ev.Body != want {
		t.Errorf("got %+v, want %+v", ev.Body, want)
	}
	if f.Close(); len(f.closed) != 1 {
		t.Error("Close returned before the source was closed")
	}
}

func TestShowReplacesTheRunOfOpenPages(t *testing.T) {
	f := newFixture(t)
	f.openRun()
	v := &verdict.Verdict{Title: "wrong", Prints: []verdict.Print{{Text: "\x1b[31mred"}}}
	if f.Show(Show{Verdict: v, Status: "done"}); len(f.closed) != 1 {
		t.Error("Show returned before the previous source was closed")
	}
	m := f.nextShow()
	if m.Run != "" || m.Status != "done" || m.Verdict.Prints[0].Text != "red" {
		t.Errorf("the page received %+v with %+v", m, m.Verdict)
	}
	if _, got := f.openRun(); got != (framing.End{Why: errReplaced.Error()}) {
		t.Errorf("opening the previous run: %+v", got)
	}
}

func TestARunThatCannotBeReplayedFollowsTheWallClock(t *testing.T) {
	f := newFixture(t)
	f.Show(Show{Open: func(context.Context) (trace.Source, error) { return &printer{closed: f.closed}, nil }})
	f.run = f.nextShow().Run
	began := time.Now()
	conn, got := f.openRun()
	if h, _ := got.(framing.Header); h.Header.Clock != trace.Running {
		t.Fatalf("got %+v, want a header with a running clock", got)
	}
	events, _ := f.nextFrame(conn).(framing.Events) // without an Advance
	elapsed := time.Since(began)
	if events.N != 1 || int64(events.Reached) > elapsed.Microseconds() {
		t.Errorf("after %v it sent %d events up to %d us", elapsed, events.N, events.Reached)
	}
}

func TestRunAgainIsSignalled(t *testing.T) {
	f := newFixture(t)
	if err := f.shows.Write(f.ctx, websocket.MessageText, []byte("again")); err != nil {
		t.Fatal(err)
	}
	select {
	case <-f.Again():
	case <-f.ctx.Done():
		t.Fatal("no signal")
	}
}

func TestSourcesAreLimitedAndClosedWhenTheirPageLeaves(t *testing.T) {
	f := newFixture(t)
	conn, _ := f.openRun()
	for stream := uint64(2); stream <= maxSources; stream++ {
		if got := f.ask(conn, 1, framing.Fork{New: stream}); got != (framing.Forked{New: stream}) {
			t.Fatalf("branch %d: %+v", stream, got)
		}
		f.nextFrame(conn) // its header
	}
	if got, _ := f.ask(conn, 1, framing.Fork{New: 99}).(framing.Forked); got.Why == "" {
		t.Error("a branch beyond the limit was opened")
	}
	if _, got := f.openRun(); got.Type() != framing.TypeEnd {
		t.Errorf("a run beyond the limit: %+v", got)
	}
	conn.CloseNow()
	for range maxSources {
		select {
		case <-f.closed:
		case <-f.ctx.Done():
			t.Fatal("a source stays open")
		}
	}
	if _, got := f.openRun(); got.Type() != framing.TypeHeader {
		t.Errorf("after the page has left: %+v", got)
	}
}

func TestOtherOriginsAndHostNamesAreRefused(t *testing.T) {
	f := newFixture(t)
	for _, path := range []string{"/v1/lab", "/v1/lab/runs/" + f.run} {
		for _, options := range []*websocket.DialOptions{
			{HTTPHeader: http.Header{"Origin": {"http://other.invalid"}}},
			{Host: "other.invalid", HTTPHeader: http.Header{"Origin": {"http://other.invalid"}}},
		} {
			conn, response, err := websocket.Dial(f.ctx, f.URL()+path, options)
			if err == nil {
				conn.CloseNow()
			}
			if response == nil || response.StatusCode != http.StatusForbidden {
				t.Errorf("%s with %+v: %v", path, options, err)
			}
		}
	}
}

func TestAnAddressInUseIsReportedWithARemedy(t *testing.T) {
	f := newFixture(t)
	_, err := Listen(f.ctx, strings.TrimPrefix(f.URL(), "http://"), func(string) {})
	if err == nil || !strings.Contains(err.Error(), "--listen 127.0.0.1:0") {
		t.Errorf("got %v", err)
	}
}
