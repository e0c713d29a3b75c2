package livelinear

import (
	"encoding/binary"
	"errors"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Batch is what the clients of a run asked and were told, from one place to another, on its way to
// who judges it elsewhere.
type Batch struct {
	Run      uint64 // places of two runs, or branches of one, have nothing to do with each other
	From, To uint64 // the places
	Begins   bool   // nothing is known of what was before
	Anything bool   // and there was something
	More     bool   // there is more behind it by now
	At       raft.Time
	events   []byte
	enc      trace.Encoder
	last     uint64
}

// Size gives how many bytes it has, near enough.
func (b *Batch) Size() int { return len(b.events) }

// Add takes the event of a place, if it concerns clients. They come in order.
func (b *Batch) Add(place uint64, ev *trace.Event) {
	switch ev.Body.(type) {
	case trace.Invoked, trace.Returned:
		b.events = binary.AppendUvarint(b.events, place-b.last)
		b.events = b.enc.Append(b.events, ev)
		b.last = place
	}
}

// Append writes it behind dst.
func (b *Batch) Append(dst []byte) []byte {
	flags := uint64(0)
	for i, set := range []bool{b.Begins, b.Anything, b.More} {
		if set {
			flags |= 1 << i
		}
	}
	for _, v := range []uint64{flags, b.Run, b.From, b.To, uint64(b.At)} {
		dst = binary.AppendUvarint(dst, v)
	}
	return append(dst, b.events...)
}

var errDamaged = errors.New("what clients were told came damaged")

// read reads what Append wrote, but for the events.
func (b *Batch) read(src []byte) error {
	var v [5]uint64
	for i := range v {
		n := 0
		if v[i], n = binary.Uvarint(src); n <= 0 {
			return errDamaged
		}
		src = src[n:]
	}
	*b = Batch{Begins: v[0]&1 != 0, Anything: v[0]&2 != 0, More: v[0]&4 != 0, Run: v[1],
		From: v[2], To: v[3], At: raft.Time(v[4]), events: src}
	return nil
}

// Follower judges a run that comes in batches.
type Follower struct {
	judge *Judge
	Batch // the last one
}

// Take takes the next batch and judges all there is. Next is the place from which the batch behind
// it should go on: it is 0 when this one did not fit to what was before.
func (f *Follower) Take(src []byte) (r Ruling, next uint64, err error) {
	run, to, before := f.Run, f.To, f.judge
	if err := f.Batch.read(src); err != nil {
		return r, 0, err
	}
	switch {
	case f.Begins:
		f.judge = NewJudge(f.Anything)
		if before != nil && f.Run == run {
			f.judge.broken = before.broken // what is missing since does not mend it
		}
	case f.judge == nil || f.Run != run || f.From != to:
		f.judge = nil
		return r, 0, nil
	}
	var dec trace.Decoder
	var ev trace.Event
	place := uint64(0)
	for rest := f.events; len(rest) > 0; {
		gap, n := binary.Uvarint(rest)
		if n <= 0 {
			return r, 0, errDamaged
		}
		place += gap
		if rest, err = dec.Next(rest[n:], &ev); err != nil {
			return r, 0, err
		}
		f.judge.Observe(int64(place), &ev)
	}
	return f.judge.Rule(), f.To, nil
}
