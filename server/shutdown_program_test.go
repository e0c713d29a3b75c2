package server_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/store"
)

// program is an embedding program that has every kind of callback. It records which of them are
// running and which resources they hold, and can block one of them.
type program struct {
	t *testing.T
	c *cluster
	s *server.Server
	setup

	entered chan struct{} // closed when the blocked callback is first called
	gate    chan struct{}
	unblock func()
	leads   chan struct{}

	mu          sync.Mutex
	blocked     string
	running     map[string]int
	held        map[string]int // resources by kind
	storeCalls  int
	storeClosed int
	finished    bool // Shutdown has returned nil
}

// setup selects the optional parts of a program.
type setup struct {
	snapshots string // View, Stream, or empty for Snapshot
	prepares  bool
	streams   bool   // the store is a store.Streamer and a store.Receiver
	builtIn   string // the machine wraps this built-in one
}

func newProgram(t *testing.T, set setup) *program {
	p := &program{t: t, setup: set, entered: make(chan struct{}), gate: make(chan struct{}),
		leads: make(chan struct{}, 16), running: map[string]int{}, held: map[string]int{}}
	p.unblock = sync.OnceFunc(func() { close(p.gate) })
	return p
}

// block makes all calls of a callback wait for unblock.
func (p *program) block(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.blocked = name
}

// call records that a callback is running, until the result is called.
func (p *program) call(name string) (end func()) {
	p.mu.Lock()
	p.running[name]++
	if p.finished {
		p.t.Errorf("%s was called after Shutdown had returned nil", name)
	}
	blocks := name == p.blocked
	if blocks && !isClosed(p.entered) {
		close(p.entered)
	}
	p.mu.Unlock()
	if blocks {
		<-p.gate
	}
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.running[name]--
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// resource is a clone, a view or a prepared restore.
type resource struct {
	p        *program
	kind     string
	released bool
}

func (p *program) acquire(kind string) *resource {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.held[kind]++
	return &resource{p: p, kind: kind}
}

// use is like program.call, and checks that the resource is held throughout. r may be nil.
func (r *resource) use(p *program, name string) (end func()) {
	endCall := p.call(name)
	return func() {
		defer endCall()
		p.mu.Lock()
		defer p.mu.Unlock()
		if r != nil && r.released {
			p.t.Errorf("the %s was released before %s returned", r.kind, name)
		}
	}
}

func (r *resource) release() {
	defer r.p.call("release of " + r.kind)()
	r.p.mu.Lock()
	defer r.p.mu.Unlock()
	if r.released {
		r.p.t.Errorf("the %s was released twice", r.kind)
	}
	r.released = true
	r.p.held[r.kind]--
}

// expectFinished checks the promises of a Shutdown that has returned nil.
func (p *program) expectFinished() {
	p.t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.finished = true
	for name, n := range p.running {
		if n != 0 {
			p.t.Errorf("Shutdown returned nil during %s", name)
		}
	}
	for kind, n := range p.held {
		if n != 0 {
			p.t.Errorf("%d of the kind %s were not released", n, kind)
		}
	}
	if p.storeClosed != 1 {
		p.t.Errorf("the store was closed %d times", p.storeClosed)
	}
}

// configure must be called on the configuration of the program's server.
func (p *program) configure(cfg *server.Config) {
	memory := store.NewMemory()
	st := &programStore{memory, p}
	if cfg.CustomStore = st; p.streams {
		cfg.CustomStore = streamingStore{st, memory}
	}
	*cfg.Observer() = func(step testhook.Step) { p.call("Observe " + string(step))() }
}

// build creates the program's server as the member id of c.
func (p *program) build(c *cluster, id raft.NodeID) {
	p.c, p.s = c, c.build(id)
	p.t.Cleanup(p.unblock) // before the cluster stops
	var m machine.StateMachine = &programMachine{p: p}
	if p.builtIn != "" {
		inner, _ := machine.New(p.builtIn)
		m = &programWrapper{inner, p}
	}
	err := errors.Join(p.s.RegisterStateMachine(m),
		p.s.Handle("work", func(context.Context, []byte) ([]byte, error) {
			p.call("handler")()
			return nil, nil
		}),
		p.s.Mount("POST /work", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			p.call("mounted handler")()
		})),
		p.s.Mount("GET /stream", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			defer p.call("open stream")()
			w.(http.Flusher).Flush()
			<-r.Context().Done()
			p.call("canceled stream")()
		})),
		p.s.OnLeadershipChange(func(l server.Leadership) {
			defer p.call("listener " + strconv.FormatBool(l.Leader))()
			p.useServer()
			if l.Leader {
				p.leads <- struct{}{}
			}
		}))
	if err != nil {
		p.t.Fatal(err)
	}
}

// useServer calls the methods that must neither block nor panic, whatever the server is doing.
func (p *program) useServer() {
	_, _, _, _, _ = p.s.Addr(), p.s.Metadata(), p.s.Groups(), p.s.Failed(), p.s.Err()
	if p.s.Status().ID == 0 || p.s.Handle("", nil) == nil {
		p.t.Error("the status has no ID, or an invalid handler was registered")
	}
}

// programMachine counts commands.
type programMachine struct {
	p     *program
	clone *resource // nil in the original
	count int
}

func (m *programMachine) call(name string) func() {
	if m.clone != nil {
		name += " on a clone"
	}
	return m.clone.use(m.p, name)
}

func (m *programMachine) state() []byte { return strconv.AppendInt(nil, int64(m.count), 10) }
func (m *programMachine) Name() string  { return "program" }
func (m *programMachine) ReleaseClone() { m.clone.release() }

func (m *programMachine) Close() error {
	m.p.t.Error("the server has called Close on a machine")
	return nil
}

func (m *programMachine) Apply(e raft.Entry) []byte {
	if e.Kind == raft.EntryCommand {
		defer m.call("Apply")()
		m.count++
	}
	return m.state()
}

func (m *programMachine) Read([]byte) []byte     { defer m.call("Read")(); return m.state() }
func (m *programMachine) Snapshot() []byte       { defer m.call("Snapshot")(); return m.state() }
func (m *programMachine) Describe([]byte) string { defer m.call("Describe")(); return "add" }

func (m *programMachine) Restore(b []byte) (err error) {
	defer m.call("Restore")()
	m.count, err = strconv.Atoi(string(b))
	return err
}

func (m *programMachine) Clone() machine.StateMachine {
	kind := "trial clone"
	if m.p.s.Addr() == nil {
		kind = "clone for Describe"
	}
	defer m.call(kind)()
	return &programMachine{m.p, m.p.acquire(kind), m.count}
}

func (m *programMachine) ViewWithRelease() (func() []byte, func()) {
	if m.p.snapshots != "View" {
		return nil, nil
	}
	defer m.call("View")()
	r, state := m.p.acquire("view"), m.state()
	return func() []byte { defer r.use(m.p, "view function")(); return state }, r.release
}

func (m *programMachine) StreamWithRelease() (func(io.Writer) error, func()) {
	if m.p.snapshots != "Stream" {
		return nil, nil
	}
	defer m.call("Stream")()
	r, state := m.p.acquire("stream"), m.state()
	return func(to io.Writer) error {
		defer r.use(m.p, "stream function")()
		_, err := to.Write(state)
		return err
	}, r.release
}

func (m *programMachine) PrepareWithRelease(from io.Reader) (func(), func(), error) {
	if !m.p.prepares {
		return nil, nil, nil
	}
	defer m.call("Prepare")()
	r := m.p.acquire("prepared restore")
	b, err := io.ReadAll(from)
	count, _ := strconv.Atoi(string(b))
	return func() { defer r.use(m.p, "prepared function")(); m.count = count }, r.release, err
}

// programWrapper wraps a built-in machine, and therefore runs on the Raft loop.
type programWrapper struct {
	machine.StateMachine
	p *program
}

func (w *programWrapper) Apply(e raft.Entry) []byte {
	if e.Kind == raft.EntryCommand {
		defer w.p.call("Apply")()
	}
	return w.StateMachine.Apply(e)
}

// programStore fails the test if it is closed during a call, or called after Close.
type programStore struct {
	inner store.Store
	p     *program
}

func (s *programStore) call(method string) (end func()) {
	p := s.p
	p.mu.Lock()
	if p.storeClosed > 0 || method == "Close" && p.storeCalls > 0 {
		p.t.Errorf("%s was called during %d calls to the store, and after %d calls of Close", method,
			p.storeCalls, p.storeClosed)
	}
	if p.storeCalls++; method == "Close" {
		p.storeClosed++
	}
	p.mu.Unlock()
	endCall := p.call("store " + method)
	return func() {
		defer endCall()
		p.mu.Lock()
		defer p.mu.Unlock()
		p.storeCalls--
	}
}

func (s *programStore) Kind() string              { defer s.call("Kind")(); return "program" }
func (s *programStore) Close() error              { defer s.call("Close")(); return s.inner.Close() }
func (s *programStore) Load() (raft.Image, error) { defer s.call("Load")(); return s.inner.Load() }

func (s *programStore) Write(ws []raft.Write) error {
	defer s.call("Write")()
	return s.inner.Write(ws)
}

func (s *programStore) Entries(from, to raft.Index, size int) ([]raft.Entry, error) {
	defer s.call("Entries")()
	return s.inner.Entries(from, to, size)
}

func (s *programStore) Find(pos uint64) (raft.Index, error) {
	defer s.call("Find")()
	return s.inner.Find(pos)
}

func (s *programStore) SaveSnapshot(ref raft.SnapshotRef, data []byte) error {
	defer s.call("SaveSnapshot")()
	return s.inner.SaveSnapshot(ref, data)
}

func (s *programStore) Snapshot(ref raft.SnapshotRef) ([]byte, error) {
	defer s.call("Snapshot")()
	return s.inner.Snapshot(ref)
}

func (s *programStore) Chunk(ref raft.ChunkRef) (raft.Chunk, error) {
	defer s.call("Chunk")()
	return s.inner.Chunk(ref)
}

type streamingStore struct {
	*programStore
	memory *store.Memory
}

func (s streamingStore) WriteSnapshot(at raft.Mark, config raft.Packed,
	write func(io.Writer) error) (raft.SnapshotRef, error) {
	defer s.call("WriteSnapshot")()
	return s.memory.WriteSnapshot(at, config, write)
}

func (s streamingStore) OpenSnapshot(ref raft.SnapshotRef) (io.ReadCloser, error) {
	defer s.call("OpenSnapshot")()
	return s.memory.OpenSnapshot(ref)
}

func (s streamingStore) OpenIncoming(ref raft.SnapshotRef, size uint64) (io.ReadCloser, error) {
	defer s.call("OpenIncoming")()
	return s.memory.OpenIncoming(ref, size)
}
