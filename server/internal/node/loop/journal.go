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

// journal writes the lines of the log by which an operator follows a node: who leads and why,
// elections that fail, snapshots, and what takes too long. It belongs to the node loop, but for the
// methods that say otherwise.
type journal struct {
	id       raft.NodeID
	log      *slog.Logger
	meter    *metrics.Meter
	late     time.Duration // a turn of the loop that takes longer is told: others miss a heartbeat
	slow     time.Duration // a sync that takes longer is told: others may stand for election
	campaign *campaign     // under way; nil for none
	leads    bool
	follows  raft.NodeID // the leader that was told last
	term     raft.Term   // the term of that leader
	config   func() raft.Packed
	dir      string // of the data; empty for a store in memory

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

// sparse lets a line of the log through at most once in pause, so that what happens all the time
// does not hide what happens once. It may be used by several goroutines.
type sparse struct {
	pause   time.Duration
	mu      sync.Mutex
	next    time.Time
	skipped int
}

// info writes a line, or counts it among those that the next one says were left out.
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

// saved takes what the store says of a batch. It is called from the committer's goroutine.
func (j *journal) saved(entries, bytes int, write, sync time.Duration) {
	j.meter.Saved(entries, bytes, write, sync)
	if write+sync > j.slow {
		j.syncs.info(j.log, "the disk is slow", "took", round(write+sync), "entries", entries,
			"bytes", bytes)
	}
}

// snapshotSaved tells of a snapshot of the machine that is durable. making is how long it took to
// gather its bytes, and saving how long the disk took.
func (j *journal) snapshotSaved(ref *raft.SnapshotRef, making, saving time.Duration) {
	j.meter.SnapshotMade.Observe(making.Seconds())
	j.meter.SnapshotSaved.Observe(saving.Seconds())
	j.snapshots.info(j.log, "a snapshot was taken", "index", uint64(ref.Index), "bytes", ref.Size,
		"making", round(making), "saving", round(saving))
}

// round makes a duration readable: to three digits or so.
func round(d time.Duration) time.Duration {
	unit := time.Microsecond
	for d/unit >= 1000 {
		unit *= 10
	}
	return d.Round(unit)
}

// forgot tells that this server lacks entries which it had acknowledged to its leader.
func (j *journal) forgot(n *raft.Note) {
	j.log.Warn("this server has lost entries that it had acknowledged, probably because its data "+
		"directory was restored from an older copy; it does not count towards majorities until "+
		"the leader has sent them again", "acknowledged", uint64(n.Index), "logEnds", uint64(n.To),
		"leader",
		n.Peer.String())
}

// memberForgot tells, at the leader, that a member has lost what it had acknowledged. One without
// any data may be new.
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

// campaign is one try of this node to become leader, the pre-vote before it included.
type campaign struct {
	why     raft.Reason // it began
	began   time.Time
	granted []raft.NodeID
	refused []string // who said no and why
	answers []raft.NodeID
}

// noted takes a decision of the core and tells what it means for who leads.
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

// elected tells that this node leads.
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

// rested tells that this node leads no longer, if it did.
func (j *journal) rested(n *raft.Note) {
	j.campaignEnds("lost")
	if j.leads {
		j.log.Info("this server no longer leads", "term", uint64(n.Term), "why", n.Why.String())
	}
	j.leads = false
	j.meter.SlowRoundTrip.Reset() // only a leader measures round trips
}

// following tells which other server leads, once for each term.
func (j *journal) following(leader raft.NodeID, term raft.Term) {
	if leader == 0 || j.leads || leader == j.follows && term == j.term {
		return
	}
	j.follows, j.term = leader, term
	j.meter.Leaders.Inc()
	j.log.Info("another server leads", "leader", leader.String(), "term", uint64(term))
}

// campaignEnds counts the campaign under way, if there is one, and tells why there was no majority
// for it. One that ends because another server leads is no failure of the cluster.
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
		return // the core vouches for it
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
