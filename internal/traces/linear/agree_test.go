package linear_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/linear"
	"github.com/raftarium/raftarium/internal/traces/livelinear"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// follow asks for a ruling every so many events. It gives the last one, and how many events there
// were by then.
func follow(evs []trace.Event, every int, anything bool) (r livelinear.Ruling, seen int) {
	j := livelinear.NewJudge(anything)
	for i := range evs {
		j.Observe(int64(i), &evs[i])
		if i%every == every-1 || i == len(evs)-1 {
			if r = j.Rule(); r.Verdict == livelinear.Broken {
				return r, i + 1
			}
		}
	}
	return r, len(evs)
}

// babble makes up what a few clients of one key are told: mostly what a register would say, which
// may do what it is asked at any moment, and now and then something else.
func babble(r *rng.Rand, length int, lies int64) string {
	var words []string
	value := ""
	type wish struct {
		put, done bool
		value     string
	}
	var waits [5]*wish
	for range length {
		k := r.Below(int64(len(waits)))
		client, w := string(rune('1'+k)), waits[k]
		switch {
		case w == nil && r.Below(2) == 0:
			waits[k] = &wish{put: true, value: string(rune('0' + r.Below(4)))}
			words = append(words, client+"put x="+waits[k].value)
		case w == nil:
			waits[k] = &wish{}
			words = append(words, client+"get x")
		case !w.done && r.Below(3) > 0:
			w.done = true
			if w.put {
				value = w.value
			} else {
				w.value = value
			}
		case w.put && r.Below(12) == 0:
			words, waits[k] = append(words, client+"?"), nil
		case w.put && !w.done && r.Below(3) == 0:
			words, waits[k] = append(words, client+"no"), nil
		case w.put && (w.done || r.Below(20) < lies):
			words, waits[k] = append(words, client+"ok"), nil
		case !w.put && (w.done || r.Below(20) < lies):
			if r.Below(60) < lies {
				w.value = string(rune('0' + r.Below(4)))
			}
			words, waits[k] = append(words, client+"="+w.value), nil
		}
	}
	return strings.Join(words, ", ")
}

// Two searches that share nothing but the list of operations say the same of any history, and name
// the same answer as the first that nothing explains; however often the one that follows is asked.
func TestBothSearchesAgree(t *testing.T) {
	broken, count := 0, testenv.Size(6000, 1200)
	for seed := range uint64(count) {
		r, anything := rng.New(seed), seed%2 > 0
		words := babble(&r, 20+int(r.Below(60)), r.Below(3))
		evs := history(t, words)
		if len(evs) == 0 {
			continue
		}
		want := judged(evs, 1000, anything)
		for _, every := range []int{1, 7, 1000} {
			got, seen := follow(evs, every, anything)
			if (got.Verdict == livelinear.Broken) != (want.Verdict == linear.Broken) ||
				got.Verdict == livelinear.Open {
				t.Fatalf("seed %d, every %d: %v and %d %s: %s", seed, every, want.Verdict,
					got.Verdict, got.Text, words)
			}
			if got.Verdict != livelinear.Broken || every > 1 {
				continue
			}
			at := evs[got.Evidence[len(got.Evidence)-1].Place].ID
			then := judged(evs[:seen], 1000, anything)
			if then.Verdict != linear.Broken || then.Evidence[1] != at ||
				judged(evs[:seen-1], 1000, anything).Verdict == linear.Broken {
				t.Fatalf("seed %d: broken by %v and %v: %s", seed, then.Evidence, at, words)
			}
		}
		if want.Verdict == linear.Broken {
			broken++
		}
	}
	if broken < count/12 || broken > count*5/6 {
		t.Errorf("%d of %d histories are broken", broken, count)
	}
}

// What clients of a cluster are told under all faults holds while they are told, too.
func TestClustersWhileTheyRun(t *testing.T) {
	const until = 15 * raft.Second
	for seed := uint64(1); seed <= 40; seed++ {
		c, err := sim.New(sim.Swarm(seed, until))
		if err != nil {
			t.Fatal(err)
		}
		j, place := livelinear.NewJudge(false), int64(0)
		buf := make([]trace.Event, 0, 1024)
		for reached := raft.Time(0); reached < until; {
			var evs []trace.Event
			if evs, reached, err = c.Next(min(until, c.Now()+raft.Second), buf); err != nil {
				t.Fatal(err)
			}
			for i := range evs {
				place++
				j.Observe(place, &evs[i])
			}
			if r := j.Rule(); r.Verdict != livelinear.Holds {
				t.Fatalf("seed %d: %d %s %v", seed, r.Verdict, r.Text, r.Evidence)
			}
		}
	}
}
