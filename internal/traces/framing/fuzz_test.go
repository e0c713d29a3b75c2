package framing_test

import (
	"reflect"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/tracetest"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// FuzzStream reads any frame of a node's own stream: what can be read is written to what reads
// alike.
func FuzzStream(f *testing.F) {
	var enc framing.StreamEncoder
	frame := enc.Begin(nil)
	for _, ev := range tracetest.Events() {
		it := framing.StreamItem{Event: ev}
		var one framing.StreamEncoder
		f.Add(one.Append(one.Begin(nil), &it))
		frame = enc.Append(frame, &it)
	}
	f.Add(frame)
	m := tracetest.Message(&raft.TimeoutNow{LastIndex: 3})
	got := framing.StreamItem{Received: &m, Bytes: 9,
		Event: trace.Event{ID: trace.EventID{Node: 2, Boot: 1, N: 1}, Body: trace.Delivered{}}}
	var one framing.StreamEncoder
	f.Add(one.Append(one.Begin(nil), &got))
	f.Fuzz(func(t *testing.T, b []byte) {
		var dec, second framing.StreamDecoder
		clock, items, err := dec.Decode(b, nil)
		if err != nil && len(err.Error()) > 400 {
			t.Errorf("an error of %d bytes", len(err.Error()))
		}
		if err != nil || len(items) == 0 {
			return
		}
		var enc framing.StreamEncoder
		again := enc.Begin(nil)
		for i := range items {
			again = enc.Append(again, &items[i])
		}
		framing.SetStreamClock(again, clock)
		at, twice, err := second.Decode(again, nil)
		if err != nil || at != clock || !reflect.DeepEqual(items, twice) {
			t.Errorf("%v became %v, %v", items, twice, err)
		}
	})
}

// FuzzPlace resumes by any hello: a place holds no more than it may, and knows what it holds.
func FuzzPlace(f *testing.F) {
	hello := framing.Hello{Major: trace.Major, Seen: []trace.EventID{{Node: 1, Boot: 1, N: 7}},
		Made: []trace.EventID{{Node: 1, Boot: 1, N: 9}}}
	f.Add(framing.Append(nil, 0, hello), tracetest.Encode(tracetest.Events()))
	f.Fuzz(func(t *testing.T, b, events []byte) {
		_, body, err := framing.Decode(b)
		h, ok := body.(framing.Hello)
		if err != nil || !ok {
			return
		}
		p, _ := h.Resumes()
		for _, ev := range tracetest.Decode(events, 300) {
			before := p.Clone()
			p.Take(&ev)
			if before.Has(&ev) && !p.Has(&ev) {
				t.Errorf("%+v was seen, and is not any more", ev.ID)
			}
		}
		if len(p.Seen) > 1024 || len(p.Made) > 256 {
			t.Errorf("a place of %d and %d", len(p.Seen), len(p.Made))
		}
	})
}
