package machine

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/iotest"

	"github.com/raftarium/raftarium/raft"
)

// large returns a key-value machine whose snapshot is several times pieceSize.
func large(t *testing.T) *KV {
	t.Helper()
	kv := full(t)
	for i := range 2000 {
		play(t, kv, 10, Command{Op: OpPut, Key: fmt.Sprint("key", i*7919%2000),
			Value: strings.Repeat("v", i%200)})
	}
	play(t, kv, 11, Command{Op: OpPut, Key: "m", Value: strings.Repeat("large", pieceSize)})
	return kv
}

// Stream writes the same bytes as Snapshot, and they can be restored from reads of any length.
func TestStreamIsTheSnapshot(t *testing.T) {
	ledger := NewLedger()
	ledger.Apply(raft.Entry{Index: 1, Term: 1, Data: []byte("body")})
	for _, m := range []StateMachine{NewKV(), large(t), ledger} {
		var b bytes.Buffer
		if err := m.(Streamer).Stream()(&b); err != nil || !bytes.Equal(b.Bytes(), m.Snapshot()) {
			t.Errorf("%s: %d bytes were written, %v; the snapshot has %d", m.Name(), b.Len(), err,
				len(m.Snapshot()))
		}
		for name, from := range map[string]io.Reader{"whole": &b,
			"by single bytes": iotest.OneByteReader(bytes.NewReader(m.Snapshot()))} {
			other, err := New(m.Name())
			if err != nil {
				t.Fatal(err)
			}
			if err := other.(Streamer).RestoreFrom(from); err != nil ||
				!bytes.Equal(other.Snapshot(), m.Snapshot()) {
				t.Errorf("%s, read %s: %v, or another state", m.Name(), name, err)
			}
		}
	}
}

// limited is a writer that fails after a given number of bytes.
type limited struct{ left int }

var errLimit = errors.New("no more")

func (l *limited) Write(b []byte) (int, error) {
	if l.left -= len(b); l.left < 0 {
		return 0, errLimit
	}
	return len(b), nil
}

// An I/O error aborts a stream and is returned to the caller.
func TestStreamsThatBreak(t *testing.T) {
	kv := large(t)
	size := len(kv.Snapshot())
	for _, most := range []int{0, pieceSize, size - 1} {
		if err := kv.Stream()(&limited{most}); !errors.Is(err, errLimit) {
			t.Errorf("after %d bytes: %v", most, err)
		}
	}
	before := string(kv.Snapshot())
	for _, n := range []int64{0, 2, 100, int64(size) - 1} {
		broken := io.MultiReader(io.LimitReader(bytes.NewReader(kv.Snapshot()), n),
			iotest.ErrReader(errLimit))
		if err := kv.RestoreFrom(broken); !errors.Is(err, errLimit) {
			t.Errorf("a disk that fails after %d bytes: %v", n, err)
		}
	}
	if string(kv.Snapshot()) != before {
		t.Error("the machine has changed")
	}
}

// A view is unaffected by entries that the machine applies later. Run this test with the race
// detector.
func TestViewsAreIsolatedFromLaterWrites(t *testing.T) {
	kv := large(t)
	want := kv.Snapshot()
	var reading sync.WaitGroup
	for range 3 {
		stream, view := kv.Stream(), kv.View()
		reading.Go(func() {
			var b bytes.Buffer
			if err := stream(&b); err != nil || !bytes.Equal(b.Bytes(), want) {
				t.Errorf("the stream has changed, or: %v", err)
			}
			if !bytes.Equal(view(), want) {
				t.Error("the view has changed")
			}
		})
	}
	for i := range 2000 {
		play(t, kv, 20, Command{Op: OpPut, Key: fmt.Sprint("key", i), Value: "new", Seq: uint64(i + 1)},
			Command{Op: OpDelete, Key: fmt.Sprint("key", 2000-i)})
	}
	reading.Wait()
	if bytes.Equal(kv.Snapshot(), want) {
		t.Error("the machine did not go on")
	}
}
