package status

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// resignation returns the last time that a leader stepped down since the last incident, or nil.
func (c on) resignation() *assessment.Occurrence {
	return c.a.Occurrences.Of(assessment.Resignation)
}

func resigned(c on) Statement { return fromOccurrence(c.resignation()) }

// hopelessCampaign returns when a server without a majority last became a candidate, after a cut,
// which must be the last incident. It returns 0 if there is no such candidate, or if another one
// may still win with votes from before the cut.
func (c on) hopelessCampaign() (at raft.Time) {
	cut := c.incident(assessment.NetworkChange)
	for i := range c.a.Servers {
		s := &c.a.Servers[i]
		if !s.Runs() || s.Majority != assessment.No {
			continue
		}
		e := s.Occurrences.Of(assessment.Campaign)
		if e != nil && !e.Pre && e.TimedOut && e.At > cut.At {
			at = max(at, e.At)
		} else if c.a.MayWin(s) {
			return 0
		}
	}
	return at
}

// What a partition and its repair do to the leader and the terms.
var (
	LosesMajority = &Kind{name: "campaign.losesMajority", about: OfServer, args: resigned,
		long: "Lost its majority: steps down", detail: "Too few servers replied",
		short: "Steps down",
		holds: func(c on) bool {
			e := c.resignation()
			return e != nil && e.Peer == 0 && e.Server == c.s.ID && e.Term == c.s.Term &&
				c.acts(raft.Follower) && c.s.Follows == 0
		}}
	LostMajority = &Kind{name: "story.lostMajority", args: resigned,
		long:  "{server} stepped down: it no longer heard from a majority.",
		holds: func(c on) bool { e := c.resignation(); return e != nil && e.Peer == 0 }}
	SawHigherTerm = &Kind{name: "story.sawHigherTerm", args: resigned,
		long:  "{server} stepped down because it saw a higher term.",
		holds: func(c on) bool { e := c.resignation(); return e != nil && e.Peer != 0 }}
	ForcedElection = &Kind{name: "story.forcedElection", args: resigned,
		long: "While cut off, {peer} campaigned and reached a higher term. That made {server} " +
			"step down, forcing an election.",
		holds: func(c on) bool { e := c.resignation(); return e != nil && e.Unheard }}
	SmallerSideCampaigns = &Kind{name: "story.smallerSideCampaigns", predicts: true,
		long: "The smaller side cannot win elections, but each attempt raises its term.",
		holds: func(c on) bool {
			set := &c.a.Settings
			return set.Known && !set.PreVote && c.split() && c.hopelessCampaign() > 0 &&
				!c.a.VotersDisputed && !c.a.Changing() &&
				c.voters(func(s *server) bool { return s.Majority == assessment.Yes }).Len > 0
		},
		args: func(c on) Statement { return Statement{At: c.hopelessCampaign()} }}
)
