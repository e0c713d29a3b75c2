package coursetests

import (
	"context"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
)

// timedProcess reports how long each reply to its server was in the network.
type timedProcess struct {
	step.Process
	sentAt  map[string]raft.Time // by message; shared by all servers
	arrived func(delay raft.Time)
}

func (p timedProcess) Step(now raft.Time, messages [][]byte) step.Result {
	for _, line := range messages {
		if at, ok := p.sentAt[string(line)]; ok && dialect.Parse(line).InReplyTo() != "" {
			p.arrived(now - at)
		}
	}
	result := p.Process.Step(now, messages)
	for _, line := range result.Messages {
		p.sentAt[string(line)] = now
	}
	return result
}

func TestLeaderChurnHoldsBackMostRepliesAfterAnOrderedStart(t *testing.T) {
	testenv.Slow(t)
	const sample = 300 // replies, beginning with the first that was held
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cfg := configOf(t, plain())
	c := newCluster(ctx, &cfg, test{servers: 5}, rng.New(1))
	if err := c.boot(); err != nil {
		t.Fatal(err)
	}
	defer c.close()
	var ordered, prompt, held int
	sentAt := map[string]raft.Time{}
	for _, s := range c.servers {
		s.process = timedProcess{s.process, sentAt, func(delay raft.Time) {
			switch {
			case delay >= 200*raft.Millisecond:
				held++
			case held == 0:
				ordered++
			default:
				prompt++
			}
			if prompt+held == sample {
				cancel()
			}
		}}
	}
	leaderChurn(c)
	if ordered < 50 || held < sample/2 || prompt < sample/5 {
		t.Errorf("after %d replies in order, %d were held and %d were not", ordered, held, prompt)
	}
}
