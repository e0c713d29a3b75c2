package founders

// This file describes a Gate's state to peers, to the server's other groups and to the operator.

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
	"github.com/raftarium/raftarium/server/wire"
)

// View is an immutable summary of a Gate, which any goroutine may read.
type View struct {
	Record      wire.Record     // what the server announces
	Differences []wire.Mismatch // from the records of peers, connected or not
	Holders     []raft.NodeID   // empty unless the server is waiting
	Founded     bool            // this server has entries that may have been committed

	currentVoters []raft.NodeID // see Gate.currentVoters
	foreign       []raft.NodeID // the peers that belong to a second cluster
	waitText      string        // explains the wait; "" if the wait has no effect
	groupText     string        // see describeGroup
	sender        raft.NodeID   // the leader that is sending the log to the waiting server, or 0
	learner       raft.NodeID   // the peer that learnerText describes, or 0
	learnerText   string        // see describeStranded
}

// View returns the current view. The pointer changes only if the content does.
func (g *Gate) View() *View { return g.view }

func (g *Gate) updateView() {
	members := g.config.Members()
	v := &View{Record: g.record(), Holders: union(g.file.Holders), Founded: isFounded(&g.status),
		currentVoters: g.currentVoters(), groupText: g.describeGroup()}
	if g.waiting() {
		members, v.waitText = union(members, v.Holders, []raft.NodeID{g.id}), g.describeWait()
		if !g.goal.reached && slices.Contains(v.Holders, g.status.Leader) {
			v.sender = g.status.Leader
		}
	}
	if !g.waiting() && g.isMissingData() {
		v.waitText = DescribeMissingData(g.id, g.settings.Dir, g.settings.Marker)
	}
	if g.hasData() {
		v.Record.Members = members
	}
	if v.Record.Stranded {
		v.learnerText = g.describeStranded(g.id, &v.Record)
	}

	for _, p := range g.peers {
		if p.record == nil {
			continue
		}
		if m := mismatch.Compare(mismatch.Server{ID: g.id, Record: v.Record},
			mismatch.Server{ID: p.id, Record: *p.record}); m != nil {
			v.Differences = append(v.Differences, *m)
		}
		if p.record.Stranded && !g.hasData() && slices.Contains(p.record.Members, g.id) {
			v.learner, v.learnerText = p.id, g.describeStranded(p.id, p.record)
		}
		if g.isForeign(&p) {
			v.foreign = append(v.foreign, p.id)
		}
	}

	// Keep the old pointer if the content is equal, because the node loop compares pointers to
	// detect a change.
	if !reflect.DeepEqual(v, g.view) {
		g.view = v
	}
}

// record returns what the server announces, except for its members.
func (g *Gate) record() wire.Record {
	s, f := &g.settings, &g.file
	return wire.Record{Voters: f.Voters, Machine: s.Machine, Wraps: s.Wraps, HasData: g.hasData(),
		Waiting: g.waiting(), Groups: f.Groups, AllGroups: f.AllGroups, Latecomer: f.Latecomer,
		New: g.confirmed, Memory: s.Dir == "", Stranded: g.isStranded()}
}

// currentVoters returns nil unless the server is an established member, and has a leader.
func (g *Gate) currentVoters() []raft.NodeID {
	if g.waiting() || g.status.Leader == 0 || !g.config.Member(g.id) || g.config.Joint() {
		return nil
	}
	return g.config.Voters
}

// isForeign reports whether a peer with a record belongs to a second cluster. A removed server does
// not: it either omits itself from its members, or shares members with this server.
func (g *Gate) isForeign(p *peer) bool {
	m := mismatch.Compare(mismatch.Server{ID: g.id, Record: g.record()},
		mismatch.Server{ID: p.id, Record: *p.record})
	if m != nil && m.Refused {
		return true
	}
	theirs := p.record.Members
	return g.currentVoters() != nil && slices.Contains(theirs, p.id) &&
		!slices.ContainsFunc(theirs, g.config.Member)
}

// describeWait says why a waiting server does not campaign, and how the wait ends.
func (g *Gate) describeWait() string {
	id, dir := g.id, g.settings.Dir
	if g.hasWrongVoters() {
		return fmt.Sprintf("%v has the wrong initial voters: it lists %s, but its leader is %v. "+
			"It does not campaign. Stop it, move its data directory aside, and start it with the "+
			"cluster's initial voters in --peers or Config.Members. Do that for one server at a "+
			"time", id, humanize.List(g.file.Configured), g.goal.leader)
	}
	if !g.config.Voter(id) && !g.blocks && !g.hasNoCandidate() {
		return ""
	}

	holders, remedy := humanize.List(g.file.Holders), "restart "+id.String()
	if slices.Contains(g.file.Holders, id) {
		holders = "other servers"
	}

	restartAdvice := ""
	if dir != "" {
		// The core rejects candidates that lack entries which a leader has announced, even if that
		// leader is down. A restart clears this state, while the holders and File.Best persist.
		restartAdvice = fmt.Sprintf(" If they all run but elect no leader, restart %v.", id)
		if g.hasData() {
			dir = filepath.Join(dir, FileName)
		}
		if g.isMissingData() {
			dir += " and " + g.settings.Marker
		}
		remedy = fmt.Sprintf("stop %v, move %s aside, and start it again", id, dir)
	}

	return fmt.Sprintf("%v does not campaign until it has caught up with a leader, because %s may "+
		"have data that it lacks. Start and connect the cluster's members, and add %v if it is "+
		"not one of them.%s Only if that data is lost for good or not wanted: stop any server "+
		"that still has it, and then %s", id, holders, id, restartAdvice, remedy)
}

// describeGroup returns advice for an additional group without a leader, if it may need a server
// that the first group has removed, or an operator's confirmation. Otherwise it returns "".
func (g *Gate) describeGroup() string {
	if g.first == nil || g.first.currentVoters == nil || g.status.Leader != 0 {
		return ""
	}
	needed := g.file.Holders
	if !g.waiting() && (g.hasData() || g.settings.FromCatalog) {
		needed = g.config.Members()
	}
	if removed := without(needed, g.first.Record.Members...); len(removed) > 0 {
		return fmt.Sprintf("This group may still need %[1]s, which the first group has removed. "+
			"Start all members, and %[1]s with the old data directory. If that is lost, or the "+
			"group still gets no leader, start and add %[1]s again, with an empty directory if "+
			"necessary, and repeat the removal when all groups have a leader",
			humanize.List(removed))
	}
	if !g.waiting() && g.order.kind == raft.InputSuspend {
		return g.describeUnproven()
	}
	return ""
}

// Refuses reports whether all messages of a peer are refused.
func (v *View) Refuses(id raft.NodeID) bool {
	return slices.ContainsFunc(v.Differences, func(m wire.Mismatch) bool {
		return m.Peer == id && m.Refused
	})
}

// Mismatches returns the differences from the peers for which connected returns true. It also
// explains a wait, unless a leader is already sending the log.
func (v *View) Mismatches(connected func(raft.NodeID) bool) (all []wire.Mismatch) {
	for _, m := range v.Differences {
		if connected(m.Peer) {
			all = append(all, m)
		}
	}
	switch {
	case connected(v.sender):
	case v.Record.Stranded || connected(v.learner):
		all = append(all, wire.Mismatch{Text: v.learnerText})
	case v.waitText != "":
		all = append(all, wire.Mismatch{Text: v.waitText})
	}
	if v.groupText != "" {
		all = append(all, wire.Mismatch{Text: v.groupText})
	}
	return all
}
