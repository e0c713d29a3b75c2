package loop

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/transport/peers"
)

// When a server without a leader says so: after a few seconds, and again after twice as long each
// time, at least once in five minutes.
const (
	lookForLeader  = time.Second
	leaderlessTime = 5 * time.Second
	leaderlessMost = 5 * time.Minute
)

// watchLeader tells people when this server knows of no leader for a while, and what is in the way.
// It also keeps the addresses of the others, and what was important.
func (n *Node) watchLeader() {
	tick := time.NewTicker(lookForLeader)
	defer tick.Stop()
	defer n.keepPast()
	since, next, told := time.Now(), leaderlessTime, false
	last := *n.status.Load()
	for {
		select {
		case <-tick.C:
		case <-n.quit:
			return
		case <-n.failed:
			return
		}
		if !n.awaitWork() {
			return
		}
		n.Peers.Book.Keep()
		n.keepPast()
		st := *n.status.Load()
		// A server that was removed may hold the last leader for its own for ever. One that is let
		// in learns of that from the log, and until it has come there its status changes.
		outside := !member(&st) && st == last
		last = st
		gone := time.Since(since).Round(time.Second)
		switch {
		case st.Leader != 0 && !outside:
			if told && member(&st) {
				n.Log.Warn("there is a leader again", "node", st.ID.String(), "leader",
					st.Leader.String(), "after", gone)
			}
			since, next, told = time.Now(), leaderlessTime, false
		case gone >= next, outside && !told:
			next, told = gone+min(max(gone, leaderlessTime), leaderlessMost), true
			n.tellLeaderless(&st, gone)
		}
	}
}

// member reports whether a server takes part, as far as it knows.
func member(st *raft.Status) bool {
	conf, err := st.Config.Unpack()
	return err != nil || conf.Member(st.ID)
}

// tellLeaderless says what a server without a leader waits for.
func (n *Node) tellLeaderless(st *raft.Status, gone time.Duration) {
	conf, err := st.Config.Unpack()
	if err != nil {
		return // the core vouches for it
	}
	log := n.Log.With("node", st.ID.String(), "for", gone)
	// An injected cut drops messages and leaves the connections open, so they look healthy.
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
		switch m := peers.Status(n.Peers.Book, n.id, id); {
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
	log = log.With("reached", orNobody(reached, ", "), "unreachable", orNobody(missing, "; "))
	switch {
	case conf.Member(st.ID):
		log.Warn("there is no leader", "needs", needs(st, &conf))
	case st.Last.Index == 0:
		log.Warn(fmt.Sprintf("this server is new and waits to be added to the cluster: use "+
			"'raftarium members add %d=HOST:PORT'", uint32(st.ID)))
	default:
		log.Warn("this server was removed from the cluster and no longer takes part in it")
	}
}

func orNobody(list []string, between string) string {
	if len(list) == 0 {
		return "none"
	}
	return strings.Join(list, between)
}

// needs says whose votes an election takes.
func needs(st *raft.Status, conf *raft.Configuration) string {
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
