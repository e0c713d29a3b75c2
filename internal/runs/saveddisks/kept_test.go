package saveddisks

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// memory is two files that have room for so many bytes.
type memory struct {
	files [2][]byte
	room  int
}

func (m *memory) Read(k int) []byte { return append([]byte(nil), m.files[k]...) }
func (m *memory) Empty(k int)       { m.files[k] = nil }
func (m *memory) Write(k, at int, b []byte) error {
	if at+len(b) > m.room {
		m.files[k] = append(m.files[k][:at], b[:max(0, m.room-at)]...)
		return errors.New("It is full.")
	}
	m.files[k] = append(m.files[k][:at], b...)
	return nil
}

// said makes disks comparable.
func said(disks []sim.Disk) string {
	var b strings.Builder
	for i := range disks {
		d := disks[i]
		fmt.Fprintf(&b, "S%d boot %d gone %q heir %v owed %v term %d vote %v doubtful %v base %v snapshot "+
			"%v %x\n", i+1, d.Boot, d.Gone, d.Heir, d.Owed, d.Image.Term, d.Image.Vote,
			d.Image.Doubtful, d.Image.Base, d.Image.Snapshot, d.Snapshot)
		for _, e := range d.Image.Entries {
			fmt.Fprintf(&b, " %d/%d %d @%d %x\n", e.Index, e.Term, e.Kind, e.Pos, e.Data)
		}
	}
	return b.String()
}

// runTo runs up to a time and gives the values that clients read.
func runTo(t *testing.T, src trace.Source, until raft.Time) (read []string) {
	t.Helper()
	for {
		got, reached, err := src.Next(until, nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range got {
			switch b := got[i].Body.(type) {
			case trace.Returned:
				read = append(read, b.Value)
			case trace.Violation:
				t.Errorf("%s: %s", b.Check, b.Text)
			}
		}
		if reached >= until {
			return read
		}
	}
}

func begin(t *testing.T, address string, m *memory, told *[]string) *Run {
	t.Helper()
	r, err := Open(address, func(string) Files { return m },
		func(text string) { *told = append(*told, text) })
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// TestWhatIsReadIsWhatWas writes down the disks of runs with all accidents, step by step. What is read
// is what they held, and of a file that is cut anywhere, what they held at an earlier step.
func TestWhatIsReadIsWhatWas(t *testing.T) {
	testenv.Slow(t)
	turns := 0
	for seed := uint64(1); seed <= 25; seed++ {
		r := rand.New(rand.NewPCG(seed, 1))
		cfg := sim.Swarm(seed, 20*raft.Second)
		c, err := sim.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		m, owner := &memory{room: 1 << 30}, &Run{}
		s := &store{files: m, tell: func(text string) { t.Error(text) }}
		steps := map[string]bool{"": true}
		for at := raft.Time(0); at < 5*raft.Second; at += 20 * raft.Millisecond {
			runTo(t, c, at)
			if r.IntN(60) == 0 {
				owner = &Run{} // a branch
			}
			was := s.generation
			s.save(owner, c.Disks())
			turns += int(s.generation - was)
			now := said(c.Disks())
			steps[now] = true
			again, err := (&store{files: m, tell: s.tell}).open()
			if err != nil || said(again) != now {
				t.Fatalf("seed %d, %d us: read\n%s, %v; there was\n%s", seed, at, said(again), err, now)
			}
		}
		full := m.files[s.file]
		for range 50 {
			f, err := read(full[:r.IntN(len(full))])
			if err != nil || !steps[said(f.disks)] {
				t.Fatalf("seed %d: a cut file gives %v and what never was:\n%s", seed, err, said(f.disks))
			}
		}
		for range 200 {
			bad := append([]byte(nil), full...)
			bad[r.IntN(len(bad))] ^= 1 << r.IntN(8)
			if f, err := read(bad); err == nil && !steps[said(f.disks)] {
				t.Fatalf("seed %d: a flipped bit gives what never was:\n%s", seed, said(f.disks))
			}
		}
	}
	if turns < 50 {
		t.Errorf("the files took turns %d times only", turns)
	}
}

// TestARunGoesOn writes a value and opens the same address again, twice: it is read each time, also
// when the last run had branches.
func TestARunGoesOn(t *testing.T) {
	const address = "sim:?nodes=3&seed=5&store=browser"
	m := &memory{room: 1 << 30}
	var told []string
	r := begin(t, address, m, &told)
	runTo(t, r, raft.Second)
	if err := r.Do(trace.Command{Kind: trace.CommandPropose, Key: "kept", Value: "42"}); err != nil {
		t.Fatal(err)
	}
	runTo(t, r, 2*raft.Second)
	for range 2 {
		r = begin(t, address, m, &told)
		runTo(t, r, raft.Second)
		events, _ := r.Run.Run()
		b, err := r.Fork(trace.Position{Events: events / 4, At: raft.Second / 2})
		if err != nil {
			t.Fatal(err)
		}
		runTo(t, b, raft.Second)
		if err := b.Do(trace.Command{Kind: trace.CommandRead, Key: "kept"}); err != nil {
			t.Fatal(err)
		}
		if got := runTo(t, b, 2*raft.Second); !strings.Contains(strings.Join(got, " "), "42") {
			t.Errorf("the clients read %q, and never 42", got)
		}
	}
	if _, err := r.Link(trace.Position{}); err == nil {
		t.Error("there is a link to a run that only this browser has")
	}
	if len(told) > 0 {
		t.Errorf("it said %q", told)
	}
}

// TestNothingIsSeenBeforeItIsKept takes a run's events one by one: with each of them, all that is
// durable by then is in the files.
func TestNothingIsSeenBeforeItIsKept(t *testing.T) {
	testenv.Slow(t)
	m := &memory{room: 1 << 30}
	var told []string
	r := begin(t, "sim:?nodes=3&seed=5&store=browser", m, &told)
	for n := 0; n < 3000; n++ {
		var one [1]trace.Event
		if _, _, err := r.Next(10*raft.Second, one[:0]); err != nil {
			t.Fatal(err)
		}
		again, err := (&store{files: m, tell: r.store.tell}).open()
		if err != nil || said(again) != said(r.Disks()) {
			t.Fatalf("with event %d there is\n%s, %v; durable is\n%s", n+1, said(again), err,
				said(r.Disks()))
		}
	}
}

// TestFull lets the room end: that is said once, the run goes on, and what was kept before is there.
func TestFull(t *testing.T) {
	const address = "sim:?nodes=3&seed=5&store=browser"
	m := &memory{room: 4000}
	var told []string
	r := begin(t, address, m, &told)
	runTo(t, r, 20*raft.Second)
	if len(told) != 1 || told[0] != "It is full." {
		t.Errorf("it said %q", told)
	}
	m.room = 1 << 30
	told = nil
	r = begin(t, address, m, &told)
	if d := r.Disks(); d[0].Boot != 2 || len(d[0].Image.Entries) < 3 {
		t.Errorf("behind a full disk there is\n%s", said(d))
	}
	runTo(t, r, raft.Second)
}

// TestFilesStayShort runs for so long that all changes would not have room.
func TestFilesStayShort(t *testing.T) {
	m := &memory{room: leastTurn + leastTurn/4}
	var told []string
	r := begin(t, "sim:?nodes=3&seed=5&store=browser", m, &told)
	runTo(t, r, 150*raft.Second)
	if len(told) > 0 || r.store.generation < 3 {
		t.Errorf("it said %q, and the files took turns %d times", told, r.store.generation)
	}
}

// TestForeign refuses what another version wrote, and leaves it as it is; half of a first record is
// no loss.
func TestForeign(t *testing.T) {
	first := whole(1, []sim.Disk{{Boot: 1}})
	foreign := record(func(b []byte) []byte { return append(b, form+1, 1) })
	for _, c := range []struct {
		file []byte
		says string
	}{{foreign, "another version"}, {first[:len(first)-1], ""}, {first, ""}} {
		m := &memory{files: [2][]byte{c.file}, room: 1 << 30}
		_, err := Open("sim:?nodes=3", func(string) Files { return m }, func(string) {})
		if (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("%x was opened with %v", c.file, err)
		}
		if string(m.files[0]) != string(c.file) {
			t.Error("what was there is written over before there is anything new")
		}
	}
}
