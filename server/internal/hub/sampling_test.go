package hub

import (
	"flag"
	"log/slog"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/stream"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

var samplingSeeds = flag.Uint64("sampling-seeds", 6, "how many simulated runs are sampled")

// busyServer produces an event stream with a real server's recorder, from events that the test
// supplies.
type busyServer struct {
	mu       sync.Mutex
	recorder stream.Recorder
	last     trace.EventID
	now      raft.Time
}

func newBusyServer(id raft.NodeID) *busyServer {
	s := &busyServer{last: trace.EventID{Node: id, Boot: 1}}
	s.recorder.Last = func() (trace.EventID, raft.Time) { return s.last, s.now }
	return s
}

// serve serves the stream with the production handler, and returns its address.
func (s *busyServer) serve(t *testing.T) string {
	post := func(f func(raft.Time)) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		f(s.now)
		s.recorder.Flush()
		return true
	}
	web := httptest.NewServer(&stream.Handler{Recorder: &s.recorder, Post: post,
		Do:     func(_ <-chan struct{}, f func(raft.Time)) bool { return post(f) },
		Header: func() trace.Header { return trace.Header{Major: trace.Major, Cluster: cluster} },
		Clock:  func() raft.Time { return raft.Time(time.Now().UnixMicro()) }, WriteTimeout: patience,
		Sockets: &wsconn.Sockets{Live: t.Context()}, Connections: uncounted{}})
	t.Cleanup(web.Close)
	return strings.TrimPrefix(web.URL, "http://")
}

type uncounted struct{}

func (uncounted) Inc() {}
func (uncounted) Dec() {}

// record records all events with the same timestamp, so that they count towards the same rate-limit
// period.
func (s *busyServer) record(bodies ...trace.Body) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = raft.Time(time.Now().UnixMicro())
	for _, b := range bodies {
		s.last.N++
		s.recorder.Record(&trace.Event{ID: s.last, At: s.now, Body: b})
	}
	s.recorder.Flush()
}

// Two servers become leader in the same term. Both are under so much load that they stream only a
// sample of their events, including the rare ones. The hub must still report the violation.
func TestTwoLeadersAreReportedWhileServersSample(t *testing.T) {
	var cfg Config
	var servers []*busyServer
	for id := raft.NodeID(1); id <= 2; id++ {
		s := newBusyServer(id)
		s.record(trace.Started{Members: []raft.NodeID{id}})
		servers = append(servers, s)
		cfg.Members = append(cfg.Members, trace.Member{ID: id, Address: s.serve(t)})
	}
	f := start(t, cfg)
	f.until("both are known", func() bool {
		return f.hub.State().Node(1).Known && f.hub.State().Node(2).Known
	})
	v := f.watch()
	load := slices.Repeat([]trace.Body{trace.Decided{Note: raft.Note{Kind: raft.NoteDeadlineSet}}},
		1500)
	load = append(load, trace.Decided{Note: raft.Note{Kind: raft.NoteProposalRefused}})
	for i, s := range servers {
		s.record(slices.Concat(slices.Repeat(load, 20),
			[]trace.Body{trace.Decided{Note: raft.Note{Kind: raft.NoteBecameCandidate, Term: 7}},
				trace.Saved{Write: 1, Term: 7, Vote: raft.NodeID(i + 1)}}, load,
			[]trace.Body{trace.Decided{Note: raft.Note{Kind: raft.NoteBecameLeader, Term: 7}}})...)
	}
	got := v.events[v.await("the violation", ofKind(trace.KindViolation))].Body.(trace.Violation)
	if got.Check != "electionSafety" || !strings.HasSuffix(got.Text, "leader of term 7.") {
		t.Errorf("the hub reported %+v", got)
	}
	if v.state.Missed < 40_000 {
		t.Errorf("only %d events were sampled out", v.state.Missed)
	}
	late := check.Limits(f.watch().remote.Header().CheckLimits)
	if want := check.Reported | check.Gaps; late&(want|check.ElectionGaps) != want {
		t.Errorf("a later viewer is given the limits %b", late)
	}
}

// replay feeds the events of a simulation through production recorders into a hub, using the
// simulation's clock. Each server's stream reaches the hub with a different delay.
type replay struct {
	t        *testing.T
	hub      *Hub
	rand     rng.Rand
	streams  []*replayedStream
	messages map[trace.EventID]*raft.Message
}

type replayedStream struct {
	*busyServer
	sub    *stream.Subscriber
	dec    framing.StreamDecoder
	ingest *ingest
	next   raft.Time // when the stream's next frame reaches the hub
}

func newReplay(t *testing.T, seed uint64, servers int) *replay {
	h := &Hub{cfg: Config{Log: slog.New(slog.DiscardHandler)}, epoch: time.Now().Add(time.Hour),
		checker: check.New(trace.Header{Epoch: 1})}
	r := &replay{t: t, hub: h, rand: rng.New(seed), messages: map[trace.EventID]*raft.Message{}}
	for i := range servers {
		r.streams = append(r.streams, &replayedStream{
			ingest: &ingest{hub: h, member: trace.Member{ID: raft.NodeID(i + 1)}}})
	}
	return r
}

func (r *replay) take(ev *trace.Event) {
	if b, ok := ev.Body.(trace.Crashed); ok {
		s := r.streams[b.Node-1]
		if r.rand.Below(2) == 0 { // otherwise the crashed server's last frame is lost
			r.deliver(s, ev.At)
		}
		s.sub = nil
		r.hub.merger.EndStream(s.ingest.stream())
		r.hub.merger.Push(ev.At, s.ingest.stream(), *ev)
	}
	if isNode(ev.ID.Node) {
		r.record(r.streams[ev.ID.Node-1], ev)
	}
	for _, s := range r.streams {
		if ev.At >= s.next {
			r.deliver(s, ev.At)
			s.next = ev.At + raft.Time(r.rand.Below(int64(80*raft.Millisecond)))
			r.hub.pop(ev.At, 0)
		}
	}
}

func (r *replay) record(s *replayedStream, ev *trace.Event) {
	if ev.Body.Kind() == trace.KindStarted {
		r.deliver(s, ev.At)
		s.busyServer, s.sub, s.dec = newBusyServer(ev.ID.Node), nil, framing.StreamDecoder{}
	}
	switch b := ev.Body.(type) {
	case trace.Sent:
		r.messages[ev.ID] = &b.Message
	case trace.Delivered:
		s.recorder.Receiving(r.messages[b.Msg])
	}
	s.last, s.now = ev.ID, ev.At
	s.recorder.Record(ev)
	if ev.Body.Kind() == trace.KindStarted {
		s.sub = stream.NewSubscriber()
		s.recorder.Subscribe(s.sub)
	}
	s.recorder.Flush()
}

func (r *replay) deliver(s *replayedStream, now raft.Time) {
	if s.sub == nil {
		return
	}
	frame, _ := s.sub.Take(nil)
	if len(frame) == 0 {
		return
	}
	_, items, err := s.dec.Decode(frame, nil)
	if err != nil {
		r.t.Fatal(err)
	}
	for _, it := range items {
		switch {
		case !s.ingest.hear(&it.Event):
		case it.Received != nil:
			r.hub.merger.PushReceipt(now, s.ingest.stream(), it.Event, *it.Received)
		default:
			r.hub.merger.Push(now, s.ingest.stream(), it.Event)
		}
	}
}

// A correct cluster under load goes through crashes, partitions and leader changes, so its servers
// repeatedly start and stop sampling their events. The checker must report no violation.
func TestSamplingRaisesNoFalseAlarm(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	const span = 5 * raft.Second
	var sampled uint64
	for seed := range *samplingSeeds {
		cfg := sim.DefaultConfig()
		cfg.Seed, cfg.Nodes, cfg.Clients, cfg.Think = seed, 3+2*int(seed%2), 12, raft.Millisecond
		cfg.Fsync = 400
		cfg.Link = trace.Link{Delay: 300, Jitter: 600}
		cfg.ReadAnywhere, cfg.Patient, cfg.Raft.ChunkSize = seed%3 == 0, 100*raft.Millisecond, 1<<16
		cfg.Nemesis = sim.Nemesis{Every: raft.Time(1+seed%4) * 150 * raft.Millisecond, Crash: 3,
			Restart: 6, Pause: 1, Resume: 3, Partition: 2, OneWay: 1, Heal: 5, Campaign: 2,
			Transfer: 3, Outage: uint32(seed % 2), Bounce: 2, Link: 1}
		c, err := sim.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		r := newReplay(t, seed, cfg.Nodes)
		events := make([]trace.Event, 0, 4096)
		for reached := raft.Time(0); reached < span; {
			if events, reached, err = c.Next(span, events[:0]); err != nil {
				t.Fatal(err)
			}
			for i := range events {
				r.take(&events[i])
			}
		}
		for _, v := range r.hub.state.Broken {
			t.Errorf("seed %d (-args -sampling-seeds %d): %s: %s", seed, seed+1, v.Check, v.Text)
		}
		sampled += r.hub.state.Missed
	}
	t.Logf("%d events were sampled out", sampled)
	if sampled < 5000**samplingSeeds {
		t.Errorf("only %d events were sampled out", sampled)
	}
}
