package replay

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/internal/learn/board/notation"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// watch replays a run from its link up to the position, and checks the state and the captions.
func watch(t *testing.T, p *board.Position, run *Run, err error) *viewer {
	t.Helper()
	name := notation.Query(p)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	if strings.Contains(run.URI, "bug=") {
		t.Fatalf("%s: the link names a bug", name)
	}
	v := open(t, name, run.URI)
	v.seen = func(ev *trace.Event) { checkCaption(t, name, run, ev) }
	v.runTo(run.Position)
	want := board.Position{Logs: p.Logs, NamedTerm: p.Term(), Down: p.Down, Leader: run.Leader}
	if got := notation.Query(v.position()); got != notation.Query(&want) {
		t.Fatalf("%s: the run ends in %s", name, got)
	}
	if named := p.Leader != 0 && !p.IsDown(p.Leader); named && run.Leader != p.Leader ||
		!named && run.Leader != 0 && len(faults(t, run)) > 0 {
		t.Errorf("%s: %v leads", name, run.Leader)
	}
	if slices.ContainsFunc(v.state.Nodes, func(n trace.NodeState) bool { return n.Term != p.Term() }) ||
		slices.ContainsFunc(v.state.Flights, func(f trace.Flight) bool { return f.Fate == trace.Flying }) ||
		slices.ContainsFunc(v.state.Links, func(l trace.LinkState) bool { return l.Link.Cut }) ||
		!v.state.Settings.ManualElections {
		t.Fatalf("%s: the cluster is not at rest:\n%s", name, worldtest.Describe(&v.state, nil))
	}
	return v
}

// checkCaption checks that the current caption mentions an election, a crash or a partition.
func checkCaption(t *testing.T, name string, run *Run, ev *trace.Event) {
	caption := ""
	for _, step := range run.Steps {
		if step.At <= ev.At {
			caption = step.Text
		}
	}
	var want []string
	switch body := ev.Body.(type) {
	case trace.Crashed:
		want = []string{body.Node.String(), "crash"}
	case trace.LinkSet:
		if body.Link.Cut {
			want = []string{"partition"}
		}
	case trace.Decided:
		if body.Note.Kind == raft.NoteBecameLeader {
			want = []string{fmt.Sprintf("%v wins term %d.", ev.ID.Node, body.Note.Term)}
		} else if body.Note.Kind == raft.NoteBecameCandidate {
			want = []string{ev.ID.Node.String(), fmt.Sprintf("term %d", body.Note.Term)}
		}
	}
	for _, words := range want {
		if !strings.Contains(caption, words) {
			t.Fatalf("%s: at %d, the caption %q lacks %q", name, ev.At, caption, words)
		}
	}
}

func checkHistory(t *testing.T, p *board.Position) (*board.Analysis, *Run) {
	t.Helper()
	a := board.Analyse(p)
	run, err := History(p, a)
	watch(t, p, run, err)
	return a, run
}

func checkErasure(t *testing.T, p *board.Position, a *board.Analysis, u board.Unsafe) {
	t.Helper()
	run, err := Erasure(p, a, u.Index, u.Term)
	v := watch(t, p, run, err)
	v.runTo(run.End)
	for _, n := range v.state.Nodes {
		if term, _ := n.Log.TermAt(u.Index); term == u.Term {
			t.Errorf("%s: %v still has entry %d of term %d", v.name, n.ID, u.Index, u.Term)
		}
	}
}

// actions returns the commands of a run, and the settings to repeat them with.
func actions(t *testing.T, run *Run) (sim.Config, []sim.Action) {
	cluster, _, err := branch.Cluster(run.URI, nil)
	if err != nil {
		t.Fatal(err)
	}
	for more := true; more; {
		_, more = cluster.Step(run.Position, nil)
	}
	return cluster.Config(), cluster.Actions()
}

func faults(t *testing.T, run *Run) (indexes []int) {
	_, all := actions(t, run)
	for i, a := range all {
		if a.Command.Kind == trace.CommandKill || a.Command.Kind == trace.CommandPartition {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func TestRunsReachTheirPositionAndEraseEntries(t *testing.T) {
	testenv.Slow(t)
	for _, p := range possiblePositions(t) {
		a, _ := checkHistory(t, p)
		for i, u := range a.Unsafe {
			if i == 0 || i == len(a.Unsafe)-1 || len(u.Erasure) > 1 {
				checkErasure(t, p, a, u)
			}
		}
	}
}

func TestNoRunIsOfferedForWhatCannotHappen(t *testing.T) {
	p := parse(t, "1 1/1 1/1")
	if _, err := Erasure(p, board.Analyse(p), 2, 1); err == nil {
		t.Error("a safe entry was erased")
	}
	p = parse(t, "2 1/1")
	if _, err := History(p, board.Analyse(p)); err == nil {
		t.Error("an impossible position has a run")
	}
}

func TestPlainHistoriesHaveNoFaults(t *testing.T) {
	for _, text := range []string{"1 1/1 1/1 1", "1/1 leader/1/1/1", "1 2 2 4/1 2 2 4 leader/1 2 2 4",
		"3 3/3 3/3 3", "-/-/-", "1 1 leader/1 1/1 1 term 3"} {
		if _, run := checkHistory(t, parse(t, text)); faults(t, run) != nil {
			t.Errorf("%s has faults: %v", text, run.Steps)
		}
	}
}

// Without any one of its faults, a run must end in another position.
func TestEveryFaultIsNeeded(t *testing.T) {
	testenv.Slow(t)
	omitted := 0
	for _, p := range possiblePositions(t) {
		run, err := History(p, board.Analyse(p))
		want := notation.Query(watch(t, p, run, err).position())
		cfg, all := actions(t, run)
		for _, i := range faults(t, run) {
			omitted++
			cluster, _ := sim.New(cfg)
			cluster.Redo(sim.Redo{Actions: slices.Delete(slices.Clone(all), i, i+1), ByTime: true})
			v := &viewer{t: t, name: want, source: cluster}
			if v.runTo(run.Position); notation.Query(v.position()) == want {
				t.Errorf("%s does not need the fault at %d", want, all[i].At)
			}
		}
	}
	if omitted == 0 {
		t.Fatal("no run has a fault")
	}
}

func TestPredictedVotesAreCast(t *testing.T) {
	testenv.Slow(t)
	outcomes := map[bool]int{}
	for i, p := range possiblePositions(t) {
		if i%3 != 0 && p.Leader == 0 && p.Down == nil {
			continue
		}
		a, run := checkHistory(t, p)
		for _, e := range a.Elections {
			if p.IsDown(e.Candidate) || e.Candidate == run.Leader {
				continue
			}
			outcomes[e.Wins]++
			v := open(t, notation.Query(p), run.URI)
			v.runTo(run.Position)
			v.do(trace.Command{Kind: trace.CommandCampaign, Node: e.Candidate}, 24*raft.Millisecond)
			if facts.Leads(v.state.Node(e.Candidate)) != e.Wins {
				t.Errorf("%s: the prediction %+v is wrong", v.name, e)
			}
			for _, vote := range e.Votes {
				n := v.state.Node(vote.Voter)
				if granted := n.Term > p.Term() && n.Vote == e.Candidate; granted != vote.Grants {
					t.Errorf("%s: for %v, %+v is wrong", v.name, e.Candidate, vote)
				}
			}
		}
	}
	if outcomes[true] == 0 || outcomes[false] == 0 {
		t.Errorf("%d elections were won and %d lost, want both kinds", outcomes[true], outcomes[false])
	}
}

func TestTheNextHeartbeatStartsTheRepair(t *testing.T) {
	p := parse(t, "1 2 4 leader/1 2/1 2/1/1 3")
	run, err := History(p, board.Analyse(p))
	v := watch(t, p, run, err)
	v.runTo(run.Position + 200*raft.Millisecond)
	if got := notation.Query(v.position()); got != "logs=1,2,4/1,2,4/1,2,4/1,2,4/1,2,4&term=4&leader=1" {
		t.Errorf("got %s", got)
	}
}

// A visitor plays on at random. No check may fail, no safe entry may be lost, and every position
// that arises must be possible and have a run.
func TestPlayingOn(t *testing.T) {
	testenv.Slow(t)
	all, checked := possiblePositions(t), 0
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 0))
		start := all[r.IntN(len(all))]
		a, run := checkHistory(t, start)
		v := open(t, fmt.Sprintf("seed %d", seed), run.URI)
		v.runTo(run.Position)
		for range 10 + r.IntN(30) {
			v.do(randomCommand(r, len(start.Logs)), raft.Time(5+r.IntN(60))*raft.Millisecond)
			checkExplanations(t, v)
		}
		for _, id := range start.Servers() { // a crash drops entries that are not saved yet
			if n := v.state.Node(id); n.SavedLast != n.Log.Last() {
				v.runTo(v.now + 2*raft.Millisecond)
			}
		}
		p := v.position()
		if !slices.ContainsFunc(p.Logs, func(l board.Log) bool {
			return len(l) >= a.Safe && slices.ContainsFunc(a.CanWin(),
				func(id raft.NodeID) bool { return start.Log(id).HasPrefix(l[:a.Safe]) })
		}) && a.CanWin() != nil {
			t.Errorf("seed %d: a safe entry was lost", seed)
		}
		if p, err := notation.Parse(notation.Text(p)); err == nil { // within the limits
			if a, _ := checkHistory(t, p); len(a.Unsafe) > 0 {
				checkErasure(t, p, a, a.Unsafe[r.IntN(len(a.Unsafe))])
			}
			checked++
		}
	}
	if checked < 40 {
		t.Errorf("only %d positions were within the limits", checked)
	}
}

// checkExplanations checks the statements about a leader that has no entry of its own term.
func checkExplanations(t *testing.T, v *viewer) {
	leader := assessment.Of(&v.state).Leader
	if !leader.Runs() || leader.Last.Term == leader.Term || leader.Last.Index <= leader.Commit {
		return
	}
	if _, text, _ := worldtest.Why(&v.state); strings.Contains(text, "log is empty") ||
		strings.Contains(text, "no-op") {
		t.Errorf("%s: %s", v.name, text)
	}
	_, why := worldtest.Explain(&v.state, worldtest.AskCommit, uint64(leader.Last.Index))
	if !strings.HasSuffix(why[0].Text, fmt.Sprintf("only together with an entry from term %d.", leader.Term)) {
		t.Errorf("%s: %v", v.name, why)
	}
}

func TestLargestPositionsFitIntoALink(t *testing.T) {
	for _, text := range []string{
		// Each server has its own 16 entries, and the last term has no leader.
		strings.Repeat("1 ", 16) + "/" + strings.Repeat("4 ", 16) + "/" + strings.Repeat("7 ", 16) +
			"/" + strings.Repeat("9 ", 16) + "/9 " + strings.Repeat("12 ", 15) + "/9 12 " +
			strings.Repeat("15 ", 14) + "/9 12 15 " + strings.Repeat("18 ", 13) + "term 20",
		"1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 20 leader/1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 19 down/" +
			"1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 18/1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 17/" +
			"1 2 3 4 5 6 7 8 9 10 11 12 13 14/1 2 3 4 5 6 7 8 down/1 2 3",
	} {
		p := parse(t, text)
		a, _ := checkHistory(t, p)
		checkErasure(t, p, a, a.Unsafe[0])
	}
}

func TestStillShowsAnImpossiblePositionWithoutVerdicts(t *testing.T) {
	p := parse(t, "2 1 1 leader/1 3 down/- term 4")
	v := &viewer{source: Still(p, "logs:?")}
	events, _, err := v.source.Next(0, nil)
	if err != nil || len(events) != 1 {
		t.Fatalf("got %v, %v", events, err)
	}
	var decoded trace.Event // the page receives encoded events
	if _, err := new(trace.Decoder).Next(new(trace.Encoder).Append(nil, &events[0]), &decoded); err != nil {
		t.Fatal(err)
	}
	world.Apply(&v.state, nil, &decoded)
	if got := notation.Query(v.position()); got != notation.Query(p) {
		t.Errorf("it shows %s", got)
	}
	limits := check.NewViewerCoverage(v.source.Header()).Limits()
	for _, property := range check.Properties() {
		if status, _ := limits.Status(property.Name); status != check.NotObservable {
			t.Errorf("%s is reported as %v", property.Name, status)
		}
	}
	if _, _, err := v.source.Next(raft.Second, nil); !errors.Is(err, io.EOF) ||
		v.source.Do(trace.Command{Kind: trace.CommandKill, Node: 1}) == nil {
		t.Errorf("it does not end (%v), or accepts a command", err)
	}
}

func TestFigure8IsToldAsInThePaper(t *testing.T) {
	_, run := checkHistory(t, parse(t, "1 2 4 leader/1 2/1 2/1/1 3 down"))
	var got []string
	for _, step := range run.Steps[1:] {
		got = append(got, step.Text)
	}
	want := []string{
		"S1 wins term 2. It appends entry 2. It copies its log to S2. A partition separates it " +
			"from S3, S4 and S5.",
		"S5 wins term 3. It appends entry 2. A partition separates it from S1, S2, S3 and S4.",
		"S1 wins term 4. It appends entry 3. It copies a part of its log to S3. A partition " +
			"separates it from S2, S3 and S4. S5 crashes and stays down.",
		"The network heals. These are your logs.",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
