package loop

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
)

// reporter writes the operator log and updates the metrics for leader changes, failed elections,
// snapshots and slow operations. Unless stated otherwise, its methods must be called on the node
// loop.
type reporter struct {
	id       raft.NodeID
	log      *slog.Logger
	meter    *metrics.Meter
	slowTurn time.Duration // a longer loop iteration is logged, because it delays heartbeats
	slowSync time.Duration // a longer disk write is logged, because it can cause an election
	campaign *campaign     // the election in progress, or nil
	isLeader bool
	isLedger bool
	// additional is set in an additional group, which leaves the lines about the process and its
	// links to the first one.
	additional bool
	leader     raft.NodeID // the leader that was last logged
	term       raft.Term   // the term of that leader
	config     func() raft.Packed
	dir        string // data directory; empty for an in-memory store

	failures, turns, syncs, snapshots limitedLog
	latencies                         latencyLog
	observed                          observation.Report // the last one; see reportSlowness
	loggedStall                       raft.Time          // the total of the stalls in the last line

	// These failures last until an operator acts, and are retried meanwhile.
	reserveFailures, snapshotFailures, chunkFailures, agesFailures limitedLog

	slowDisk observation.SlowDisk // the last one; see reportSlowDisk

	installs                                    map[raft.NodeID]*memberInstalls
	installed, repeatedOffers, repeatedInstalls limitedLog
}

func newReporter(cfg *Config, config func() raft.Packed) *reporter {
	const interval = 10 * time.Second
	log := cfg.Log.With("node", cfg.Raft.ID.String())
	return &reporter{id: cfg.Raft.ID, log: log, meter: cfg.Meter,
		isLedger: cfg.MachineType.Name == "ledger", config: config, dir: cfg.Dir,
		additional: cfg.Additional,
		slowTurn:   duration(cfg.Raft.Heartbeat),
		slowSync:   duration(cfg.Raft.ElectionMin), failures: limitedLog{interval: interval},
		turns: limitedLog{interval: interval}, syncs: limitedLog{interval: interval},
		snapshots: limitedLog{interval: time.Minute}, installs: map[raft.NodeID]*memberInstalls{},
		reserveFailures:  limitedLog{interval: time.Minute},
		snapshotFailures: limitedLog{interval: time.Minute},
		chunkFailures:    limitedLog{interval: time.Minute},
		agesFailures:     limitedLog{interval: time.Minute},
		installed:        limitedLog{interval: interval},
		repeatedOffers:   limitedLog{interval: interval},
		repeatedInstalls: limitedLog{interval: interval},
		latencies:        latencyLog{log: log, durations: map[string]*loggedDuration{}}}
}

func duration(t raft.Time) time.Duration { return time.Duration(t) * time.Microsecond }

// limitedLog rate-limits one kind of log message to once per interval, so that frequent messages do
// not drown out rare ones. It is safe for concurrent use.
type limitedLog struct {
	interval time.Duration
	mu       sync.Mutex
	next     time.Time
	skipped  int
}

func (s *limitedLog) info(log *slog.Logger, text string, args ...any) {
	s.write(log, slog.LevelInfo, text, args)
}

func (s *limitedLog) warn(log *slog.Logger, text string, args ...any) {
	s.write(log, slog.LevelWarn, text, args)
}

// write logs a message at the given level, or at Debug level if it is rate-limited. The next
// message that is not limited includes the number of suppressed messages.
func (s *limitedLog) write(log *slog.Logger, level slog.Level, text string, args []any) {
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
	s.next, s.skipped = now.Add(s.interval), 0
	s.mu.Unlock()
	log.Log(context.Background(), level, text, args...)
}

// logLongWrite logs a batch of writes if it took longer than the election timeout. It is called
// from the committer's goroutine.
func (r *reporter) logLongWrite(entries, bytes int, took time.Duration) {
	if took > r.slowSync {
		r.syncs.info(r.log, "the disk is slow", "took", round(took), "entries", entries,
			"bytes", bytes)
	}
}

// snapshotSaved records that a snapshot is durable. The parameter making is the time spent
// serializing the state machine, and the parameter saving is the time spent writing to disk.
func (r *reporter) snapshotSaved(ref *raft.SnapshotRef, making, saving time.Duration) {
	r.meter.SnapshotMade.Observe(making.Seconds())
	r.meter.SnapshotSaved.Observe(saving.Seconds())
	r.snapshots.info(r.log, "a snapshot was taken", "index", uint64(ref.Index), "bytes", ref.Size,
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
func (r *reporter) logLostEntries(n *raft.Note) {
	cause := "probably because its data directory was restored from an older copy"
	if r.dir == "" {
		cause = "because it restarted with the memory store and with Config.New, which is safe " +
			"only at the first start"
	}
	r.log.Warn("this server has lost entries that it had acknowledged, "+cause+"; it does not "+
		"count towards majorities until the leader has sent them again", "acknowledged",
		uint64(n.Index), "logEnds", uint64(n.To), "leader", n.Peer.String())
}

// logMemberLostEntries logs, on the leader, that a member has lost entries that it had
// acknowledged. A member with no data at all may simply be new, which is not worth a warning.
func (r *reporter) logMemberLostEntries(n *raft.Note) {
	if n.Index == 0 {
		r.log.Info("a member started without data; it counts towards majorities when it has "+
			"caught up", "member",
			n.Peer.String())
		return
	}
	if n.Index <= n.To { // for example, a new member that was first sent a snapshot
		r.log.Info("a member started with no data or with old data; it counts towards majorities "+
			"when it has caught up", "member", n.Peer.String())
		return
	}

	// The leader does not know the member's kind of store.
	cause := "probably because its data was restored from an older copy"
	if n.To == 0 {
		cause = "and has started with an empty log"
	}
	r.log.Warn("a member has lost entries that it had acknowledged, "+cause+"; it does not count "+
		"towards majorities until it has caught up", "member", n.Peer.String(), "acknowledged",
		uint64(n.Index), "logEnds", uint64(n.To))
}

// campaign is one attempt by this node to become the leader, including its pre-vote.
type campaign struct {
	why       raft.Reason // why the campaign started
	began     time.Time
	granted   []raft.NodeID
	refused   []string // the voters that rejected it, with their reasons
	responded []raft.NodeID
}

// observeNote updates the log and the metrics for one of the core's decisions (a raft.Note).
func (r *reporter) observeNote(n *raft.Note) {
	switch n.Kind {
	case raft.NoteBecamePreCand:
		r.endCampaign("undecided")
		r.campaign = &campaign{why: n.Why, began: time.Now()}
	case raft.NoteBecameCandidate:
		if n.Why != raft.WhyPreVoteWon || r.campaign == nil {
			r.endCampaign("undecided")
			r.campaign = &campaign{why: n.Why, began: time.Now()}
		}
		r.campaign.granted, r.campaign.refused, r.campaign.responded = nil, nil, nil
	case raft.NoteVoteCounted:
		if c := r.campaign; c != nil {
			c.granted, c.responded = append(c.granted, n.Peer), append(c.responded, n.Peer)
		}
	case raft.NoteVoteDenied:
		if c := r.campaign; c != nil && !slices.Contains(c.responded, n.Peer) {
			c.refused = append(c.refused, n.Peer.String()+": "+n.Why.String())
			c.responded = append(c.responded, n.Peer)
		}
	case raft.NoteBecameLeader:
		r.becameLeader(n)
	case raft.NoteTransferBegun, raft.NoteTransferRefused:
		r.logAutomaticTransfer(n)
	case raft.NoteSnapshotOffered, raft.NoteProgress, raft.NoteRetentionEnded:
		r.observeInstalls(n)
	case raft.NoteTimeoutChanged:
		r.logTimeoutChange(n)
	case raft.NoteForgot:
		r.logLostEntries(n)
	case raft.NoteMemberForgot:
		r.logMemberLostEntries(n)
	case raft.NoteBecameFollower, raft.NoteBecameLearner:
		r.becameFollower(n)
	}
}

// becameLeader records that this node has won an election.
func (r *reporter) becameLeader(n *raft.Note) {
	why := raft.WhyNone
	if r.campaign != nil {
		why = r.campaign.why
	}
	r.endCampaign("won")
	r.isLeader, r.leader, r.term = true, 0, n.Term
	clear(r.installs)
	r.meter.Leaders.Inc()
	r.log.Info("this server leads", "term", uint64(n.Term), "votes", n.Count, "why", why.String())
}

// becameFollower records that this node has become a follower or a learner, and logs it if the node
// was the leader.
func (r *reporter) becameFollower(n *raft.Note) {
	r.endCampaign("lost")
	if r.isLeader {
		r.log.Info("this server no longer leads", "term", uint64(n.Term), "why", n.Why.String())
	}
	r.isLeader = false
}

// logLeader logs that another server is the leader, once per term.
func (r *reporter) logLeader(leader raft.NodeID, term raft.Term) {
	if leader == 0 || r.isLeader || (leader == r.leader && term == r.term) {
		return
	}
	r.leader, r.term = leader, term
	r.meter.Leaders.Inc()
	r.log.Info("another server leads", "leader", leader.String(), "term", uint64(term))
}

// endCampaign counts the result of the current campaign, if any. For an undecided campaign, it logs
// which voters rejected it or did not respond. Losing to another server is normal and is not
// logged.
func (r *reporter) endCampaign(result string) {
	c := r.campaign
	if c == nil {
		return
	}

	r.campaign = nil
	r.meter.Campaigns.WithLabelValues(result).Inc()
	if result != "undecided" {
		return
	}

	conf, err := r.config().Unpack()
	if err != nil {
		return // cannot happen: the core has validated the configuration
	}
	var silent []string
	for _, id := range conf.Members() {
		if conf.Voter(id) && !slices.Contains(c.responded, id) {
			silent = append(silent, id.String())
		}
	}

	args := []any{"why", c.why.String(), "votes", len(c.granted)}
	if len(c.refused) > 0 {
		args = append(args, "refused", strings.Join(c.refused, ", "))
	}
	if len(silent) > 0 {
		args = append(args, "noAnswer", strings.Join(silent, ", "))
	}
	r.failures.info(r.log, "an election ended without a majority", args...)
}
