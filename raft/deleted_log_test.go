package raft_test

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

var logDeleted = raft.Input{Kind: raft.InputLogDeleted}

// ledByS1 returns n servers with a leader, whose earlier answers are discarded.
func ledByS1(t *testing.T, n int) *rig {
	r := newRig(t, n, nil)
	r.lead(1)
	r.take(1)
	return r
}

func wantAnswer(t *testing.T, m member, outcome raft.Outcome, why raft.Reason) {
	t.Helper()
	if len(m.answers) != 1 || m.answers[0].Outcome != outcome || m.answers[0].Why != why {
		t.Fatalf("the answers of %v are %+v, want one with %v and %q", m.cfg.ID, m.answers, outcome,
			why.Name())
	}
}

func TestAWriteWaitsForAQuorumOfIntactServers(t *testing.T) {
	r := ledByS1(t, 3)
	r.propose(1, "x")
	r.deliver(1, 2)
	r.step(2, logDeleted) // the fsync reveals it, after the acknowledgement was formed
	r.saveAll()
	r.deliver(2, 1)
	if answers := r.take(1).answers; len(answers) > 0 {
		t.Fatalf("only S1 has the write on a disk, but it answered %+v", answers)
	}

	r.settle()
	wantAnswer(t, r.take(1), raft.OutcomeOK, raft.WhyNone)
}

func TestALeaderWithADeletedLogDoesNotCountItself(t *testing.T) {
	r := ledByS1(t, 3)
	r.propose(1, "x")
	r.step(1, logDeleted)
	r.settle(3)
	if answers := r.take(1).answers; len(answers) > 0 {
		t.Fatalf("only S2 has the write on a disk, but S1 answered %+v", answers)
	}
}

func TestWithoutAnIntactQuorumWritesFailAndReadsContinue(t *testing.T) {
	for _, deleted := range [][]raft.NodeID{{1, 2, 3}, {2, 3}} {
		r := ledByS1(t, 3)
		r.propose(1, "in flight")
		for _, id := range deleted {
			r.step(id, logDeleted)
		}
		r.settle()
		wantAnswer(t, r.take(1), raft.OutcomeUnknown, raft.WhyLogDeleted)

		r.propose(1, "later")
		wantAnswer(t, r.take(1), raft.OutcomeRefused, raft.WhyLogDeleted)

		r.step(1, raft.Read(4))
		r.settle()
		wantAnswer(t, r.take(1), raft.OutcomeOK, raft.WhyNone)
	}
}

func TestANewLeaderWithADeletedLogCommitsTheEntriesOfItsPredecessor(t *testing.T) {
	r := ledByS1(t, 3)
	r.propose(1, "in flight")
	r.deliver(1, 2)
	for id := raft.NodeID(1); id <= 3; id++ {
		r.step(id, logDeleted)
	}
	r.crash(1)
	r.drop(0, 0)
	r.now += raft.Second

	r.lead(2, 1)
	r.take(2)
	r.step(2, raft.Read(4))
	r.settle(1)
	wantAnswer(t, r.take(2), raft.OutcomeOK, raft.WhyNone)
}

func TestWritesAreRefusedWhileTheIntactServerThatTheyNeedIsDown(t *testing.T) {
	r := ledByS1(t, 3)
	r.step(2, logDeleted)
	r.crash(3)
	r.propose(1, "x")
	r.run(2 * raft.Second)
	wantAnswer(t, r.take(1), raft.OutcomeUnknown, raft.WhyLogDeleted)
	r.propose(1, "y")
	wantAnswer(t, r.take(1), raft.OutcomeRefused, raft.WhyLogDeleted)

	r.start(3)
	r.run(raft.Second)
	r.propose(1, "z")
	r.settle()
	wantAnswer(t, r.take(1), raft.OutcomeOK, raft.WhyNone)
}

func TestOnlyARestartMakesAServerIntactAgain(t *testing.T) {
	r := ledByS1(t, 2)
	r.propose(1, "x")
	r.deliver(1, 2)
	r.saveAll()
	delayed := r.wire[r.first(2, 1)]
	r.step(2, logDeleted)
	r.run(raft.Second)

	r.take(1)
	r.step(1, raft.Receive(0, delayed))
	r.propose(1, "y")
	wantAnswer(t, r.take(1), raft.OutcomeRefused, raft.WhyLogDeleted)

	r.restart(2)
	r.run(raft.Second)
	r.propose(1, "z")
	r.settle()
	wantAnswer(t, r.take(1), raft.OutcomeOK, raft.WhyNone)
}

func TestLeadershipMovesToAnIntactServerAndStaysThere(t *testing.T) {
	r := newRig(t, 3, func(c *raft.Config) {
		c.Preferred, c.StableLeader = []raft.NodeID{1, 2}, true
	})
	r.lead(1)
	r.step(1, logDeleted)
	r.step(2, logDeleted)
	r.run(2 * raft.Second)
	r.m(1).want(t, raft.NoteTransferBegun, raft.WhyLogDeleted)

	elected := r.m(3).node.Status()
	r.run(20 * raft.Second)
	if later := r.m(3).node.Status(); later.Role != raft.Leader || later.Term != elected.Term {
		t.Errorf("S3 was %v in term %d, and is %v in term %d", elected.Role, elected.Term,
			later.Role, later.Term)
	}
}

func TestAMembershipChangeNeedsAnIntactQuorumOfTheNewVoters(t *testing.T) {
	r := ledByS1(t, 3)
	r.step(2, logDeleted)
	r.step(3, logDeleted)
	r.run(raft.Second)

	r.step(1, raft.Reconfigure(4, &raft.Change{Remove: []raft.NodeID{3}}))
	wantAnswer(t, r.take(1), raft.OutcomeRefused, raft.WhyLogDeleted)

	r.step(1, raft.Reconfigure(4, &raft.Change{Remove: []raft.NodeID{2, 3}}))
	r.settle()
	wantAnswer(t, r.take(1), raft.OutcomeOK, raft.WhyNone)
	if conf, _ := r.m(1).node.Status().Config.Unpack(); !slices.Equal(conf.Voters, []raft.NodeID{1}) {
		t.Errorf("the voters are %v", conf.Voters)
	}
}

func TestAMembershipChangeThatIsOnlyInDeletedLogsDoesNotSucceed(t *testing.T) {
	r := ledByS1(t, 3)
	r.step(1, raft.Reconfigure(4, &raft.Change{Remove: []raft.NodeID{3}}))
	r.step(2, logDeleted)
	r.settle()
	wantAnswer(t, r.take(1), raft.OutcomeUnknown, raft.WhyLogDeleted)
}

func TestARepeatedMembershipChangeWaitsForAQuorumOfIntactServers(t *testing.T) {
	r := ledByS1(t, 4)
	remove := raft.Reconfigure(4, &raft.Change{Remove: []raft.NodeID{4}})
	r.step(2, logDeleted)
	r.step(1, remove)
	r.settle(3, 4)
	if answers := r.take(1).answers; len(answers) > 0 {
		t.Fatalf("only S1 has the change on a disk, but it answered %+v", answers)
	}

	// No client waits in the next term, so S1 and S2 commit the change.
	r.restart(1)
	r.now += raft.Second
	r.lead(1, 3, 4)
	r.take(1)
	r.step(1, remove)
	wantAnswer(t, r.take(1), raft.OutcomeRefused, raft.WhyLogDeleted)

	r.crash(4)
	r.run(raft.Second)
	r.step(1, remove)
	wantAnswer(t, r.take(1), raft.OutcomeOK, raft.WhyNone)
}
