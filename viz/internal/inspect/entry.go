package inspect

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

const commitHeading = "The commit rule (Figure 2 of the paper)"

// commit is a leader's recorded decision to advance its commit index.
type commit struct {
	ordinal uint64
	leader  raft.NodeID // 0 if the decision was not found
	index   raft.Index
	checks  []Check
}

func (x *Inspector) entryReport(in *Input) Report {
	e := in.Selection.Entry
	r := Report{Kind: "entry", Title: fmt.Sprintf("Entry %d", e.Index), Code: Code{Rule: "commit"},
		Groups: []Group{{Fields: []Field{number("index", e.Index), number("term", e.Term),
			{Name: "command", Entries: []facts.Entry{e}}}}}}
	if serial := serialNumber(in.Bodies, e); serial > 0 {
		r.Groups[0].Fields = append(r.Groups[0].Fields, number("serialNumber", serial))
	}
	r.Notices, r.Links = holders(in, e), neighbours(in.State, e)
	if !in.observed() {
		r.Notices = append(r.Notices, inferredNotice)
	}

	committed := committedOrCompacted(in.State, e)
	if x.commit == nil && committed {
		x.commit = searchCommit(in, e)
	}

	var leader *trace.NodeState
	if l := in.Assessment.Leader; l.Runs() {
		leader = facts.Node(in.State, l.ID)
	}
	switch c := x.commit; {
	case c != nil && c.leader != 0 && c.ordinal < in.Ordinal:
		r.Subtitle = fmt.Sprintf("committed by %v", c.leader)
		r.Heading, r.Checks = commitHeading, c.checks
		if c.index > e.Index {
			r.Notices = append(r.Notices,
				fmt.Sprintf("It was committed together with entry %d.", c.index))
		}
		r.Links = append(r.Links, Link{Rel: "cause", Key: in.line(c.ordinal).Key})
	case anyServer(in.State, e.CommittedOn):
		r.Subtitle = "committed"
		r.Notices = append(r.Notices, "The leader’s decision to commit it is not in the history.")
	case committed: // the snapshot may hold another entry at this index
	case e.In(leader) != facts.Held:
		r.Subtitle = "not known to be committed"
		r.Notices = append(r.Notices, "No running leader of the newest term has this entry.")
	default:
		r.Subtitle, r.Heading = "not known to be committed", commitHeading
		r.Checks = commitChecks(in, in.State, leader, e.Index, false)
	}
	return r
}

// serialNumber returns the number that a client has given to the write in an entry. A retry has
// the same number. It returns 0 if there is none, or if the entry's contents are not known.
func serialNumber(bodies *trace.Bodies, e facts.Entry) uint64 {
	if bodies == nil {
		return 0
	}
	entry, ok := bodies.Get(e.Index, e.Term)
	if !ok || entry.Kind != raft.EntryCommand {
		return 0
	}
	command, err := machine.DecodeCommand(entry.Data)
	if err != nil {
		return 0
	}
	return command.Seq
}

func anyServer(s *trace.State, matches func(*trace.NodeState) bool) bool {
	return slices.ContainsFunc(s.Nodes, func(n trace.NodeState) bool { return matches(&n) })
}

// committedOrCompacted reports whether a server has committed the entry, or compacted its index.
func committedOrCompacted(s *trace.State, e facts.Entry) bool {
	return anyServer(s, func(n *trace.NodeState) bool {
		return e.CommittedOn(n) || compacted(n, e)
	})
}

func compacted(n *trace.NodeState, e facts.Entry) bool {
	return n.Known && e.Index < n.Log.Base.Index
}

// holders returns a line for each state that the entry has on some servers.
func holders(in *Input, e facts.Entry) (lines []string) {
	const saved, unsaved, held, replaced, missing, covered, unknown = 0, 1, 2, 3, 4, 5, 6
	labels := [...]string{saved: "Saved by", unsaved: "Not saved yet", held: "In the log",
		replaced: "Another entry at this index", missing: "Missing on",
		covered: "Covered by a snapshot", unknown: "Unknown for"}

	var servers [len(labels)][]string
	for i := range in.State.Nodes {
		n, state := &in.State.Nodes[i], unknown
		switch presence := e.In(n); {
		case presence == facts.Held && !in.observed():
			state = held
		case presence == facts.Held && facts.SavedUpTo(n) >= e.Index:
			state = saved
		case presence == facts.Held:
			state = unsaved
		case presence == facts.Replaced:
			state = replaced
		case presence == facts.Missing:
			state = missing
		case compacted(n, e):
			state = covered
		}
		servers[state] = append(servers[state], n.ID.String())
	}

	for state, names := range servers {
		if len(names) > 0 {
			lines = append(lines, labels[state]+": "+strings.Join(names, ", "))
		}
	}
	return lines
}

// neighbours returns links to the adjacent entries, in the longest log that has the entry.
func neighbours(s *trace.State, e facts.Entry) (links []Link) {
	var log trace.Log
	for i := range s.Nodes {
		if n := &s.Nodes[i]; e.In(n) == facts.Held && n.Log.Last().Index > log.Last().Index {
			log = n.Log
		}
	}
	link := func(rel string, i raft.Index) {
		if term, ok := log.TermAt(i); ok && i > log.Base.Index {
			neighbour := Selection{Entry: facts.Entry{Index: i, Term: term}}
			links = append(links, Link{Rel: rel, Key: neighbour.Key()})
		}
	}
	link("previous", e.Index-1)
	link("next", e.Index+1)
	return links
}

// searchCommit bisects the timeline for the event after which some server's commit index covers
// the entry. A restart lowers a commit index, so this may find a later leader's decision, which is
// as real as the first.
func searchCommit(in *Input, e facts.Entry) *commit {
	cursor, first := in.Line.Cursor(), in.Line.First()
	k := first + uint64(sort.Search(int(in.Ordinal-min(first, in.Ordinal)), func(i int) bool {
		cursor.SeekOrdinal(first + uint64(i) + 1)
		return committedOrCompacted(cursor.State(), e)
	}))
	ev, ok := in.Line.Event(k)
	cursor.SeekOrdinal(k)
	if !ok || !isLeaderCommit(&ev) || e.In(facts.Node(cursor.State(), ev.ID.Node)) != facts.Held {
		return &commit{}
	}
	return findCommit(in, k, &ev)
}

func isLeaderCommit(ev *trace.Event) bool {
	decided, ok := ev.Body.(trace.Decided)
	return ok && decided.Note.Kind == raft.NoteCommitAdvanced &&
		decided.Note.Why == raft.WhyQuorumSaved
}

// findCommit returns the decision that the event with ordinal k records, with its values.
func findCommit(in *Input, k uint64, ev *trace.Event) *commit {
	c := &commit{ordinal: k, leader: ev.ID.Node, index: ev.Body.(trace.Decided).Note.Index}
	s := in.stateBefore(k)
	leader := facts.Node(s, c.leader)
	if leader == nil || !reportedAll(in.Line, c.leader, k) {
		leader = &trace.NodeState{ID: c.leader}
	}
	c.checks = commitChecks(in, s, leader, c.index, true)
	return c
}

// commitChecks returns the commit rule for N = index, with a leader's values. The core records no
// note while an entry does not qualify, so without a recorded decision the values give the results.
func commitChecks(in *Input, s *trace.State, leader *trace.NodeState, index raft.Index,
	recorded bool) []Check {
	known := in.ownCore() && leader.Known
	l := checklist{valuesKnown: known, resultsKnown: known || (recorded && in.ownCore()),
		bug: in.Assessment.Guarantees.Rule}
	tally := facts.KnownCopies(facts.ConfigFor(s, leader), leader, index)
	copies := enough("count(matchIndex≥"+decimal(index)+")", tally)
	term, _ := leader.Log.TermAt(index)
	current := compare(termAt(index), term, "=", "currentTerm", leader.Term)
	l.ask("Does the leader know that a majority has saved it?", copies, recorded || copies.holds)
	const anyTerm = "commit-old-term-by-counting"
	check := l.ask("Is it from the leader’s current term?", current,
		recorded || current.holds || l.bug == anyTerm)
	l.omitUnder(check, anyTerm)
	if check.Result == Failed {
		check.Remark = "It can be committed only together with an entry of the current term."
	}
	if i := slices.IndexFunc(l.checks, func(c Check) bool { return c.Result == Failed }); i >= 0 {
		l.checks[i].Deciding, l.ended = true, true
	}
	l.act("Advance commitIndex", compare("N", index, ">", "commitIndex", leader.Commit), true)
	if !recorded && !l.ended {
		l.checks[len(l.checks)-1] = Check{Text: "Advance commitIndex", Result: NotReached}
	}
	l.finish()
	return l.checks
}
