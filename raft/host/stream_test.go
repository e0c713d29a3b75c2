package host_test

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
)

// streaming is a test Env that streams snapshots. It defers each write until the test triggers it.
type streaming struct {
	*outside
	begun []func() // the deferred writes; each appends a snapshot to taken
}

func (s *streaming) StreamSnapshot(at raft.Mark, config raft.Packed,
	write func(to io.Writer) error) {
	s.begun = append(s.begun, func() {
		var b bytes.Buffer
		if err := write(&b); err != nil {
			panic(err)
		}
		s.taken = append(s.taken, snapshot{host.SnapshotRef(at, config, b.Bytes()), b.Bytes()})
	})
}

func (s *streaming) OpenSnapshot(ref raft.SnapshotRef) (io.ReadCloser, error) {
	b, err := s.Load(ref)
	return io.NopCloser(bytes.NewReader(b)), err
}

// streamingGroup starts a cluster of one server that streams its snapshots.
func streamingGroup(t *testing.T, id raft.NodeID, opt host.Options) (*group, *streaming) {
	t.Helper()
	g, s := &group{t: t}, &streaming{outside: &outside{}}
	cfg := config(id, 1)
	cfg.Members = []raft.NodeID{id}
	h, err := host.New(cfg, opt, raft.Image{}, nil, machine.NewKV(), s)
	if err != nil {
		t.Fatal(err)
	}
	s.h = h
	h.Start(0, &raft.Image{})
	g.out = append(g.out, s.outside)
	g.elect()
	return g, s
}

// A snapshot that is written after a delay still contains the state at its own index, and a host
// can restart from it.
func TestSnapshotsAreStreamed(t *testing.T) {
	g, s := streamingGroup(t, 1, host.Options{SnapshotEvery: 3})
	g.put(s.outside, "a", "1")
	g.put(s.outside, "b", "2")
	g.put(s.outside, "a", "3")
	if len(s.begun) != 1 || len(s.taken) != 0 {
		t.Fatalf("%d snapshots have begun, and %d came as bytes", len(s.begun), len(s.taken))
	}
	s.begun[0]()
	g.durable(s.outside)
	ref := s.disk.ref
	if st := s.h.Status(); st.Snapshot != ref || ref.Index != 3 {
		t.Errorf("the node knows of %+v, and %+v is durable", st.Snapshot, ref)
	}
	kv := machine.NewKV()
	if _, err := host.New(config(1, 1), host.Options{}, raft.Image{Term: 1, Base: ref.Mark,
		Snapshot: ref}, nil, kv, s); err != nil {
		t.Fatal(err)
	}
	if a, _ := kv.Get("a"); a != "1" || kv.Len() != 2 {
		t.Errorf("after a start there are %d keys, and a is %q", kv.Len(), a)
	}
}

// A large state machine is not snapshotted again until the log since its last snapshot is eight
// times the snapshot's size, or reaches LongestLog bytes.
func TestALargeSnapshotIsRare(t *testing.T) {
	const size = 3 << 19
	for longest, want := range map[uint64]int{0: 8, 2 * size: 2} {
		g, s := streamingGroup(t, 1, host.Options{SnapshotEvery: 3, LongestLog: longest})
		large := strings.Repeat("x", size)
		g.put(s.outside, "large", large)
		g.put(s.outside, "a", "1")
		s.begun[0]()
		g.durable(s.outside)
		for range 10 {
			g.put(s.outside, "a", "2")
		}
		puts := 0
		for ; len(s.begun) == 1 && puts < 20; puts++ {
			g.put(s.outside, "large", large)
		}
		if len(s.begun) != 2 || puts != want {
			t.Errorf("with LongestLog %d there are %d snapshots after %d large values, not 2 after %d",
				longest, len(s.begun), puts, want)
		}
	}
}

// The servers of a cluster take large snapshots at different log indexes.
func TestLargeSnapshotsAreNotTakenTogether(t *testing.T) {
	const size = 3 << 19
	taken := map[int]raft.NodeID{}
	for id := raft.NodeID(1); id <= 5; id++ {
		g, s := streamingGroup(t, id, host.Options{SnapshotEvery: 3})
		g.put(s.outside, "large", strings.Repeat("x", size))
		g.put(s.outside, "a", "1")
		s.begun[0]()
		g.durable(s.outside)
		puts := 0
		for ; len(s.begun) == 1 && puts < 200; puts++ {
			g.put(s.outside, "a", strings.Repeat("x", size/16))
		}
		if other, both := taken[puts]; both || len(s.begun) != 2 {
			t.Errorf("%v and %v take the second snapshot after %d values", other, id, puts)
		}
		taken[puts] = id
	}
}
