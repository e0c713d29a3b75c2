package world_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"math"
	"reflect"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/tracetest"
	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// recorded records a timeline and reads it again.
func recorded(t *testing.T, l *world.Timeline) (*trace.RecordingSource, []trace.Event) {
	t.Helper()
	var b bytes.Buffer
	if err := l.Record(&b, *l.Header()); err != nil {
		t.Fatal(err)
	}
	placed(t, b.Bytes())
	src, err := trace.OpenRecording(b.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	if !src.Whole() || src.Trim() != nil {
		t.Fatalf("the recording is not whole: %v", src.Lost())
	}
	var all []trace.Event
	for {
		got, _, err := src.Next(math.MaxInt64, make([]trace.Event, 0, 100))
		all = append(all, got...)
		if errors.Is(err, io.EOF) {
			return src, all
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// placed holds that each chunk of events says how many events of the run lie before it.
func placed(t *testing.T, data []byte) {
	t.Helper()
	run := uint64(0)
	for at := 8; data[at] != 'I'; {
		kind := data[at]
		contents := data[at+9 : at+9+int(binary.LittleEndian.Uint32(data[at+1:]))]
		at += 9 + len(contents)
		if kind != 'E' && kind != 'K' {
			continue
		}
		_, n := binary.Varint(contents)
		before, m := binary.Uvarint(contents[n:])
		_, k := binary.Uvarint(contents[n+m:])
		evs := tracetest.Decode(contents[n+m+k:], math.MaxInt)
		if b, ok := evs[0].Body.(trace.KeyFrame); ok {
			run = b.State.Events
		}
		if before != run {
			t.Errorf("the chunk before byte %d says %d events, and there are %d", at, before, run)
		}
		for i := range evs {
			if evs[i].Body.Kind().InRun() {
				run++
			}
		}
	}
}

// TestARecordingIsTheTimeline holds that what is saved is what is kept, event for event, and that
// the same states follow from it, also of a branch.
func TestARecordingIsTheTimeline(t *testing.T) {
	h, all := run(t, 5, 4*raft.Second)
	whole := world.NewTimeline(h)
	for i := range all {
		whole.Append(&all[i])
	}
	half := uint64(len(all) / 2)
	for name, c := range map[string]struct {
		line *world.Timeline
		want []trace.Event
	}{"the whole run": {whole, all}, "a branch": {whole.Branch(half), all[:half]}} {
		src, got := recorded(t, c.line)
		if len(got) != len(c.want) || !reflect.DeepEqual(src.Recorded(), h) {
			t.Fatalf("%s: %d events of %d, header %+v", name, len(got), len(c.want), src.Recorded())
		}
		again := world.NewTimeline(src.Recorded())
		for i := range got {
			if !reflect.DeepEqual(got[i], c.want[i]) {
				t.Fatalf("%s: event %d is %+v and was %+v", name, i, got[i], c.want[i])
			}
			again.Append(&got[i])
		}
		for part := range uint64(5) {
			a, b := c.line.Cursor(), again.Cursor()
			a.SeekOrdinal(c.line.Len() * part / 4)
			b.SeekOrdinal(c.line.Len() * part / 4)
			if !reflect.DeepEqual(a.State(), b.State()) {
				t.Errorf("%s: behind %d events the states differ", name, a.Ordinal())
			}
		}
	}
}

// TestARecordingOfWhatIsLeftBeginsWithAKeyFrame lets a timeline forget: what it still has is saved,
// and leads to the same state and hash.
func TestARecordingOfWhatIsLeftBeginsWithAKeyFrame(t *testing.T) {
	h, all := run(t, 5, 4*raft.Second)
	l := world.NewTimeline(h)
	l.Limit(64 << 10)
	for i := range all {
		l.Append(&all[i])
	}
	if l.First() == 0 {
		t.Fatal("the timeline has forgotten nothing")
	}
	_, got := recorded(t, l)
	if uint64(len(got)) != l.Len()-l.First()+1 {
		t.Errorf("%d events for %d that are kept", len(got), l.Len()-l.First())
	}
	again := world.NewTimeline(h)
	for i := range got {
		again.Append(&got[i])
	}
	a, b := l.Edge(), again.Edge()
	if a.Hash != b.Hash || a.Events != b.Events || worldtest.Describe(a, nil) != worldtest.Describe(b, nil) {
		t.Errorf("behind %d events with hash %x: %d with %x", a.Events, a.Hash, b.Events, b.Hash)
	}
}
