package host_test

import (
	"bytes"
	"errors"
	"io"
	"testing"
	"testing/iotest"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// receiving is a test Env that can read back the saved part of an incoming snapshot.
type receiving struct {
	*outside
	opened []uint64 // the size argument of each OpenIncoming call
	err    error    // returned by reads
}

func (r *receiving) OpenIncoming(_ raft.SnapshotRef, size uint64) (io.ReadCloser, error) {
	r.opened = append(r.opened, size)
	if r.err != nil {
		return io.NopCloser(iotest.ErrReader(r.err)), nil
	}
	return io.NopCloser(bytes.NewReader(r.coming[:size])), nil
}

// receive starts a server and sends it a snapshot in chunks. Some of the chunks become durable
// before the last one arrives.
func (r *receiving) receive(t *testing.T, m machine.StateMachine, data []byte, size, saved int) {
	t.Helper()
	h, err := host.New(config(2, 3), host.Options{}, raft.Image{}, nil, m, r)
	if err != nil {
		t.Fatal(err)
	}
	h.Start(0, &raft.Image{})
	ref := host.SnapshotRef(raft.Mark{Index: 5, Term: 1, Pos: 40, Digest: 1}, "", data)
	for at, n := 0, 1; at < len(data); at, n = at+size, n+1 {
		end := min(at+size, len(data))
		h.Deliver(1, raft.Message{From: 1, FromBoot: 1, To: 2, Group: 1, Term: 1, ID: uint64(n),
			Body: &raft.InstallSnapshot{Snapshot: ref, Offset: uint64(at), Data: data[at:end],
				Done: end == len(data)}}, 0)
		h.Do(1)
		if n == saved {
			h.Saved(1, r.writes[len(r.writes)-1])
			h.Do(1)
		}
	}
	h.Saved(2, r.writes[len(r.writes)-1])
	h.Do(2)
}

// The durable chunks of an incoming snapshot are read from disk, and only once: the snapshot is
// installed even if reads fail after it was saved. A snapshot that cannot be read is rejected.
func TestIncomingSnapshotIsReadFromTheDisk(t *testing.T) {
	kv := machine.NewKV()
	for i, key := range []string{"a", "b", "c", "d", "e"} {
		kv.Apply(raft.Entry{Index: raft.Index(i + 1), Term: 1, Data: machine.Command{
			Op: machine.OpPut, Key: key, Value: key + key}.Encode()})
	}
	data := kv.Snapshot()
	const size = 7
	for saved, opened := range map[int]uint64{0: 0, 1: size, 3: 3 * size} {
		r, own := &receiving{outside: &outside{lost: true}}, machine.NewKV()
		r.receive(t, own, data, size, saved)
		var asked uint64
		for _, size := range r.opened {
			asked += size
		}
		if loaded := r.of(trace.KindLoaded); len(loaded) != 1 || asked != opened {
			t.Errorf("with %d pieces saved: %d bytes were read, not %d; loaded %v; broken %v", saved,
				asked, opened, loaded, r.broken)
		}
		if !bytes.Equal(own.Snapshot(), data) {
			t.Errorf("with %d pieces saved the machine has another state", saved)
		}
	}
	r, own := &receiving{outside: &outside{}, err: errors.New("rot")}, machine.NewKV()
	r.receive(t, own, data, size, 1)
	if r.refusals() != 1 || own.Len() != 0 || len(r.broken) > 0 {
		t.Errorf("of what cannot be read: %d refusals, %d keys, broken %v", r.refusals(), own.Len(),
			r.broken)
	}
}
