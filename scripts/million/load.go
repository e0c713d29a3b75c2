package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/server/client"
)

// load writes keys.
type load struct {
	keys, value, clients int
}

// parts is in how many parts the load is timed.
const parts = 10

// key returns the i-th key, in an order that is not that of the keys' bytes.
func (l *load) key(i int) string {
	return fmt.Sprintf("key-%012d", uint64(i)*2654435761%1_000_000_000_039)
}

// fill writes all keys once and prints the rate of each part, and what the servers worked for a
// write, which other programs on the machine change less.
func (l *load) fill(ctx context.Context, c *client.Client, w *watch,
	processorTime func() time.Duration, s *summary) error {
	var all latencies
	var rates []float64
	for part := range parts {
		from, to := l.keys*part/parts, l.keys*(part+1)/parts
		var next atomic.Int64
		next.Store(int64(from))
		began, worked := time.Now(), processorTime()
		if err := l.write(ctx, c, w, &all, func() (int, bool) {
			i := int(next.Add(1)) - 1
			return i, i < to
		}); err != nil {
			return err
		}
		rates = append(rates, float64(to-from)/time.Since(began).Seconds())
		worked = (processorTime() - worked) / time.Duration(max(to-from, 1))
		fmt.Printf("keys %8d to %8d: %6.0f writes/s, %v of the processors a write\n", from, to,
			rates[part], worked)
	}
	fmt.Printf("slowest part against the fastest: %.0f %%\n",
		100*slices.Min(rates)/slices.Max(rates))
	s.Rate, s.SnapshotP99 = rates[parts-1]/rates[0], all.print()
	return nil
}

// overwrite writes random keys for a while.
func (l *load) overwrite(ctx context.Context, c *client.Client, w *watch, d time.Duration,
	s *summary) error {
	var all latencies
	end := time.Now().Add(d)
	err := l.write(ctx, c, w, &all, func() (int, bool) {
		return rand.IntN(l.keys), time.Now().Before(end)
	})
	fmt.Printf("random keys: %.0f writes/s\n", float64(all.count())/d.Seconds())
	s.SnapshotP99 = max(s.SnapshotP99, all.print())
	return err
}

// write writes the keys that next returns, until it returns false.
func (l *load) write(ctx context.Context, c *client.Client, w *watch, all *latencies,
	next func() (int, bool)) error {
	value := []byte(strings.Repeat("v", l.value))
	var over sync.WaitGroup
	errs := make([]error, l.clients)
	for k := range l.clients {
		over.Go(func() {
			for i, more := next(); more && errs[k] == nil; i, more = next() {
				began := time.Now()
				_, errs[k] = c.Put(ctx, l.key(i), value)
				all.add(time.Since(began), w.saw(began))
			}
		})
	}
	over.Wait()
	return errors.Join(errs...)
}

// latencies are those of writes, apart by whether a server wrote a snapshot meanwhile.
type latencies struct {
	mu           sync.Mutex
	calm, during []time.Duration
}

func (l *latencies) add(took time.Duration, during bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if during {
		l.during = append(l.during, took)
	} else {
		l.calm = append(l.calm, took)
	}
}

func (l *latencies) count() int { return len(l.calm) + len(l.during) }

// print prints the percentiles. It returns the p99 during snapshots divided by the p99 without, or
// 0 if either is unknown.
func (l *latencies) print() float64 {
	var p99 [2]time.Duration
	for i, part := range []struct {
		name string
		all  []time.Duration
	}{{"without a snapshot", l.calm}, {"during a snapshot", l.during}} {
		if len(part.all) == 0 {
			continue
		}
		slices.Sort(part.all)
		at := func(share float64) time.Duration {
			return part.all[int(share*float64(len(part.all)-1))].Round(10 * time.Microsecond)
		}
		fmt.Printf("%-19s %8d writes, p50 %v, p99 %v, p99.9 %v, longest %v\n", part.name,
			len(part.all), at(0.5), at(0.99), at(0.999), at(1))
		p99[i] = at(0.99)
	}
	if p99[0] == 0 {
		return 0
	}
	return float64(p99[1]) / float64(p99[0])
}
