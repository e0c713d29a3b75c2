package judge

// This file examines a run that has exceeded its budget of steps or messages.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// minStorm is how often an exchange must repeat to be reported.
const minStorm = 1000

// CheckStorm is called when the run has exceeded its budget. That alone is no violation, because a
// correct program may be wasteful. CheckStorm reports one only if the cluster has no faults, a
// follower does not get a write, and one exchange with that follower has repeated at least minStorm
// times, for a second and for two election timeouts.
func (j *Judge) CheckStorm() {
	p := &j.progress
	value, since := p.first.value, p.first.at
	if j.Commits() {
		value, since = p.commit.value, p.commit.at
	}
	if p.faulty || value == 0 || j.Recovered() || !j.Dialect.Logs || !j.Dialect.Values {
		return
	}

	for _, s := range j.servers[1:] {
		if slices.ContainsFunc(s.requests, func(d *Delivery) bool { return d.delivers(value) }) {
			continue
		}

		same := repetition(withoutRoutine(receivedSince(s, max(p.since, p.repairedAt),
			dialect.Append, dialect.Snapshot)))
		if len(same) < minStorm || !same[0].answered {
			continue
		}
		first, last := same[0], same[len(same)-1]
		if last.Term != p.term || last.At-max(first.At, since) < max(raft.Second, 2*j.Timeout) {
			continue
		}

		story := append(j.leaderSteps(last.Term), j.healthyStep())
		story = append(story, j.repetitionSteps(same)...)
		j.stall(&noStorm, first.From,
			textf("%v and %v repeat one exchange without progress", first.From, s.id),
			append(story, j.at(s.id, "After %s of this, %v has not accepted the write %d, and "+
				"the run has used up its budget.", seconds(last.At-first.At), s.id, value))...)
		return
	}
}
