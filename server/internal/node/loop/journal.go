package loop

import (
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
)

// reporter writes the operator log and updates the metrics for leader changes, failed elections,
// snapshots and slow operations. Unless stated otherwise, its methods must be called on the node
// loop.
type journal struct {
	id       raft.NodeID
	log      *slog.Logger
	meter    *metrics.Meter
	late     time.Duration // log loop iterations that take longer: they delay heartbeats
	slow     time.Duration // log disk writes that take longer: they can cause elections
	campaign *campaign     // the election in progress, or nil
	leads    bool
	follows  raft.NodeID // the leader that was last logged
	term     raft.Term   // the term of that leader
	config   func() raft.Packed
	dir      string // data directory; empty for an in-memory store

	failures, turns, syncs, snapshots, timeouts sparse
}

func newJournal(cfg *Config, config func() raft.Packed) *journal {
	return &journal{id: cfg.Raft.ID,
		log: cfg.Log.With("node", cfg.Raft.ID.String()), meter: cfg.Meter,
		config: config, dir: cfg.Dir, late: duration(cfg.Raft.Heartbeat),
		slow: duration(cfg.Raft.ElectionMin), failures: sparse{pause: 10 * time.Second},
		turns: sparse{pause: 10 * time.Second}, syncs: sparse{pause: 10 * time.Second},
		snapshots: sparse{pause: time.Minute}, timeouts: sparse{pause: time.Second}}
}

func duration(t raft.Time) time.Duration { return time.Duration(t) * time.Microsecond }

// limitedLog rate-limits one kind of log message to once per interval, so that frequent messages do
// not drown out rare ones. It is safe for concurrent use.
type sparse struct {
	pause   time.Duration
	mu      sync.Mutex
	next    time.Time
	skipped int
}

// info logs a message at Info level, or at Debug level if it is rate-limited. The next Info message
// includes the number of suppressed messages.
func (s *sparse) info(log *slog.Logger, text string, args ...any) {
	s.mu.Lock()
	now := time.Now()
	if now.Before(s.next) {
		s.skipped++
		s.mu.Unlock()
		log.Debug(text, args...)
		return
	}
	if s.skipped > 0 {
		args = append(args, "notShown", s.skipped)
	}
	s.next, s.skipped = now.Add(s.pause), 0
	s.mu.Unlock()
	log.Info(text, args...)
}

// saved records the timing of a batch of writes. It is called from the committer's goroutine.
func (j *journal) saved(entries, bytes int, write, sync time.Duration) {
	j.meter.Saved(entries, bytes, write, sync)
	if write+sync > j.slow {
		j.syncs.info(j.log, "the disk is slow", "took", round(write+sync), "entries", entries,
			"bytes", bytes)
	}
}

// snapshotSaved records that a snapshot is durable. making is the time spent serializing the state
// machine, and saving the time spent writing to disk.
func (j *journal) snapshotSaved(ref *raft.SnapshotRef, making, saving time.Duration) {
	j.meter.SnapshotMade.Observe(making.Seconds())
	j.meter.SnapshotSaved.Observe(saving.Seconds())
	j.snapshots.info(j.log, "a snapshot was taken", "index", uint64(ref.Index), "bytes", ref.Size,
		"making", round(making), "saving", round(saving))
}

// round rounds a duration to three significant digits, for logging.
func round(d time.Duration) time.Duration {
	unit := time.Microsecond
	for d/unit >= 1000 {
		unit *= 10
	}
	return d.Round(unit)
}

// logLostEntries logs that this server has lost entries that it had acknowledged to the leader.
func (j *journal) forgot(n *raft.Note) {
	j.log.Warn("this server has lost entries that it had acknowledged, probably because its data "+
		"directory was restored from an older copy; it does not count towards majorities until "+
		"the leader has sent them again", "acknowledged", uint64(n.Index), "logEnds", uint64(n.To),
		"leader",
		n.Peer.String())
}

// logMemberLostEntries logs, on the leader, that a member has lost entries that it had
// acknowledged. A member with no data at all may simply be new, which is not worth a warning.
func (j *journal) memberForgot(n *raft.Note) {
	if n.Index == 0 {
		j.log.Info("a member started without data; it counts towards majorities when it has "+
			"caught up", "member",
			n.Peer.String())
		return
	}
	j.log.Warn("a member has lost entries that it had acknowledged, probably because its data "+
		"directory was restored from an older copy; it does not count towards majorities until "+
		"it has caught up", "member",
		n.Peer.String(), "acknowledged", uint64(n.Index), "logEnds", uint64(n.To))
}

// campaign is one attempt by this node to become the leader, including its pre-vote.
type campaign struct {
	why     raft.Reason // why the campaign started
	began   time.Time
	granted []raft.NodeID
	refused []string // the voters that rejected it, with their reasons
	answers []raft.NodeID
}

// observeNote updates the log and the metrics for one of the core's decisions (a raft.Note).
func (j *journal) noted(n *raft.Note) {
	switch n.Kind {
	case raft.NoteBecamePreCand:
		j.campaignEnds("undecided")
		j.campaign = &campaign{why: n.Why, began: time.Now()}
	case raft.NoteBecameCandidate:
		if n.Why != raft.WhyPreVoteWon || j.campaign == nil {
			j.campaignEnds("undecided")
			j.campaign = &campaign{why: n.Why, began: time.Now()}
		}
		j.campaign.granted, j.campaign.refused, j.campaign.answers = nil, nil, nil
	case raft.NoteVoteCounted:
		if c := j.campaign; c != nil {
			c.granted, c.answers = append(c.granted, n.Peer), append(c.answers, n.Peer)
		}
	case raft.NoteVoteDenied:
		if c := j.campaign; c != nil && !slices.Contains(c.answers, n.Peer) {
			c.refused = append(c.refused, n.Peer.String()+": "+n.Why.String())
			c.answers = append(c.answers, n.Peer)
		}
	case raft.NoteBecameLeader:
		j.elected(n)
	case raft.NoteSlow:
		j.slowNoted(n)
	case raft.NoteTimeoutChanged:
		j.timeoutNoted(n)
	case raft.NoteForgot:
		j.forgot(n)
	case raft.NoteMemberForgot:
		j.memberForgot(n)
	case raft.NoteBecameFollower, raft.NoteBecameLearner:
		j.rested(n)
	}
}

// becameLeader records that this node has won an election.
func (j *journal) elected(n *raft.Note) {
	why := raft.WhyNone
	if j.campaign != nil {
		why = j.campaign.why
	}
	j.campaignEnds("won")
	j.leads, j.follows, j.term = true, 0, n.Term
	j.meter.Leaders.Inc()
	j.log.Info("this server leads", "term", uint64(n.Term), "votes", n.Count, "why", why.String())
}

// becameFollower records that this node has become a follower or a learner, and logs it if the node
// was the leader.
func (j *journal) rested(n *raft.Note) {
	j.campaignEnds("lost")
	if j.leads {
		j.log.Info("this server no longer leads", "term", uint64(n.Term), "why", n.Why.String())
	}
	j.leads = false
	j.meter.SlowRoundTrip.Reset() // only a leader measures round trips
}

// logLeader logs that another server is the leader, once per term.
func (j *journal) following(leader raft.NodeID, term raft.Term) {
	if leader == 0 || j.leads || leader == j.follows && term == j.term {
		return
	}
	j.follows, j.term = leader, term
	j.meter.Leaders.Inc()
	j.log.Info("another server leads", "leader", leader.String(), "term", uint64(term))
}

// endCampaign counts the result of the current campaign, if any. For an undecided campaign, it logs
// which voters rejected it or did not respond. Losing to another server is normal and is not
// logged.
func (j *journal) campaignEnds(how string) {
	c := j.campaign
	if c == nil {
		return
	}
	j.campaign = nil
	j.meter.Campaigns.WithLabelValues(how).Inc()
	if how != "undecided" {
		return
	}
	conf, err := j.config().Unpack()
	if err != nil {
		return // cannot happen: the core has validated the configuration
	}
	var silent []string
	for _, id := range conf.Members() {
		if conf.Voter(id) && !slices.Contains(c.answers, id) {
			silent = append(silent, id.String())
		}
	}
	about := []any{"why", c.why.String(), "votes", len(c.granted)}
	if len(c.refused) > 0 {
		about = append(about, "refused", strings.Join(c.refused, ", "))
	}
	if len(silent) > 0 {
		about = append(about, "noAnswer", strings.Join(silent, ", "))
	}
	j.failures.info(j.log, "an election ended without a majority", about...)
}
