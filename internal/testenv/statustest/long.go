package statustest

import (
	"iter"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// LongMoments is like Moments, for a run whose logs outgrow the stage. The visitor writes 30 times,
// and after every third write replaces the leader, leaves a server behind, takes a snapshot or
// repairs the cluster.
func (r *Run) LongMoments(v Viewer) iter.Seq[raft.Time] {
	r.viewer = v
	return func(yield func(raft.Time) bool) {
		at := 400 * raft.Millisecond
		for i := range MomentsPerRun {
			at++ // so that a seek to the last moment excludes the action
			v.Seek(at)
			wait := pick(r, 30, 60, 100)
			switch i % 5 {
			case 3:
				r.disturb(i / 5)
			case 4:
				wait = 900 // an election needs time
			default:
				r.writes++
				r.do(trace.Command{Kind: trace.CommandPropose, Node: r.server(),
					Key: pick(r, "a", "x", "y"), Value: strconv.Itoa(r.writes)})
			}
			at += raft.Time((wait/3 + r.random.IntN(wait)) * int(raft.Millisecond))
			v.Seek(at)
			if !yield(at) {
				return
			}
		}
	}
}

// disturb causes a fault in even rounds. In odd rounds, it takes a snapshot or repairs the cluster.
func (r *Run) disturb(round int) {
	if round%2 == 1 && r.random.IntN(3) == 0 {
		r.do(trace.Command{Kind: trace.CommandSnapshot, Node: pick(r, 0, r.anyServer())})
		return
	}
	leader := r.server()
	r.do(trace.Command{Kind: trace.CommandHealAll})
	r.repairServers()
	switch {
	case round%2 == 1:
	case r.random.IntN(2) == 0:
		for peer := range raft.NodeID(r.Cluster.Servers()) {
			r.do(trace.Command{Kind: trace.CommandCut, From: leader, To: peer + 1, Both: true})
		}
	default:
		r.do(trace.Command{Kind: trace.CommandKill, Node: leader})
	}
}
