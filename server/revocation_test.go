package server_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/wire"
)

// rotatingCluster is a cluster with a second group, in which each server has its own secret file
// and a relay that records its traffic. S1 leads.
type rotatingCluster struct {
	*cluster
	relays []*relay
}

// newRotatingCluster starts n servers whose secret is oldValue.
func newRotatingCluster(t *testing.T, n int, grace time.Duration) *rotatingCluster {
	c := &rotatingCluster{}
	t.Cleanup(func() { // runs after the servers have stopped
		for _, r := range c.relays {
			_ = r.Close()
			r.over.Wait()
		}
	})
	c.cluster = newCluster(t, 0, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.Secret, cfg.SecretFile, cfg.RotationGrace = "", c.secretFile(cfg.ID), grace
		cfg.Listen, cfg.Groups = "127.0.0.1:0", []string{"other"}
	})

	for i := range n {
		id := raft.NodeID(i + 1)
		c.listenFor(id)
		r := newRelay(t, c.members[id])
		c.relays, c.members[id] = append(c.relays, r), r.Addr().String()
		writeCredential(t, c.secretFile(id), oldValue)
	}
	for id := range c.members {
		c.start(id)
	}
	for id := range c.members {
		c.must(id, "PUT", "/v1/kv/x", "1")
		c.must(id, "PUT", "/v1/groups/other/kv/x", "1")
		c.throughPipe(id)
	}
	return c
}

func (c *rotatingCluster) secretFile(id raft.NodeID) string {
	return filepath.Join(c.dir, "secret-"+id.String())
}

// setSecrets writes a secret file for the given servers, and reloads it. Further values get a line
// with "also:".
func (c *rotatingCluster) setSecrets(ids []raft.NodeID, values ...string) {
	for _, id := range ids {
		writeCredential(c.t.(*testing.T), c.secretFile(id), strings.Join(values, "\nalso: "))
		if err := c.servers[id].Reload(); err != nil {
			c.t.Fatal(err)
		}
	}
}

// count returns how often a pattern occurs in the recorded traffic.
func (c *rotatingCluster) count(pattern string) (n int) {
	compiled := regexp.MustCompile(pattern)
	for _, r := range c.relays {
		r.mu.Lock()
		for _, recorded := range r.recorded {
			n += len(compiled.FindAllIndex(recorded.Bytes(), -1))
		}
		r.mu.Unlock()
	}
	return n
}

// openStream sends a request whose response has no end. It authenticates with a secret, either by
// HMAC or as a bearer token. The result becomes true when the response has ended.
func (c *rotatingCluster) openStream(id raft.NodeID, path, secret string, sign bool) *atomic.Bool {
	c.t.Helper()
	transport := &http.Transport{DisableKeepAlives: true}
	client, header := &http.Client{Transport: transport}, http.Header{}
	if sign {
		client.Transport = (&hmacauth.Signer{Secret: secret}).Over(transport)
	} else {
		header.Set("Authorization", "Bearer "+secret)
	}

	ctx, url := c.t.Context(), "http://"+c.members[id]+path
	var body io.ReadCloser
	if strings.Contains(path, "/watch") {
		r, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		r.Header = header
		resp, err := client.Do(r)
		if err != nil || resp.StatusCode != http.StatusOK {
			c.t.Fatalf("GET %s: %v, %v", path, resp, err)
		}
		body = resp.Body
	} else {
		conn, _, err := websocket.Dial(ctx, url,
			&websocket.DialOptions{HTTPClient: client, HTTPHeader: header})
		if err != nil {
			c.t.Fatalf("GET %s: %v", path, err)
		}
		body = websocket.NetConn(ctx, conn, websocket.MessageBinary)
	}

	ended := &atomic.Bool{}
	go func() {
		_, _ = io.Copy(io.Discard, body)
		ended.Store(true)
		_ = body.Close()
	}()
	return ended
}

func TestARevokedSecretLosesItsStreams(t *testing.T) {
	t.Parallel()
	c := newRotatingCluster(t, 1, 0)
	c.setSecrets([]raft.NodeID{1}, newValue, oldValue)

	revoked, valid := map[string]*atomic.Bool{}, map[string]*atomic.Bool{}
	for _, path := range []string{"/v1/stream", "/v1/pipe", "/v1/watch?prefix=x",
		"/v1/groups/other/stream", "/v1/groups/other/pipe", "/v1/groups/other/watch?prefix=x"} {
		for _, sign := range []bool{false, true} {
			name := fmt.Sprintf("%s (signed: %v)", path, sign)
			revoked[name] = c.openStream(1, path, oldValue, sign)
			valid[name] = c.openStream(1, path, newValue, sign)
		}
	}

	c.setSecrets([]raft.NodeID{1}, newValue)
	for name, ended := range revoked {
		c.until("the old secret has lost "+name, ended.Load)
	}
	for name, ended := range valid {
		if ended.Load() {
			t.Errorf("the new secret has lost %s", name)
		}
	}
}

func TestAServerWithOnlyTheRevokedSecretIsCutOff(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newRotatingCluster(t, 3, 0)
	c.setSecrets([]raft.NodeID{1, 2}, newValue, oldValue)
	c.must(3, "PUT", "/v1/kv/x", "2")
	c.setSecrets([]raft.NodeID{1, 2}, newValue)

	// A server reports this reason only after it has lost its outbound connection.
	for _, link := range [][2]raft.NodeID{{1, 3}, {2, 3}, {3, 1}, {3, 2}} {
		from, to := link[0], link[1]
		c.until(fmt.Sprintf("%v cannot reach %v", from, to), func() bool {
			return slices.ContainsFunc(c.servers[from].Metadata().Members,
				func(m wire.MemberStatus) bool {
					return m.ID == to && strings.Contains(m.Unreachable, "different secret")
				})
		})
	}

	last := c.servers[3].Status().Last
	c.must(2, "PUT", "/v1/kv/x", "3")
	c.must(2, "PUT", "/v1/groups/other/kv/x", "3")
	if now := c.servers[3].Status().Last; now != last {
		t.Errorf("the log of S3 has grown from %v to %v", last, now)
	}

	c.setSecrets([]raft.NodeID{3}, newValue)
	if got := c.must(3, "GET", "/v1/kv/x", "").body; got != "3" {
		t.Errorf("with the new secret, S3 reads %q", got)
	}
}

// A closed connection can cause an election or a write with an unknown outcome, so this test
// requires that the servers and a hub keep all of theirs.
func TestARotationInterruptsNoConnection(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	all := []raft.NodeID{2, 1, 3}
	t.Run("with a grace period", func(t *testing.T) {
		t.Parallel()
		c := newRotatingCluster(t, 3, 5*time.Second)
		c.rotateUnderWrites(func() { c.setSecrets(all, newValue) })
	})
	t.Run("in three steps", func(t *testing.T) {
		t.Parallel()
		c := newRotatingCluster(t, 3, 0)
		c.rotateUnderWrites(func() {
			c.setSecrets(all, oldValue, newValue)
			c.setSecrets(all, newValue, oldValue)
			c.until("each server is reauthenticated by two peers and the hub", func() bool {
				return c.count("HTTP/1.1 204 ") >= 9
			})
			c.setSecrets(all, newValue)
		})
	})
}

// rotateUnderWrites calls rotate while clients write through every server, and waits until oldValue
// is revoked. It checks that no write fails or is lost, and that no server or hub reconnects.
func (c *rotatingCluster) rotateUnderWrites(rotate func()) {
	cfg := hub.Config{Cluster: c.uuid, Secrets: c.servers[1].Secrets}
	for id, address := range c.members {
		cfg.Members = append(cfg.Members, trace.Member{ID: id, Address: address})
	}
	defer hub.New(cfg).Close()

	// Each server sends the header once on every lane that it accepts.
	const peerLanes, streams = "(?i)Raftarium-Lanes: ", "(?i)" + framing.HeaderCalm + ": "
	const pipes = `GET /v1/pipe HTTP/1.1\r\n(\S+: .+\r\n)*?Authorization: Raftarium challenge=`
	var canaries []*atomic.Bool
	for id := range c.members {
		canaries = append(canaries, c.openStream(id, "/v1/watch?prefix=none", oldValue, true))
	}
	c.until("all connections are open", func() bool {
		return c.count(peerLanes) >= 12 && c.count(streams) >= 3
	})
	opened := func() [3]int { return [3]int{c.count(peerLanes), c.count(streams), c.count(pipes)} }
	before := opened()

	ctx, stop := context.WithCancel(c.t.Context())
	var writers sync.WaitGroup
	defer writers.Wait()
	defer stop()
	for id := range c.members {
		writers.Go(func() { c.writeUntilDone(ctx, id) })
	}

	rotate()
	for _, ended := range canaries {
		c.until("the old secret is revoked", ended.Load)
	}
	commit := c.servers[1].Status().Commit
	c.until("more writes are committed", func() bool {
		return c.t.Failed() || c.servers[1].Status().Commit > commit+30
	})
	if after := opened(); after != before {
		c.t.Errorf("%v peer connections, streams and pipes were opened before the rotation, and "+
			"%v after it", before, after)
	}
}

// writeUntilDone writes through one server without retries, and reads each value back.
func (c *rotatingCluster) writeUntilDone(ctx context.Context, id raft.NodeID) {
	for i := 0; ctx.Err() == nil; i++ {
		path := []string{"/v1/kv/", "/v1/groups/other/kv/"}[i%2] + id.String()
		written := c.ask(id, "PUT", path, fmt.Sprint(i))
		if read := c.ask(id, "GET", path, ""); written.status != 200 || read.body != fmt.Sprint(i) {
			c.t.Errorf("write %d through %v: %+v, and then %+v", i, id, written, read)
			return
		}
		c.throughPipe(id)
		time.Sleep(20 * time.Millisecond) // limits the size of the recording
	}
}
