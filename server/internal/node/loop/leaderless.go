package loop

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// A server without a leader logs a warning after leaderlessDelay. The interval between warnings
// then doubles, up to maxLeaderlessDelay.
const (
	leaderPollInterval = time.Second
	leaderlessDelay    = 5 * time.Second
	maxLeaderlessDelay = 5 * time.Minute
)

// watchLeader logs a warning while this server has no leader. It also persists the address book and
// the event history.
func (n *Node) watchLeader() {
	tick := time.NewTicker(leaderPollInterval)
	defer tick.Stop()
	defer n.saveHistory()
	defer n.Peers.Book.Save()
	n.saveHistory() // a server in a crash loop may not run until the first tick

	since, next, warned := time.Now(), leaderlessDelay, false
	last := *n.status.Load()
	for {
		select {
		case <-tick.C:
		case <-n.Peers.Book.Unsaved():
			n.Peers.Book.Save()
			continue
		case <-n.quit:
			return
		case <-n.failed:
			return
		}
		if !n.awaitAwake() {
			return
		}

		n.Peers.Book.Save()
		n.saveHistory()

		st := *n.status.Load()
		// A server that was removed from the cluster may keep reporting its last leader forever, so
		// treat a non-member as leaderless. The exception is a joining server, which is recognized
		// by its status changing as it catches up.
		outside := !isMember(&st) && st == last
		last = st

		elapsed := time.Since(since).Round(time.Second)
		switch {
		case st.Leader != 0 && !outside:
			if warned && isMember(&st) {
				n.Log.Warn("there is a leader again", "node", st.ID.String(), "leader",
					st.Leader.String(), "after", elapsed)
			}
			since, next, warned = time.Now(), leaderlessDelay, false
		case elapsed >= next, outside && !warned:
			next, warned = elapsed+min(max(elapsed, leaderlessDelay), maxLeaderlessDelay), true
			n.logLeaderless(&st, elapsed)
		}
	}
}

// ReachesQuorum reports whether this server is connected to its leader or to a quorum of voters. ok
// is false if the loop stops or ctx is done first.
func (n *Node) ReachesQuorum(ctx context.Context) (reaches, ok bool) {
	connected := func(id raft.NodeID) bool {
		if id == n.id {
			return true
		}
		return n.Peers.Connected(id) && n.MemberStatus(id).Unreachable == "" &&
			!n.Peers.Cut[id] && !n.cutFrom[id]
	}
	majority := func(ids []raft.NodeID) bool {
		missing := slices.DeleteFunc(slices.Clone(ids), connected)
		return len(ids)-len(missing) > len(ids)/2
	}

	return Inspect(ctx, n, func(core *raft.Node) bool {
		st := core.Status()
		conf, _ := st.Config.Unpack() // cannot fail: the core has validated the configuration
		if st.Leader != n.id && connected(st.Leader) {
			return true
		}
		return majority(conf.Voters) && (!conf.Joint() || majority(conf.Outgoing))
	})
}

// isMember reports whether the server is a member of its own latest configuration.
func isMember(st *raft.Status) bool {
	conf, err := st.Config.Unpack()
	return err != nil || conf.Member(st.ID)
}

// logLeaderless logs why the server has no leader, including which peers are unreachable.
func (n *Node) logLeaderless(st *raft.Status, elapsed time.Duration) {
	conf, err := st.Config.Unpack()
	if err != nil {
		return // cannot happen: the core has validated the configuration
	}
	log := n.Log.With("node", st.ID.String(), "for", elapsed)

	// An injected link cut drops messages but leaves the connections open, so they appear healthy.
	cut := map[raft.NodeID]bool{}
	if !n.Do(n.quit, func(raft.Time) {
		for _, id := range conf.Members() {
			cut[id] = n.Peers.Cut[id] || n.cutFrom[id]
		}
	}) {
		return
	}

	var reached, missing []string
	for _, id := range conf.Members() {
		switch m := n.MemberStatus(id); {
		case id == st.ID:
		case cut[id]:
			missing = append(missing, m.Name+": the link is cut")
		case m.Unreachable == "":
			reached = append(reached, m.Name)
		case m.Address == "":
			missing = append(missing, m.Name+": "+m.Unreachable)
		default:
			missing = append(missing, m.Name+" at "+m.Address+": "+m.Unreachable)
		}
	}
	log = log.With("reached", joinOrNone(reached, ", "), "unreachable", joinOrNone(missing, "; "))

	switch mismatches := n.Mismatches(); {
	case len(mismatches) > 0 && (st.Last.Index == 0 || mismatches[0].Peer == 0):
		log.Warn("there is no leader", "why", mismatches[0].Text)
	case conf.Member(st.ID):
		log.Warn("there is no leader", "needs", describeQuorum(st, &conf))
	case n.View().Holders != nil && st.Last.Index > 0:
		log.Warn("this server has not caught up, and has received no entries recently; " +
			"check with 'raftarium status' that there is a leader and that it reaches this server")
	case st.Last.Index == 0:
		log.Warn(fmt.Sprintf("this server has no data; unless it is a member already, it waits to "+
			"be added to the cluster: use 'raftarium members add %d=HOST:PORT'", uint32(st.ID)))
	default:
		log.Warn("this server was removed from the cluster and no longer takes part in it")
	}
}

func joinOrNone(list []string, sep string) string {
	if len(list) == 0 {
		return "none"
	}
	return strings.Join(list, sep)
}

// describeQuorum describes the votes that this server needs to win an election.
func describeQuorum(st *raft.Status, conf *raft.Configuration) string {
	text := fmt.Sprintf("the votes of %d of %d servers", len(conf.Voters)/2+1, len(conf.Voters))
	if st.Doubtful {
		text = fmt.Sprintf("the votes of all %d servers, because this one may have lost data",
			len(conf.Voters))
	}
	if !slices.Contains(conf.Voters, st.ID) {
		text += "; this one has no vote"
	}
	return text
}
