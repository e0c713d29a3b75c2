package relay

import (
	"bytes"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/testenv/apitest"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
)

const readToken = "a-token-that-only-reads"

func withFaults(cfg *server.Config) { cfg.AllowFaults, cfg.ReadToken = true, readToken }

func startControl(t *testing.T, token string, addresses ...string) (*Relay, error) {
	r, err := Start(t.Context(), Config{Token: token, TokenFile: "FILE", AllowControl: true,
		Target: attach.Config{URLs: addresses, Log: quiet}, Access: attach.Access{Listen: "127.0.0.1:0"}})
	if err == nil {
		t.Cleanup(r.Close)
	}
	return r, err
}

// control starts a relay with --allow-control, and connects a browser that has the key.
func control(t *testing.T, servers []*server.Server, path string) (*Relay, *browser) {
	var addresses []string
	for _, s := range servers {
		addresses = append(addresses, s.Addr().String())
	}
	r, err := startControl(t, token, addresses...)
	must(t, err)
	b := connect(t, r, path, keyOf(r), nil)
	b.awaitLeader(0)
	return r, b
}

// ask sends a command, and returns the reason for its refusal, or "".
func (b *browser) ask(cmd trace.Command) string {
	b.t.Helper()
	cmd.ID = uint64(len(b.answers) + 1)
	must(b.t, b.Do(cmd))
	b.until("the answer to "+cmd.Kind.String(), func() bool { return len(b.answers) == int(cmd.ID) })
	return b.answers[cmd.ID-1]
}

func (b *browser) act(cmd trace.Command) {
	b.t.Helper()
	if why := b.ask(cmd); why != "" {
		b.t.Fatalf("%v was refused: %s", cmd.Kind, why)
	}
}

// wantDenial checks that the first frame ends the stream, because the viewer is not authorized.
func (b *browser) wantDenial() {
	b.t.Helper()
	_, frame, err := b.conn.Read(b.t.Context())
	must(b.t, err)
	_, body, _ := framing.Decode(frame)
	if end, _ := body.(framing.End); !denial.Is(end.Why) {
		b.t.Errorf("the first frame is %+v, not a denial", body)
	}
}

func (b *browser) wantRefusal(cmd trace.Command, text string) {
	b.t.Helper()
	if why := b.ask(cmd); !strings.Contains(why, text) {
		b.t.Errorf("%v: got the refusal %q, want one with %q", cmd.Kind, why, text)
	}
}

// awaitLeader waits until there is a leader other than excluded, and no server is in doubt.
func (b *browser) awaitLeader(excluded raft.NodeID) (leader raft.NodeID) {
	b.t.Helper()
	b.until("a leader", func() bool {
		leader = 0
		for i := range b.state.Nodes {
			if n := &b.state.Nodes[i]; n.Doubtful {
				return false
			} else if n.Role == raft.Leader && n.ID != excluded && n.Commit == n.Log.Last().Index && !n.Silent {
				leader = n.ID
			}
		}
		return leader != 0
	})
	return leader
}

// request sends a write or a read until it is confirmed, because an election can make it fail.
func (b *browser) request(cmd trace.Command) (value string) {
	b.t.Helper()
	for range 20 {
		before := len(b.receipts.At(nil, math.MaxUint64, b.latest))
		b.act(cmd)
		status := ""
		b.until("a receipt", func() bool {
			all := b.receipts.At(nil, math.MaxUint64, b.latest)
			if len(all) == before {
				return false
			}
			r := all[before]
			if status, value = r.Status.String(), r.Value; status == "confirmed" && !r.IsRead() && r.Term == 0 {
				b.t.Errorf("the receipt has not found its entry: %+v", r)
			}
			return status != "waiting"
		})
		if status == "confirmed" {
			return value
		}
		b.awaitLeader(0)
	}
	b.t.Fatalf("%v was never confirmed", cmd.Kind)
	return ""
}

func (b *browser) awaitCuts(want int) {
	b.t.Helper()
	b.until(fmt.Sprint(want, " cut directions"), func() bool {
		return want == len(slices.DeleteFunc(slices.Clone(b.state.Links),
			func(l trace.LinkState) bool { return !l.Link.Cut }))
	})
}

// cutsAt returns how many cuts the servers have in their first group.
func cutsAt(servers []*server.Server) (n int) {
	for _, s := range servers {
		n += len(s.Metadata().Cuts)
	}
	return n
}

func isolate(id raft.NodeID) trace.Command {
	others := slices.DeleteFunc([]raft.NodeID{1, 2, 3}, func(other raft.NodeID) bool { return other == id })
	return trace.Command{Kind: trace.CommandPartition, Groups: [][]raft.NodeID{{id}, others}}
}

var (
	write   = trace.Command{Kind: trace.CommandPropose, Key: "a/../b", Value: "1"}
	healAll = trace.Command{Kind: trace.CommandHealAll}
)

func TestAViewerWithTheKeyCausesASnapshotInstall(t *testing.T) {
	t.Parallel()
	servers := startServers(t, 3, hub.Mount, withFaults)
	r, b := control(t, servers, "/v1/watch")
	if h := b.Header(); h.Caps != trace.Controlled|trace.CanPropose|trace.CanCut|trace.CanCampaign {
		t.Errorf("the header offers %b: %s", h.Caps, h.Why)
	}
	old := b.awaitLeader(0)
	b.act(isolate(old))
	b.awaitCuts(4)
	leader := b.awaitLeader(old)
	b.request(write)
	if got := b.request(trace.Command{Kind: trace.CommandRead, Key: write.Key}); got != "1" {
		t.Errorf("the read returned %q", got)
	}
	index := b.state.Node(leader).Commit
	b.until("both have applied the write", func() bool {
		return b.state.Node(6-old-leader).Applied >= index && b.state.Node(leader).Applied >= index
	})
	b.act(trace.Command{Kind: trace.CommandSnapshot})
	b.until("the logs are compacted", func() bool {
		return b.state.Node(6-old-leader).Log.Base.Index >= index && b.state.Node(leader).Log.Base.Index >= index
	})
	b.act(healAll)
	b.until("the snapshot is installed", func() bool { return b.state.Node(old).Snapshot.Index >= index })

	b.wantRefusal(trace.Command{Kind: trace.CommandKill, Node: 1}, "from a shell")
	b.wantRefusal(trace.Command{Kind: trace.CommandChange}, "raftarium members")
	b.wantRefusal(trace.Command{Kind: trace.CommandTransfer, Node: 9}, "the servers are S1 to S3")
	b.act(isolate(1))
	if r.Close(); cutsAt(servers) != 0 {
		t.Error("cuts have outlasted the relay")
	}
}

func TestWithoutFaultsAViewerCanOnlyWriteReadAndTransfer(t *testing.T) {
	t.Parallel()
	servers := startServers(t, 3, hub.Mount, func(cfg *server.Config) { cfg.AllowFaults = cfg.ID != 2 })
	_, b := control(t, servers, "/v1/watch")
	const remedy = "--allow-faults on every server; restart S2"
	if h := b.Header(); h.Caps != trace.Controlled|trace.CanPropose || !strings.Contains(h.Why, remedy) {
		t.Errorf("the header offers %b: %s", h.Caps, h.Why)
	}
	for _, cmd := range []trace.Command{{Kind: trace.CommandCut, From: 1, To: 3}, isolate(1),
		{Kind: trace.CommandCampaign, Node: 1}, {Kind: trace.CommandSnapshot}} {
		b.wantRefusal(cmd, remedy)
	}
	if cutsAt(servers) != 0 {
		t.Error("a link was cut")
	}
	b.request(write)
	// The target is the follower with the higher ID, because the leader tends to choose the other.
	next := raft.NodeID(3)
	if b.awaitLeader(0) == 3 {
		next = 2
	}
	// Raft aborts a transfer after one election timeout, so on a busy host it may need repeating.
	for tries := 0; servers[next-1].Status().Role != raft.Leader; tries++ {
		if why := b.ask(trace.Command{Kind: trace.CommandTransfer, Node: next}); tries == 200 {
			t.Fatalf("%v does not lead: %s", next, why)
		}
	}
	term := servers[next-1].Status().Term
	b.until("the new term", func() bool { return b.state.Nodes[next-1].Term >= term })
	if slices.ContainsFunc(b.transferTargets, func(id raft.NodeID) bool { return id != next }) {
		t.Errorf("leadership was transferred to %v, want only %v", b.transferTargets, next)
	}
	b.until("the transfer's receipt has a result", func() bool {
		r := b.receipts.Find(func(*receipts.Receipt) bool { return true })
		return r.Op == "transfer" && r.Key == next.String() && r.Status != receipts.Waiting
	})
}

func TestNoLinkIsCutUnlessAllServersLetCutsExpire(t *testing.T) {
	t.Parallel()
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadGateway)
	}))
	t.Cleanup(front.Close)
	servers := startServers(t, 3, hub.Mount, withFaults, func(cfg *server.Config) {
		cfg.Members[3] = front.Listener.Addr().String()
	})
	_, b := control(t, servers[:2], "/v1/watch")
	cut := trace.Command{Kind: trace.CommandCut, From: 1, To: 2}
	b.wantRefusal(cut, "S3 has not confirmed")
	if cutsAt(servers) != 0 {
		t.Error("a link was cut")
	}
}

// A restart clears a server's cuts. If they were not restored, a rolling restart would heal them.
func TestACutIsRestoredOnAServerThatHasLostIt(t *testing.T) {
	t.Parallel()
	configs := map[raft.NodeID]server.Config{}
	servers := startServers(t, 3, hub.Mount, withFaults, func(cfg *server.Config) { configs[cfg.ID] = *cfg })
	_, b := control(t, servers, "/v1/watch")
	b.act(trace.Command{Kind: trace.CommandCut, From: 1, To: 2})
	want := len(servers[1].Metadata().Cuts)
	if want == 0 {
		t.Fatal("S2 has no cut")
	}
	must(t, servers[1].Shutdown(t.Context()))
	cfg := configs[2]
	cfg.Listener, cfg.Listen, cfg.New = nil, cfg.Members[2], false
	restarted, err := server.New(cfg)
	must(t, err)
	must(t, hub.Mount(restarted))
	must(t, restarted.Start(t.Context()))
	t.Cleanup(func() { _ = restarted.Shutdown(t.Context()) })
	servers[1] = restarted
	b.until("S2 has the cut again", func() bool { return len(servers[1].Metadata().Cuts) == want })

	apitest.New(t).Must("POST", fmt.Sprintf("http://%v/v1/admin/expiring-cut", servers[1].Addr()),
		`{"heal":[{"from":1,"to":2},{"from":2,"to":1}]}`, "Authorization", "Bearer "+token)
	b.until("the heal has reached S1", func() bool { return cutsAt(servers) == 0 })
}

func TestReadsReturnTheLargestValueInFull(t *testing.T) {
	t.Parallel()
	_, b := control(t, startServers(t, 1, hub.Mount), "/v1/watch")
	value := strings.Repeat("x", machine.MaxValue)
	b.request(trace.Command{Kind: trace.CommandPropose, Key: "k", Value: value})
	if got := b.request(trace.Command{Kind: trace.CommandRead, Key: "k"}); got != value {
		t.Errorf("the read returned %d of %d bytes", len(got), len(value))
	}
}

func TestHealKeepsOtherCutsAndOtherGroups(t *testing.T) {
	t.Parallel()
	servers := startServers(t, 3, hub.Mount, withFaults, func(cfg *server.Config) { cfg.Groups = []string{"other"} })
	_, first := control(t, servers, "/v1/watch")
	for _, s := range servers { // the first group's leader may be known before this one has started
		apitest.New(t).Must("GET", fmt.Sprintf("http://%v/v1/groups/other/status", s.Addr()), "",
			"Authorization", "Bearer "+token)
	}
	_, other := control(t, servers, "/v1/groups/other/watch")
	other.act(isolate(3))
	other.awaitCuts(4)
	if cutsAt(servers) != 0 {
		t.Error("the first group has the cuts of another group")
	}
	apitest.New(t).Must("POST", fmt.Sprintf("http://%v/v1/admin/cut", servers[0].Addr()), `{"to":[2]}`,
		"Authorization", "Bearer "+token)
	first.act(isolate(1))
	first.awaitCuts(4)
	first.act(healAll)
	first.awaitCuts(1)
	first.wantRefusal(healAll, "does not heal them: S1 -> S2")
	if cutsAt(servers) != 1 || !first.state.Link(1, 2).Cut {
		t.Errorf("the permanent cut is not the only one: %v", first.state.Links)
	}
	status := apitest.New(t).Must("GET", fmt.Sprintf("http://%v/v1/groups/other/status", servers[2].Addr()), "",
		"Authorization", "Bearer "+token)
	if strings.Count(status.Body, "expiresInMillis") != 4 {
		t.Errorf("the other group has lost cuts: %s", status.Body)
	}
}

func TestCommandsNeedTheKeyAndTheOwnPage(t *testing.T) {
	t.Parallel()
	servers := startServers(t, 1, hub.Mount, withFaults)
	r, owner := control(t, servers, "/v1/watch")
	key := keyOf(r)
	for _, presented := range []string{"", "wrong", key[1:], token, readToken} {
		connect(t, r, "/v1/watch", presented, nil).wantDenial()
	}
	viewer := connect(t, r, "/v1/watch", authz.ViewerKey(r.page.Guard), nil)
	viewer.awaitLeader(0)
	viewer.wantRefusal(write, "open the full URL")
	if h := viewer.Header(); h.Caps != 0 || !denial.NeedsControl(h.Why) || bytes.Contains(viewer.raw, []byte(key)) {
		t.Errorf("a viewer's header is %+v, or the owner key was sent", h)
	}
	for name, options := range map[string]*websocket.DialOptions{
		"another origin": {HTTPHeader: http.Header{"Origin": {"http://localhost:1"}}},
		"another host":   {Host: "a.example"},
		"a proxy":        {HTTPHeader: http.Header{"X-Forwarded-For": {"192.0.2.1"}}},
	} {
		_, response, err := websocket.Dial(t.Context(), "ws://"+r.Addr()+"/v1/watch", options)
		if err == nil || response.StatusCode != http.StatusForbidden {
			t.Errorf("%s: %v", name, err)
		}
	}

	// A typed address gets no token, so its server must need none.
	open := startServers(t, 1, hub.Mount, func(c *server.Config) { c.Token = "" })[0]
	path, origin := "/v1/attach?address="+open.Addr().String(), "http://"+r.Addr()
	apitest.New(t).Must("POST", origin+path, "", "Origin", origin, "Authorization", "Bearer "+key)
	own := http.Header{"Origin": {origin}}
	for _, presented := range []string{"", authz.ViewerKey(r.page.Guard)} {
		connect(t, r, path, presented, own).wantDenial()
	}
	typed := connect(t, r, path, key, own)
	typed.awaitLeader(0)
	typed.wantRefusal(write, "typed into the page")
	if got := owner.request(trace.Command{Kind: trace.CommandRead, Key: write.Key}); got != "" {
		t.Errorf("a refused write has stored %q", got)
	}
}

func TestControlNeedsTheFullToken(t *testing.T) {
	t.Parallel()
	address := startServers(t, 1, hub.Mount, withFaults)[0].Addr().String()
	for presented, text := range map[string]string{"": "--token-file", readToken: "is read-only",
		"not-the-token-of-the-cluster": "is not that of the cluster"} {
		if _, err := startControl(t, presented, address); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("with the token %q: %v", presented, err)
		}
	}
}

// opaque is a custom state machine.
type opaque struct{ machine.StateMachine }

func (opaque) Name() string { return "opaque" }

func TestACustomMachineGetsFaultsButNoWrites(t *testing.T) {
	t.Parallel()
	_, b := control(t, startServers(t, 3, func(s *server.Server) error {
		must(t, s.RegisterStateMachine(opaque{machine.NewKV()}))
		return hub.Mount(s)
	}, withFaults), "/v1/watch")
	if caps := b.Header().Caps; caps != trace.Controlled|trace.CanCut|trace.CanCampaign {
		t.Errorf("the header offers %b", caps)
	}
	b.wantRefusal(write, "custom state machine")
	b.act(isolate(1))
	b.awaitCuts(4)
}
