package player

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Election describes an election that a running source has reported.
type Election struct {
	Winner raft.NodeID // 0 if there has been no election
	At     raft.Time   // when it was won
	Took   raft.Time   // the time from the start of the winner's campaign to the win
	// Failover is the time from the fault that stopped the previous leader to the win.
	// It is 0 if no such fault was observed, as in the first election or a leadership transfer.
	Failover raft.Time
}

func electionOf(e assessment.Occurrence) Election {
	return Election{Winner: e.Server, At: e.At, Took: e.Took, Failover: e.Failover}
}

// election returns the election that is being replayed, or else the last one before the playback
// position.
func (p *Player) election() Election {
	if p.replay != nil && p.replay.Kind == EpisodeElection {
		return p.replay.election
	}
	if p.header.Clock != trace.Running {
		return Election{}
	}
	e, _ := p.history.LastElection(p.head, 0)
	return electionOf(e)
}

// observeElection offers the election that the k-th event has decided, if any, for replay.
func (p *Player) observeElection(k uint64, ev *trace.Event) {
	if d, ok := ev.Body.(trace.Decided); !ok || d.Note.Kind != raft.NoteBecameLeader {
		return
	}
	won, ordinal := p.history.LastElection(ev.At, 0)
	if won.Server == 0 || ordinal != k {
		return
	}
	p.episodes.repairs = nil
	p.complete(episodeOf(won), ev.At)
}

func episodeOf(won assessment.Occurrence) Episode {
	e := Episode{Kind: EpisodeElection, Node: won.Server, Start: won.At - won.Took, End: won.At,
		election: electionOf(won)}
	if won.Failover <= maxFailover {
		e.Start = min(e.Start, won.At-won.Failover)
	}
	return e
}

// ElectionOf returns the election of a live cluster's term, if the timeline has its messages.
func (p *Player) ElectionOf(term raft.Term) (Episode, bool) {
	won, _ := p.history.LastElection(p.reached, term)
	e := episodeOf(won)
	return e, p.header.Clock == trace.Running && won.Server != 0 && e.Start >= p.line.Start()
}
