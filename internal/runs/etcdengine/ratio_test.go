package etcdengine

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"
)

// turnLength is how long one engine runs before the other one takes its turn.
const turnLength = 100 * time.Millisecond

// BenchmarkSpeedRatio measures both engines in alternating turns, so that other load on the machine
// affects both alike. An iteration is one turn of each. It reports the medians over all turns.
func BenchmarkSpeedRatio(b *testing.B) {
	for _, nodes := range []int{3, 5} {
		for _, c := range speedCases {
			b.Run(fmt.Sprintf("n=%d/case=%s", nodes, c.name), func(b *testing.B) {
				var all [2][]turn
				var clusters [2]engine
				for i, e := range engines {
					clusters[i] = warm(e.make(b, nodes), c.batch, c.round)
				}
				for b.Loop() {
					for i := range engines {
						all[i] = append(all[i], takeTurn(clusters[i], c.batch, c.round))
					}
				}
				for i, e := range engines {
					m := median(all[i])
					b.ReportMetric(m.rate, e.name+"-entries/s")
					b.ReportMetric(m.bytes, e.name+"-B/entry")
					b.ReportMetric(m.allocs, e.name+"-allocs/entry")
				}
				b.ReportMetric(median(all[0]).rate/median(all[1]).rate, "ratio")
				b.ReportMetric(0, "ns/op") // the length of a turn is fixed
			})
		}
	}
}

// turn is what was measured in one turn: entries per second, and bytes and allocations per entry.
type turn struct{ rate, bytes, allocs float64 }

func takeTurn(e engine, batch int, round func(engine, [][]byte)) turn {
	data := payloads(batch)
	var from, to runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&from)
	before, start := e.applied(), time.Now()
	for time.Since(start) < turnLength {
		for range 64 {
			round(e, data)
			e.settle()
		}
		breathe()
	}
	spent := time.Since(start)
	runtime.ReadMemStats(&to)
	per := float64(e.applied() - before)
	return turn{rate: per / spent.Seconds(),
		bytes:  float64(to.TotalAlloc-from.TotalAlloc) / per,
		allocs: float64(to.Mallocs-from.Mallocs) / per}
}

// breathe lets the collector work: in WebAssembly it gets its turn only when the program pauses, as
// a page does with every frame, and until it is done each write of a pointer costs more.
func breathe() { runtime.Gosched() }

// median takes each figure's own median.
func median(turns []turn) turn {
	of := func(figure func(turn) float64) float64 {
		var all []float64
		for _, t := range turns {
			all = append(all, figure(t))
		}
		slices.Sort(all)
		return all[len(all)/2]
	}
	return turn{rate: of(func(t turn) float64 { return t.rate }),
		bytes:  of(func(t turn) float64 { return t.bytes }),
		allocs: of(func(t turn) float64 { return t.allocs })}
}
