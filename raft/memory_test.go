package raft

import (
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// heap gives how many MiB are in use.
func heap() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc >> 20)
}

// What was loaded at the start is shed like what came later.
func TestALoadedLogIsShed(t *testing.T) {
	before := heap()
	im := Image{}
	for i := range 20_000 {
		im.Entries = append(im.Entries, Entry{Index: Index(i + 1), Term: 1, Data: make([]byte, 8<<10)})
	}
	l := newLog(&im)
	im = Image{}
	l.shed(19_000)
	if held := heap() - before; held > 8+20 {
		t.Errorf("1,000 bodies of 8 KiB hold %d MiB", held)
	}
	runtime.KeepAlive(&l)
}

// A log keeps little more memory than its entries need.
func TestTheLogKeepsNoRoom(t *testing.T) {
	testenv.SkipIfShort(t) // allocates a gigabyte
	for what, move := range map[string]func(*log){
		"entries of 64 KiB are shed": func(l *log) {
			l.appendOne(1, EntryCommand, make([]byte, 64<<10), 1)
			l.shed(max(l.bare, l.lastIndex()-min(l.lastIndex(), 64)))
		},
		"batches of 20 entries are shed": func(l *log) {
			es := make([]Entry, 20)
			for i := range es {
				es[i] = Entry{Index: l.lastIndex() + 1 + Index(i), Term: 1, Data: make([]byte, 1<<10)}
			}
			l.append(es, 1)
			l.shed(max(l.bare, l.lastIndex()-min(l.lastIndex(), 4000)))
		},
		"batches of 16 and of 1": func(l *log) {
			l.append(nextEntries(rand.New(rand.NewPCG(1, 1)), l.last(), 16), 1)
			l.appendOne(l.last().Term, EntryNoop, nil, 1)
		},
		"one stays and one is cut off": func(l *log) {
			l.appendOne(1, EntryNoop, nil, 1)
			l.truncate(l.appendOne(1, EntryNoop, nil, 1)[0].Index)
		},
		"64 of 64 KiB stay": func(l *log) {
			l.appendOne(1, EntryCommand, make([]byte, 64<<10), 1)
			l.compact(max(l.base.Index, l.lastIndex()-min(l.lastIndex(), 64)))
		},
	} {
		before, l := heap(), newLog(&Image{})
		for range 8000 {
			move(&l)
		}
		if held := heap() - before; held > 40 {
			t.Errorf("%s: %d entries hold %d MiB", what, l.lastIndex()-l.base.Index, held)
		}
		runtime.KeepAlive(&l)
	}
}

// What a node has shed is not held by what it told of it in a step that had more to tell than those
// that follow.
func TestWhatIsShedIsFree(t *testing.T) {
	cfg := DefaultConfig()
	cfg.ID, cfg.Boot, cfg.Members, cfg.KeepBytes = 1, 1, []NodeID{1}, 1<<20
	n, err := New(cfg, Image{})
	if err != nil {
		t.Fatal(err)
	}
	var out Output
	now, before := Time(0), heap()
	step := func(proposals int) {
		now += Millisecond
		var in []Input
		for range proposals {
			in = append(in, Propose(1, make([]byte, 16<<10)))
		}
		n.Step(now, in, &out)
		for out.Save.ID != 0 || len(out.Apply) > 0 {
			in = []Input{Saved(0, out.Save.ID)}
			if k := len(out.Apply); k > 0 {
				in = append(in, Applied(0, out.Apply[k-1].Index))
			}
			n.Step(now, in, &out)
		}
	}
	for n.Status().Role != Leader {
		step(0)
	}
	for many := 500; many > 0; many -= 50 {
		step(many)
		for range 500 {
			step(1)
		}
	}
	if held := heap() - before; held > 10 {
		t.Errorf("%d bytes are to be kept, and %d MiB are held", cfg.KeepBytes, held)
	}
	runtime.KeepAlive(n)
	runtime.KeepAlive(&out)
}
