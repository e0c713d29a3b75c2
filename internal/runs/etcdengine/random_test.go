package etcdengine

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// kinds are what happens in random scenarios beside faults.
var kinds = [...]string{"writes", "reads", "transfers", "changes"}

// quiet is what random scenarios begin with. Nobody stands for election but when asked to, all
// messages take 8 ms and disks no time, so that both engines do the same at the same moment.
const quiet = `title random
preVote off
checkQuorum off
election 100s 100s
delay 8ms
jitter 0ms
fsync 0ms
maxBatch 1
trailing 0
patient 600s
chunkSize 100000
`

// writer writes a random scenario.
type writer struct {
	*rand.Rand
	strings.Builder
	servers int
	voters  map[int]bool
	rests   int
}

func (w *writer) line(format string, args ...any) { fmt.Fprintf(w, format+"\n", args...) }

func (w *writer) anybody() int { return 1 + w.IntN(w.servers) }

func (w *writer) voter() int {
	for {
		if id := w.anybody(); w.voters[id] {
			return id
		}
	}
}

// rest lets a cluster come to rest, where both engines are compared.
func (w *writer) rest() {
	w.rests++
	w.line("run 300ms\n> Rest %d.", w.rests)
}

func (w *writer) propose() {
	w.line("propose x=%d", w.rests)
	if w.IntN(3) == 0 {
		w.line("propose y=%d at S%d", w.rests, w.voter())
	}
}

// inRound lets a server have a slow disk in the middle of a round, and die then or not.
func (w *writer) inRound() {
	id := w.anybody()
	w.line("disk S%d stuck", id)
	if w.IntN(3) == 0 {
		w.line("campaign S%d", w.voter())
	} else {
		w.propose()
	}
	w.line("run %dms", 8*(1+w.IntN(6)))
	if w.IntN(3) > 0 {
		w.line("kill S%d\nrun 50ms\ndisk S%d\nrestart S%d", id, id, id)
	}
	w.line("disk S%d", id)
}

func (w *writer) fault() {
	switch w.IntN(14) {
	case 0:
		w.line("campaign S%d", w.voter())
	case 1, 2, 3:
		w.propose()
	case 4:
		w.line("kill S%d", w.anybody())
	case 5, 6, 7:
		w.line("restart S%d", w.anybody())
	case 8:
		for id, other := w.anybody(), 1; other <= w.servers; other++ {
			if other != id {
				w.line("cut S%d S%d", id, other)
			}
		}
	case 9, 10:
		w.line("healAll")
	default:
		w.inRound()
	}
}

// heal ends all faults and lets somebody lead. While a configuration changes, or leadership passes
// on, the engines ask other majorities.
func (w *writer) heal() {
	w.line("healAll")
	for id := range w.servers {
		w.line("restart S%d", id+1)
	}
	w.rest()
	for range 2 {
		w.line("campaign S%d", w.voter())
		w.rest()
	}
}

func (w *writer) change() {
	if w.servers < 7 && w.IntN(2) == 0 {
		w.servers++
		w.line("change learn S%d", w.servers)
		return
	}
	what, id, joint := w.IntN(3), w.anybody(), [...]string{"", " joint"}[w.IntN(2)]
	votes := 0
	for _, has := range w.voters {
		if has {
			votes++
		}
	}
	if what == 0 || !w.voters[id] || votes > 1 {
		w.voters[id] = what == 0
		w.line("change %s S%d%s", [...]string{"vote", "learn", "remove"}[what], id, joint)
	}
}

// random returns the scenario of a kind and a seed.
func random(kind string, seed uint64) string {
	w := &writer{Rand: rand.New(rand.NewPCG(seed, uint64(len(kind)))), voters: map[int]bool{}}
	w.servers = 1 + w.IntN(5)
	if kind == "transfers" || kind == "changes" {
		w.servers = max(w.servers, 2)
	}
	for id := range w.servers {
		w.voters[id+1] = true
	}
	w.line("%snodes %d\nsnapshotEvery %d\nseed %d\ncampaign S1", quiet, w.servers, 5*w.IntN(2),
		seed)
	w.rest()
	for range 30 {
		switch special := w.IntN(3) == 0; {
		case special && kind == "reads":
			w.line("read x at S%d", w.anybody())
		case special && kind == "transfers":
			w.heal()
			w.line("transfer S%d", w.anybody())
		case special && kind == "changes":
			w.heal()
			w.change()
		default:
			w.fault()
		}
		w.rest()
	}
	return w.String()
}

// TestRandomScenarios plays scenarios made from seeds with both engines. They must stand alike
// wherever they rest, unless servers of several terms have met. A few more may differ, as it can
// happen that a client comes to a candidate in the moment in which that wins.
func TestRandomScenarios(t *testing.T) {
	testenv.Slow(t)
	count := testenv.Size[uint64](60, 8)
	if *seeds > 0 {
		count = *seeds
	}
	for _, kind := range kinds {
		t.Run(kind, func(t *testing.T) {
			var races, others uint64
			for seed := *firstSeed; seed < *firstSeed+count; seed++ {
				text := random(kind, seed)
				ours, etcd := play(t, text, false, nil), play(t, text, true, nil)
				if ours.broken+etcd.broken != "" {
					t.Errorf("seed %d: ours: %q, etcd: %q", seed, ours.broken, etcd.broken)
				}
				if how, raced := ours.differs(&etcd); raced {
					races++
				} else if how != "" {
					others++
					t.Logf("seed %d: at %s", seed, how)
				}
			}
			t.Logf("of %d scenarios %d differ after a race, and %d others", count, races, others)
			if races > 2+count/20 || others > 1+count/100 {
				t.Error("too many; -seed N -seeds 1 repeats one")
			}
		})
	}
}
