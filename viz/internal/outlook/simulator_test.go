package outlook_test

// These tests inject random faults into simulated clusters, and compare each claim in the resulting
// text with what the simulator does afterwards.

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
	"github.com/raftarium/raftarium/viz/internal/outlook"
)

var seeds = flag.Uint64("seeds", 250, "the number of simulated clusters")

// run is a simulated cluster and the state that the web UI would derive from its events.
type run struct {
	cluster *sim.Cluster
	state   *trace.State
	history []string
}

func (r *run) clone() *run { return &run{cluster: r.cluster.Clone(), state: r.state.Clone()} }

// advance runs the cluster for a while, and calls observe after each event.
func (r *run) advance(d raft.Time, observe func(*trace.Event)) {
	until := r.cluster.Now() + d
	var events []trace.Event
	for more := true; more; {
		events, more = r.cluster.Step(until, events[:0])
		for i := range events {
			world.Apply(r.state, nil, &events[i])
			if observe != nil {
				observe(&events[i])
			}
		}
	}
}

func (r *run) do(c trace.Command) {
	r.history = append(r.history, fmt.Sprintf("%d us: %v node %d, %d>%d both %t, %v %v",
		r.cluster.Now(), c.Kind, c.Node, c.From, c.To, c.Both, c.Groups, c.Change))
	_ = r.cluster.Do(c) // a refused command changes nothing
	r.advance(0, nil)
}

// fault injects one random fault or repair.
func (r *run) fault(random *rand.Rand) {
	server := func() raft.NodeID { return raft.NodeID(1 + random.IntN(r.cluster.Servers())) }
	c := trace.Command{Node: server(), From: server(), To: server()}
	switch n := random.IntN(40); {
	case n < 5:
		c.Kind = trace.CommandKill
	case n < 10:
		c.Kind = trace.CommandRestart
	case n < 11:
		c.Kind = trace.CommandPause
	case n < 14:
		c.Kind = trace.CommandResume
	case n < 25:
		c.Kind, c.Both = trace.CommandCut, n%2 == 0
	case n < 29:
		c.Kind, c.Groups = trace.CommandPartition, make([][]raft.NodeID, 2)
		for id := range r.cluster.Servers() {
			side := random.IntN(2)
			c.Groups[side] = append(c.Groups[side], raft.NodeID(id+1))
		}
	case n < 30: // a chain
		for a := range raft.NodeID(r.cluster.Servers()) {
			for b := a + 2; int(b) < r.cluster.Servers(); b++ {
				r.do(trace.Command{Kind: trace.CommandCut, From: a + 1, To: b + 1, Both: true})
			}
		}
		return
	case n < 33:
		c.Kind = trace.CommandHealAll
	case n < 35:
		links := []trace.Link{{Clog: true}, {Loss: 1_000_000}, {Loss: 600_000}, {Delay: raft.Second}}
		c.Kind, c.Link = trace.CommandLink, links[random.IntN(len(links))]
	case n < 36:
		c.Kind, c.Disk = trace.CommandDisk, trace.Disk{Stuck: random.IntN(2) == 0}
	case n < 37:
		c.Kind = trace.CommandWipe
	default:
		changes := []raft.Change{{Remove: []raft.NodeID{c.Node}}, {Learn: []raft.NodeID{c.Node}},
			{Vote: []raft.NodeID{raft.NodeID(r.cluster.Servers() + 1)}}}
		c.Kind, c.Node, c.Change = trace.CommandChange, 0, changes[n-37]
	}
	r.do(c)
}

// outcome is what a cluster does while it is left alone and asked to write.
type outcome struct {
	committers []raft.NodeID // leaders that committed an entry that they created in this time
	election   bool          // a server entered a new term
}

// observe offers a write to every leader every 100 ms. It stops after the first commit, unless
// whole is set.
func (r *run) observe(whole bool) (o outcome) {
	r = r.clone()
	type leadership struct {
		id   raft.NodeID
		term raft.Term
	}
	created := map[leadership]raft.Index{} // the first index created in this time
	for step := 0; step < 100 && (len(o.committers) == 0 || whole && step < 15); step++ {
		for _, n := range r.state.Nodes {
			if n.Alive && !n.Paused && n.Role == raft.Leader {
				if l := (leadership{n.ID, n.Term}); created[l] == 0 {
					created[l] = n.Log.Last().Index + 1
				}
				_ = r.cluster.Do(trace.Command{Kind: trace.CommandPropose, Node: n.ID, Key: "a",
					Value: strconv.Itoa(step)})
			}
		}
		r.advance(100*raft.Millisecond, func(ev *trace.Event) {
			d, _ := ev.Body.(trace.Decided)
			switch n := r.state.Node(ev.ID.Node); d.Note.Kind {
			case raft.NoteBecameCandidate, raft.NoteTermAdvanced:
				o.election = true
			case raft.NoteCommitAdvanced:
				first := created[leadership{n.ID, n.Term}]
				if n.Role == raft.Leader && first > 0 && d.Note.Index >= first {
					o.committers = append(o.committers, n.ID)
				}
			}
		})
	}
	return o
}

// claim is a kind of sentence, and the condition under which it is true. named holds the servers
// that the sentence names.
type claim struct {
	pattern string
	holds   func(o outcome, named []raft.NodeID) bool
}

func commits(o outcome, _ []raft.NodeID) bool { return len(o.committers) > 0 }

func noneOf(o outcome, named []raft.NodeID) bool {
	return !slices.ContainsFunc(o.committers, func(id raft.NodeID) bool {
		return slices.Contains(named, id)
	})
}

func onlyThose(o outcome, named []raft.NodeID) bool {
	// A long list of servers is replaced by a count.
	return named == nil || !slices.ContainsFunc(o.committers, func(id raft.NodeID) bool {
		return !slices.Contains(named, id)
	})
}

func nothing(o outcome, _ []raft.NodeID) bool { return len(o.committers) == 0 }

func noClaim(outcome, []raft.NodeID) bool { return true }

var claims = []claim{
	{"are needed: nothing can be committed", nothing},
	{"The only voter is not running", nothing},
	{"No side has a majority", nothing},
	{"No server gets replies from a majority", nothing},
	{"No server reaches the majority that it needs", nothing},
	{"are enough to commit", commits},
	{"are enough to elect a leader and to commit", commits},
	{"it can commit alone", commits},
	{"can elect a leader and commit", func(o outcome, named []raft.NodeID) bool {
		return commits(o, nil) && onlyThose(o, named)
	}},
	{": it can commit", func(o outcome, named []raft.NodeID) bool {
		return !noneOf(o, named) || o.election
	}},
	{"it cannot commit", noneOf},
	{"cannot reach a majority", noneOf},
	{"It is not certain that a leader will be elected", onlyThose},
	{"can force an election", noClaim},
	{"The page cannot tell", noClaim},
}

var serverName = regexp.MustCompile(`S(\d+)`)

func namedIn(sentence string) (ids []raft.NodeID) {
	for _, m := range serverName.FindAllStringSubmatch(sentence, -1) {
		id, _ := strconv.Atoi(m[1])
		ids = append(ids, raft.NodeID(id))
	}
	return ids
}

func newRun(t *testing.T, seed uint64, random *rand.Rand) *run {
	cfg := sim.DefaultConfig()
	cfg.Seed, cfg.Nodes, cfg.Clients = seed, 2+random.IntN(6), random.IntN(2)
	switch seed % 4 {
	case 0: // a live cluster
		cfg.Raft = host.ServerConfig(cfg.Raft)
	case 1: // the first screen
		cfg.Raft.PreVote = false
	case 2: // the Raft of the paper
		cfg.Raft.PreVote, cfg.Raft.CheckQuorum = false, false
	}
	cluster, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	r := &run{cluster: cluster, state: &trace.State{}}
	r.advance(raft.Second, nil)
	return r
}

func TestTheSimulatorDoesWhatTheTextClaims(t *testing.T) {
	counts := map[string]int{}
	for seed := range testenv.Size(*seeds, *seeds/8) {
		random := rand.New(rand.NewPCG(seed, 0))
		r := newRun(t, seed, random)
		for range 10 {
			r.fault(random)
			r.advance(raft.Time(random.IntN(3)*random.IntN(300))*raft.Millisecond, nil)
			if problem := r.check(counts); problem != "" {
				t.Errorf("seed %d: %s\n%s\n%s", seed, problem, strings.Join(r.history, "\n"),
					world.Describe(r.state, nil))
				break
			}
		}
	}
	t.Log(counts)
	for _, c := range claims {
		if counts[c.pattern] == 0 && !testing.Short() {
			t.Errorf("no state led to the sentence %q", c.pattern)
		}
	}
}

// check returns a description of the first false claim about the current state, if there is one.
func (r *run) check(counts map[string]int) string {
	header := r.cluster.Header()
	got := outlook.Of(&header, r.state)
	o := r.observe(strings.Contains(got.Text, "cannot") || strings.Contains(got.Text, "only"))
	counts[string(got.Verdict)]++
	if got.Verdict != outlook.Unsure && commits(o, nil) == (got.Verdict == outlook.Blocked) {
		return fmt.Sprintf("the outlook is %+v, but the outcome is %+v", got, o)
	}
	for sentence := range strings.SplitSeq(got.Text, ". ") {
		i := slices.IndexFunc(claims, func(c claim) bool {
			return strings.Contains(sentence, c.pattern)
		})
		if i < 0 || !claims[i].holds(o, namedIn(sentence)) {
			return fmt.Sprintf("%q is false or untested: the outcome is %+v", sentence, o)
		}
		counts[claims[i].pattern]++
	}
	// The badge of a side says "cannot commit" if none of its servers is electable.
	for _, id := range o.committers {
		if got.Verdict != outlook.Unsure && !outlook.AnyElectable(r.state, []raft.NodeID{id}) {
			return fmt.Sprintf("%v commits although it is not electable", id)
		}
	}
	// The header's sign, the table of servers and the explanation below the picture make claims too.
	title, _, _ := world.Why(r.state, nil)
	able := world.Bears(r.state).More >= 0
	switch {
	case got.Verdict == outlook.Blocked && (world.TakesWrites(r.state) || able):
		return "the page says that a blocked cluster is available or can survive failures"
	case got.Verdict == outlook.Commits && !world.TakesWrites(r.state):
		return "the page says that a working cluster is not available"
	case got.Verdict != outlook.Unsure && commits(o, nil) &&
		(!able || title == "No server can become leader"):
		return "the page says that a working cluster cannot commit: " + title
	}
	return ""
}
