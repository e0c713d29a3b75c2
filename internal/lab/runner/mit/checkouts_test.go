//go:build unix

package mit

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// BenchmarkCheckouts runs the MIT lab solutions that match the glob in RAFTARIUM_CHECKOUTS. One
// operation is a run of three servers for five simulated seconds, with ten commands per second,
// snapshots and one restart.
func BenchmarkCheckouts(b *testing.B) {
	paths, _ := filepath.Glob(os.Getenv("RAFTARIUM_CHECKOUTS"))
	for _, path := range paths {
		if _, ok := Find(path); !ok {
			continue
		}
		b.Run(filepath.Base(path), func(b *testing.B) {
			began := time.Now()
			program, err := Open(b.Context(), path, os.Getenv("RAFTARIUM_CHECKOUTS_CACHE"))
			if err != nil {
				b.Fatal(err)
			}
			defer program.Close()
			opening, applied, seed := time.Since(began), 0, uint64(0)
			before := processorTime()
			for b.Loop() {
				seed++
				c := cluster{b: b, program: program, random: rand.New(rand.NewPCG(seed, 0))}
				c.run()
				applied += c.applied
			}
			b.ReportMetric(float64(b.N)*runSeconds/(processorTime()-before).Seconds(),
				"simulated-s/cpu-s")
			b.ReportMetric(float64(applied)/float64(b.N), "applied/op")
			b.ReportMetric(opening.Seconds(), "open-s")
		})
	}
}

const runSeconds = 5

func processorTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// cluster is a minimal network without faults.
type cluster struct {
	b       *testing.B
	program step.Program
	random  *rand.Rand
	now     raft.Time
	flights []flight
	leader  int
	applied int
	servers [3]struct {
		process step.Process
		wake    raft.Time
		disk    []byte
	}
}

type flight struct {
	at      raft.Time
	to      int
	message []byte
}

func (c *cluster) run() {
	for i := range c.servers {
		c.boot(i)
	}
	for tick := int64(1); tick <= runSeconds*10; tick++ {
		c.advance(raft.Time(tick) * 100 * raft.Millisecond)
		c.step(c.leader, []byte(start(tick)))
		if tick == runSeconds*6 {
			follower := (c.leader + 1) % len(c.servers)
			c.servers[follower].process.Close()
			c.boot(follower)
		}
	}
	for _, s := range c.servers {
		s.process.Close()
	}
}

func (c *cluster) boot(i int) {
	s := &c.servers[i]
	s.process, _ = c.program.Start(step.Boot{Node: i, Seed: c.random.Uint64(), Disk: s.disk})
	c.step(i, fmt.Appendf(nil, `{"src":"lab","body":{"type":"init","msg_id":1,"node_id":"n%d",`+
		`"node_ids":["n0","n1","n2"],"snapshot_every":10}}`, i))
}

func (c *cluster) advance(end raft.Time) {
	for {
		next := flight{at: end}
		for i, s := range c.servers {
			if s.wake < next.at {
				next = flight{at: s.wake, to: i}
			}
		}
		if len(c.flights) > 0 && c.flights[0].at < next.at {
			next, c.flights = c.flights[0], c.flights[1:]
		}
		switch c.now = next.at; {
		case c.now == end:
			return
		case next.message == nil:
			c.step(next.to)
		default:
			c.step(next.to, next.message)
		}
	}
}

func (c *cluster) step(i int, messages ...[]byte) {
	s := &c.servers[i]
	r := s.process.Step(c.now, messages)
	if r.Failure != nil {
		c.b.Fatalf("n%d at %d: %+v", i, c.now, *r.Failure)
	}
	if s.wake = r.Wake; r.Disk != nil {
		s.disk = r.Disk
	}
	for _, line := range r.Messages {
		var m struct {
			Dest string
			Body json.RawMessage
		}
		if err := json.Unmarshal(line, &m); err != nil {
			c.b.Fatalf("%v: %s", err, line)
		}
		if m.Dest != step.Service {
			arrival := c.now + 5*raft.Millisecond + raft.Time(c.random.IntN(5000))
			c.flights = append(c.flights, flight{arrival, int(m.Dest[1] - '0'), line})
			continue
		}
		var body step.CourseBody
		if _ = json.Unmarshal(m.Body, &body); body.Type == step.CourseState && body.Leader {
			c.leader = i
		} else if body.Type == step.CourseApplied {
			c.applied++
		}
	}
	slices.SortStableFunc(c.flights, func(a, b flight) int { return cmp.Compare(a.at, b.at) })
}
