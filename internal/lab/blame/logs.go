package blame

import (
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// followRemoval proposes the last statement before the index end that removed or replaced entries,
// and returns it. It returns nil if there was none since the last restart.
func (x *explainer) followRemoval(end int, score float64) *event {
	removal := x.latest(end, x.changesIf(Log, removesEntries))
	if removal == nil || removal.boot != x.events[end-1].boot {
		return nil
	}
	x.follow(removal, score, aboutEntries)
	return removal
}

// removedEntries explains a server that lost entries. The judge only infers when that happened, so
// the removal may have been recorded at another time.
func (x *explainer) removedEntries() {
	end := x.end()
	x.focus = x.marked
	if removal := x.during(x.changesIf(Log, removesEntries)); removal != nil {
		x.follow(removal, 1, aboutEntries)
		if x.marked.Inferred && x.holds(removal, Log) {
			x.decide(removal, "removes entries from its log.")
		}
		if x.Check == "committedStays" && x.marked.Inferred {
			x.convict(removal)
		}
	} else if x.followRemoval(end, 1) != nil {
		x.refuted = x.Check == "committedStays"
	} else {
		x.follow(x.latest(x.end(), x.changes(Log)), 0.9, aboutEntries)
		x.followReply(0.8, aboutEntries)
	}
}

// acceptedEntries explains a follower that accepted a request although its log did not match. A
// check is missing or wrong, so the conditions matter most.
func (x *explainer) acceptedEntries() {
	x.focus = x.marked
	x.follow(x.during(x.changes(Log)), 1, aboutEntries)
	x.follow(x.during(x.changes(Commit)), 0.9, aboutEntries)
	x.followReply(0.9, aboutEntries)
	x.followChecks(0.9, previousCheck)
	x.followInstall(0.95)
}

// followInstall proposes the last change of the log if it was made for a snapshot, because a
// snapshot can make a log appear to match.
func (x *explainer) followInstall(score float64) {
	last := x.latest(x.start(), x.changes(Log))
	if last != nil && x.stepAt(last.at, "").From != 0 &&
		x.earliest(x.since(last.at), x.since(last.at+1), x.changes(snapshot)) != nil {
		x.follow(last, score, aboutEntries)
	}
}

// leaderCommit explains a leader that committed an entry too early. If it believed that a server
// has the entry which does not, the decision was the statement that raised that match index.
func (x *explainer) leaderCommit() {
	commit := x.latest(x.end(), x.changesIf(Commit, rises))
	if m := x.request(); m != nil && x.Handlers && x.focus.To != 0 && x.Variables[Commit] != "" &&
		m.payload().LeaderCommit > x.valueOf(Commit) {
		// The request claims more than the leader's own commit index.
		x.main, x.refuted = x.followField(m, "leaderCommit"), true
		if m.fieldLines["leaderCommit"] != 0 {
			x.culprit = x.main
		}
		return
	}
	if commit == nil {
		x.followReply(1, aboutCommits)
		return
	}

	// A commit index below the entry may be correct, with the mistake in the code that applies.
	x.unproven = number(x.changeOf(commit, Commit).New) < int64(x.Index)
	if x.unproven {
		x.followReply(0.95, aboutApplying)
	}

	raise, server, value := x.wrongMatch(commit)
	if raise == nil {
		x.follow(commit, 1, aboutCommits)
		x.refuted = x.tracks(match)
		if (int64(commit.at) != x.marked.At || x.marked.From != 0) && x.holds(commit, Commit) {
			x.decide(commit, "raises its commit index.")
		}
		return
	}

	x.follow(raise, 1, aboutReplies)
	x.main, x.refuted = raise, int64(raise.at) != x.marked.At
	x.add(commit, 0.85)
	slicer{x, aboutCommits}.conditions(commit, 0.66)

	// A Maelstrom program may index a list by the position among its peers.
	if x.Course || x.Handlers || namesNode.MatchString(x.changeOf(raise, match).Name) ||
		x.stepAt(raise.at, "").From == uint32(server) {
		x.decideFor(match, raise, "raises its match index for %v to %d.", server, value)
	}
}

// namesNode matches the element of a map whose key is a Maelstrom node ID, such as "n1".
var namesNode = pattern(`\bn\d+\b`)

// wrongMatch finds a server in x.Lacking whose match index had reached the new commit index at the
// time of the commit. It returns the statement that raised the match index that far.
func (x *explainer) wrongMatch(commit *event) (raise *event, server raft.NodeID, value int64) {
	index := number(x.changeOf(commit, Commit).New)

	type raised struct {
		*event
		value int64
	}
	reached := map[raft.NodeID]raised{}
	for _, e := range x.events[:commit.index] {
		for _, c := range e.Changes {
			m := peerIndex.FindStringSubmatch(c.Name)
			if e.boot != commit.boot || c.Length || x.roleOf(c) != match || m == nil {
				continue
			}
			if id := x.peer(number(m[1])); c.New == "" || number(c.New) < index {
				delete(reached, id)
			} else if reached[id].event == nil && e.statement != nil {
				reached[id] = raised{e, number(c.New)}
			}
		}
	}

	for _, id := range x.Lacking {
		if r := reached[id]; r.event != nil && (raise == nil || r.index > raise.index) {
			raise, server, value = r.event, id, r.value
		}
	}
	return raise, server, value
}

// peer returns the ID of the server for which the program has the given number.
func (x *explainer) peer(number int64) raft.NodeID {
	if x.Handlers {
		return raft.NodeID(number)
	}
	return raft.NodeID(number + 1)
}

// followerCommit explains a server that applied an entry which is not committed.
func (x *explainer) followerCommit() {
	end := x.end()
	x.follow(x.latest(end, x.changesIf(Commit, rises)), 1, aboutCommitOrLog)
	x.follow(x.latest(end, x.changes(Log)), 0.7, aboutEntries)
	x.followInstall(0.95)
	x.follow(x.sender("appl"), 0.5, aboutApplying)
}

// appliedOutOfOrder explains an entry that was skipped, or applied twice or too late.
func (x *explainer) appliedOutOfOrder() {
	sender, end := x.sender("appl"), x.end()
	if x.marked.At < x.shown.At && !x.marked.Inferred { // a snapshot was not saved
		x.follow(x.latest(x.since(raft.Time(x.marked.At)+1), func(e *event) bool {
			return e.at == raft.Time(x.marked.At) && (e.saves || x.changes(snapshot)(e))
		}), 1, aboutApplying)
	}

	x.follow(sender, 0.9, aboutApplying)
	x.follow(x.latest(end, x.changesIf(Commit, falls)), 0.94, aboutApplying)

	// An assignment that moves the applied index by more than one, or backwards, is more telling
	// than the increment in the loop that applies.
	index := applied
	if x.latest(end, x.changesIf(applied, rises)) == nil {
		index = Commit // it then is the applied index too
	}
	x.follow(x.latest(end, func(e *event) bool {
		return x.changesIf(index, func(c step.Change) bool {
			if c.Old == "" {
				return false
			}
			risesByOne := number(c.New) == number(c.Old)+1
			return !risesByOne || (index == Commit && e.assigns(c.Name))
		})(e)
	}), 0.95, aboutApplying)

	moves := func(e *event) bool { return x.changes(applied)(e) && (e.boot > 1 || !e.startup) }
	last := x.latest(end, moves)
	x.follow(last, 0.85, aboutApplying)
	if last != nil {
		x.follow(x.latest(last.index, func(e *event) bool {
			return e.statement != last.statement && e.boot == last.boot && moves(e)
		}), 0.85, aboutApplying)
	}
}

// wrongSnapshot explains a snapshot that removed too many or too few entries, or whose data does
// not match its index.
func (x *explainer) wrongSnapshot() {
	if x.marked.From != 0 {
		x.removedEntries()
		return
	}
	x.follow(x.sender("install"), 0.8, aboutApplying)
	set := x.latest(x.end(), func(e *event) bool {
		return x.changesIf(snapshot, rises)(e) && !e.startup
	})
	x.follow(set, 0.9, aboutApplying)
	if set != nil && set.boot != x.restart.boot {
		x.followSave(x.earliest(set.index, x.restart.index, saves), 1)
	}
}
