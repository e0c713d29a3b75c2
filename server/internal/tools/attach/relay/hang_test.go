package relay

import (
	"net"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/hub"
)

// hangingListener holds back everything that its server writes to accepted connections while it is
// locked. To hubs and to the relay, the server then looks like a stopped process.
type hangingListener struct {
	net.Listener
	sync.RWMutex
}

func (l *hangingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return hangingConn{conn, l}, nil
}

type hangingConn struct {
	net.Conn
	listener *hangingListener
}

func (c hangingConn) Write(p []byte) (int, error) {
	c.listener.RLock()
	defer c.listener.RUnlock()
	return c.Conn.Write(p)
}

func (b *browser) running(id raft.NodeID) bool { return facts.Running(b.state.Node(id)) }

// watchHanging starts three servers, and a browser whose events come through S1.
func watchHanging(t *testing.T) (*browser, map[raft.NodeID]*hangingListener) {
	listeners := map[raft.NodeID]*hangingListener{}
	servers := startServers(t, 3, hub.Mount, func(cfg *server.Config) {
		listeners[cfg.ID] = &hangingListener{Listener: cfg.Listener}
		cfg.Listener = listeners[cfg.ID]
	})
	r, err := startRelay(t, servers[0], token)
	must(t, err)
	b := watch(t, r)
	b.until("all servers to run", func() bool { return b.running(1) && b.running(2) && b.running(3) })
	return b, listeners
}

func TestAHungServerIsSilentWithoutLosingEvents(t *testing.T) {
	t.Parallel()
	b, listeners := watchHanging(t)
	listeners[3].Lock()
	resume := sync.OnceFunc(listeners[3].Unlock)
	defer resume()
	b.until("S3 to be silent", func() bool { return b.state.Node(3).Silent })
	seen := b.state.Node(3).LastN
	resume()
	b.until("S3 to report", func() bool { return b.running(3) && b.state.Node(3).LastN > seen })
	if b.state.Missed > 0 {
		t.Errorf("S3 was reported only after its stream was closed: %d events lost", b.state.Missed)
	}
}

func TestTheOthersAreUnknownWhileTheWatchedServerHangs(t *testing.T) {
	t.Parallel()
	b, listeners := watchHanging(t)
	listeners[1].Lock()
	defer listeners[1].Unlock()
	b.until("S1 to be silent", func() bool { return b.state.Node(1).Silent })
	b.until("the others to be unknown", func() bool { return !b.running(2) && !b.running(3) })
	if b.Edge() < b.latest+b.Header().Lag {
		t.Errorf("the page does not reach %v, because the stream ends at %v", b.latest, b.Edge())
	}
	b.until("the others to be shown again", func() bool {
		for id, want := range map[raft.NodeID]bool{1: true, 2: false, 3: false} {
			if n := b.state.Node(id); n.Silent != want {
				t.Fatalf("%v: silent is %v", id, n.Silent)
			}
		}
		return b.running(2) && b.running(3)
	})
}
