// Package livelinear checks linearizability while a run goes on: whether the requests have an order
// in which each happens at one moment between its call and its return, and which explains all
// answers. It uses only what clients saw, key by key, and continues from its last result. Package
// linear answers the same question after a run, by another search; tests compare the two.
//
// Porcupine, the usual Go library for this, needs the complete history.
// 'raftarium check --linear' uses it.
package livelinear

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Verdict is what can be said of a history so far.
type Verdict uint8

// The verdicts.
const (
	Holds  Verdict = 0 // there is an order that explains what every client was told
	Broken Verdict = 1 // there is none
	Open   Verdict = 2 // of a key it could not be found out, or not for all of the time
)

// Ruling is the verdict on what has been observed so far.
type Ruling struct {
	Verdict    Verdict
	Operations int        // that have ended and were looked at
	Text       string     // why, in a sentence; empty when it holds
	Evidence   []Evidence // the events that show it, in their order
}

// Evidence is an event that shows what is broken.
type Evidence struct {
	Place int64
	At    raft.Time
	Text  string
}

// most bounds how many operations wait to be looked at: callers ask for a ruling before.
const most = 1 << 16

// Judge follows the history of clients. It is fed in order, and asked now and then.
type Judge struct {
	history  *History
	anything bool
	keys     []*register // in the order in which they came
	named    map[string]*register
	ended    int
	broken   *Ruling // the first that was found; it stays
}

// NewJudge gives a judge who has seen nothing yet. With anything, keys may have had any value
// before: the history does not begin with the cluster.
func NewJudge(anything bool) *Judge {
	return &Judge{history: NewHistory(most), anything: anything,
		named: map[string]*register{}}
}

// Observe takes the next event and its place in the order of events. Those that are not of clients
// may be left out.
func (j *Judge) Observe(place int64, ev *trace.Event) { j.history.ObserveAt(place, ev) }

// Rule judges what was observed so far.
func (j *Judge) Rule() Ruling {
	dropped, ops := j.history.Dropped(), j.history.take()
	j.ended += len(ops)
	if j.broken != nil {
		j.broken.Operations = j.ended
		return *j.broken
	}
	for _, op := range ops {
		j.register(op.Key).add(op)
	}
	r := Ruling{Operations: j.ended}
	if dropped {
		r.Verdict, r.Text = Open, "There were more requests at once than can be judged."
	}
	for _, k := range j.keys {
		if found := k.rule(j.history); found != nil {
			found.Operations = j.ended
			j.broken = found
			return *found
		}
		if why := k.why(); why != "" {
			r.Verdict, r.Text = Open, why
		}
	}
	return r
}

func (j *Judge) register(key string) *register {
	if k := j.named[key]; k != nil {
		return k
	}
	k := &register{key: key, now: stand{ways: []way{{any: j.anything}}}}
	j.keys, j.named[key] = append(j.keys, k), k
	return k
}

// patience is how many operations on a key wait until all is known of those before them. Somebody
// may never get an answer.
const patience = 1000

// register is what is known of one key.
type register struct {
	key   string
	now   stand       // up to a place before which all is known, but for who waits too long
	from  int64       // that place
	later []Operation // that are called from there on, in the order of their calls
	vague bool        // there was a cas of which nobody knows what it did
}

// add takes an operation that has ended. They come nearly in the order of their calls.
func (k *register) add(op Operation) {
	k.vague = k.vague || op.Vague
	if op.Call < k.from {
		k.now.late(&op)
		return
	}
	i := len(k.later)
	k.later = append(k.later, op)
	for ; i > 0 && k.later[i-1].Call > op.Call; i-- {
		k.later[i] = k.later[i-1]
	}
	k.later[i] = op
}

// rule goes on to where all is known, for good, and then looks at what is known of the rest.
func (k *register) rule(h *History) *Ruling {
	if k.vague {
		k.later = nil
		return nil
	}
	ops := k.andWaiting(h)
	from := max(k.from, h.settled(k.key))
	if n := len(k.later); n > patience {
		from = max(from, k.later[n/2].Call)
	}
	if found := k.now.run(ops, from); found != nil {
		return found
	}
	k.from = from
	k.later, ops = behind(k.later, from), behind(ops, from)
	rest := k.now.copied()
	return rest.run(ops, Never)
}

// behind gives the operations that are called from a place on.
func behind(ops []Operation, place int64) []Operation {
	i := 0
	for i < len(ops) && ops[i].Call < place {
		i++
	}
	return append([]Operation(nil), ops[i:]...)
}

// andWaiting gives the later operations with those writes that somebody still waits for: they may
// have happened, or may still.
func (k *register) andWaiting(h *History) []Operation {
	all := register{later: append([]Operation(nil), k.later...)}
	for i := range h.open {
		if p := &h.open[i]; p.mayHappen() && p.op.Key == k.key && p.op.Call >= k.from {
			all.add(p.op)
		}
	}
	return all.later
}

// why says what of the key could not be judged; empty for nothing.
func (k *register) why() string {
	switch {
	case k.vague:
		return fmt.Sprintf("The events do not say what the cas of %s expects.", quote(k.key))
	case k.now.full:
		return fmt.Sprintf("Too many requests for %s have an unknown outcome.", quote(k.key))
	case k.now.skipped:
		return fmt.Sprintf("At times there were too many requests for %s at once.", quote(k.key))
	}
	return ""
}
