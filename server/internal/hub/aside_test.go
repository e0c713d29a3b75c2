package hub

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// page is a websocket client that also receives JSON text frames (asides), as the web UI does.
type page struct {
	t    *testing.T
	conn *websocket.Conn
	past []history.Event

	measured []metricSample
}

func (f *fixture) page() *page {
	f.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	conn, _, err := websocket.Dial(ctx, "ws"+strings.TrimPrefix(f.http.URL, "http")+"/?aside", nil)
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { _ = conn.CloseNow() })
	conn.SetReadLimit(framing.MaxDown)
	p := &page{t: f.t, conn: conn}
	r := framing.NewRemote(1, func(frame []byte) {
		if err := conn.Write(ctx, websocket.MessageBinary, frame); err != nil {
			f.t.Error(err)
		}
	})
	r.Hello("")
	r.Open("")
	return p
}

// awaitEvent waits until the page has received a history entry with the given icon for a server.
func (p *page) awaitEvent(node raft.NodeID, icon string) history.Event {
	p.t.Helper()
	for {
		is := func(e history.Event) bool { return e.Node == node && e.Icon == icon }
		if k := slices.IndexFunc(p.past, is); k >= 0 {
			return p.past[k]
		}
		p.step()
	}
}

// step reads and processes one websocket message.
func (p *page) step() {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	kind, text, err := p.conn.Read(ctx)
	if err != nil {
		p.t.Fatalf("it was told no more than %+v and %+v: %v", p.past, p.measured, err)
	}
	if kind != websocket.MessageText {
		return
	}
	var a aside
	if err := json.Unmarshal(text, &a); err != nil {
		p.t.Fatalf("%s: %v", text, err)
	}
	p.past, p.measured = append(p.past, a.Past...), append(p.measured, a.Measured...)
}

func TestAPageBeginsWithWhatHappenedBefore(t *testing.T) {
	a := newFakeNode(t, 1)
	a.past = []history.Event{{ID: history.ID{1, 1, 9}, At: 1e15, Node: 1, Icon: "restart", Text: "starts"}}
	f := start(t, Config{}, a)
	one := a.next()
	one.send(one.keyFrame(1, 1))
	<-f.hub.Tell(trace.Crashed{Node: 2, Why: "killed"})
	first := f.page()
	if e := first.awaitEvent(1, "restart"); e.At != 1e15 || e.Text != "starts" {
		t.Errorf("what the server had kept is told as %+v", e)
	}
	if e := first.awaitEvent(2, "kill"); e.At < raft.Time(f.hub.header.Epoch) {
		t.Errorf("a crash is told as of %d, before the hub began", e.At)
	}
	<-f.hub.Tell(trace.Paused{Node: 3})
	first.awaitEvent(3, "pause")
	second := f.page()
	second.awaitEvent(2, "kill")
	second.awaitEvent(3, "pause")
	f.watch() // fails if a client that has not opted in receives a text frame
}

func TestAPageIsToldWhatTheNodesMeasure(t *testing.T) {
	a, b := newFakeNode(t, 1), newFakeNode(t, 2)
	a.metrics = "raftarium_disk_free_bytes 5e9\nraftarium_follower_lag_entries{peer=\"S2\"} 7\n"
	b.metrics = "raftarium_disk_free_bytes 6e9\n"
	f := start(t, Config{}, a, b)
	one := a.next()
	frame := one.keyFrame(1, 1)
	frame.Event.Body.(trace.KeyFrame).State.Nodes[0].Role = raft.Leader
	one.send(frame)
	f.until("the leader is known", func() bool { return currentLeader(f.hub.State()) != nil })
	f.watch()
	if n := a.asked.Load(); n != 0 {
		t.Errorf("without a page the node was asked for its metrics %d times", n)
	}
	p := f.page()
	for len(p.measured) < 2 {
		p.step()
	}
	of := map[raft.NodeID]map[string]float64{}
	for _, m := range p.measured {
		of[m.Node] = m.Values
	}
	if of[1]["free"] != 5e9 || of[2]["free"] != 6e9 || of[2]["lag"] != 7 {
		t.Errorf("it was told %+v", p.measured)
	}
}

func TestTheHistoryIsConvertedToTheHubsClock(t *testing.T) {
	a := newFakeNode(t, 1)
	a.clock = time.Hour
	a.past = []history.Event{{ID: history.ID{1, 1, 9}, At: a.now(), Node: 1, Icon: "restart"}}
	happened := raft.Time(time.Now().UnixMicro())
	f := start(t, Config{}, a)
	one := a.next()
	one.send(one.keyFrame(1, 1))
	if off := f.page().awaitEvent(1, "restart").At - happened; max(off, -off) > 60*raft.Second {
		t.Errorf("the event's time is off by %d µs", off)
	}
}
