package statustest

// This file checks the statements of a blind run that are about symptoms instead of causes.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
)

// failedRequests reports whether the servers have failed requests within the statement's window.
func (c blindClaim) failedRequests() bool {
	return c.lists(func(s *server) bool {
		return slices.ContainsFunc(c.run.view.monitors[s.ID].failures, func(at raft.Time) bool {
			return at >= c.now-c.Window-samplingSlack
		})
	})
}

// follows reports whether a server runs, and follows a leader that the viewer may know.
func (c blindClaim) follows(s *server) bool { return s.running && s.Leader != 0 }

// hasLackedLeader reports whether a server knew no leader at some time since its last report.
func (c blindClaim) hasLackedLeader(s *server) bool {
	for _, state := range slices.Backward(c.past[s.ID]) {
		if state.Leader == 0 {
			return true
		}
		if state.at < c.now-observation.ReportInterval {
			break
		}
	}
	return false
}

// healthChecks is a part of blindChecks.
var healthChecks = map[*status.Kind]func(c blindClaim) bool{
	status.NoConnection: func(c blindClaim) bool { return !c.run.view.isConnected },
	status.BlindSince: func(c blindClaim) bool {
		return !c.run.view.isConnected && c.At == c.run.view.sentAt
	},
	status.HasProblem: func(c blindClaim) bool {
		return c.run.isImpaired()
	},
	status.Following: func(c blindClaim) bool {
		truth := c.count(c.server(c.run.view.hub).config, c.follows)
		return c.Count.New.Of == c.Cluster.Servers() && c.Count.New.Yes <= truth.yes
	},
	status.Distance: func(c blindClaim) bool {
		return c.eachLink(func(peer, s *server) bool { return near(c.Took, c.roundTrip(peer, s)) })
	},

	status.CommitsNothing: func(c blindClaim) bool {
		return c.leading() && c.hasNotCommittedFor(2*raft.Second)
	},
	status.NothingCommitted: func(c blindClaim) bool { return c.hasNotCommittedFor(c.Age) },

	status.NoOutage:        func(c blindClaim) bool { return len(c.run.outages(c.At)) == 0 },
	status.OneOutage:       blindClaim.summarizesOutages,
	status.Outages:         blindClaim.summarizesOutages,
	status.OneOutageOrMore: blindClaim.statesNoTooLongOutage,
	status.OutagesOrMore:   blindClaim.statesNoTooLongOutage,

	status.KindOf(condition.NotReady): func(c blindClaim) bool {
		return c.lists(c.suffers(expired)) && c.Text == string(expired)
	},
	status.KindOf(condition.Refusing): func(c blindClaim) bool {
		return c.lists(c.suffers(outOfFiles)) && c.Text == string(outOfFiles)
	},
	status.KindOf(condition.OutOfSync): func(c blindClaim) bool {
		return c.lists(c.hasLackedLeader)
	},
	status.OwnReason: func(c blindClaim) bool {
		isNotReady := c.lists(c.suffers(clientFaults...)) || c.lists(c.hasLackedLeader)
		return isNotReady || c.failedRequests()
	},
	status.KindOf(condition.WritesFail): blindClaim.failedRequests,
	status.KindOf(condition.ReadsFail):  blindClaim.failedRequests,
}
