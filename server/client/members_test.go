package client_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig/tlstest"
)

const adminToken = "known to administrators"

// growing is a cluster whose only initial voter is S1, with addresses for S1 to S4.
type growing struct {
	t       *testing.T
	config  server.Config
	addr    map[raft.NodeID]string
	servers map[raft.NodeID]*server.Server
}

// newGrowing starts S1. config may set TLS and Groups.
func newGrowing(t *testing.T, config server.Config) *growing {
	g := &growing{t: t, config: config, addr: map[raft.NodeID]string{},
		servers: map[raft.NodeID]*server.Server{}}
	for i, addr := range ports.MustReserve(t, 4) {
		g.addr[raft.NodeID(i+1)] = addr
	}
	g.config.Cluster, g.config.Members = uuid.New(), map[raft.NodeID]string{1: g.addr[1]}
	t.Cleanup(func() {
		for id := range g.servers {
			g.stop(id)
		}
	})
	g.start(1)
	return g
}

func (g *growing) start(id raft.NodeID) {
	g.t.Helper()
	config := g.config
	if config.ID = id; id != 1 {
		config.Joined = map[raft.NodeID]string{id: g.addr[id]}
	}
	g.startWith(config)
}

func (g *growing) startWith(config server.Config) {
	g.t.Helper()
	config.Secret, config.Token = "members only", adminToken
	config.Store, config.New, config.Log = "memory", true, slog.New(slog.DiscardHandler)
	s, err := server.New(config)
	if err == nil {
		err = s.Start(context.Background())
	}
	if err != nil {
		g.t.Fatal(err)
	}
	g.servers[config.ID] = s
}

func (g *growing) stop(id raft.NodeID) {
	if err := g.servers[id].Shutdown(context.Background()); err != nil {
		g.t.Error(err)
	}
	delete(g.servers, id)
}

// add starts servers and adds them as voters.
func (g *growing) add(c *client.Client, ids ...raft.NodeID) {
	g.t.Helper()
	for _, id := range ids {
		g.start(id)
		succeeds(g.t, c.AddMember(g.t.Context(), id, g.addr[id]))
	}
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantMembers compares the members with a text such as "S1 S2 (S3)", where S3 is a learner.
func wantMembers(t *testing.T, c *client.Client, want string) {
	t.Helper()
	members, err := c.Members(t.Context())
	var got []string
	for _, m := range members {
		name := m.ID.String()
		if m.Learner {
			name = "(" + name + ")"
		}
		got = append(got, name)
	}
	if err != nil || strings.Join(got, " ") != want {
		t.Fatalf("the members are %v, %v; want %s", got, err, want)
	}
}

// wantRefusal checks that err is only a *RefusedError, with the given status and text.
func wantRefusal(t *testing.T, err error, status int, text string) {
	t.Helper()
	t.Log(err)
	r, ok := errors.AsType[*client.RefusedError](err)
	if !ok || errors.As(err, new(*client.UnknownError)) || r.Status != status ||
		!strings.Contains(r.Text, text) {
		t.Fatalf("got %#v, want a refusal with status %d and %q", err, status, text)
	}
}

// wantUnknown checks that err is only an *UnknownError, with the given text.
func wantUnknown(t *testing.T, err error, text string) {
	t.Helper()
	t.Log(err)
	if !errors.As(err, new(*client.UnknownError)) || errors.As(err, new(*client.RefusedError)) ||
		!strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want an unknown outcome with %q", err, text)
	}
}

func TestAClientOutlivesItsOnlyAddress(t *testing.T) {
	t.Parallel()
	g, ctx := newGrowing(t, server.Config{}), t.Context()
	c := dial(t, client.Options{Token: adminToken, Refresh: time.Hour}, g.addr[1])
	succeeds(t, last(c.Put(ctx, "k", []byte("1"))))
	g.add(c, 2, 3)
	succeeds(t, last(c.TransferLeadership(ctx, 1)))
	succeeds(t, c.RemoveMember(ctx, 1)) // the leader
	g.stop(1)
	g.add(c, 4)
	wantMembers(t, c, "S2 S3 S4")
	if leader, err := c.TransferLeadership(ctx, 4); leader != 4 || err != nil {
		t.Fatalf("the transfer to S4 returned %v, %v", leader, err)
	}
	if leader, err := c.TransferLeadership(ctx, 0); leader != 2 && leader != 3 || err != nil {
		t.Fatalf("the transfer to any server returned %v, %v", leader, err)
	}
	if value, _, err := c.Get(ctx, "k"); string(value) != "1" || err != nil {
		t.Fatalf("the key has %q, %v", value, err)
	}
}

func TestChangesOfMembersCanBeRepeated(t *testing.T) {
	t.Parallel()
	g, ctx := newGrowing(t, server.Config{}), t.Context()
	c := dial(t, client.Options{Token: adminToken}, g.addr[1])
	for range 2 {
		succeeds(t, c.AddLearner(ctx, 2, g.addr[2])) // it does not run yet
	}
	wantMembers(t, c, "S1 (S2)")
	wantRefusal(t, c.AddMember(ctx, 2, g.addr[3]), http.StatusConflict, "at "+g.addr[2])
	g.start(2)
	for range 2 {
		succeeds(t, c.PromoteMember(ctx, 2))
	}
	succeeds(t, c.AddMember(ctx, 2, strings.Replace(g.addr[2], "127.0.0.1", "localhost", 1)))
	wantRefusal(t, c.AddMember(ctx, 2, g.addr[3]), http.StatusConflict, "at "+g.addr[2])
	wantRefusal(t, c.AddLearner(ctx, 2, g.addr[2]), http.StatusConflict, "a member already")
	g.start(3)
	var all sync.WaitGroup
	for range 3 {
		all.Go(func() {
			if err := c.AddMember(ctx, 3, g.addr[3]); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	wantMembers(t, c, "S1 S2 S3")
	succeeds(t, c.RemoveMember(ctx, 3))
	for _, err := range []error{c.RemoveMember(ctx, 3), c.PromoteMember(ctx, 3)} {
		if !errors.Is(err, client.ErrNotFound) || !strings.Contains(err.Error(), "S3 is not") {
			t.Errorf("a server that is not a member: %v", err)
		}
	}
	wantMembers(t, c, "S1 S2")
}

func TestAMistypedAddressCanBeCorrected(t *testing.T) {
	t.Parallel()
	g, ctx := newGrowing(t, server.Config{}), t.Context()
	c, typo := dial(t, client.Options{Token: adminToken}, g.addr[1]), g.addr[4]
	succeeds(t, c.AddLearner(ctx, 2, typo))
	wantRefusal(t, c.AddMember(ctx, 2, g.addr[2]), http.StatusConflict, "with the same ID")
	succeeds(t, c.RemoveMember(ctx, 2))
	succeeds(t, c.AddLearner(ctx, 2, g.addr[2]))
	g.start(2)
	wantRefusal(t, c.AddMember(ctx, 2, typo), http.StatusConflict, "a member already")
	succeeds(t, c.AddMember(ctx, 2, g.addr[2]))

	// S3 knows no working address of a member, so it cannot announce its own.
	succeeds(t, c.AddLearner(ctx, 3, typo))
	g.config.Members = map[raft.NodeID]string{1: typo}
	g.add(c, 3)
	wantMembers(t, c, "S1 S2 S3")
}

func TestUnsafeChangesOfMembersAreRefused(t *testing.T) {
	t.Parallel()
	g, ctx := newGrowing(t, server.Config{}), t.Context()
	c := dial(t, client.Options{Token: adminToken}, g.addr[1])
	wantRefusal(t, last(c.TransferLeadership(ctx, 0)), http.StatusConflict, "the only server")
	wantRefusal(t, last(c.TransferLeadership(ctx, 2)), http.StatusConflict, "has no vote")
	wantRefusal(t, c.RemoveMember(ctx, 1), http.StatusConflict, "removing S1")
	wantRefusal(t, c.RemoveMember(ctx, 0), http.StatusConflict, "not a valid server ID")
	g.start(3)
	for address, want := range map[string]string{
		g.addr[1]:                              "address of S1",
		g.addr[3]:                              "address of S3",
		newGrowing(t, server.Config{}).addr[1]: "another cluster",
		"":                                     "host:port",
		"http://" + g.addr[2]:                  "is a URL",
		"127.0.0.1:0":                          "cannot connect",
	} {
		wantRefusal(t, c.AddMember(ctx, 2, address), http.StatusConflict, want)
	}
	for _, token := range []string{"", "not the right token"} {
		guest := dial(t, client.Options{Token: token}, g.addr[1])
		wantRefusal(t, guest.AddMember(ctx, 3, g.addr[3]), http.StatusUnauthorized, "Options.Token")
		wantRefusal(t, guest.AddMember(ctx, 1, g.addr[1]), http.StatusUnauthorized, "Options.Token")
	}
	wantMembers(t, c, "S1")
}

func TestARemovalThatWouldLoseTheQuorumIsRefused(t *testing.T) {
	t.Parallel()
	g, ctx := newGrowing(t, server.Config{}), t.Context()
	c := dial(t, client.Options{Token: adminToken}, g.addr[1])
	g.add(c, 2, 3)
	g.stop(3)
	for _, to := range []raft.NodeID{2, 1} { // the new leader has never had a response from S3
		succeeds(t, last(c.TransferLeadership(ctx, to)))
	}
	wantRefusal(t, c.RemoveMember(ctx, 2), http.StatusConflict,
		"S3 at "+g.addr[3]+" is unavailable")
	succeeds(t, c.RemoveMember(ctx, 3))
}

func TestAServerThatDoesNotRunStaysALearner(t *testing.T) {
	t.Parallel()
	g := newGrowing(t, server.Config{})
	c := dial(t, client.Options{Token: adminToken}, g.addr[1])
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- c.AddMember(ctx, 2, g.addr[2]) }()
	await(t, "S2 is a learner", func() bool {
		members, _ := c.Members(ctx)
		return len(members) == 2
	})
	cancel()
	err := <-done
	if wantUnknown(t, err, "S2"); !errors.Is(err, context.Canceled) {
		t.Errorf("%v does not wrap the context's error", err)
	}

	// Without a deadline, Options.Give ends the wait.
	hasty := dial(t, client.Options{Token: adminToken, Give: 300 * time.Millisecond}, g.addr[1])
	if err := hasty.AddMember(t.Context(), 2, g.addr[2]); !errors.As(err, new(*client.RefusedError)) {
		t.Errorf("a call that changed nothing returned %v", err)
	}

	// With a deadline, it does not.
	hasty = dial(t, client.Options{Token: adminToken, Give: time.Nanosecond}, g.addr[1])
	ctx, cancel = context.WithTimeout(t.Context(), patience)
	defer cancel()
	go func() { done <- hasty.AddMember(ctx, 2, g.addr[2]) }()
	g.start(2)
	succeeds(t, <-done)
	wantMembers(t, c, "S1 S2")
}

func TestGroupsShareMembersButNotLeadersOverTLS(t *testing.T) {
	t.Parallel()
	ca := tlstest.Authority(t)
	cert, roots := ca.Issue(t), x509.NewCertPool()
	pem, err := os.ReadFile(ca.Cert)
	succeeds(t, err)
	roots.AppendCertsFromPEM(pem)
	files := server.TLSFiles{Cert: cert.Cert, Key: cert.Key, CA: ca.Cert}
	g, ctx := newGrowing(t, server.Config{TLS: files, Groups: []string{"g"}}), t.Context()
	opt := client.Options{Token: adminToken, TLS: &tls.Config{RootCAs: roots}}
	c := dial(t, opt, g.addr[1])
	opt.Group = "g"
	other := dial(t, opt, g.addr[1])
	g.add(c, 2)
	wantRefusal(t, c.AddMember(ctx, 3, g.addr[2]), http.StatusConflict, "address of S2")
	wantMembers(t, other, "S1 S2")
	wantRefusal(t, other.RemoveMember(ctx, 2), http.StatusConflict, "without Options.Group")
	if leader, err := other.TransferLeadership(ctx, 2); leader != 2 || err != nil {
		t.Fatalf("the transfer returned %v, %v", leader, err)
	}
	opt.Group = "missing"
	wantRefusal(t, last(dial(t, opt, g.addr[1]).Members(ctx)), http.StatusNotFound, "missing")
}
