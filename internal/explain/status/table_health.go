package status

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
)

func noCommit(c on) Statement { return Statement{Age: c.a.NoCommitFor} }

func lacksMetrics(s *server) bool { return s.Observed != nil && s.Observed.NoMetrics }

// What is known about a live cluster, whatever its faults are.
var (
	NoConnection = &Kind{name: "health.noConnection",
		title: "There is no working connection to the cluster",
		holds: func(c on) bool { return c.a.Source.Disconnected }}
	BlindSince = &Kind{name: "health.blindSince", vital: true,
		long:  "The cluster's state has been unknown since {clock}.",
		short: "unknown since {clock}",
		holds: func(c on) bool { return c.a.Source.Blind },
		args:  func(c on) Statement { return Statement{At: c.a.Source.BlindSince} }}
	HasProblem = &Kind{name: "health.problem", short: "needs attention",
		holds: func(c on) bool {
			return c.a.Source.RealTime && c.a.Health() == assessment.Unhealthy
		}}

	// Following replaces the statement of fault tolerance when there is too little evidence for
	// that. It needs each voter's own report, because the leader of an idle etcd does not notice
	// that a follower hangs.
	Following = &Kind{name: "health.following", long: "{shareOf} follow the leader.",
		holds: func(c on) bool {
			isFullyVisible := c.a.Source.RealTime && !c.a.Source.Partial
			return isFullyVisible && c.led() && c.a.Tolerance().Unknown
		},
		args: func(c on) Statement { return Statement{Count: c.a.Following()} }}

	CommitsNothing = &Kind{name: "health.commitsNothing", args: leader,
		title: "{server} leads term {term} but is not committing",
		holds: func(c on) bool { return c.led() && c.a.NoCommitFor > 0 }}
	NothingCommitted = &Kind{name: "health.nothingCommitted", vital: true, args: noCommit,
		long:  "No write has been committed for at least {age}.",
		holds: func(c on) bool { return c.a.NoCommitFor > 0 }}

	// MetricsMissing says what an observer that polls cannot detect.
	MetricsMissing = &Kind{name: "health.metricsMissing", vital: true,
		long: "Without the metrics of {servers}, faults of {its disk|their disks} and links can " +
			"go unnoticed. To see them, add --metrics-urls to the command.",
		holds: func(c on) bool { return c.a.Find(lacksMetrics) != nil },
		args:  func(c on) Statement { return Statement{Servers: c.a.Select(lacksMetrics)} }}

	DoesNotVote = &Kind{name: "health.learner", about: OfServer,
		long:  "{server} is a learner, and does not vote.",
		holds: func(c on) bool { return c.s.Suffrage == assessment.Learner }}
	// Distance is the figure on a link in Assessment.Distances.
	Distance = &Kind{name: "health.distance", about: OfCondition, short: "{took} round trip",
		holds: func(c on) bool { return slices.Contains(c.a.Distances, *c.condition) }}
)
