//go:build linux

package e2e

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/scripts/internal/relay"
	"github.com/raftarium/raftarium/scripts/internal/slowdisk"
)

// usedCluster is three real servers under a steady load, whose disks and links a test can disturb.
type usedCluster struct {
	t       *testing.T
	program string
	servers []*harness.Server
	network *relay.Network
	client  *ownCluster // runs the commands of a client
	access  []string    // the flags with which they authenticate
	page    *browser
}

var peerRequest = regexp.MustCompile(`^GET /v1/peer\?from=(\d+)`)

func peerOf(head []byte) raft.NodeID {
	found := peerRequest.FindSubmatch(head)
	if found == nil {
		return relay.Client
	}
	id, _ := strconv.Atoi(string(found[1]))
	return raft.NodeID(id)
}

// startUsedCluster starts the servers, and opens the web UI.
func startUsedCluster(t *testing.T) *usedCluster {
	c := startUsedServers(t)
	c.page = open(t, c.attach(), 1366, 625)
	c.page.until("there is a leader", hasLeader)
	return c
}

// startUsedServers starts the servers and their load.
func startUsedServers(t *testing.T) *usedCluster {
	const token = "the-token-of-this-test-cluster"
	c := &usedCluster{t: t, network: relay.New(peerOf)}
	t.Cleanup(c.network.Close)
	dir := t.TempDir()
	launcher, err := harness.NewCluster(harness.Config{Dir: dir, ID: uuid.NewString(), Founders: 3,
		Secret: "the-secret-of-this-test-cluster", Token: token, Relayed: true})
	c.must(err)
	c.program, err = filepath.Abs(program)
	c.must(err)
	c.servers = launcher.Servers()
	for _, s := range c.servers {
		if s.Disk, err = slowdisk.New(); err != nil {
			t.Skip("needs seccomp notifications: ", err)
		}
		t.Cleanup(s.Disk.Close)
		_, err = c.network.Listen(s.ID, s.Address, s.Listen)
		c.must(err)
		c.start(s)
		t.Cleanup(s.Kill)
	}
	t.Cleanup(c.repeat(50*time.Millisecond, func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		req, _ := http.NewRequestWithContext(ctx, "PUT", "http://"+c.servers[0].Listen+"/v1/kv/x",
			strings.NewReader("1"))
		req.Header.Set("Authorization", "Bearer "+token)
		if resp, err := http.DefaultClient.Do(req); err == nil { // writes may fail during a fault
			resp.Body.Close()
		}
	}))

	c.client = &ownCluster{t: t, dir: dir}
	c.must(os.Mkdir(filepath.Join(dir, "client"), 0o700))
	c.access = []string{"--token-file", filepath.Join(dir, "token")}
	c.client.run(c.command("status", "--wait", "2m")...)
	return c
}

// attach starts 'raftarium attach' on a free port, and returns the URL of its web UI.
func (c *usedCluster) attach() string {
	_, url := c.client.attach(append([]string{c.servers[0].Address, "--listen", "127.0.0.1:0"}, c.access...)...)
	return url
}

// command adds the flags with which a client reaches the cluster to its arguments.
func (c *usedCluster) command(args ...string) []string {
	return slices.Concat(args, []string{"--endpoints", c.servers[0].Address}, c.access)
}

func (c *usedCluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *usedCluster) start(s *harness.Server) {
	c.must(s.Start(s.Command(c.program, "--election-timeout", "1s")))
}

// repeat calls f, with a pause after each call, until stop is called.
func (c *usedCluster) repeat(pause time.Duration, f func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for harness.Sleep(ctx, pause) == nil {
			f(ctx)
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// says waits until the answer of "Ask why" matches a pattern. It may also have other sentences,
// because a busy machine really does stall the servers.
func (c *usedCluster) says(pattern string) {
	c.t.Helper()
	wanted := regexp.MustCompile(pattern)
	answer, said := "", false
	defer func() {
		if !said {
			c.t.Logf("the last answer was: %s", answer)
		}
	}()
	c.page.eventually("the page says "+pattern, func() bool {
		answer = eval[string](c.page,
			`raftarium.why("leader").then(answer => answer.facts.map(f => f.text).join(" "))`)
		said = wanted.MatchString(answer)
		return said
	})
}

func TestThePageNamesFaultsThatWereCausedFromOutside(t *testing.T) {
	c := startUsedCluster(t)
	s2, s3 := c.servers[1], c.servers[2]
	const healthy = `^S\d commits about \d+ writes a second, 99 % within .* can survive one more failure\.$`
	c.says(healthy)

	// A reported duration may stay up to a tenth off, for example if a busy machine has caused one
	// slow sample just before the fault. Each delay therefore lies in the middle of its pattern.
	s3.Disk.SetDelay(450 * time.Millisecond)
	c.says(`An fsync on S3 takes about 4\d\d ms`)
	c.page.shot("condition-slow-disk")
	s3.Disk.Hang()
	c.says(`A write to the disk of S3 has not finished for \d+ s.*A single failure could now stop`)
	s3.Disk.SetDelay(0)
	s3.Disk.Resume()

	// Every fsync of S2 now overlaps a pause, but its disk is not slow.
	s2.Disk.SetDelay(30 * time.Millisecond)
	stop := c.repeat(100*time.Millisecond, func(ctx context.Context) {
		_ = s2.Suspend() // a failure shows in the assertion below
		_ = harness.Sleep(ctx, 400*time.Millisecond)
		_ = s2.Resume()
	})
	c.says(`S2 was paused or got no CPU time repeatedly, for about [5-8](\.\d)? s of the last 1\d s`)
	stop()
	s2.Disk.SetDelay(0)
	if log := s2.Output(); strings.Contains(log, "fsync on S2") || !strings.Contains(log, "the process did not run") {
		t.Errorf("the log of S2 should blame the pauses, and not the disk:\n%s", log)
	}

	c.network.SetRoundTrip(250 * time.Millisecond)
	c.says(`A round trip from S\d to S\d( and S\d)? (takes about|typically takes up to) 2\d\d ms`)
	c.network.SetRoundTrip(0)

	c.network.Silence(func(from, to raft.NodeID) bool { return from*to == 6 })
	c.says(`The connections fail: no answer.*S[23] is running, and reachable from S1`)
	c.says(`A single failure could now stop the cluster`)
	c.page.shot("condition-dead-link")
	c.network.Silence(nil)

	// Without this wait, the sentence about the dead link would pass for the first kill.
	c.says(`can survive one more failure`)
	for _, restarts := range []string{`in the last`, `2 times`} {
		s3.Kill()
		c.says(`(Connections from S1 and S2 to S3|The connections) fail`)
		c.start(s3)
		c.says(`S\d has seen S3 restart ` + restarts)
	}
	c.says(healthy)
}
