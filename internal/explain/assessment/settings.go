package assessment

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Settings holds the settings of a simulation, and how they affect the cluster. It is zero for
// other sources.
type Settings struct {
	Known                               bool
	RoundTrip, ElectionMin, ElectionMax raft.Time
	Loss                                uint32 // in parts per million
	ManualElections, PreVote            bool

	// Lossy is set if Loss is not 0, and applies to all links between several voters.
	Lossy bool
	// TimeoutTooShort is set if a candidate can give up before a vote has returned.
	TimeoutTooShort bool
	// RangeTooNarrow is set if a second server is likely to time out before the first one's request
	// for votes reaches it.
	RangeTooNarrow bool
	// Adverse is set if the settings are lossy, or their timeouts too short or too close together.
	// Unlike the three fields above, it is also set if some links override the settings.
	Adverse bool
	// VotesInFlight counts the messages of elections that are on their way. VotesLost counts the
	// requests for votes and their replies that the network has lost within the last second.
	VotesInFlight, VotesLost int
}

// TotalLoss is the value of Settings.Loss at which every message is lost.
const TotalLoss = facts.TotalLoss

func (a *Assessment) assessSettings(in *Input) {
	h, s := in.Header, in.State
	if h == nil || h.Settings == (trace.Settings{}) || a.Guarantees.Inferred {
		return
	}

	set := h.SettingsAt(s)
	a.Settings = Settings{Known: true, RoundTrip: set.RoundTrip, ElectionMin: set.ElectionMin,
		ElectionMax: set.ElectionMax, Loss: set.Loss, ManualElections: set.ManualElections,
		PreVote: set.PreVote}

	fixed := set.ElectionMin > 0 && !set.Adaptive && !set.ManualElections
	lossy, short := set.Loss > 0, fixed && set.ElectionMin <= set.RoundTrip
	narrow := fixed && set.ElectionMax-set.ElectionMin <= set.RoundTrip
	// The network matters if there are several voters, and no link has been made better than the
	// settings say.
	a.Settings.Adverse = lossy || short || narrow
	if a.Settings.Adverse && len(a.Config.Voters) > 1 &&
		!slices.ContainsFunc(s.Links, func(l trace.LinkState) bool {
			return 2*l.Link.Delay+l.Link.Jitter < set.RoundTrip || l.Link.Loss < set.Loss
		}) {
		a.Settings.Lossy, a.Settings.TimeoutTooShort, a.Settings.RangeTooNarrow = lossy, short,
			narrow
	}

	for i := 0; i < len(a.Servers) && short; i++ {
		a.Servers[i].MayTimeOut = len(a.Servers[i].Config.Voters) > 1
	}
	for i := range s.Links {
		l := &s.Links[i]
		from, to := a.Server(l.From), a.Server(l.To)
		if fixed && from != nil && to != nil && set.ElectionMin <= l.Link.Delay+set.RoundTrip/2 {
			from.MayTimeOut, to.MayTimeOut = true, true
		}
	}

	for i := 0; i < len(s.Flights) && a.Service != Available; i++ {
		switch f := &s.Flights[i]; f.Message.Body.(type) {
		case *raft.TimeoutNow: // it starts an election, even if the timers do not
			if f.Fate == trace.Flying {
				a.Settings.VotesInFlight++
			}
		case *raft.RequestVote, *raft.RequestVoteReply:
			if f.Fate == trace.Flying {
				a.Settings.VotesInFlight++
			} else if f.Why == trace.DropLoss {
				a.Settings.VotesLost++
			}
		}
	}
}
