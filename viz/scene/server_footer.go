package scene

import (
	"strings"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// The footer of a card shows the server's applied values, and the process, port and store of a live
// server. A wide lane shows them after its log, and a narrow lane in place of a cause.

// The names of the facts that a live server reports.
const (
	factProcess = "Process"
	factAddress = "Address"
)

func hasFacts(n *trace.NodeState) bool {
	return n.Fact(factProcess) != "" || n.Fact(factAddress) != "" || n.Fact(trace.FactName) != ""
}

// factsText returns as many facts about a live server as fit into a width.
func (b *pen) factsText(n *trace.NodeState, width float32) string {
	if !hasFacts(n) {
		return ""
	}
	w := &b.p.words
	var process, port, store string
	if pid := n.Fact(factProcess); pid != "" && n.Alive {
		process = w.pair("pid", " ", short(pid, 10))
	}
	address := n.Fact(factAddress)
	if digits := address[strings.LastIndexByte(address, ':')+1:]; digits != "" &&
		strings.Trim(digits, "0123456789") == "" {
		port = w.pair("port", " ", digits)
	}
	if n.Store == "file" || n.Store == "memory" {
		store = w.pair(n.Store, " ", "store")
	}
	first := w.join(short(n.Fact(trace.FactName), 24), process)
	text, _ := b.fit(width, theme.TextSmall, false, w.join(w.join(first, port), store),
		w.join(first, port), first, port)
	return text
}

// valuesOf returns the values that a server has applied, or nil if they are unknown or hidden.
func (b *pen) valuesOf(n *trace.NodeState) *values {
	if !b.p.lay.shows.values {
		return nil
	}
	return b.appliedValues(n)
}

// appliedValues returns the values that a server has applied, or nil if they are unknown. Replaying
// the log cannot determine them if a faulty state machine may have been restored from a snapshot.
func (b *pen) appliedValues(n *trace.NodeState) *values {
	rule := b.v.DisabledRule
	if b.v.Bodies == nil || n.Snapshot.Index > 0 &&
		(rule == "sessions-not-in-snapshot" || rule == "entry-not-applied") {
		return nil
	}
	return b.p.replay.valuesOf(n, b.v.Bodies)
}

// valuesText returns a text such as "values: x = 5" that fits into a width, or "".
func (b *pen) valuesText(n *trace.NodeState, width float32) string {
	v := b.valuesOf(n)
	if v == nil || !b.p.lay.shows.logs || b.p.lay.disk.shown() ||
		v.keys == 0 && b.p.lay.gutter > 0 {
		return ""
	}
	w := &b.p.words
	list := b.listValues(v, theme.TextSmall, true, width-b.width("values", 14, true)*b.k)
	text, _ := b.fit(width, theme.TextSmall, true, w.pair("values", ": ", list), list)
	return text
}

// listValues joins as many values as fit into maxWidth, and adds an ellipsis if there are more.
func (b *pen) listValues(v *values, size float32, bold bool, maxWidth float32) string {
	if v.keys == 0 {
		return "empty"
	}
	w, best, list := &b.p.words, "", ""
	for i, text := range v.texts {
		if i > 0 {
			text = w.pair(list, ", ", text)
		}
		list = text
		if v.keys > i+1 {
			text = w.pair(list, ", ", "…")
		}
		if i == 0 || b.width(text, size, bold)*b.k <= maxWidth {
			best = text
		}
	}
	return best
}

func (b *pen) drawFooter(i int, n *trace.NodeState) {
	l, pl, k := &b.p.lay, &b.p.Places[i], b.k
	if l.round() {
		return
	}
	if l.disk.shown() {
		b.drawMemory(i, n)
		return
	}
	if !l.shows.logs {
		b.drawLargeValues(pl.log, b.valuesOf(n))
	}
	x, y, width := pl.log.left(), pl.box.bottom()-14*k, 2*pl.log.hw+4*k
	if l.style == lanes {
		x, y, width = l.aside+10*k, pl.Y, l.traffic-l.aside-10*k
	}
	facts, values := b.factsText(n, width), b.valuesText(n, width)
	if l.style == lanes && width > 0 {
		b.reserve(rectAt(x, pl.log.top(), width, 2*pl.log.hh))
		if pl.box.hh < footerLine*k && facts != "" {
			values = ""
		} else if facts != "" && values != "" {
			y += footerLine / 2 * k
		}
	}
	if facts != "" {
		b.text(x, y, theme.TextSmall, FromLeft, b.t.Ink2, facts)
		y -= footerLine * k
	}
	if b.v.Spotlight.hasValues(n.ID) {
		_, size := b.fit(width, min(0.8*pl.log.hh/k, 18), true, values)
		b.bold(x, y, size, FromLeft, b.t.Ink, values)
	} else {
		b.text(x, y, theme.TextSmall, FromLeft, b.t.Ink2, values)
	}
}

// drawLargeValues writes a server's values in place of its hidden log. v may be nil.
func (b *pen) drawLargeValues(r rect, v *values) {
	if v == nil || 2*r.hh < minTextCell*b.k {
		return
	}
	b.reserve(r)
	b.fillRect(r, b.corner(r), b.t.Stage)
	if v.keys == 0 {
		b.writeIn(r, theme.TextBody, b.t.Ink2, "empty")
		return
	}
	width := 2*r.hw - 8*b.k
	text, size := b.shrink(b.listValues(v, theme.TextSmall, true, width), 1.25*r.hh/b.k, width)
	b.bold(r.x, r.y, size, Centred, b.t.Ink, text)
}
