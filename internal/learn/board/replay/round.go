package replay

// This file plays one term: the election, the writes, and the faults that the term needs.

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	// candidateTimeout is how long a candidate waits before its next election, in a term that must
	// have no leader. Its requests have arrived by then, but the votes have not.
	candidateTimeout = 12 * raft.Millisecond
	// downtime is how long a server stays down before it restarts.
	downtime = 20 * raft.Millisecond
)

// play plays a round. A follower among doomed is going to be down at the end of the run, so it
// crashes where another follower would be cut off.
func (d *director) play(r board.Round, doomed []raft.NodeID) {
	elects := d.leader() != r.Leader || d.state.Node(r.Leader).Term != r.Term
	if elects {
		d.campaign(r.Leader, r.Term)
	}
	start, before := d.cluster.Now(), d.snapshot()
	d.await(func() bool { return facts.Leads(d.state.Node(r.Leader)) })

	// The leader first repairs the followers' logs, and then takes one write at a time.
	final := r.Logs[r.Leader-1]
	for length := len(before[r.Leader-1].log); length <= len(final); length++ {
		sent := final[:length]
		d.stopFinished(r, sent, before, doomed)
		if length > len(before[r.Leader-1].log) {
			d.writes++
			d.do(trace.Command{Kind: trace.CommandPropose, Node: r.Leader, Key: "x",
				Value: strconv.Itoa(d.writes)})
		}
		d.await(func() bool {
			d.stopFinished(r, sent, before, doomed)
			return d.log(r.Leader) == sent && !slices.ContainsFunc(d.reachable(r.Leader),
				func(id raft.NodeID) bool { return !d.acknowledged(r.Leader, id, sent) })
		})
	}
	d.awaitHeartbeat()
	d.captionRound(start, r, elects, before)
}

// campaign lets a server start elections until it is a candidate in the given term.
func (d *director) campaign(id raft.NodeID, term raft.Term) {
	if d.leader() == id {
		d.depose(id)
	}
	d.heal()
	for next := d.state.Node(id).Term + 1; next < term; next++ {
		d.caption(d.cluster.Now(), id.String(), fmt.Sprintf("%v campaigns in term %d, but times "+
			"out before it is elected.", d.labels.Name(id), d.labels.OwnTerm(next)))
		d.command(trace.CommandCampaign, id)
		if len(d.servers) > 1 {
			d.run(candidateTimeout)
		} else {
			d.run(raft.Microsecond) // a single server wins as soon as it has saved its vote
		}
	}
	d.command(trace.CommandCampaign, id)
}

// depose ends a server's leadership by restarting it.
func (d *director) depose(id raft.NodeID) {
	d.caption(d.cluster.Now(), id.String(),
		fmt.Sprintf("%v crashes and restarts, so it no longer leads.", d.labels.Name(id)))
	d.command(trace.CommandKill, id)
	d.run(downtime)
	d.command(trace.CommandRestart, id)
	d.run(tick)
}

// stopFinished separates the leader from each follower that has its final log of the round, if the
// entries that the leader is about to send would change that log. To save partitions, it then also
// separates the followers that only a later write would change.
func (d *director) stopFinished(r board.Round, sent board.Log, before []serverState,
	doomed []raft.NodeID) {
	finished := facts.Select(d.reachable(r.Leader), func(id raft.NodeID) bool {
		final := r.Logs[id-1]
		return !final.HasPrefix(r.Logs[r.Leader-1]) &&
			(final == before[id-1].log || d.acknowledged(r.Leader, id, final))
	})
	if !slices.ContainsFunc(finished,
		func(id raft.NodeID) bool { return !r.Logs[id-1].HasPrefix(sent) }) {
		return
	}
	for _, id := range finished {
		if slices.Contains(doomed, id) {
			d.command(trace.CommandKill, id)
		} else {
			d.cutOff = append(d.cutOff, id)
		}
	}
}

// reachable returns the followers that are up and connected to the leader.
func (d *director) reachable(leader raft.NodeID) []raft.NodeID {
	return facts.Select(d.servers, func(id raft.NodeID) bool {
		return id != leader && d.state.Node(id).Alive && !d.isCutOff(id)
	})
}

func (d *director) acknowledged(leader, follower raft.NodeID, log board.Log) bool {
	return log == "" || facts.Acknowledged(d.state.Node(leader), follower, log.Last().Index)
}
