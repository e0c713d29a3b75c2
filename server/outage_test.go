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

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// wireTo is a way to a server on which the network can be silent: then it takes what is sent and
// brings nothing, without an error. Connections of such a time stay silent for good, as if a
// firewall had forgotten them.
type wireTo struct {
	net.Listener
	to     string
	delay  atomic.Int64 // nanoseconds that each piece takes
	over   chan struct{}
	wait   sync.WaitGroup
	mu     sync.Mutex
	silent bool
	lost   chan struct{} // closed when the connections of now are lost
}

func newWire(t testing.TB, to string) *wireTo {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	w := &wireTo{Listener: l, to: to, over: make(chan struct{}), lost: make(chan struct{})}
	w.wait.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			w.wait.Go(func() { w.carry(conn) })
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		close(w.over)
		w.wait.Wait()
	})
	return w
}

// silence loses all connections, and those that are made until it ends.
func (w *wireTo) silence(on bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if on && !w.silent {
		close(w.lost)
	} else if !on {
		w.lost = make(chan struct{})
	}
	w.silent = on
}

func (w *wireTo) carry(from net.Conn) {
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
			w.bring(way[0], way[1], lost)
			ended <- struct{}{}
		})
	}
	select {
	case <-lost:
		<-w.over
	case <-ended:
	case <-w.over:
	}
	_, _ = from.Close(), to.Close()
	both.Wait()
}

// bring copies until something ends, and says nothing of an end when the connection is lost.
func (w *wireTo) bring(from, to net.Conn, lost <-chan struct{}) {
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

// behindWires makes a cluster whose servers reach each other over wires alone.
func behindWires(t *testing.T, n int, adjust func(*server.Config)) (*cluster, map[raft.NodeID]*wireTo) {
	wires := map[raft.NodeID]*wireTo{}
	c := newCluster(t, 0, nil)
	for id := range raft.NodeID(n) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		c.listen[id+1], c.members[id+1] = l, l.Addr().String()
		wires[id+1] = newWire(t, l.Addr().String())
	}
	c.adjust = func(cfg *server.Config) {
		for id := range cfg.Members {
			cfg.Members[id] = wires[id].Addr().String()
		}
		adjust(cfg)
	}
	for id := range wires {
		c.start(id)
	}
	return c, wires
}

// TestClusterComesBackWhenTheNetworkDoes loses every connection between servers without a word to
// any of them. TCP would keep them for a quarter of an hour.
func TestClusterComesBackWhenTheNetworkDoes(t *testing.T) {
	t.Parallel()
	c, wires := behindWires(t, 3, func(*server.Config) {})
	c.must(c.leader(), "PUT", "/v1/kv/x", "before")
	for _, w := range wires {
		w.silence(true)
	}
	c.until("nobody leads", func() bool {
		for _, s := range c.servers {
			if s.Status().Role == raft.Leader {
				return false
			}
		}
		return true
	})
	for _, w := range wires {
		w.silence(false)
	}
	c.must(c.leader(), "PUT", "/v1/kv/x", "after")
}

// TestRequestIsNotLeftOnADeadConnection passes a request on to a leader from which nothing comes
// back, and lets the same one lead again: its connections of before stay dead.
func TestRequestIsNotLeftOnADeadConnection(t *testing.T) {
	t.Parallel()
	c, wires := behindWires(t, 2, func(cfg *server.Config) { cfg.Timeout = time.Hour })
	c.until("the same server leads again", func() bool {
		leader, entry := c.leader(), c.follower()
		wires[leader].silence(true)
		answers := make(chan answer, 1)
		go func() {
			answers <- c.ask(entry, "PUT", "/v1/kv/x", "value", wire.HeaderSession,
				uuid.NewString(), wire.HeaderSeq, "1")
		}()
		c.until("it no longer leads", func() bool {
			return c.servers[leader].Status().Role != raft.Leader
		})
		wires[leader].silence(false)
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
		return c.leader() == leader
	})
}
