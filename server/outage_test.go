package server_test

import (
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// faultyLink is a TCP proxy in front of a server. It can act as a black hole, which discards all
// data without reporting an error. A connection that was open during such an outage stays dead
// afterwards, as if a firewall had dropped its state.
type faultyLink struct {
	net.Listener
	to     string
	delay  atomic.Int64 // added to each read, in nanoseconds
	over   chan struct{}
	wait   sync.WaitGroup
	mu     sync.Mutex
	silent bool
	lost   chan struct{} // closed when the current connections start to discard data
}

func newFaultyLink(t testing.TB, to string) *faultyLink {
	l, err := net.Listen("tcp", ports.MustReserve(t, 1)[0])
	if err != nil {
		t.Fatal(err)
	}
	w := &faultyLink{Listener: l, to: to, over: make(chan struct{}), lost: make(chan struct{})}
	w.wait.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			w.wait.Go(func() { w.serve(conn) })
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		close(w.over)
		w.wait.Wait()
	})
	return w
}

// blackhole starts or ends an outage. Existing connections, and those opened during the outage,
// discard all data from then on.
func (w *faultyLink) blackhole(on bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if on && !w.silent {
		close(w.lost)
	} else if !on {
		w.lost = make(chan struct{})
	}
	w.silent = on
}

func (w *faultyLink) serve(from net.Conn) {
	w.mu.Lock()
	lost := w.lost
	w.mu.Unlock()
	to, err := net.Dial("tcp", w.to)
	if err != nil {
		_ = from.Close()
		return
	}
	var both sync.WaitGroup
	ended := make(chan struct{}, 2)
	for _, way := range [][2]net.Conn{{from, to}, {to, from}} {
		both.Go(func() {
			w.copy(way[0], way[1], lost)
			ended <- struct{}{}
		})
	}
	select {
	case <-ended:
	case <-w.over:
	}
	// An outage also ends the copying. The connection must then stay open, because closing it would
	// tell the servers that it is dead.
	select {
	case <-lost:
		<-w.over
	default:
	}
	_, _ = from.Close(), to.Close()
	both.Wait()
}

// copy copies data in one direction until an error occurs or lost is closed.
func (w *faultyLink) copy(from, to net.Conn, lost <-chan struct{}) {
	b := make([]byte, 64<<10)
	for {
		n, err := from.Read(b)
		time.Sleep(time.Duration(w.delay.Load()))
		select {
		case <-lost:
			return
		default:
		}
		if _, bad := to.Write(b[:n]); err != nil || bad != nil {
			return
		}
	}
}

// newProxiedCluster starts a cluster in which each server is reachable for its peers only through a
// faultyLink.
func newProxiedCluster(t *testing.T, n int, adjust func(*server.Config)) (*cluster, map[raft.NodeID]*faultyLink) {
	links := map[raft.NodeID]*faultyLink{}
	c := newCluster(t, 0, nil)
	for id := range raft.NodeID(n) {
		l, err := net.Listen("tcp", ports.MustReserve(t, 1)[0])
		if err != nil {
			t.Fatal(err)
		}
		c.listen[id+1], c.members[id+1] = l, l.Addr().String()
		links[id+1] = newFaultyLink(t, l.Addr().String())
	}
	c.adjust = func(cfg *server.Config) {
		for id := range cfg.Members {
			cfg.Members[id] = links[id].Addr().String()
		}
		adjust(cfg)
	}
	for id := range links {
		c.start(id)
	}
	return c, links
}

// All connections between the servers die silently. The cluster must recover quickly, although TCP
// would take about 15 minutes to notice.
func TestClusterComesBackWhenTheNetworkDoes(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, links := newProxiedCluster(t, 3, func(*server.Config) {})
	c.must(c.leader(), "PUT", "/v1/kv/x", "before")
	for _, w := range links {
		w.blackhole(true)
	}
	c.until("nobody leads", func() bool {
		for _, s := range c.servers {
			if s.Status().Role == raft.Leader {
				return false
			}
		}
		return true
	})
	for _, w := range links {
		w.blackhole(false)
	}
	c.must(c.leader(), "PUT", "/v1/kv/x", "after")
}

// A follower forwards a request over a connection that has died silently. The request must not
// hang, even if the same server is elected leader again.
func TestRequestIsNotLeftOnADeadConnection(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, links := newProxiedCluster(t, 2, func(cfg *server.Config) {
		// S1 wins every election, but it steps down during the outage.
		fixedLeader(cfg)
		cfg.Raft.CheckQuorum = true
		cfg.Timeout = time.Hour
	})
	leader, entry := c.leader(), c.follower()
	links[leader].blackhole(true)
	answers := make(chan answer, 1)
	go func() {
		answers <- c.ask(entry, "PUT", "/v1/kv/x", "value", wire.HeaderSession,
			uuid.NewString(), wire.HeaderSeq, "1")
	}()
	c.until("it no longer leads", func() bool {
		return c.servers[leader].Status().Role != raft.Leader
	})
	links[leader].blackhole(false)
	select {
	case a := <-answers:
		// The write may have reached the old leader, so its outcome can be unknown.
		unknown := a.status == http.StatusGatewayTimeout &&
			strings.Contains(string(a.body), `"why":"lostLeadership"`)
		if a.status != http.StatusOK && a.status != http.StatusServiceUnavailable && !unknown {
			t.Errorf("%d %s", a.status, a.body)
		}
	case <-time.After(patience):
		t.Fatal("the request waits for a connection that is dead")
	}
	if got := c.leader(); got != leader {
		t.Errorf("the leader after the outage is %v, want %v", got, leader)
	}
}
