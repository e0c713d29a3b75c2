package raft_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestOnlyATornBatchLeavesTheVoteReliable(t *testing.T) {
	for _, worse := range []raft.Damage{raft.DamageEmpty, raft.DamageCopied, raft.DamageShortened,
		raft.DamageUnknown} {
		for _, d := range []raft.Damage{worse, worse | raft.DamageTornBatch} {
			if doubtful, forgot := d.Classify(); !doubtful || !forgot {
				t.Errorf("damage %b: doubtful %v, forgot %v", d, doubtful, forgot)
			}
		}
	}
	var im raft.Image
	if im.AddDamage(0); im.Doubtful || im.Forgot {
		t.Errorf("without damage: %+v", im)
	}
	if im.AddDamage(raft.DamageTornBatch); !im.Doubtful || im.Forgot {
		t.Errorf("with a torn batch: %+v", im)
	}
}

// timeOut fires the election timeout of a single server, and delivers the resulting messages.
func (r *rig) timeOut(id raft.NodeID, times int) {
	for range times {
		r.wait(id, 310*ms)
		r.settle()
	}
}

// S3 is down, S2 restarts after a torn write of its last batch and so may have lost entries, and S1
// has stepped down in the meantime.
func TestADoubtfulVoteCountsOnlyForTheFormerLeader(t *testing.T) {
	for _, test := range []struct {
		name      string
		meanwhile func(*rig)
		candidate raft.NodeID
		wins      bool
	}{
		{"the former leader", func(*rig) {}, 1, true},
		{"after an election that failed", func(r *rig) {
			r.restart(2)
			r.saveAll()
			r.step(1, raft.Campaign(0))
			r.saveAll()
			r.deliver(1, 2)
			r.saveAll()
			r.drop(0, 0)
		}, 1, true},
		{"the leader has restarted", func(r *rig) { r.restart(1) }, 1, false},
		{"the voter may have lost its vote", func(r *rig) { r.m(2).image.Forgot = true }, 1, false},
		{"the voter was in a later term", func(r *rig) { r.m(2).image.Term++ }, 1, false},
		{"a follower with the same log", func(r *rig) { r.crash(1); r.restart(3) }, 3, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			r := led(t, 3, nil)
			r.crash(3)
			r.crash(2)
			if r.timeOut(1, 3); r.m(1).node.Status().Role == raft.Leader {
				t.Fatal("S1 still leads without a quorum")
			}
			r.m(2).image.AddDamage(raft.DamageTornBatch)
			if test.meanwhile(r); r.m(2).node == nil {
				r.restart(2)
			}
			r.timeOut(test.candidate, 5)
			s := r.m(test.candidate).node.Status()
			if (s.Role == raft.Leader) != test.wins || test.wins && s.Commit != s.Last.Index {
				t.Errorf("the candidate is %v and has committed %d of %d", s.Role, s.Commit,
					s.Last.Index)
			}
		})
	}
}

// rolledBack returns a cluster in which S3 is down and S2 has restarted from an older copy of its
// disk.
func rolledBack(t *testing.T, damage raft.Damage) *rig {
	r := led(t, 3, nil)
	older := r.m(2).image
	r.propose(1, "a")
	r.settle()
	r.crash(3)
	older.AddDamage(damage)
	r.newDisk(2, older)
	for range 3 {
		r.wait(1, 40*ms)
		r.settle()
	}
	return r
}

func TestAnOlderCopyWithATornBatchIsNoticed(t *testing.T) {
	r := rolledBack(t, raft.DamageTornBatch)
	before := r.m(1).node.Status().Commit
	r.propose(1, "b")
	r.settle()
	if !r.m(2).image.Forgot || r.m(1).node.Status().Commit != before {
		t.Errorf("S2 has saved Forgot: %v; S1 has committed %d, and %d before", r.m(2).image.Forgot,
			r.m(1).node.Status().Commit, before)
	}
	r.restart(3)
	for range 4 {
		r.wait(1, 40*ms)
		r.settle()
	}
	if s := r.m(2).node.Status(); s.Doubtful || s.Commit <= before {
		t.Errorf("after S3 has returned, S2 is %+v", s)
	}
}

// preVote asks S2 for a pre-vote and returns the reason for a refusal.
func (r *rig) preVote(last raft.Index) raft.Reason {
	r.saveAll()
	reply, _ := body[*raft.RequestVoteReply](r.t, r.receive(3, 2, 1,
		&raft.RequestVote{Pre: true, ForTerm: 2, LastIndex: last, LastTerm: 1}))
	return reply.Why
}

// The append from which a server detects its rollback starts the period in which the server stays
// out of elections. The server also records the end of the leader's log from that append.
func TestAServerListensAfterItLearnsOfItsRollback(t *testing.T) {
	r := with(t, 3, 2, image(1, 0, 1), func(*raft.Config) {})
	r.receive(1, 2, 1, &raft.AppendEntries{PrevIndex: 5, PrevTerm: 1, Last: 5,
		Reminder: &raft.Reminder{Acked: 4}})
	r.now += 599 * ms
	if why := r.preVote(5); why != raft.WhyForgot {
		t.Errorf("within two timeouts it answers %q", why.Name())
	}
	r.now += ms
	r.step(2, raft.Campaign(0))
	if role := r.m(2).node.Status().Role; role != raft.Follower {
		t.Errorf("it is %v with a log that is behind the leader's", role)
	}
	if why := r.preVote(5); why != raft.WhyNone {
		t.Errorf("after two timeouts it answers %q", why.Name())
	}
}

func TestListeningKeepsTheLogOfTheLeaderThatNoticedTheRollback(t *testing.T) {
	r := with(t, 3, 2, image(1, 0, 1), func(*raft.Config) {})
	r.receive(1, 2, 1, &raft.AppendEntries{PrevIndex: 5, PrevTerm: 1, Last: 5,
		Reminder: &raft.Reminder{Acked: 4}})
	r.now += 600 * ms
	if why := r.preVote(3); why != raft.WhyLogBehindIndex {
		t.Errorf("to a log that is behind the leader's it answers %q", why.Name())
	}
}

// S1 is the only voter in the configuration on its disk, so it becomes leader as soon as it
// campaigns.
func TestCaution(t *testing.T) {
	stranger := func(body raft.Body) func(*rig) {
		return func(r *rig) {
			r.receive(4, 1, 1, body)
			r.saveAll()
			r.drop(1, 4)
		}
	}
	for _, test := range []struct {
		name  string
		hears func(*rig)
		leads bool
	}{
		{"nobody", func(*rig) {}, true},
		{"a follower that it does not list", stranger(&raft.ReadIndex{ID: 1}), false},
		{"a response of one that it does not list", stranger(&raft.AppendEntriesReply{}), false},
		{"a removed server with an older log", stranger(&raft.RequestVote{Pre: true, ForTerm: 2,
			LastIndex: 1, LastTerm: 1}), true},
		{"a leader whose whole log it has", stranger(&raft.AppendEntries{PrevIndex: 2, PrevTerm: 1,
			Last: 2}), true},
		{"a leader with a longer log", stranger(&raft.AppendEntries{PrevIndex: 3, PrevTerm: 1,
			Last: 3}), false},
	} {
		t.Run(test.name, func(t *testing.T) {
			im := image(1, 1, 1, 1)
			im.AddDamage(raft.DamageCopied)
			r := with(t, 1, 1, im, func(c *raft.Config) { c.Caution = raft.Second })
			r.step(1, raft.Wake())
			if r.timeOut(1, 3); r.m(1).node.Status().Role != raft.Follower {
				t.Fatal("it campaigned within a second")
			}
			test.hears(r)
			if r.timeOut(1, 3); (r.m(1).node.Status().Role == raft.Leader) != test.leads {
				t.Errorf("it is %v", r.m(1).node.Status().Role)
			}
		})
	}
}

// S2 restarts from an older copy of its disk and receives a delayed append that matches that older
// log. S2 therefore never rejects an append, but must still detect the rollback.
func TestARollbackIsNoticedWithoutARefusal(t *testing.T) {
	r := led(t, 3, nil)
	older := r.m(2).image
	r.propose(1, "a")
	inFlight := r.wire[r.first(1, 2)]
	r.settle()
	r.propose(1, "b")
	r.settle()
	r.newDisk(2, older)
	r.step(2, raft.Receive(0, inFlight))
	r.settle()
	r.m(2).want(t, raft.NoteForgot, raft.WhyNone)
}
