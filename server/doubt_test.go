package server_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/node/peers"
)

// loseData stops a server and deletes its data directory, as if its disk had been replaced.
func (c *cluster) loseData(id raft.NodeID) {
	c.t.Helper()
	if c.servers[id] != nil {
		c.shutdown(id)
	}
	if err := os.RemoveAll(c.config(id).Dir); err != nil {
		c.t.Fatal(err)
	}
}

// wantEverywhere checks that a linearizable read of path returns want on every running server.
func (c *cluster) wantEverywhere(path, want string) {
	c.t.Helper()
	for id := range c.servers {
		if a := c.must(id, "GET", path, ""); a.body != want {
			c.t.Errorf("%s at %v is %q", path, id, a.body)
		}
	}
}

// preVotes returns the number of pre-vote rounds that a server has started.
func (c *cluster) preVotes(id raft.NodeID) (n int) {
	c.t.Helper()
	for line := range strings.Lines(c.ask(id, "GET", "/metrics", "").body) {
		if v, ok := strings.CutPrefix(line, `raftarium_elections_total{kind="preVote"} `); ok {
			_, _ = fmt.Sscan(v, &n) // on error n stays 0, and the caller times out
		}
	}
	return n
}

// wantNoElection waits until the running servers have started six more pre-vote rounds, and fails
// the test if any server becomes leader. The rounds are summed over all servers, because a server
// that has lost its data may never start one.
func (c *cluster) wantNoElection() {
	c.t.Helper()
	asked := func() (n int) {
		for id := range c.servers {
			n += c.preVotes(id)
		}
		return n
	}
	from := asked()
	c.until("votes were asked for in vain", func() bool {
		for id, s := range c.servers {
			if s.Status().Role == raft.Leader {
				c.t.Fatalf("%v leads", id)
			}
		}
		return asked() >= from+6
	})
}

// One server is down while x is written, and another server then loses its data directory. These
// two servers must not elect a leader, because neither has x.
func TestAnEmptyDirectoryHasNoVote(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for _, order := range [][3]raft.NodeID{{1, 2, 3}, {3, 1, 2}} {
		lost, kept, behind := order[0], order[1], order[2]
		t.Run(fmt.Sprintf("%v is lost and %v behind", lost, behind), func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, 3, nil)
			c.must(c.leader(), "PUT", "/v1/kv/old", "1")
			c.shutdown(behind)
			c.must(lost, "PUT", "/v1/kv/x", "precious")
			c.shutdown(kept)
			c.loseData(lost)
			c.start(lost)
			c.start(behind)
			c.wantNoElection()
			if a := c.ask(lost, "GET", "/v1/kv/x", ""); a.status != http.StatusServiceUnavailable {
				t.Errorf("a server without its data answers %d %s", a.status, a.body)
			}
			c.start(kept)
			c.wantEverywhere("/v1/kv/x", "precious")
			c.until("it has caught up", func() bool { return !c.servers[lost].Status().Doubtful })
		})
	}
}

// Only one of three servers keeps its data. While that server is down, the other two must not elect
// a leader with an empty log. When it returns, they must recover all data from it.
func TestTwoOfThreeDirectoriesAreLost(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 3, nil)
	c.must(c.leader(), "PUT", "/v1/kv/x", "precious")
	c.until("all have x", func() bool {
		return c.servers[1].Status().Last == c.servers[2].Status().Last &&
			c.servers[2].Status().Last == c.servers[3].Status().Last
	})
	c.shutdown(3)
	c.loseData(1)
	c.loseData(2)
	c.start(1)
	c.start(2)
	c.wantNoElection()
	c.start(3)
	c.wantEverywhere("/v1/kv/x", "precious")
}

// The only initial member of a cluster loses its data after other servers have joined. It must not
// bootstrap a second cluster, whether or not the others currently have a leader.
func TestTheOnlyFounderLosesItsData(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for _, leaderless := range []bool{false, true} {
		t.Run(fmt.Sprintf("leaderless %v", leaderless), func(t *testing.T) {
			t.Parallel()
			logs := &logLines{}
			c := newCluster(t, 1, func(cfg *server.Config) {
				cfg.Log = slog.New(slog.NewTextHandler(logs, nil))
			})
			c.leader()
			c.join(2)
			c.join(3)
			c.changed(1, fmt.Sprintf(`{"vote":[2,3],"addresses":{"2":%q,"3":%q}}`, c.members[2],
				c.members[3]))
			c.voters(1, 2, 3)
			c.must(2, "PUT", "/v1/kv/x", "precious")
			c.loseData(1)
			if leaderless {
				c.shutdown(2)
				c.start(1)
				c.until("S1 says what it has lost", func() bool {
					return logs.has("S1 has lost data", "S3 is a member of this cluster")
				})
				if a := c.ask(1, "GET", "/v1/kv/x", ""); a.status < 500 {
					t.Errorf("S1 answers %d %s", a.status, a.body)
				}
				c.start(2)
			} else {
				c.start(1)
			}
			c.voters(1, 2, 3)
			c.wantEverywhere("/v1/kv/x", "precious")
		})
	}
}

// Both initial members of a five-server cluster lose their data. They must not elect a leader with
// an empty log while the other three have no quorum.
func TestAllFoundersLoseTheirData(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	logs := &logLines{}
	c := newCluster(t, 2, func(cfg *server.Config) {
		cfg.Log = slog.New(slog.NewTextHandler(logs, nil))
	})
	c.leader()
	for id := raft.NodeID(3); id <= 5; id++ {
		c.join(id)
	}
	c.changed(1, fmt.Sprintf(`{"vote":[3,4,5],"addresses":{"3":%q,"4":%q,"5":%q}}`, c.members[3],
		c.members[4], c.members[5]))
	c.voters(1, 2, 3, 4, 5)
	c.must(2, "PUT", "/v1/kv/x", "precious")
	c.shutdown(3)
	c.loseData(1)
	c.loseData(2)
	c.start(1)
	c.start(2)
	c.until("both say what they have lost", func() bool {
		return logs.has("S1 has lost data") && logs.has("S2 has lost data")
	})
	c.start(3)
	c.wantEverywhere("/v1/kv/x", "precious")
}

// A new server joins a cluster whose leader is not an initial member. It must not report data loss.
func TestANewcomerHasLostNothing(t *testing.T) {
	t.Parallel()
	logs := &logLines{}
	c := newCluster(t, 1, func(cfg *server.Config) {
		cfg.New, cfg.Log = false, slog.New(slog.NewTextHandler(logs, nil))
	})
	c.leader()
	c.join(2)
	c.changed(1, fmt.Sprintf(`{"vote":[2],"addresses":{"2":%q}}`, c.members[2]))
	c.until("S2 votes alone", func() bool {
		conf, err := c.servers[2].Status().Config.Unpack()
		if err == nil && slices.Equal(conf.Voters, []raft.NodeID{2}) {
			return true
		}
		c.admin(1, "change", `{"remove":[1]}`) // the response may be lost when S1 removes itself
		return false
	})
	c.shutdown(1)
	c.join(3)
	c.changed(2, fmt.Sprintf(`{"vote":[3],"addresses":{"3":%q}}`, c.members[3]))
	c.voters(2, 3)
	if !logs.has("S3 has an empty data directory", "normal for a server that joins") ||
		logs.has("has lost data") {
		t.Errorf("the newcomer says %s", logs.all)
	}
}

// A voter that was added by a membership change loses entries that it has acknowledged.
func TestAServerThatJoinedLosesItsData(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 2, nil)
	c.leader()
	c.join(3)
	c.changed(1, fmt.Sprintf(`{"vote":[3],"addresses":{"3":%q}}`, c.members[3]))
	c.voters(1, 2, 3)
	c.shutdown(1)
	c.must(3, "PUT", "/v1/kv/x", "precious") // acknowledged by S2 and S3
	c.shutdown(2)
	c.loseData(3)
	c.start(3)
	c.start(1)
	c.until("S1 asks for votes in vain", func() bool {
		if c.servers[1].Status().Role == raft.Leader {
			t.Fatal("S1 leads without x")
		}
		return c.preVotes(1) >= 5
	})
	c.start(2)
	c.wantEverywhere("/v1/kv/x", "precious")
}

// A server's data directory is replaced by a copy that was made before x was written.
func TestARestoredDirectoryHasNoVote(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	logs := &logLines{}
	c := newCluster(t, 3, func(cfg *server.Config) {
		cfg.Log = slog.New(slog.NewTextHandler(logs, nil))
	})
	c.must(c.leader(), "PUT", "/v1/kv/old", "1")
	c.shutdown(1)
	dir := c.config(1).Dir
	if out, err := exec.Command("cp", "-a", dir, dir+"-copy").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	c.start(1)
	c.leader()
	c.shutdown(3)
	c.must(1, "PUT", "/v1/kv/x", "precious")
	c.shutdown(2)
	c.loseData(1)
	if err := os.Rename(dir+"-copy", dir); err != nil {
		t.Fatal(err)
	}
	c.start(1)
	if !c.servers[1].Status().Doubtful {
		t.Skip("this file system tells no file from its copy")
	}
	c.start(3)
	c.wantNoElection()
	if !logs.has("S1", "copied or restored from a backup", "--moved") {
		t.Errorf("S1 does not say why it waits: %s", logs.all)
	}
	c.start(2)
	c.wantEverywhere("/v1/kv/x", "precious")
}

// logLines collects the output of a logger.
type logLines struct {
	mu  sync.Mutex
	all []string
}

func (l *logLines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, string(b))
	return len(b), nil
}

// has reports whether a single log line contains all the given substrings.
func (l *logLines) has(parts ...string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.all, func(line string) bool {
		return !slices.ContainsFunc(parts, func(p string) bool { return !strings.Contains(line, p) })
	})
}

// Without Config.New, empty servers must assume that they have lost data. The first election
// therefore needs all of them, and later elections need only a majority.
func TestANewClusterNeedsAllItsServersOnce(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	logs := &logLines{}
	c := newCluster(t, 0, func(cfg *server.Config) {
		cfg.New, cfg.Log = false, slog.New(slog.NewTextHandler(logs, nil))
	})
	c.listenFor(1, 2, 3)
	c.start(1)
	c.start(2)
	c.wantNoElection()
	for _, id := range []string{"S1", "S2"} {
		if !logs.has(id+" has an empty data directory", "reaches all of S1, S2, S3") {
			t.Errorf("%s does not say what it waits for: %s", id, logs.all)
		}
	}
	c.start(3)
	leader := c.leader()
	c.until("all are trusted", func() bool {
		return logs.has("S1", "is no longer in doubt") && logs.has("S2", "is no longer in doubt") &&
			logs.has("S3", "is no longer in doubt")
	})
	c.shutdown(leader)
	c.must(c.leader(), "PUT", "/v1/kv/x", "a majority is enough now")
}

// A server with an empty store derives its boot number, which must grow with each restart, from the
// clock. If the clock is behind, the new boot number is lower than the one that the leader
// remembers. The server must still catch up.
func TestAnEmptyServerWhoseClockIsBehindCatchesUp(t *testing.T) {
	t.Parallel()
	var behind atomic.Int64
	c := newCluster(t, 3, func(cfg *server.Config) {
		by := raft.Time(behind.Load())
		cfg.Clock = func() raft.Time { return raft.Time(time.Now().UnixMicro()) - by }
	})
	c.must(c.leader(), "PUT", "/v1/kv/x", "precious")
	lost := c.follower()
	boot := c.servers[lost].Status().Boot
	c.loseData(lost)
	behind.Store(int64(1000 * raft.Second))
	c.start(lost)
	if now := c.servers[lost].Status().Boot; now >= boot {
		t.Fatalf("incarnation %d follows %d", now, boot)
	}
	c.until("it has caught up", func() bool { return !c.servers[lost].Status().Doubtful })
	if a := c.must(lost, "GET", "/v1/kv/x", ""); a.body != "precious" {
		t.Errorf("x is %q", a.body)
	}
}

func TestCautionOutlastsTheDialBackoff(t *testing.T) {
	if caution := time.Duration(host.MinCaution) * time.Microsecond; caution < 2*peers.MaxDialBackoff {
		t.Errorf("a server waits for %v, but its peers may dial it only every %v", caution,
			peers.MaxDialBackoff)
	}
}
