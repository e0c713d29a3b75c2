package world_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// member returns a visible server of a cluster of three, in term 2.
func member(role raft.Role, leader raft.NodeID) trace.NodeState {
	return trace.NodeState{Known: true, Alive: true, Role: role, Leader: leader, Term: 2, Commit: 8,
		Log: trace.Log{Base: raft.Mark{Index: 8, Term: 2}}, Members: []raft.NodeID{1, 2, 3}}
}

// hiddenMember marks a server as unreachable for the observer. Its state is stale unless the leader
// is in contact with it.
func hiddenMember(n trace.NodeState, report string) trace.NodeState {
	n.Facts = []trace.Fact{{Name: trace.FactNotVisible, Value: "the connection fails"},
		{Name: trace.FactRemedy, Value: "add --member m=URL to the command"}}
	if report != "" {
		n.Facts = append(n.Facts, trace.Fact{Name: trace.FactReported, Value: report})
	}
	n.Silent = n.Known && (report == "" || report == trace.ReportedInactive)
	return n
}

func clusterOf(members ...trace.NodeState) *trace.State {
	for i := range members {
		members[i].ID = raft.NodeID(i + 1)
	}
	return &trace.State{Nodes: members}
}

type visibilityCase struct {
	name            string
	state           *trace.State
	title, text     string
	trouble, outage bool
}

func visibilityCases() []visibilityCase {
	leader, follower, lost := member(raft.Leader, 2), member(raft.Follower, 2),
		member(raft.Follower, 0)
	never := hiddenMember(trace.NodeState{}, "")
	active, inactive := hiddenMember(follower, trace.ReportedActive),
		hiddenMember(follower, trace.ReportedInactive)
	newer, alarmed, probing, suffrage := member(raft.Follower, 3), follower, leader, leader
	newer.Term = 3
	alarmed.Facts = []trace.Fact{{Name: "Alarm", Value: "no space", Bad: true}}
	probing.Progress = []trace.Progress{{Peer: 3, State: raft.Probe, Match: 5}}
	suffrage.Facts = []trace.Fact{{Name: trace.FactSuffrage, Value: "unknown"}}
	const leads, unknown = "S2 leads term 2", "No leader is known here"
	return []visibilityCase{
		{"through a follower", clusterOf(follower, never, never), leads,
			"According to S1, S2 leads term 2. Not visible from here: S2 and S3 (the connection " +
				"fails). To see S2, add --member m=URL to the command.", false, false},
		{"through a leader without progress", clusterOf(never, leader, never), leads,
			"Not visible from here: S1 and S3", false, false},
		{"through a leader with progress", clusterOf(active, leader, active), leads,
			"Not visible from here: S1 and S3", false, false},
		{"an inactive follower", clusterOf(active, leader, inactive), leads,
			"The leader reports no response from S3.", true, false},
		{"two inactive followers", clusterOf(inactive, leader, inactive),
			leads + " but cannot commit", "no response from S1 and S3.", true, true},
		{"a lagging follower", clusterOf(active, leader, hiddenMember(follower,
			trace.ReportedBehind)), leads, "The leader reports S3 as behind.", true, false},
		{"a lagging follower of an adapter", clusterOf(never, probing, never), leads,
			"The leader reports S3 as behind.", true, false},
		{"a follower without a leader", clusterOf(lost, never, never), unknown,
			"S1 reports that it has no leader. Not visible", true, false},
		{"a candidate", clusterOf(member(raft.Candidate, 0), never, never), unknown,
			"S1 reports that it has no leader.", true, false},
		{"a majority without a leader", clusterOf(lost, hiddenMember(leader, ""), lost),
			"There is no leader", "S1 and S3 report that they have no leader.", true, true},
		{"one follower without a leader", clusterOf(lost, leader, never), leads,
			"S1 reports that it has no leader.", true, false},
		{"a leader that has stepped down", clusterOf(follower, lost, never), unknown,
			"S2 reports that it has no leader.", true, false},
		{"a newer leader", clusterOf(newer, leader, never), "S3 leads term 3",
			"According to S1, S3 leads term 3.", false, false},
		{"an alarm", clusterOf(alarmed, never, never), leads + " but cannot commit",
			"Alarm: no space.", true, true},
		{"nobody answers", clusterOf(never, never, never), "No server is visible from here",
			"Nothing is known about the state of the cluster.", false, false},
		{"nobody answers any more", clusterOf(never, hiddenMember(leader, ""), hiddenMember(lost,
			"")), "No server is visible from here", "", false, false},
		{"unknown voters", clusterOf(lost, suffrage, lost), leads,
			"S1 and S3 report that they have no leader.", true, false},
	}
}

var falseAlarm = regexp.MustCompile(
	`can become leader|cannot|reaches|down|silent|cut off|are needed|Nothing can be`)

func TestVerdictsComeOnlyFromWhatMembersReport(t *testing.T) {
	for _, c := range visibilityCases() {
		t.Run(c.name, func(t *testing.T) {
			title, text, _ := worldtest.Why(c.state)
			if title != c.title || !strings.Contains(text, c.text) {
				t.Errorf("got %q: %q\nwant %q with %q", title, text, c.title, c.text)
			}
			if got := worldtest.Summarize(c.state); got.Title != title ||
				!strings.HasPrefix(got.Text, text) || got.Trouble != c.trouble {
				t.Errorf("the summary is %+v, want trouble %v", got, c.trouble)
			}
			leader, _ := worldtest.ReportedLeader(c.state)
			if worldtest.Outage(c.state) != c.outage || worldtest.TakesWrites(c.state) != (leader != 0 && !c.outage) {
				t.Errorf("outage %v, takes writes %v", worldtest.Outage(c.state), worldtest.TakesWrites(c.state))
			}
			if c.outage {
				return
			}
			all := []string{title, text, worldtest.Bears(c.state).Text, worldtest.Describe(c.state, nil)}
			for _, question := range []string{worldtest.AskLeader, worldtest.AskCommit, worldtest.AskRead, worldtest.AskWin} {
				for about := range uint64(4) {
					title, facts := worldtest.Explain(c.state, question, about)
					all = append(all, title)
					for _, f := range facts {
						all = append(all, f.Text)
					}
				}
			}
			for k, text := range all {
				if falseAlarm.MatchString(text) && (k != 2 || worldtest.Bears(c.state).Unknown) {
					t.Errorf("false alarm: %q", text)
				}
			}
		})
	}
}

func TestFaultToleranceIsCountedOnlyFromReports(t *testing.T) {
	leader, follower := member(raft.Leader, 2), member(raft.Follower, 2)
	for report, want := range map[string]worldtest.Tolerance{"": {Unknown: true},
		trace.ReportedBehind: {Unknown: true}, trace.ReportedActive: {More: 1},
		trace.ReportedInactive: {More: 0}} {
		got := worldtest.Bears(clusterOf(follower, leader, hiddenMember(follower, report)))
		if got.Unknown != want.Unknown || got.More != want.More {
			t.Errorf("with the report %q: %+v, want %+v", report, got, want)
		}
	}
}

func TestARemovedServerDoesNotCountAsNotVisible(t *testing.T) {
	follower := member(raft.Follower, 2)
	s := clusterOf(follower, member(raft.Leader, 2), follower, hiddenMember(trace.NodeState{}, ""))
	if title, _, _ := worldtest.Why(s); title != "S2 leads term 2" {
		t.Errorf("the title is %q", title)
	}
}

func TestLosingSightOfAServerIsNoFault(t *testing.T) {
	s := clusterOf(hiddenMember(member(raft.Follower, 2), ""))
	ev := trace.Event{Body: trace.Silent{Node: 1}}
	text, _ := eventtext.Sentence(&ev, s, eventtext.Voice{})
	if icon := eventtext.IconIn(&ev, s); icon != "follower" ||
		text != "is not visible from here: the connection fails" {
		t.Errorf("the event has the icon %q and the text %q", icon, text)
	}
}
