package livelinear

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/text/verbatim"
)

// A key is judged by all ways in which it can have come to where it stands. A write takes effect as
// late as it can: when an answer needs it. A read has seen its value as soon as the key has had
// that while somebody asked for it. And a write can always have been hidden right before another
// one that took effect while it was under way.

// mostWays bounds the ways, and mostOpen the requests that are under way at once on a key.
const (
	mostWays = 400
	mostOpen = 64
)

// way is one way in which a key can have come to where it stands. Requests under way are bits.
type way struct {
	value  string // the key's; empty for none
	any    bool   // nothing is known of it yet
	done   uint64 // writes that have taken effect, and reads that have seen their value
	hidden uint64 // writes that can have taken effect unseen, and still may do so now
}

// stand is where a key stands.
type stand struct {
	ways          []way
	open          []request // under way; those without an Op are free
	reads, writes uint64    // which of them are
	told          Operation // the last write of which a client was told that it is done
	lost          bool      // there were too many ways, and nobody was quiet since
	full          bool      // there were too many requests at once: there is no going on
	skipped       bool      // lost was set once
}

// request is an operation under way.
type request struct {
	Operation
	before Operation // the last write that was done for sure when it began
}

func (s *stand) copied() stand {
	c := *s
	c.ways, c.open = append([]way(nil), s.ways...), append([]request(nil), s.open...)
	return c
}

// run goes on up to a place, with operations in the order of their calls. It gives why the history
// is broken, nil if it is not.
func (s *stand) run(ops []Operation, until int64) *Ruling {
	for !s.full {
		slot, place := -1, until
		for i := range s.open {
			if o := &s.open[i]; o.Op != "" && o.Return < place {
				slot, place = i, o.Return
			}
		}
		switch {
		case len(ops) > 0 && ops[0].Call < place:
			s.begin(ops[0])
			ops = ops[1:]
		case slot < 0:
			return nil
		default:
			if found := s.end(slot); found != nil {
				return found
			}
		}
	}
	return nil
}

// late takes the answer to an operation that was taken for one without: a write has its place here
// unless it has happened in any case, and a read can no longer be judged.
func (s *stand) late(op *Operation) {
	for i := range s.open {
		if o := &s.open[i]; o.Op != "" && o.Call == op.Call {
			o.Return = op.Return
		}
	}
	s.skipped = s.skipped || op.Op == "get"
}

func (s *stand) begin(op Operation) {
	slot := 0
	for slot < len(s.open) && s.open[slot].Op != "" {
		slot++
	}
	if slot == mostOpen {
		s.full = true
		return
	}
	if slot == len(s.open) {
		s.open = append(s.open, request{})
	}
	s.open[slot] = request{op, s.told}
	bit := uint64(1) << slot
	if op.Op != "get" {
		s.writes |= bit
		return
	}
	s.reads |= bit
	for i := range s.ways {
		s.see(&s.ways[i])
	}
}

// see lets reads that want the value of a way have it.
func (s *stand) see(w *way) {
	for i := range s.open {
		if s.reads>>i&1 != 0 && !w.any && s.open[i].Got == w.value {
			w.done |= 1 << i
		}
	}
}

// end takes the answer to a request: only those ways remain in which it has happened.
func (s *stand) end(slot int) *Ruling {
	op, bit := s.open[slot], uint64(1)<<slot
	var ended []way
	queue := append([]way(nil), s.ways...)
	for i := 0; i < len(queue) && !s.lost; i++ {
		w := queue[i]
		if (w.done|w.hidden)&bit != 0 {
			ended = s.with(ended, w)
		}
		if w.done&bit == 0 {
			queue = s.further(queue, w, slot)
		}
		s.lost = len(queue) > mostWays
	}
	if len(ended) == 0 && !s.lost {
		return op.unexplained()
	}
	s.ways = ended
	s.forget(slot)
	if op.Op != "get" {
		s.told = op.Operation
	}
	s.settle()
	return nil
}

// further adds where a way can lead before a request ends: what it needs itself, and what others
// would like to see in passing.
func (s *stand) further(queue []way, w way, ending int) []way {
	for i := range s.open {
		o, n := &s.open[i], w
		switch {
		case o.Op == "" || w.done>>i&1 != 0:
			continue
		case o.Op == "get" && !w.any:
			continue
		case o.Op == "get": // it has had that value from the first
			n.value = o.Got
		case i == ending || s.wanted(&w, o.Value):
			n.value = o.Value
			n.hidden |= s.writes &^ n.done
			n.hidden &^= 1 << i
			n.done |= 1 << i
		default:
			continue
		}
		n.any = false
		s.see(&n)
		queue = s.with(queue, n)
	}
	return queue
}

// wanted reports whether a read is still to see a value.
func (s *stand) wanted(w *way, value string) bool {
	for i := range s.open {
		if (s.reads&^w.done)>>i&1 != 0 && s.open[i].Got == value {
			return true
		}
	}
	return false
}

// with adds a way, unless another one can do all that it can.
func (s *stand) with(ways []way, w way) []way {
	for i := range ways {
		o := &ways[i]
		differ := (o.done ^ w.done) | (o.hidden ^ w.hidden)
		if o.value == w.value && o.any == w.any && differ&s.writes&^(o.hidden&^o.done) == 0 &&
			w.done&^o.done&s.reads == 0 {
			return ways
		}
	}
	return append(ways, w)
}

// forget frees the place of a request.
func (s *stand) forget(slot int) {
	bit := uint64(1) << slot
	s.open[slot] = request{}
	s.reads &^= bit
	s.writes &^= bit
	for i := range s.ways {
		s.ways[i].done &^= bit
		s.ways[i].hidden &^= bit
	}
}

// settle forgets requests that have happened though nobody was told. A key whose ways were too many
// goes on with any value once it is quiet.
func (s *stand) settle() {
	busy := false
	for i := range s.open {
		o := &s.open[i]
		happened := o.Op != "" && o.Return == Never && !s.lost
		for k := range s.ways {
			happened = happened && s.ways[k].done>>i&1 != 0
		}
		if happened {
			s.forget(i)
		}
		busy = busy || o.Op != "" && o.Return != Never
	}
	if s.lost {
		s.ways, s.skipped, s.lost = nil, true, busy
		if !busy {
			s.ways = []way{{any: true}}
		}
	}
}

// unexplained says why no way leads to what a client was told. It is always a read: a write can
// happen at any moment.
func (r *request) unexplained() *Ruling {
	found := &Ruling{Verdict: Broken, Text: fmt.Sprintf("Client %d read %s = %s, and no order of "+
		"the requests explains that.", r.Client, quote(r.Key), quote(r.Got))}
	if w := &r.before; w.Op != "" {
		found.Text = fmt.Sprintf("Client %d read %s = %s, and no order of the requests explains "+
			"that: before it asked, client %d had been told that its %s is done.", r.Client,
			quote(r.Key), quote(r.Got), w.Client, w.words())
		found.Evidence = []Evidence{{w.Return, w.To,
			fmt.Sprintf("Client %d is told that its %s is done.", w.Client, w.words())}}
	}
	found.Evidence = append(found.Evidence,
		Evidence{r.Call, r.From, fmt.Sprintf("Client %d asks for %s.", r.Client, quote(r.Key))},
		Evidence{r.Return, r.To, fmt.Sprintf("Client %d reads %s = %s.", r.Client, quote(r.Key),
			quote(r.Got))})
	return found
}

// words says what a write does.
func (op *Operation) words() string {
	if op.Op == "delete" {
		return fmt.Sprintf("delete of %s", quote(op.Key))
	}
	return fmt.Sprintf("put of %s = %s", quote(op.Key), quote(op.Value))
}

// quote returns a key or a value as it appears in a sentence.
func quote(data string) string { return verbatim.Mark(fmt.Sprintf("%q", data)) }
