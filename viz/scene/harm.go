package scene

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// harm is the damage that is shown at one server.
type harm struct {
	cause cause
	// A committed entry that the server deleted; its index is 0 if there is none.
	lost cell
	// disputed is the index of the entry to outline in red: it conflicts with another server's
	// committed entry, or it repeats a write.
	disputed raft.Index
}

// findHarm determines the harm at each server. Lost entries, disputed entries and two leaders of
// one term are always shown. HideViolations hides only the checker's other findings.
func (b *pen) findHarm() {
	p := b.p
	for i := range p.servers {
		p.servers[i].harm = harm{}
	}
	b.findRepeats()
	lost := b.lostWrite()
	if len(b.s.Broken) == 0 && lost.index == 0 {
		return
	}
	for i := range p.servers {
		if h := &p.servers[i].harm; !b.hides(HideLogs) {
			if h.lost = b.deletedBy(p.node(b.s, i), lost); h.lost.index > 0 {
				lost, b.harmed = h.lost, true
				h.cause = cause{text: p.words.pair(b.nameOf(lost), " ", "was erased here"),
					detail: b.whyErased(p.Places[i].ID), brief: "Erased", tone: alarming}
			}
		}
	}
	if !b.harmed && !b.hides(HideLogs|HideCommit) {
		b.findDispute()
	}
	for i := range p.servers {
		h := &p.servers[i].harm
		if h.cause.text == "" {
			n := p.node(b.s, i)
			h.cause = cmp.Or(b.startHarm(n), b.staleHarm(i, n), b.leaderHarm(n, lost),
				b.secondVoteHarm(n))
		}
		// The checker's finding about a leader explains more than the plain text of leaderHarm.
		unexplained := h.cause.text == "" || h.cause.tone != alarming && lost.index > 0
		if unexplained && !b.hides(HideViolations) && !b.harmed {
			h.cause = cmp.Or(b.violationOf(p.Places[i].ID), h.cause)
		}
	}
}

// whyErased completes the sentence that a server has erased a committed entry.
func (b *pen) whyErased(id raft.NodeID) string {
	switch past := b.past.server(id); {
	case past.truncatedBy.term > 0 && past.truncatedBy.term < past.truncated.Term:
		return b.p.words.around("by a message from old term ", uint64(past.truncatedBy.term), "")
	case past.truncatedBy.delayed:
		return "by a delayed, older message"
	}
	return "although it was committed"
}

// lostWrite returns the entry of the visitor's first lost write. Its index is 0 if there is none.
func (b *pen) lostWrite() cell {
	for i := range b.v.Receipts {
		if r := &b.v.Receipts[i]; r.Status == receipts.Lost && len(b.p.Places) > 0 {
			return cell{index: r.Index, term: r.Term, holder: b.p.node(b.s, 0)}
		}
	}
	return cell{}
}

// holds reports whether a server's log has an entry.
func holds(n *trace.NodeState, i raft.Index, term raft.Term) bool {
	own, ok := n.Log.TermAt(i)
	return ok && own == term
}

// deletedBy returns a committed entry that a server has truncated and still lacks. It prefers the
// entry of a lost write.
func (b *pen) deletedBy(n *trace.NodeState, write cell) cell {
	run := b.past.server(n.ID).truncated
	c := cell{index: run.From, term: run.Term, holder: n}
	committed := write.term == run.Term && write.index >= run.From && write.index <= run.To
	if committed {
		c.index = write.index
	}
	for i := 0; i < len(b.p.Places) && run.From > 0; i++ {
		o := b.p.node(b.s, i)
		if c.index < min(run.To, o.Commit) && holds(o, c.index+1, c.term) && b.isEmpty(o, c.index) {
			c.index++ // name the write instead of the empty entry before it
		}
		committed = committed || o.Commit >= c.index && holds(o, c.index, c.term)
	}
	if !committed || c.index <= n.Log.Base.Index || holds(n, c.index, c.term) {
		return cell{}
	}
	return c
}

// findDispute marks two servers that have committed different entries at one index. It prefers
// leaders, because followers only copy them.
func (b *pen) findDispute() {
	w := &b.p.words
	var best [2]int
	index, most := raft.Index(0), -1
	for i := range min(len(b.p.Places), maxDetailed) {
		for j := range i {
			x, y := b.p.node(b.s, i), b.p.node(b.s, j)
			at := firstDifference(&x.Log, &y.Log)
			// Term 0 means that the source does not know the term of an entry.
			if at == 0 || at > min(committedUpTo(x), committedUpTo(y)) || holds(x, at, 0) ||
				holds(y, at, 0) {
				continue
			}
			if lost := b.lostWrite(); lost.index > at && lost.index <= min(x.Commit, y.Commit) &&
				holds(x, lost.index, lost.term) != holds(y, lost.index, lost.term) {
				at = lost.index
			}
			leaders := 0
			for _, n := range [...]*trace.NodeState{x, y} {
				if b.leads(n) {
					leaders++
				}
			}
			if leaders > most {
				best, index, most = [2]int{i, j}, at, leaders
			}
		}
	}
	for side := 0; side < len(best) && index > 0; side++ {
		n := b.p.node(b.s, best[side])
		c := cause{text: w.pair("Disagrees with", " ", w.name(b.p.Places[best[1-side]].ID)),
			detail: w.around("on committed entry ", uint64(index), ""), brief: "Disagrees",
			tone: alarming}
		if lost := b.lostWrite(); lost.index == index && !b.leads(b.p.node(b.s, best[1-side])) &&
			b.leads(n) && !holds(n, index, lost.term) {
			c.text, c.detail = w.pair("Leads without", " ", b.nameOf(lost)),
				"although it was committed"
		}
		b.p.servers[best[side]].harm, b.harmed = harm{disputed: index, cause: c}, true
	}
}

// leaderHarm describes a leader that shares its term with another, or lacks a lost entry.
func (b *pen) leaderHarm(n *trace.NodeState, lost cell) cause {
	if !b.leads(n) {
		return cause{}
	}
	w := &b.p.words
	for i := range b.p.Places {
		if o := b.p.node(b.s, i); o != n && o.Term == n.Term && b.leads(o) {
			return cause{text: w.around("Two leaders in term ", uint64(n.Term), ""),
				brief: "Two leaders", tone: alarming}
		}
	}
	if lost.index > n.Log.Base.Index && n.Term > lost.term && !holds(n, lost.index, lost.term) {
		return cause{text: w.pair("Leads without", " ", b.nameOf(lost)),
			detail: "Followers copy the leader’s log"}
	}
	return cause{}
}

// violationTexts says what the server at fault has done, by the name of the violated property.
var violationTexts = map[string]string{
	"leaderCompleteness": "Won without a committed entry",
	"electionQuorum":     "Won without a real majority",
	"acksTrue":           "Acknowledged more than it had saved",
	"commitRule":         "Committed too early",
}

// violationOf describes the checker's finding about a server. The first server of a violation is
// the one at fault and the others are only involved, except that all leaders of one term are
// marked.
func (b *pen) violationOf(id raft.NodeID) cause {
	for i := range b.s.Broken {
		v := &b.s.Broken[i]
		if k := slices.Index(v.Nodes, id); k < 0 || k > 0 && v.Check != "electionSafety" {
			continue
		}
		c := cause{text: cmp.Or(violationTexts[v.Check], "Broken promise"), brief: "Violation",
			tone: alarming}
		if early := b.saveCause(b.s.Node(id)); early.text != "" && b.v.DisabledRule != "" {
			c.text = early.text
		} else if conf := b.p.configs.of(b.s.Node(id)); v.Check == "electionQuorum" &&
			conf.Joint() {
			c.text = "Won without both majorities"
		} else if v.Check == "votesLawful" && len(v.Nodes) > 1 { // the second is the candidate
			c.text = "Voted for an outdated log"
		} else if n := b.s.Node(id); v.Check == "broken" && n.Down == "broken" {
			c.text, c.brief = "Its program failed", "Error"
		}
		return c
	}
	return cause{}
}

// drawLostEntries draws each erased entry under the position in the log that it had.
func (b *pen) drawLostEntries() {
	for i := 0; i < len(b.p.Places) && b.showsLogs(); i++ {
		view, k := &b.p.servers[i], b.k
		fallen := b.toggle(&view.fallen, view.harm.lost.index > 0)
		if view.harm.lost.index == 0 {
			continue
		}
		slot := b.slot(i, view.harm.lost.index)
		space := b.p.Places[i].box.bottom() + b.p.lay.causeHeight - slot.bottom()
		r := rectAt(slot.left(), slot.bottom()+k, 2*slot.hw, min(space-k, 1.6*slot.hh))
		if view.harm.lost.index > view.log.Last().Index {
			r = slot // nothing has taken its place
		} else if shows := &b.p.lay.shows; b.p.lay.style == cards && (shows.values || shows.facts) {
			r = rectAt(slot.left(), b.p.Places[i].box.bottom(), 2*slot.hw, (causeLine+4)*k)
		}
		b.reserve(r)
		b.drawLostEntry(slot.mix(r, fallen), b.cellText(view.harm.lost))
	}
}

// drawLostEntry draws the mark of an entry that was committed and is lost. It is red, and has a
// cross at its corner.
func (b *pen) drawLostEntry(r rect, text string) {
	k, x, y, radius := b.k, r.x, r.y, clamp(0.36*r.hh, 6*b.k, 9*b.k)
	b.mark(markLost, r)
	b.fillRect(r, b.corner(r), b.t.Broken)
	if 2*r.hh >= minTextCell*k && text != "" {
		text, size := b.shrink(text, min(r.hh/k, 21), 2*r.hw-12*k)
		b.bold(x, y, size, Centred, b.t.Card, text)
		x, y = r.right()-k, r.top()+k
		b.disc(x, y, radius+1.5*k, b.t.Card)
		b.disc(x, y, radius, b.t.Broken)
	}
	b.cross(x, y, 0.55*radius, 0.26*radius, b.t.Card)
}
