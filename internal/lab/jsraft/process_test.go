package jsraft_test

import (
	"fmt"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// cluster steps three processes without the lab. Messages take a millisecond.
type cluster struct {
	processes [3]step.Process
	inboxes   [3][][]byte
	wakes     [3]raft.Time
	now       raft.Time
	results   []step.Result
	failure   *step.Failure
}

func newCluster(t *testing.T, program step.Program, boot step.Boot) *cluster {
	t.Helper()
	c := &cluster{}
	for i := range c.processes {
		boot.Node, boot.Seed = i, uint64(i+1)
		p, err := program.Start(boot)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(p.Close)
		c.processes[i] = p
	}
	c.tellAll(`{"type":"init","node_ids":["n0","n1","n2"]}`)
	return c
}

func (c *cluster) tellAll(body string) {
	for i := range c.inboxes {
		c.inboxes[i] = append(c.inboxes[i], fmt.Appendf(nil, `{"src":"lab","body":%s}`, body))
	}
}

func (c *cluster) run(duration raft.Time) {
	for end := c.now + duration; c.now < end; c.now += raft.Millisecond {
		inboxes := c.inboxes
		c.inboxes = [3][][]byte{}
		for i, p := range c.processes {
			if c.failure != nil || len(inboxes[i]) == 0 && c.wakes[i] > c.now {
				continue
			}
			r := p.Step(c.now, inboxes[i])
			c.results, c.wakes[i], c.failure = append(c.results, r), r.Wake, r.Failure
			for _, line := range r.Messages {
				if dest := dialect.Parse(line).Dest; dest != step.Service {
					c.inboxes[dest[1]-'0'] = append(c.inboxes[dest[1]-'0'], line)
				}
			}
		}
	}
}

// electAndCommit lets the cluster elect a leader and commit a command.
func (c *cluster) electAndCommit() *cluster {
	c.run(800 * raft.Millisecond)
	c.tellAll(`{"type":"start","command":101}`)
	c.run(200 * raft.Millisecond)
	return c
}

// exercise calls every handler of a program, and returns its failure or nil.
func exercise(t *testing.T, program step.Program) *step.Failure {
	t.Helper()
	return newCluster(t, program, step.Boot{Quiet: true}).electAndCommit().failure
}
