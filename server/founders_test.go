package server_test

import (
	"log/slog"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
)

// edited is a cluster of up to three servers whose settings a test changes between starts.
type edited struct {
	*counters
	lists   map[raft.NodeID]int // how many servers each one has in Members
	machine string              // Config.Machine
	groups  []string
	wiped   raft.NodeID // starts without Config.New
}

func newEdited(t *testing.T) *edited {
	t.Parallel()
	c := &edited{counters: &counters{hooks: map[raft.NodeID]*hooks{}},
		lists: map[raft.NodeID]int{1: 1, 2: 3, 3: 3}}
	c.cluster = newCluster(t, 0, func(cfg *server.Config) {
		cfg.Joined = map[raft.NodeID]string{}
		maps.DeleteFunc(cfg.Members, func(id raft.NodeID, address string) bool {
			later := int(id) > c.lists[cfg.ID]
			if later && id == cfg.ID {
				cfg.Joined[id] = address
			}
			return later
		})
		cfg.New, cfg.SnapshotEvery, cfg.Timeout = cfg.ID != c.wiped, 10, patience
		cfg.Machine, cfg.Groups = c.machine, c.groups
		cfg.Log = slog.New(slog.NewTextHandler(c.hooks[cfg.ID], nil))
	})
	for id := range c.lists {
		c.listenFor(id)
		c.hooks[id] = &hooks{t: t, changes: make(chan server.Leadership, 64)}
	}
	return c
}

func (c *edited) restart(id raft.NodeID) {
	c.shutdown(id)
	c.start(id)
}

// startWith starts S1 with a machine, or with Config.Machine if m is nil, and stops it again.
func (c *edited) startWith(m machine.StateMachine) error {
	s := c.build(1)
	if m != nil {
		if err := s.RegisterStateMachine(m); err != nil {
			return err
		}
	}
	if err := s.Start(c.t.Context()); err != nil {
		return err
	}
	return s.Shutdown(c.t.Context())
}

func (c *edited) change(body string) {
	c.t.Helper()
	c.must(1, http.MethodPost, "/v1/admin/change", body, "Authorization", "Bearer a token")
}

func (c *edited) file(id raft.NodeID) string { return filepath.Join(c.dir, id.String(), "founders") }

// makeOlder turns a stopped server's directory into one of release 0.6.
func (c *edited) makeOlder(id raft.NodeID) {
	if err := os.Remove(c.file(id)); err != nil {
		c.t.Fatal(err)
	}
}

func (c *edited) wantVoters(id raft.NodeID, want ...raft.NodeID) {
	c.t.Helper()
	if got := c.servers[id].Metadata().Record.Voters; !slices.Equal(got, want) {
		c.t.Errorf("%v records the initial voters %v, want %v", id, got, want)
	}
}

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("got the error %v, want one with %q", err, part)
		}
	}
}

func TestServersThatWereAddedToMembersWaitUntilTheyAreAdded(t *testing.T) {
	testenv.SkipIfShort(t)
	c := newEdited(t)
	c.groups = []string{"orders"}
	c.start(1)
	c.add(5)()
	c.must(1, http.MethodPut, "/v1/groups/orders/kv/k", "v")
	const waits = "is empty and lists the initial voters S1, S2, S3, but the servers with data " +
		"started with S1."
	for _, id := range []raft.NodeID{2, 3} {
		c.start(id)
		c.awaitLog(id, id.String()+" "+waits)
		c.awaitLog(1, id.String()+" "+waits)
	}

	ofFounder := c.servers[1].Groups()
	c.shutdown(1)
	c.restart(2)
	c.restart(3)
	c.awaitLog(2, "there is no leader")
	for id, s := range c.servers {
		for i, g := range s.Groups() {
			// A server may have learned S1's term from a rejected pre-vote, but must not start one.
			campaigned := g.Term > ofFounder[i].Term || g.Leader != nil || g.CommitIndex > 0
			if campaigned || len(s.Metadata().Mismatches) == 0 || c.isReady(id) {
				t.Fatalf("%v does not wait: %+v", id, g)
			}
		}
	}

	c.lists[1] = 3
	c.start(1)
	c.awaitLog(1, "the cluster started with S1, but Config.Members or --peers lists S1, S2, S3")
	c.change(`{"vote":[2,3],"joint":true}`)
	c.restart(2)
	c.shutdown(1)
	for _, id := range []raft.NodeID{2, 3} {
		c.wantVoters(id, 1)
		c.expect(id, "5")
	}
	if a := c.must(2, http.MethodGet, "/v1/groups/orders/kv/k", ""); a.body != "v" {
		t.Errorf("the additional group has %q", a.body)
	}
}

func TestAWipedFounderRemembersItsClusterAcrossARestart(t *testing.T) {
	testenv.SkipIfShort(t)
	c := newEdited(t)
	c.start(1)
	c.add(5)()
	for _, id := range []raft.NodeID{2, 3} {
		c.start(id)
		c.awaitLog(1, id.String()+" is empty")
	}
	c.change(`{"vote":[2,3],"joint":true}`)
	for _, id := range []raft.NodeID{1, 2, 3} {
		c.shutdown(id)
	}
	c.wiped = 1
	if err := os.RemoveAll(filepath.Dir(c.file(1))); err != nil {
		t.Fatal(err)
	}
	c.start(2)
	c.start(1)
	c.until("S1 waits", func() bool { return len(c.servers[1].Metadata().Mismatches) > 0 })
	c.shutdown(2)
	c.restart(1)
	c.awaitLog(1, "S1 does not campaign until it has caught up with a leader, because S2, S3 may")
	c.start(2)
	c.start(3)
	c.expect(1, "5")
}

func TestAGroupThatIsAddedAfterTheFounderHasLeftGetsALeader(t *testing.T) {
	c := newEdited(t)
	c.lists[2] = 1
	c.start(1)
	c.start(2)
	c.change(`{"vote":[2],"remove":[1],"addresses":{"2":"` + c.members[2] + `"}}`)
	c.shutdown(1)
	c.groups = []string{"orders"}
	c.restart(2)
	c.must(2, http.MethodPut, "/v1/groups/orders/kv/k", "v")
}

func TestTwoClustersWithOneUUIDRefuseEachOther(t *testing.T) {
	c := newEdited(t)
	c.start(1)
	c.add(5)()
	c.shutdown(1)
	c.start(2)
	c.start(3)
	if _, _, err := c.servers[2].Propose(t.Context(), []byte("+")); err != nil {
		t.Fatal(err)
	}
	c.lists[1] = 3
	c.start(1)
	for _, id := range []raft.NodeID{1, 2} {
		c.awaitLog(id, "S1 has data of a cluster that started with S1, and S2 of one that started "+
			"with S1, S2, S3, so they refuse each other")
	}
	c.until("S2 reports S1 as refused", func() bool {
		return strings.Contains(c.servers[2].Metadata().Members[0].Unreachable, "different initial voters")
	})
	c.add(1)()
	c.expect(1, "6")
	c.expect(3, "1")
}

func TestAnOlderClusterThatHasGrownKeepsWorkingWithAnyMembers(t *testing.T) {
	testenv.SkipIfShort(t)
	for name, commands := range map[string]int{"in the log": 1, "in a snapshot": 100} {
		t.Run(name, func(t *testing.T) {
			c := newEdited(t)
			c.lists[2] = 1
			c.start(1)
			c.start(2)
			c.change(`{"vote":[2],"addresses":{"2":"` + c.members[2] + `"}}`)
			for range commands {
				c.add(1)()
			}
			for _, id := range []raft.NodeID{2, 1} {
				c.shutdown(id)
				c.makeOlder(id)
			}
			c.lists[2] = 3
			for _, id := range []raft.NodeID{1, 2} {
				c.start(id)
				c.wantVoters(id)
			}
			c.add(1)()
			c.start(3)
			c.change(`{"vote":[3],"addresses":{"3":"` + c.members[3] + `"}}`)
			c.restart(3)
			c.wantVoters(3)
		})
	}
}

func TestAnOlderDirectoryWithoutAChangeRecordsItsVoters(t *testing.T) {
	c := newEdited(t)
	c.start(1)
	c.add(30)()
	c.shutdown(1)
	c.makeOlder(1)
	c.start(1)
	c.lists[1] = 3
	c.restart(1)
	c.wantVoters(1, 1)
	c.expect(1, "30")
}

type renamed struct {
	machine.StateMachine
	name string
}

func (r renamed) Name() string { return r.name }

func TestADirectoryRefusesAnotherKindOfMachine(t *testing.T) {
	c := newEdited(t)
	c.start(1)
	c.add(3)()
	c.shutdown(1)
	wantError(t, c.startWith(nil), `has data of the custom state machine "counter"`,
		"was given the key-value state machine", `make "kv" the last line of `+c.file(1))
	c.machine = "ledger"
	wantError(t, c.startWith(nil), "was given the ledger")

	if err := c.startWith(renamed{&hookedCounter{hooks: c.hooks[1]}, "tally"}); err != nil {
		t.Fatal(err)
	}
	c.awaitLog(1, `but the server runs the custom state machine \"tally\"`)

	c.machine = ""
	c.makeOlder(1)
	wantError(t, c.startWith(nil), "has commands that are not those of the key-value state machine")
	c.start(1)
	c.add(27)()
	c.until("there is a snapshot", func() bool { return c.servers[1].Status().Snapshot.Index > 0 })
	c.shutdown(1)
	c.makeOlder(1)
	wantError(t, c.startWith(nil), "does not record its state machine")
	c.start(1)
	c.expect(1, "30")
}

func TestAKeyValueDirectoryOpensWithAWrapperOrAfterAnEdit(t *testing.T) {
	c := newEdited(t)
	s := c.cluster.start(1)
	c.must(1, http.MethodPut, "/v1/kv/k", "v")
	if _, _, err := s.Propose(t.Context(), []byte("malformed")); err != nil {
		t.Fatal(err)
	}
	c.shutdown(1)
	if err := c.startWith(renamed{machine.NewKV(), "metered"}); err != nil {
		t.Errorf("a wrapper was refused: %v", err)
	}
	counter := &hookedCounter{hooks: c.hooks[1]}
	wantError(t, c.startWith(counter), `make "counter" the last line`)

	text, _ := os.ReadFile(c.file(1))
	c.makeOlder(1)
	if err := c.startWith(nil); err != nil {
		t.Errorf("an older directory with one malformed command was refused: %v", err)
	}
	if err := os.WriteFile(c.file(1), append(text, "counter\r\n"...), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := c.startWith(counter); err != nil {
		t.Errorf("the edit had no effect: %v", err)
	}
}

func TestAServerWithAnotherMachineIsRefusedUntilItIsCorrected(t *testing.T) {
	c := newEdited(t)
	c.lists[2] = 1
	c.start(1)
	c.add(3)()
	c.cluster.start(2) // with the key-value store
	c.change(`{"learn":[2],"addresses":{"2":"` + c.members[2] + `"}}`)
	for _, id := range []raft.NodeID{1, 2} {
		c.awaitLog(id, `S1 runs the custom state machine \"counter\", but S2 runs the key-value`)
	}
	if st := c.servers[2].Status(); st.Last.Index != 0 {
		t.Errorf("S2 has received %d entries", st.Last.Index)
	}
	c.restart(2)
	c.expect(2, "3")
}
