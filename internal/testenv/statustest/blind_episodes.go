package statustest

// This file checks the episodes that a viewer derives from the servers' histories when it connects
// only after the faults.

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// commitSpan holds the times of the first and the last commit by the leader of a term.
type commitSpan struct {
	term        raft.Term
	leader      raft.NodeID
	first, last raft.Time
}

// recordCommit updates v.commits with one of the simulation's events.
func (v *hubView) recordCommit(ev *trace.Event) {
	d, ok := ev.Body.(trace.Decided)
	if !ok || d.Note.Kind != raft.NoteCommitAdvanced || d.Note.Why != raft.WhyQuorumSaved {
		return
	}
	v.commitTimes = append(v.commitTimes, ev.At)

	// Old responses do not show that a leader works, if it has been replaced or has just resumed.
	hasJustResumed := ev.At-v.monitors[ev.ID.Node].ranAt > 2*observation.TickInterval
	isStale := hasJustResumed || v.isSuperseded(d.Note.LogTerm)
	if isStale && v.committed(d.Note.LogTerm) >= 0 {
		return
	}

	k := v.committed(d.Note.LogTerm)
	if k < 0 {
		k = len(v.commits)
		v.commits = append(v.commits, commitSpan{d.Note.LogTerm, ev.ID.Node, ev.At, ev.At})
	}
	v.commits[k].last = ev.At
}

// isSuperseded reports whether a majority of the servers are in a later term.
func (v *hubView) isSuperseded(term raft.Term) bool {
	later := 0
	for i := range v.truth.Nodes {
		if v.truth.Nodes[i].Term > term {
			later++
		}
	}
	return 2*later > len(v.truth.Nodes)
}

// committed returns the index of a term in v.commits, or -1.
func (v *hubView) committed(term raft.Term) int {
	return slices.IndexFunc(v.commits, func(s commitSpan) bool { return s.term == term })
}

// Episodes returns the episodes of a viewer that connects now. It gets the histories of the servers
// that the hub can reach.
func (r *BlindRun) Episodes() []*history.Episode {
	return history.Episodes(r.pastEvents(), r.viewpoint())
}

func (r *BlindRun) pastEvents() []history.Event {
	v, merged := r.view, history.Ring{Capacity: history.ClusterCapacity}
	for _, m := range v.monitors[1:] {
		if v.runs(m.id) && v.delivers(v.hub, m.id) {
			events, _ := m.past.Since(0)
			merged.Merge(events, 0)
		}
	}
	events, _ := merged.Since(0)
	return events
}

func (r *BlindRun) viewpoint() history.Viewpoint {
	now := r.view.reached
	if !r.view.isConnected { // the histories reach the viewer through the hub
		now = r.view.sentAt
	}
	return history.Viewpoint{Now: now, State: &r.view.seen,
		Heartbeat: r.Cluster.Config().Raft.Heartbeat}
}

// record returns what those histories show about outages.
func (r *BlindRun) record() *assessment.Record {
	events := r.pastEvents()
	return new(history.RecordOf(events, history.Episodes(events, r.viewpoint()), r.viewpoint(), 0))
}

// CheckEpisode returns an error if an episode states something false.
func (r *BlindRun) CheckEpisode(p *history.Episode) error {
	err := r.checkBlame(p)
	if p.Kind == history.Outage {
		err = errors.Join(err, r.checkOutage(p))
	} else if p.Outage != nil {
		err = errors.Join(err, r.checkLength(p))
	}
	if err != nil {
		return fmt.Errorf("%q at %d µs: %w", p.Title+" "+p.Text, p.At, err)
	}
	return nil
}

// checkBlame checks that a server has a fault of the kind that an episode attributes to it.
func (r *BlindRun) checkBlame(p *history.Episode) error {
	id, causes := p.Servers[0], []outsideFaultKind(nil)
	switch {
	case p.Kind == history.Elected && strings.Contains(p.Text, "did not run"):
		id, causes = p.Peers[0], []outsideFaultKind{frozen, pausedOnce, throttled}
	case p.Kind == history.KindOf(condition.DidNotRun):
		causes = []outsideFaultKind{frozen, pausedOnce, throttled}
	case p.Kind == history.Restarted:
		causes = []outsideFaultKind{killed, shutDown, crashLoop, restarted, slowReturn}
	case p.Kind == history.KindOf(condition.DiskSlow),
		p.Kind == history.KindOf(condition.DiskStuck),
		p.Kind == history.KindOf(condition.DiskFull):
		causes = diskFaults
	case p.Kind == history.KindOf(condition.NotReady), p.Kind == history.KindOf(condition.Refusing):
		causes = clientFaults
	default:
		return nil
	}
	if !slices.ContainsFunc(r.faults, func(f outsideFault) bool {
		return f.server == id && slices.Contains(causes, f.kind)
	}) {
		return fmt.Errorf("%v has no such fault", id)
	}
	return nil
}

// checkLength checks both bounds of the time without a working leader.
func (r *BlindRun) checkLength(p *history.Episode) error {
	length := p.Outage.Length
	k := r.view.committed(p.Term)
	if k <= 0 {
		if length.AtLeast > 0 || length.AtMost > 0 {
			return errors.New("it has a length, but did not commit after an earlier leader")
		}
		return nil
	}

	// The old leader worked at least until its last commit, and until the faults began.
	previous, span := r.view.commits[k-1], r.view.commits[k]
	gap := span.first - max(previous.last, faultsBegin)
	heartbeat := r.Cluster.Config().Raft.Heartbeat

	// No server can know what happens during the time that a message takes.
	delay := r.messageSlack()

	switch {
	case span.leader != p.Servers[0]:
		return fmt.Errorf("%v led that term", span.leader)
	case length.AtLeast > gap+delay:
		return fmt.Errorf("the lower bound of %+v is above %d µs", length, gap)
	case length.AtMost != 0 && length.AtMost < gap-delay:
		return fmt.Errorf("the upper bound of %+v is below %d µs", length, gap)
	case length.AtMost > span.first-previous.first+heartbeat+delay && k == 1:
		return fmt.Errorf("the upper bound of %+v reaches back before the first commit", length)
	case length.About > 0 &&
		max(length.About-gap, gap-length.About) > max(length.About/5, 2*heartbeat)+delay:
		return fmt.Errorf("%+v is not about %d µs", length, gap)
	}
	return nil
}

// delayOfMessages returns how much a fault can delay a message.
func (f *outsideFault) delayOfMessages() raft.Time {
	if slices.Contains([]outsideFaultKind{slowLink, distant, slowReturn, lossyLink}, f.kind) {
		return f.delay
	}
	return 0
}
