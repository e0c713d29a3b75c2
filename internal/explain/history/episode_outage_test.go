package history

import (
	"slices"
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
)

// blocked makes a server report a blockage that has just ended. term is the term that it has led.
func (c *cluster) blocked(id raft.NodeID, millis raft.Time, term raft.Term) {
	length := millis * raft.Millisecond
	c.witnesses[id].Blocked(c.time(), c.nextID(id),
		[]observation.Blockage{{Number: c.n, Age: length, Length: length, Term: term, Voters: 3}})
	c.now++
}

// restartAfter restarts a server that has measured its downtime.
func (c *cluster) restartAfter(id raft.NodeID, down observation.Downtime) {
	c.start(id, true)
	c.witnesses[id].Restarted(c.state.Node(id).Boot, down)
	c.witnesses[id].Blocked(c.time(), c.nextID(id), []observation.Blockage{{Number: 1, Age: down.AtLeast,
		Length: down.AtLeast + raft.Millisecond, Slack: down.AtMost - down.AtLeast, WasDown: true, Voters: 3}})
}

func TestAnOutageWithoutAnElectionIsListed(t *testing.T) {
	c := newCluster()
	c.now += 23_000
	c.blocked(1, 23_000, 1)
	c.expect(t, "The cluster committed nothing for about 23 s.")
}

func TestSlowCommitsAreNoOutage(t *testing.T) {
	c := newCluster()
	for range 5 {
		c.now += 2250
		for id := raft.NodeID(1); id <= 3; id++ {
			c.blocked(id, 2100, 0)
		}
	}
	c.expect(t)
}

func TestAFailedTransferIsNoHandover(t *testing.T) {
	c := newCluster()
	c.note(1, raft.Note{Kind: raft.NoteTransferBegun, Why: raft.WhyAsked, Peer: 2})
	c.note(2, raft.Note{Kind: raft.NoteBecameCandidate, Why: raft.WhyTransfer, Term: 2})
	c.now += 1300
	c.note(2, raft.Note{Kind: raft.NoteBecameCandidate, Why: raft.WhyTimeout, Term: 3})
	c.elect(3, 2, 3)
	c.expect(t, "S2 took over from S1 in term 3. The cause is not known. "+
		"There was no working leader for about 1.3 s.")
}

func TestWritesThatFailForAnotherReasonHaveAnotherRow(t *testing.T) {
	c := newCluster()
	for _, why := range []string{"no leader", "the disk is full"} {
		c.now += 30_000
		c.suffer(3, 9000, observation.Finding{Kind: condition.WritesFail, Why: why})
	}
	c.expect(t, "Some writes sent to S3 failed. S3 reported: no leader. This happened repeatedly over about 9 s.",
		"Some writes sent to S3 failed. S3 reported: the disk is full. This happened repeatedly over about 9 s.")
}

func TestOneServerThatIsCutOffProvesNoOutage(t *testing.T) {
	c := newCluster()
	c.now += 23_000
	c.blocked(3, 23_000, 0)
	c.expect(t)

	c.blocked(2, 10_000, 0)
	c.expect(t, "The cluster committed nothing for about 10 s.")
}

func TestALeaderThatIsCutOffProvesAnOutageOnlyUntilItsSuccessor(t *testing.T) {
	c := newCluster()
	c.now += 1300
	c.elect(2, 2, 3)
	c.now += 20_000
	c.blocked(1, 21_300, 1)
	c.expect(t, "S2 took over from S1 in term 2. The cause is not known. "+
		"There was no working leader for about 1.3 s.")
}

func TestTheTimeInWhichNoServerRanIsAnOutage(t *testing.T) {
	restartAll := func(down observation.Downtime) *cluster {
		c := newCluster()
		c.now += 18_000
		for id := raft.NodeID(1); id <= 3; id++ {
			c.restartAfter(id, down)
		}
		c.now += 1000
		return c
	}

	restartAll(observation.Downtime{AtLeast: 17 * raft.Second, AtMost: 18 * raft.Second}).expect(t,
		"The cluster committed nothing for about 18 s. All servers had stopped.",
		"S1 restarted.", "S2 restarted.", "S3 restarted.")

	// After a crash of the machines, only the upper bound is known.
	restartAll(observation.Downtime{AtMost: 18 * raft.Second}).expect(t,
		"S1 restarted.", "S2 restarted.", "S3 restarted.",
		"The cluster committed nothing for at most 19 s. All servers had stopped.")
}

func TestAnEventJoinsAnEpisodeThatBeganLongBefore(t *testing.T) {
	c := newCluster()
	c.now += 3_600_000
	c.suffer(3, 3_600_000, observation.Finding{Kind: condition.DiskFull})
	c.suffer(1, 5000, observation.Finding{Kind: condition.Behind, Peer: 3})
	c.expect(t, "The disk of S3 was full. This lasted about 60 min.")
}

func TestARestartWithoutAKnownDowntimeIsAGapInTheEvidence(t *testing.T) {
	c := newCluster()
	c.restartAfter(1, observation.Downtime{AtMost: raft.Second})
	c.start(2, true)
	for id, want := range map[raft.NodeID]raft.Time{1: raft.Second, 2: c.time()} {
		if since, ok := completeSince(all(&c.rings[id]), id, c.time()); !ok || since != want {
			t.Errorf("the events of %v are complete since %d µs, want %d", id, since, want)
		}
	}
}

func TestFailedWritesHaveARowUnlessAnOutageExplainsThem(t *testing.T) {
	failed := observation.Finding{Kind: condition.WritesFail, Why: "no leader"}
	c := newCluster()
	c.now += 9000
	c.suffer(3, 9000, failed)
	c.expect(t, "Some writes sent to S3 failed. S3 reported: no leader. This happened repeatedly over about 9 s.")

	c.blocked(1, 9000, 1)
	c.expect(t, "The cluster committed nothing for about 9.3 s.")
}

func TestACleanStopIsNotALostConnection(t *testing.T) {
	c := newCluster()
	c.now += 4000
	c.suffer(1, 4000, down(3, observation.HasShutDown))
	c.suffer(2, 4000, down(3, observation.HasShutDown))
	c.suffer(1, 4000, observation.Finding{Kind: condition.Behind, Peer: 3})
	c.start(3, true)
	c.expect(t, "S3 shut down.", "S3 restarted.")
}

func TestOneHangOfADiskHasOneRow(t *testing.T) {
	c := newCluster()
	c.now += 20_000
	c.suffer(3, 20_000, observation.Finding{Kind: condition.DiskStuck})
	c.suffer(3, 20_100, observation.Finding{Kind: condition.DiskSlow, Took: 20 * raft.Second})
	c.expect(t, "The disk of S3 was stuck. This lasted about 20 s.")
}

func TestAServerThatHasJustResumedBlamesNoPeer(t *testing.T) {
	c := newCluster()
	c.now += 4000
	stall := observation.Finding{Kind: condition.DidNotRun, Age: raft.Second, Length: raft.Second, Took: raft.Second}
	c.witnesses[1].Report(c.time(), c.nextID(1), []observation.Finding{stall, down(2, observation.NoAnswer)}, true)

	events := all(&c.rings[1])
	if last := events[len(events)-1]; !last.is(condition.DidNotRun) {
		t.Errorf("the last event is %q, want the stall", last.Text)
	}
}

func TestManyElectionsDoNotEvictAllOtherEvents(t *testing.T) {
	c := newCluster()
	c.rings[1].Capacity = 50
	for id := range raft.NodeID(15) {
		c.now += 1000
		c.suffer(1, 500, down(10+id, observation.NoAnswer))
	}
	for term := raft.Term(2); term < 200; term++ {
		c.now += 1000
		c.elect(term, 1, 2, 3)
	}

	failures := 0
	for _, e := range all(&c.rings[1]) {
		if e.is(condition.LinkDown) {
			failures++
		}
	}
	if failures != 15 {
		t.Errorf("%d of 15 events about links are left", failures)
	}
}

// eventfulHistory returns the merged history of a cluster with a fault about once a minute.
func eventfulHistory(size int) ([]Event, Viewpoint) {
	c, merged := newCluster(), Ring{Capacity: size}
	for i := 0; len(all(&merged)) < size; i++ {
		id, peer := raft.NodeID(1+i%3), raft.NodeID(1+(i+1)%3)
		c.now += 70_000
		switch i % 5 {
		case 0:
			c.elect(raft.Term(2+i), id, peer)
		case 1:
			c.suffer(id, 5000, down(peer, observation.NoAnswer))
		case 2:
			c.start(id, true)
		case 3:
			c.suffer(id, 5000, observation.Finding{Kind: condition.DidNotRun, Took: raft.Second})
			c.suffer(id, 5000, observation.Finding{Kind: condition.Behind, Peer: peer})
		case 4:
			c.suffer(id, 5000, observation.Finding{Kind: condition.WritesFail, Why: "no leader"})
			c.blocked(id, 5000, 0)
			c.blocked(peer, 5000, 0)
		}
		merged.Merge(all(&c.rings[id]), 0)
	}
	return all(&merged), Viewpoint{Now: c.time(), State: &c.state, Heartbeat: heartbeat}
}

func BenchmarkEpisodes(b *testing.B) {
	for _, size := range []int{250, 2000} {
		events, viewpoint := eventfulHistory(size)
		b.Run(strconv.Itoa(size), func(b *testing.B) {
			for b.Loop() {
				Episodes(slices.Clone(events), viewpoint)
			}
		})
	}
}
