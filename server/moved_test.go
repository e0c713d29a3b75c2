package server_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// moveToNewPort assigns a server a new port, which appears only in that server's own configuration.
func (c *cluster) moveToNewPort(id raft.NodeID) {
	c.t.Helper()
	l, err := net.Listen("tcp", ports.MustReserve(c.t, 1)[0])
	if err != nil {
		c.t.Fatal(err)
	}
	old, adjust := c.members[id], c.adjust
	c.listen[id], c.members[id] = l, l.Addr().String()
	c.adjust = func(cfg *server.Config) {
		if cfg.ID != id {
			cfg.Members[id] = old
		}
		if adjust != nil {
			adjust(cfg)
		}
	}
}

// member asks the server with the ID at for the status of the member with the ID id.
func (c *cluster) member(at, id raft.NodeID) wire.MemberStatus {
	c.t.Helper()
	var m wire.Metadata
	if err := json.Unmarshal([]byte(c.ask(at, "GET", "/v1/status", "").body), &m); err != nil {
		c.t.Fatal(err)
	}
	for _, s := range m.Members {
		if s.ID == id {
			return s
		}
	}
	c.t.Fatalf("%v knows no %v", at, id)
	return wire.MemberStatus{}
}

// An initial member restarts on a different port. The other servers learn the new address from its
// handshake, and still know the address after they have restarted.
func TestAFounderMayMove(t *testing.T) {
	t.Parallel()
	var told lockedBuffer
	c := newCluster(t, 3, func(cfg *server.Config) {
		cfg.Log = slog.New(slog.NewTextHandler(&told, &slog.HandlerOptions{Level: slog.LevelWarn}))
	})
	c.leader()
	c.shutdown(3)
	c.moveToNewPort(3)
	c.start(3)
	found := func() {
		t.Helper()
		a := c.must(1, "PUT", "/v1/kv/x", "1")
		c.until("it has what the others have", func() bool { return applied(c.servers[3], a) })
		for _, id := range []raft.NodeID{1, 2} {
			c.until("it is reached there", func() bool {
				m := c.member(id, 3)
				return m.Address == c.members[3] && m.Unreachable == ""
			})
		}
	}
	found()
	c.until("the log says so", func() bool {
		return strings.Contains(told.String(), "address="+c.members[3]+` why="the server itself reports it"`)
	})
	for _, id := range []raft.NodeID{1, 2} {
		c.shutdown(id)
	}
	for _, id := range []raft.NodeID{1, 2} {
		c.start(id)
	}
	found()
}

// While two of three servers are down, the third reports which peers it cannot reach.
func TestALeaderlessServerReportsUnreachablePeers(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	var told lockedBuffer
	c := newCluster(t, 3, func(cfg *server.Config) {
		if cfg.ID == 1 {
			cfg.Log = slog.New(slog.NewTextHandler(&told, nil))
		}
	})
	c.leader()
	c.shutdown(2)
	c.shutdown(3)
	for _, want := range []string{`msg="there is no leader"`, "the votes of 2 of 3 servers",
		"S2 at " + c.members[2] + ": connection refused", "S3 at " + c.members[3]} {
		c.until("it says "+want, func() bool { return strings.Contains(told.String(), want) })
	}
	if m := c.member(1, 2); !strings.Contains(m.Unreachable, "connection refused") {
		t.Errorf("its status says %+v", m)
	}
	c.start(2)
	c.until("it says that there is one", func() bool {
		return strings.Contains(told.String(), "there is a leader again")
	})
}

// A server that has not been added to the cluster yet must not be told that it was removed.
func TestANewServerWaitsToBeAdded(t *testing.T) {
	t.Parallel()
	var told lockedBuffer
	c := newCluster(t, 1, func(cfg *server.Config) {
		cfg.Log = slog.New(slog.NewTextHandler(&told, nil))
	})
	c.leader()
	c.join(2)
	c.until("it says that it waits", func() bool {
		return strings.Contains(told.String(), "waits to be added to the cluster: use "+
			"'raftarium members add 2=")
	})
	c.changed(1, `{"vote":[2]}`)
	c.voters(1, 2)
	if strings.Contains(told.String(), "was removed") {
		t.Errorf("it was let in, and the log says\n%s", told.String())
	}
}

// This test starts a second server with the ID S2, but with its own directory and port.
func TestTwoServersWithOneIDAreNoticed(t *testing.T) {
	t.Parallel()
	var told lockedBuffer
	c := newCluster(t, 2, func(cfg *server.Config) {
		if cfg.ID == 1 {
			cfg.Log = slog.New(slog.NewTextHandler(&told, nil))
		}
	})
	c.leader()
	first := c.servers[2]
	t.Cleanup(func() { _ = first.Shutdown(t.Context()) })
	c.moveToNewPort(2)
	adjust := c.adjust
	c.adjust = func(cfg *server.Config) { adjust(cfg); cfg.Dir = t.TempDir() }
	c.start(2)
	c.until("it is said", func() bool {
		return strings.Contains(told.String(), "two servers run with the same ID")
	})
}

// Two servers replace the only initial member, and then restart at the same time. Neither has the
// other's address in its configuration.
func TestServersThatCameLaterFindEachOther(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	c.leader()
	c.join(2)
	c.join(3)
	c.changed(1, fmt.Sprintf(`{"vote":[2,3],"addresses":{"2":%q,"3":%q}}`, c.members[2],
		c.members[3]))
	c.changed(2, `{"remove":[1]}`)
	c.shutdown(1)
	c.voters(2, 3)
	for id, other := range map[raft.NodeID]raft.NodeID{2: 3, 3: 2} {
		c.until("it is written down", func() bool {
			b, _ := os.ReadFile(filepath.Join(c.dir, id.String(), "addresses"))
			return strings.Contains(string(b), c.members[other])
		})
	}
	c.shutdown(2)
	c.shutdown(3)
	c.start(2)
	c.start(3)
	c.must(c.leader(), "PUT", "/v1/kv/x", "1")
}
