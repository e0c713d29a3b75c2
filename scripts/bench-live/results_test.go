//go:build linux

package main

import (
	"strings"
	"testing"
)

func TestTable(t *testing.T) {
	r := results{Etcd: "v3.7.4", Processors: 2, SyncMicros: []float64{210, 190, 200},
		RoundTripMicros: []float64{25.04}, Notes: []string{"something failed"}}
	for _, v := range []float64{3000, 1000, 2000} {
		r.add("writes64", "operations/s", "raftarium", 2*v)
		r.add("writes64", "operations/s", "etcd", v)
		r.add("writes64", "p50, µs", "raftarium", v/2000)
	}
	r.add("rest", "CPU", "etcd", 0)
	r.add("rest", "CPU", "raftarium", 1.5)
	r.add("writes64", "operations/s", "raftarium", 1000) // a round in which Raftarium was slower
	r.add("writes64", "operations/s", "etcd", 2000)
	var got strings.Builder
	if err := r.writeTable(&got); err != nil {
		t.Fatal(err)
	}
	want := `
| case     | figure       | Raftarium | etcd v3.7.4 | ratio    | lowest to highest |
|---|---|---|---|---|---|
| writes64 | operations/s | 3000      | 2000        | **2.00** | 0.50 to 2.00      |
|          | p50, µs      | 1.00      |             |          |                   |
| rest     | CPU          | 1.50      | 0.00        |          |                   |

2 processors. A write of 256 bytes with fdatasync takes 200 µs, and a round trip over
loopback 25.0 µs.

something failed
`
	if got.String() != want[1:] {
		t.Errorf("the table is\n%s\nnot%s", &got, want)
	}
}

func TestFinishSortsAndUnpairsSlowFailovers(t *testing.T) {
	cases, err := parseCases("failover,failover@sync200ms")
	if err != nil {
		t.Fatal(err)
	}
	var r results
	for _, in := range []string{"failover@sync200ms", "failover"} {
		r.add(in, failoverFigure, ourName, 100)
		r.add(in, failoverFigure, etcdName, 1000)
		r.add(in, failoverFigure, ourName, 900) // etcd failed in this round
	}
	r.finish(cases)
	for i, want := range []float64{0.1, 0.5} {
		if f := r.Figures[i]; f.Case != cases[i].String() || f.Ratio.Median != want {
			t.Errorf("figure %d is %s with the ratio %v, want %v with %v", i, f.Case,
				f.Ratio.Median, cases[i], want)
		}
	}
}

func TestNumbers(t *testing.T) {
	for v, want := range map[float64]string{0: "0.00", 0.156: "0.16", 9.99: "9.99", 9.999: "10.0",
		99.94: "99.9", 99.96: "100", 12345.6: "12346"} {
		if got := number(v); got != want {
			t.Errorf("%v is written as %s, not %s", v, got, want)
		}
	}
}
