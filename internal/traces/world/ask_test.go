package world_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

var questions = []string{worldtest.AskLeader, worldtest.AskCommit, worldtest.AskRead, worldtest.AskWin}

// asked is a moment of a run, what is asked of it, and the answer: the title, and each fact in a
// line with its section.
type asked struct {
	name     string
	servers  int
	tell     func(*live)
	question string
	about    uint64
	want     string
}

func (a *asked) check(t *testing.T) {
	t.Helper()
	l := steady(t, a.servers)
	a.tell(l)
	if diff := cmp.Diff(a.want, answer(&l.s, a.question, a.about)); diff != "" {
		t.Errorf("%s:\n%s\n%s", a.name, diff, worldtest.Describe(&l.s, nil))
	}
}

func answer(s *trace.State, question string, about uint64) string {
	title, facts := worldtest.Explain(s, question, about)
	for _, f := range facts {
		title += "\n" + f.Text
		if f.Section != "" {
			title += " (" + f.Section + ")"
		}
	}
	return title
}

func TestWhyNobodyLeads(t *testing.T) {
	for _, a := range []asked{
		{"most are away", 5, func(l *live) {
			l.each(trace.CommandKill, l.leader, l.rest[0])
			l.each(trace.CommandPause, l.rest[1])
		}, worldtest.AskLeader, 0,
			"No server can become leader\n2 of 5 servers can vote, and 3 are needed. (5.2)\nS1 " +
				"and S2 are down.\nS3 is paused.\nWrites work again when 3 of 5 servers are " +
				"running and can reach each other. (5.2)"},
		{"the leader is gone", 5, func(l *live) { l.each(trace.CommandKill, l.leader) },
			worldtest.AskLeader, 0, "S1, the leader of term 1, is down\nA server needs 3 of 5 " +
				"votes to become leader. (5.2)"},
		{"the cut leaves nobody", 5, func(l *live) {
			l.parts([]raft.NodeID{l.leader, l.rest[0]}, l.rest[1:3], l.rest[3:])
			l.run(3000)
		}, worldtest.AskLeader, 0, "No server can become leader\nNo server gets replies from a " +
			"majority. (5.2)\nS5 is cut off from S1, S2, S3 and S4.\nS3 and S4 are cut off from " +
			"S1 and S2.\nWrites work again when 3 of 5 servers are running and can reach each other. (5.2)"},
		{"the first to stand lacks an entry", 3, func(l *live) {
			l.parts([]raft.NodeID{l.leader, l.rest[0]}, l.rest[1:])
			l.write(l.leader)
			l.run(200)
			l.heal()
			l.each(trace.CommandKill, l.leader)
		}, worldtest.AskLeader, 0, "S1, the leader of term 1, is down\nA server needs 2 of 3 votes " +
			"to become leader. (5.2)\nS2 has a newer log than S3. (5.4.1)"},
		{"two have lost what they promised", 3, func(l *live) {
			l.write(l.leader)
			l.run(100)
			for _, id := range l.rest {
				l.do(trace.Command{Kind: trace.CommandDisk, Node: id,
					Disk: trace.Disk{Damage: trace.DamageTail}})
			}
			l.each(trace.CommandKill, 1, 2, 3)
			l.each(trace.CommandRestart, l.rest...)
		}, worldtest.AskLeader, 0, "No server can become leader\nSome votes are in doubt, because " +
			"data may have been lost: they count only if all members vote for the same candidate.\nS1 is " +
			"down."},
		{"somebody leads", 3, func(*live) {}, worldtest.AskLeader, 0,
			"S1 leads term 1\nIt won with the votes of S1 and S3 (2 of 3). (5.2)\nIt commits a " +
				"new entry once 2 of 3 servers have saved it. (5.3)"},
		{"whoever leads is not heard of", 3, func(l *live) { l.s.Node(l.leader).Silent = true },
			worldtest.AskLeader, 0, "No leader is known here\nA server needs 2 of 3 votes to " +
				"become leader. (5.2)\nThe state of S1 is not known here."},
		{"little is known", 3, func(l *live) {
			l.s.Node(l.leader).Silent, l.s.Node(l.rest[0]).Known = true, false
		}, worldtest.AskLeader, 0, "No leader is known here\nA server needs 2 of 3 votes to become " +
			"leader. (5.2)\nThe state of S1 and S2 is not known here."},
	} {
		a.check(t)
	}
}

func TestWhyAWriteIsNotCommitted(t *testing.T) {
	for _, a := range []asked{
		{"it is on its way to the leader", 3, func(l *live) { l.write(l.leader) },
			worldtest.AskCommit, 0, "x = 9 is waiting\nThe request is on its way to S1.\nS1 leads term 1."},
		{"it is on its way to the others", 3, func(l *live) { l.write(l.leader); l.run(10) },
			worldtest.AskCommit, 0, "x = 9 is waiting\nIt is entry 2 in the log of S1, the leader " +
				"of term 1.\nAs far as S1 knows, entry 2 is saved on 1 of 3 servers, and 2 are " +
				"needed. (5.3)\nEntry 2 has not reached S2 and S3."},
		{"the others are away", 5, func(l *live) {
			l.each(trace.CommandKill, l.rest[1])
			l.parts([]raft.NodeID{l.leader, l.rest[0], l.rest[1]}, l.rest[2:])
			l.write(l.leader)
			l.run(50)
		}, worldtest.AskCommit, 0,
			"x = 9 is waiting\nIt is entry 2 in the log of S1, the leader of term 1.\nS1 is in " +
				"contact with 2 of 5 servers, counting itself, and 3 are needed. (5.3)\nS3 is " +
				"down.\nS4 and S5 are cut off from S1 and S2.\nNo server gets replies from a " +
				"majority. (5.2)"},
		{"it was taken by one who leads no more", 5, func(l *live) {
			l.parts([]raft.NodeID{l.leader, l.rest[0]}, l.rest[1:])
			l.write(l.leader)
			l.until("another leads", func(s *trace.State) bool {
				for i := range s.Nodes {
					if s.Nodes[i].Role == raft.Leader && s.Nodes[i].ID != l.leader {
						return true
					}
				}
				return false
			})
		}, worldtest.AskCommit, 0,
			"x = 9 is waiting\nIt is entry 2 in the log of S1, the leader of term 1.\nS1 is in " +
				"contact with 2 of 5 servers, counting itself, and 3 are needed. (5.3)\nS3, S4 " +
				"and S5 are cut off from S1.\nS1 still believes that it leads term 1. (5.1)"},
		{"all disks are stuck", 3, func(l *live) {
			for id := range raft.NodeID(3) {
				l.do(trace.Command{Kind: trace.CommandDisk, Node: id + 1,
					Disk: trace.Disk{Stuck: true}})
			}
			l.write(l.leader)
			l.run(50)
		}, worldtest.AskCommit, 0,
			"x = 9 is waiting\nS1 has a stuck disk.\nS2 has a stuck disk.\nS3 has a stuck disk.\nIt " +
				"is entry 2 in the log of S1, the leader of term 1.\nAs far as S1 knows, entry 2 is " +
				"saved on 0 of 3 servers, and 2 are needed. (5.3)"},
		{"nobody leads", 3, func(l *live) {
			l.each(trace.CommandKill, l.leader, l.rest[0])
			l.write(l.rest[1])
			l.run(50)
		}, worldtest.AskCommit, 0, "S3 refused x = 9\n1 of 3 servers can vote, and 2 are needed. " +
			"(5.2)\nS1 and S2 are down.\nS3 refused the last attempt: this server is not the " +
			"leader. (8)"},
		{"the leader hands over", 3, func(l *live) {
			l.parts([]raft.NodeID{l.leader, l.rest[1]}, l.rest[:1])
			l.write(l.leader)
			l.run(60)
			l.heal()
			l.do(trace.Command{Kind: trace.CommandTransfer, Node: l.rest[0]})
			l.until("it hands over", func(s *trace.State) bool {
				return s.Node(l.leader).HandsTo != 0
			})
			l.write(l.leader)
			l.run(10)
		}, worldtest.AskCommit, 0, "S1 refused x = 9\nS1 refused the last attempt: leadership is " +
			"being handed over. (8)"},
	} {
		a.check(t)
	}
}

func TestWhyAnEntryIsNotCommitted(t *testing.T) {
	for _, a := range []asked{
		{"it is", 3, func(*live) {}, worldtest.AskCommit, 1,
			"Entry 1 is committed\nS1, the leader of term 1, knows that all " +
				"entries up to 1 are committed. (5.3)"},
		{"all are", 3, func(*live) {}, worldtest.AskCommit, 0,
			"No entry is waiting to be committed\nS1, the leader of term 1, knows " +
				"that all entries up to 1 are committed. (5.3)"},
		{"there is none", 3, func(*live) {}, worldtest.AskCommit, 9,
			"The leader has no entry 9\nThe log of S1, the leader of term 1, ends at 1. (5.3)"},
		{"it is from an earlier term", 3, func(l *live) {
			l.parts([]raft.NodeID{l.leader}, l.rest)
			l.write(l.leader)
			l.run(20)
			l.each(trace.CommandKill, 1, 2, 3)
			l.heal()
			l.each(trace.CommandRestart, l.leader, l.rest[0])
			l.until("it leads again", func(s *trace.State) bool {
				return s.Node(l.leader).Role == raft.Leader
			})
			l.run(2)
		}, worldtest.AskCommit, 2,
			"S1 does not know whether entry 2 is committed\nEntry 2 is from term 1. S1 can " +
				"commit it only together with an entry from term 2. (5.4.2)\nAs far as S1 knows, " +
				"entry 3 is saved on 1 of 3 servers, and 2 are needed. (5.3)\nEntry 3 has not " +
				"reached S2."},
		{"a learner does not count", 3, func(l *live) {
			l.change(raft.Change{Learn: nodes(4)})
			l.run(500)
			l.each(trace.CommandPause, l.rest...)
			l.write(l.leader)
			l.run(60)
		}, worldtest.AskCommit, 3, "Entry 3 is not committed\nAs far as S1 knows, entry 3 is saved " +
			"on 1 of 3 voters, and 2 are needed. (5.3)\nS2 and S3 are paused."},
		{"both halves must have it", 3, func(l *live) {
			l.change(raft.Change{Vote: nodes(4, 5), Remove: l.rest, Joint: true})
			l.until("it is joint", func(s *trace.State) bool {
				c := s.Node(l.leader).Configuration()
				return c.Joint()
			})
			l.each(trace.CommandPause, 4, 5)
			l.run(60)
		}, worldtest.AskCommit, 0,
			"Entry 3 is not committed\nAs far as S1 knows, entry 3 is saved on 3 of 3 old and " +
				"1 of 3 new voters, and majorities of both are needed. (5.3)\nS4 and S5 are " +
				"paused."},
	} {
		a.check(t)
	}
}

func TestWhyAReadWaits(t *testing.T) {
	for _, a := range []asked{
		{"none does", 3, func(*live) {}, worldtest.AskRead, 0, "No read is waiting at a server"},
		{"the leader asks whether it still leads", 3, func(l *live) { l.read(l.leader); l.run(11) },
			worldtest.AskRead, 0, "The read of x is waiting\nFirst, 2 of 3 servers must confirm " +
				"that S1 still leads. (thesis 6.4)"},
		{"a follower asks the leader", 3, func(l *live) { l.read(l.rest[0]); l.run(11) },
			worldtest.AskRead, 0, "The read of x is waiting\nFirst, S2 must learn from the leader " +
				"S1 how far the log is committed, and apply it that far. (thesis 6.4)"},
		{"a follower cannot ask it", 3, func(l *live) {
			l.parts([]raft.NodeID{l.leader, l.rest[0]}, l.rest[1:])
			l.read(l.rest[1])
			l.run(30)
		}, worldtest.AskRead, 0, "The read of x is waiting\nFirst, S3 must learn from the leader " +
			"S1 how far the log is committed, and apply it that far. (thesis 6.4)\nS3 is cut " +
			"off from S1."},
		{"the leader is alone", 3, func(l *live) {
			l.parts([]raft.NodeID{l.leader}, l.rest)
			l.read(l.leader)
			l.run(30)
		}, worldtest.AskRead, 0, "The read of x is waiting\nFirst, 2 of 3 servers must confirm " +
			"that S1 still leads. (thesis 6.4)\nS1 is in contact with 1 of 3 servers, " +
			"counting itself, and 2 are needed. (5.3)\nS2 and S3 are cut off from S1."},
		{"the leader is new", 3, func(l *live) {
			l.each(trace.CommandKill, l.leader)
			l.until("another leads", func(s *trace.State) bool {
				return s.Node(2).Role == raft.Leader || s.Node(3).Role == raft.Leader
			})
			l.read(0)
			l.run(9)
		}, worldtest.AskRead, 0, "The read of x is waiting\nS2 has not committed an entry in term " +
			"2 yet, so it cannot know which entries are committed. (thesis 6.4)"},
		{"nobody leads", 3, func(l *live) {
			l.each(trace.CommandKill, l.leader, l.rest[0])
			l.read(l.rest[1])
			l.run(300)
		}, worldtest.AskRead, 0, "The read of x is waiting\n1 of 3 servers can vote, and 2 are " +
			"needed. (5.2)\nS1 and S2 are down.\nThe request is on its way to S3."},
	} {
		a.check(t)
	}
}

func TestWhyAServerCannotWin(t *testing.T) {
	for _, a := range []asked{
		{"it leads", 3, func(*live) {}, worldtest.AskWin, 1, "S1 is the leader of term 1"},
		{"it can", 3, func(*live) {}, worldtest.AskWin, 2,
			"S2 can win if no voter hears from a leader\nIt reaches a majority whose logs are not " +
				"newer than its own. (5.4.1, thesis 9.6)\nWith pre-vote or leases, a voter that " +
				"hears from a leader refuses other candidates. (5.4.1, thesis 9.6)\nS3 still hears " +
				"from the leader S1. (5.2)\nIt starts an election only if it does not hear from " +
				"the leader S1 before its timeout expires. (5.2)"},
		{"there is no such server", 3, func(*live) {}, worldtest.AskWin, 9, ""},
		{"it is down", 3, func(l *live) { l.each(trace.CommandKill, 2) }, worldtest.AskWin, 2,
			"S2 cannot win an election\nS2 is down."},
		{"it is alone", 3, func(l *live) { l.parts(nodes(2), nodes(1, 3)) }, worldtest.AskWin, 2,
			"S2 cannot win an election\nS2 is in contact with 1 of 3 servers, counting itself, " +
				"and 2 are needed. (5.3)"},
		{"it only learns", 3, func(l *live) {
			l.change(raft.Change{Learn: nodes(4)})
			l.run(500)
		}, worldtest.AskWin, 4, "S4 cannot win an election\n" +
			"S4 has no vote. (thesis 4.2.1)"},
		{"the others are not heard of", 3, func(l *live) {
			l.s.Node(1).Silent, l.s.Node(3).Known = true, false
		}, worldtest.AskWin, 2, "Whether S2 would win is not known here\nThe state of S1 and S3 is " +
			"not known here."},
	} {
		a.check(t)
	}
}
