package server_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// hookedCounter counts the commands "+". It overwrites its arguments and reuses one buffer for all
// results, which the server must tolerate.
type hookedCounter struct {
	*hooks
	count int
	buf   []byte
}

// hooks lets a test block or fail the methods of a machine, and collects its server's output.
type hooks struct {
	t       *testing.T
	on      sync.Map // from the name of a method to a func() error
	running atomic.Int32
	changes chan server.Leadership

	mu  sync.Mutex
	log bytes.Buffer
}

func (h *hooks) Write(b []byte) (int, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.log.Write(b)
}

func (h *hooks) logged(text string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return strings.Contains(h.log.String(), text)
}

func (h *hooks) run(method string) error {
	if f, ok := h.on.Load(method); ok {
		return f.(func() error)()
	}
	return nil
}

func (h *hooks) enter(method string) error {
	defer h.running.Add(-1)
	if h.running.Add(1) > 1 {
		h.t.Errorf("%s was called during another call", method)
	}
	return h.run(method)
}

// block makes the nth call of a method from now wait until release is called.
func (h *hooks) block(method string, nth int32) (blocked func() bool, release func()) {
	var calls atomic.Int32
	gate := make(chan struct{})
	h.on.Store(method, func() error {
		if calls.Add(1) == nth {
			<-gate
		}
		return nil
	})
	release = sync.OnceFunc(func() { close(gate) })
	h.t.Cleanup(release)
	return func() bool { return calls.Load() >= nth }, release
}

func (m *hookedCounter) Name() string { return "counter" }

func (m *hookedCounter) state() []byte {
	m.buf = strconv.AppendInt(m.buf[:0], int64(m.count), 10)
	return m.buf
}

func (m *hookedCounter) Apply(e raft.Entry) []byte {
	if string(e.Data) == "+" {
		_ = m.enter("Apply")
		m.count++
	}
	clear(e.Data)
	return m.state()
}

func (m *hookedCounter) Read([]byte) []byte { _ = m.enter("Read"); return m.state() }
func (m *hookedCounter) Snapshot() []byte   { _ = m.enter("Snapshot"); return m.state() }

func (m *hookedCounter) Restore(b []byte) (err error) {
	if err = m.enter("Restore"); err == nil {
		m.count, err = strconv.Atoi(string(b))
	}
	return err
}

func (m *hookedCounter) Clone() machine.StateMachine {
	return &hookedCounter{hooks: m.hooks, count: m.count}
}

type streamingCounter struct{ *hookedCounter }

func (m streamingCounter) Stream() func(io.Writer) error {
	state := bytes.Clone(m.state())
	return func(w io.Writer) error {
		_, err := w.Write(state)
		return errors.Join(err, m.run("Stream"))
	}
}

func (m streamingCounter) RestoreFrom(r io.Reader) error {
	b, err := io.ReadAll(r)
	return errors.Join(err, m.Restore(b))
}

// counters is a cluster of hookedCounters in which S1 leads.
type counters struct {
	*cluster
	hooks   map[raft.NodeID]*hooks
	streams bool
}

func newCounters(t *testing.T, n int, streams bool, adjust ...func(*server.Config)) *counters {
	c := prepareCounters(t, n, streams, adjust...)
	for id := range c.hooks {
		c.start(id)
	}
	c.leader()
	return c
}

// prepareCounters is like newCounters, but starts no server.
func prepareCounters(t *testing.T, n int, streams bool, adjust ...func(*server.Config)) *counters {
	t.Parallel()
	c := &counters{hooks: map[raft.NodeID]*hooks{}, streams: streams}
	c.cluster = newCluster(t, 0, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.SnapshotEvery, cfg.Raft.Trailing, cfg.Timeout = 10, 1, patience
		cfg.Log = slog.New(slog.NewTextHandler(c.hooks[cfg.ID], nil))
		for _, f := range adjust {
			f(cfg)
		}
	})
	for i := range n {
		id := raft.NodeID(i + 1)
		c.listenFor(id)
		c.hooks[id] = &hooks{t: t, changes: make(chan server.Leadership, 16)}
	}
	return c
}

func (c *counters) start(id raft.NodeID) {
	s, counter := c.build(id), &hookedCounter{hooks: c.hooks[id]}
	var m machine.StateMachine = counter
	if c.streams {
		m = streamingCounter{counter}
	}
	if err := errors.Join(s.RegisterStateMachine(m), s.OnLeadershipChange(func(l server.Leadership) {
		counter.changes <- l
		_ = counter.run("listener")
	}), s.Start(context.Background())); err != nil {
		c.t.Fatal(err)
	}
	c.servers[id] = s
}

// add proposes n commands concurrently, and returns a function that waits for their results.
func (c *counters) add(n int) (wait func()) {
	var wg sync.WaitGroup
	var seen sync.Map
	leader := c.servers[1]
	for range n {
		wg.Go(func() {
			_, out, err := leader.Propose(context.Background(), []byte("+"))
			if p, ok := errors.AsType[*server.Problem](err); ok && p.Why == raft.WhySlowMachine {
				return // the command is committed, but the leader was blocked for seconds
			}
			if _, twice := seen.LoadOrStore(string(out), true); err != nil || twice {
				c.t.Errorf("Propose returned %q (a duplicate: %v), %v", out, twice, err)
			}
		})
	}
	return wg.Wait
}

func (c *counters) expect(id raft.NodeID, count string) {
	c.t.Helper()
	if _, out, err := c.servers[id].Read(context.Background(), nil); string(out) != count {
		c.t.Errorf("%v read %q, %v; want %s", id, out, err, count)
	}
}

// compactWithout stops a server, and adds 12 commands that it can get only from a snapshot.
func (c *counters) compactWithout(id raft.NodeID) {
	c.shutdown(id)
	c.add(12)()
	c.until("S1 has compacted its log", func() bool { return c.servers[1].Status().Base.Index > 2 })
}

func TestRaftContinuesWhileTheMachineIsBlocked(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, method := range []string{"Apply", "Read", "Snapshot"} {
		t.Run(method, func(t *testing.T) {
			c := newCounters(t, 3, false)
			leader := c.servers[1]
			blocked, release := c.hooks[1].block(method, 1)
			go leader.Read(t.Context(), nil)
			first := c.add(12)
			c.until(method+" is blocked", blocked)
			second := c.add(8)
			c.until("S2 has all commands", func() bool { return c.servers[2].Status().Applied >= 21 })
			c.expect(2, "20")
			if st := leader.Status(); st.Applied > 13 {
				t.Errorf("S1 claims to have applied index %d", st.Applied)
			}
			go release()
			c.expect(1, "20")
			first()
			second()
		})
	}
}

func TestAFollowerAcknowledgesEntriesDuringARestore(t *testing.T) {
	c := newCounters(t, 3, false)
	c.compactWithout(3)
	blocked, release := c.hooks[3].block("Restore", 2) // the first call is the trial
	c.start(3)
	c.until("Restore is blocked", blocked)
	c.shutdown(2)
	c.add(3)()
	if st := c.servers[3].Status(); st.Applied >= st.Snapshot.Index {
		t.Errorf("S3 claims to have applied index %d", st.Applied)
	}
	release()
	c.expect(3, "15")
}

func TestShutdownReportsAMachineThatDoesNotReturn(t *testing.T) {
	c := newCounters(t, 1, false)
	blocked, _ := c.hooks[1].block("Read", 1)
	ctx, cancel := context.WithCancel(t.Context())
	go c.servers[1].Read(ctx, nil)
	c.until("Read is blocked", blocked)
	cancel()
	if err := c.servers[1].Shutdown(ctx); err == nil || !strings.Contains(err.Error(), "state machine") {
		t.Errorf("Shutdown returned %v", err)
	}
}

func TestABackupDoesNotQueryTheMachine(t *testing.T) {
	c := newCounters(t, 1, false)
	c.add(3)()
	c.hooks[1].on.Store("Read", machineBug)
	a := c.must(1, http.MethodGet, "/v1/backup", "", "Authorization", "Bearer a token")
	if index := a.header.Get(wire.HeaderIndex); index != "4" {
		t.Errorf("the backup ends at index %s, want 4", index)
	}
}
