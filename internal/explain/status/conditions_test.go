package status

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// liveCluster is three real servers, of which S1 leads, and what each of them reports.
type liveCluster struct {
	state   trace.State
	reports [4]*observation.Report // by ID; nil for a server of release 0.10
	history assessment.History
	events  uint64
}

func newLiveCluster() *liveCluster {
	c := &liveCluster{state: trace.State{At: 60 * raft.Second}}
	for id := raft.NodeID(1); id <= 3; id++ {
		n := trace.NodeState{ID: id, Boot: 1, Known: true, Alive: true, Members: []raft.NodeID{1, 2, 3},
			Term: 2, SavedTerm: 2, Leader: 1, Commit: 100, SavedLast: raft.Mark{Index: 100, Term: 2},
			Log: trace.Log{Runs: []trace.Run{{From: 1, To: 100, Term: 2}}}}
		c.state.Nodes = append(c.state.Nodes, n)
		c.reports[id] = &observation.Report{Symptoms: true, Ready: true}
		for peer := raft.NodeID(1); peer <= 3; peer++ {
			if peer != id {
				c.reports[id].Links = append(c.reports[id].Links, observation.Link{Peer: peer})
			}
		}
	}
	c.node(1).Role = raft.Leader
	return c
}

func (c *liveCluster) node(id raft.NodeID) *trace.NodeState { return c.state.Node(id) }

func (c *liveCluster) fail(from, to raft.NodeID, why string, seconds raft.Time) {
	link := c.reports[from].Link(to)
	link.Why, link.DownFor = why, seconds*raft.Second
}

func (c *liveCluster) inject(body trace.Body) {
	c.history.Before(c.events, &trace.Event{At: c.state.At - 5*raft.Second, Body: body}, &c.state)
	c.events++
}

func (c *liveCluster) input() assessment.Input {
	state := c.state.Clone()
	for id, report := range c.reports {
		if n := state.Node(raft.NodeID(id)); report != nil {
			n.Facts = append(n.Facts, trace.Fact{Name: observation.FactName, Value: report.Encode()})
		}
	}
	return assessment.Input{State: state, History: &c.history, Ordinal: c.events,
		Header: &trace.Header{Engine: "raftarium", Clock: trace.Running, Epoch: 1}}
}

func (c *liveCluster) assess() *assessment.Assessment {
	return new(assessment.Assessor).Assess(c.input())
}

func (c *liveCluster) isolateS1(why string) {
	c.node(1).Role, c.node(1).Leader = raft.PreCandidate, 0
	c.node(2).Silent, c.node(3).Silent = true, true
	c.fail(1, 2, why, 9)
	c.fail(1, 3, why, 9)
}

func (c *liveCluster) leaveS3Behind() {
	c.node(3).SavedLast.Index = 40
	c.reports[1].Link(3).BehindFor = 8 * raft.Second
}

func (c *liveCluster) deleteLogs(ids ...raft.NodeID) {
	for _, id := range ids {
		c.reports[id].LogDeleted = true
	}
}

const backUpFirst = "Run “raftarium backup FILE” before you stop any server."

const quietHeadline = "S1 leads term 2 | It commits a new entry once 2 of 3 servers have saved it."

func TestTheHeadlineOfALiveCluster(t *testing.T) {
	const ms, second = raft.Millisecond, raft.Second
	stalls := observation.Stalls{Count: 1, Total: 4 * second, Window: 10 * second, For: 8 * second}
	for name, test := range map[string]struct {
		change func(c *liveCluster)
		want   string
	}{
		"quiet": {func(*liveCluster) {}, quietHeadline},
		"in use": {func(c *liveCluster) { c.reports[1].Writes = observation.Writes{PerSecond: 50, Within: 5 * ms} },
			"S1 leads term 2 | S1 commits about 50 writes a second, 99 % within 5 ms of arrival. The cluster can " +
				"survive one more failure."},
		"through a tunnel to an isolated server": {func(c *liveCluster) { c.isolateS1(observation.NoAnswer) },
			"S1 cannot reach S2 and S3 | The connections fail: no answer. S2 and S3 may be " +
				"down, paused or cut off. It is not known here whether the cluster can commit. " +
				"Writes sent to S1 fail."},
		"two servers were killed": {func(c *liveCluster) { c.isolateS1(observation.Refused) },
			"S2 and S3 are not responding | Connections from S1 to S2 and S3 fail: connection refused. Either " +
				"their processes are not running, or a firewall rejects the connections. The cluster cannot " +
				"commit, unless a firewall hides servers that are running."},
		"a silent server that its peers reach is no condition": {func(c *liveCluster) { c.node(3).Silent = true },
			quietHeadline + " The state of S3 is not known here."},
		"one peer has noticed a hang before the other": {func(c *liveCluster) {
			c.node(3).Silent = true
			c.fail(1, 3, observation.NoAnswer, 4)
		}, quietHeadline + " The state of S3 is not known here."},
		"the hub is at one end of a dead link": {func(c *liveCluster) {
			c.node(3).Silent = true
			c.fail(1, 3, observation.NoAnswer, 7)
		}, "S1 cannot reach S3 | The connections fail: no answer. S3 is running, and reachable " +
			"from S2. The leader S1 can still commit writes."},
		"a server that has just resumed is not cut off": {func(c *liveCluster) {
			c.reports[3].Settling, c.reports[3].Stalls = true, stalls
			c.fail(1, 3, observation.NoAnswer, 4)
			c.reports[2].Link(3).RoundTrip = observation.Slow{Took: second, For: 3 * second}
		}, "The process of S3 did not run | S3 was paused or got no CPU time once, for about 4 s of the " +
			"last 10 s. The leader S1 can still commit writes."},
		"an injected pause keeps its wording": {func(c *liveCluster) {
			c.reports[3].Stalls = stalls
			c.inject(trace.Resumed{Node: 3})
		}, quietHeadline},
		"an injected kill keeps its wording": {func(c *liveCluster) {
			c.reports[1].Link(3).Restarts, c.reports[1].Link(3).RestartsWithin = 1, 6*second
			c.inject(trace.Crashed{Node: 3, Why: "killed"})
		}, quietHeadline},
		"a known fault comes before a condition": {func(c *liveCluster) {
			c.node(3).Alive, c.node(3).Down = false, "killed"
			c.fail(1, 3, observation.Refused, 9)
			c.reports[2].Fsync = observation.Slow{Took: 400 * ms, For: 9 * second}
		}, "S1 leads term 2 | S3 is down. 2 of 3 servers remain, and 2 are enough. An fsync on S2 takes " +
			"about 400 ms."},
		"a server has shut down": {func(c *liveCluster) {
			c.node(3).Alive, c.node(3).Down = false, "stopped"
			c.fail(1, 3, observation.Refused, 9)
		}, "S3 has shut down | S3 has shut down, and has not restarted. The leader S1 can still commit writes. " +
			"A single failure could now stop the cluster."},
		"it has come back with another secret": {func(c *liveCluster) {
			c.node(3).Alive, c.node(3).Down = false, "stopped"
			c.fail(1, 3, "it has a different secret", 9)
			c.fail(2, 3, "it has a different secret", 9)
		}, "S1 and S2 cannot reach S3 | The connections fail: it has a different secret. The leader S1 can " +
			"still commit writes. A single failure could now stop the cluster."},
		"its container has stopped": {func(c *liveCluster) {
			c.node(3).Silent = true
			c.fail(1, 3, observation.Unresolved, 9)
			c.fail(2, 3, observation.Unresolved, 9)
		}, "S3 is not responding | Connections from S1 and S2 to S3 fail: host name not found. The leader S1 " +
			"can still commit writes. A single failure could now stop the cluster."},
		"an older server may reach it": {func(c *liveCluster) {
			c.reports[2] = nil
			c.fail(1, 3, observation.NoAnswer, 9)
		}, "S1 cannot reach S3 | The connections fail: no answer. The leader S1 can still commit writes. " +
			"A single failure could now stop the cluster."},
		"the majority is not what is cut off": {func(c *liveCluster) {
			c.isolateS1(observation.NoAnswer)
			c.node(2).Facts = []trace.Fact{{Name: trace.FactAnswers, Value: "yes"}}
			c.node(3).Facts = []trace.Fact{{Name: trace.FactAnswers, Value: "yes"}}
		}, "S1 cannot reach S2 and S3 | The connections fail: no answer. It is not known here whether the " +
			"cluster can commit. Writes sent to S1 fail."},
		"only some fsyncs are slow": {func(c *liveCluster) {
			c.reports[3].Fsync = observation.Slow{Took: 2 * second, For: 4 * second, FastPercent: 90}
		}, "The disk of S3 is slow | Some recent fsyncs on S3 took about 2 s. The leader S1 can still commit " +
			"writes. The cluster can survive one more failure."},
		"a link loses packets": {func(c *liveCluster) {
			c.reports[1].Link(3).RoundTrip = observation.Slow{Took: 250 * ms, For: 9 * second, FastPercent: 40}
		}, "S1 has a slow link to S3 | A round trip from S1 to S3 takes about 250 ms. Some round trips are " +
			"fast, which suggests packet loss or bursts. The leader S1 can still commit writes. " +
			"The cluster can survive one more failure."},
		"a server that keeps restarting cannot be counted on": {func(c *liveCluster) {
			c.reports[1].Link(3).Restarts, c.reports[1].Link(3).RestartsWithin = 4, 9*second
		}, "S3 has restarted repeatedly | S1 has seen S3 restart 4 times in the last 9 s. The leader S1 can " +
			"still commit writes."},
		"nor can one that is behind": {(*liveCluster).leaveS3Behind,
			"S3 is behind the leader | S3 has been missing committed entries for 8 s, according to S1. The leader S1 can " +
				"still commit writes."},
		"the leader needs a server that is behind": {func(c *liveCluster) {
			c.leaveS3Behind()
			c.node(2).Disk.Full = true
		}, "The disk of S2 is full | S2 has no disk space for new entries. S3 has been missing committed " +
			"entries for 8 s, according to S1. It is not known here whether the cluster can commit."},
		"an older server may be stalling": {func(c *liveCluster) {
			c.reports[3] = nil
			c.reports[1].Link(3).RoundTrip = observation.Slow{Took: 300 * ms, For: 9 * second}
		}, "S3 responds slowly to S1 | A round trip from S1 to S3 takes about 300 ms. The leader S1 can " +
			"still commit writes."},
		"all log files were deleted": {func(c *liveCluster) { c.deleteLogs(1, 2, 3) },
			"The log files of S1, S2 and S3 were deleted | S1, S2 and S3 lose their data when they stop. " +
				backUpFirst + " The leader S1 can still commit writes."},
		"deleted log files come before a known fault": {func(c *liveCluster) {
			c.deleteLogs(2, 3)
			c.node(3).Alive, c.node(3).Down = false, "killed"
		}, "The log files of S2 were deleted | S2 loses its data when it stops. " + backUpFirst +
			" S3 is down. The leader S1 can still commit writes."},
		"an older server reports a full disk": {func(c *liveCluster) {
			c.reports, c.node(3).Disk.Full = [4]*observation.Report{}, true
		}, "The disk of S3 is full | S3 has no disk space for new entries. The leader S1 can still commit " +
			"writes. A single failure could now stop the cluster."},
	} {
		t.Run(name, func(t *testing.T) {
			c := newLiveCluster()
			test.change(c)
			headline := Headline(c.assess(), true)
			if got := headline.Title.Title() + " | " + headline.Text(); got != test.want {
				t.Errorf("got  %s\nwant %s", got, test.want)
			}
		})
	}
}

func TestADeletedLogEndsThePromisesOfDurabilityAndTolerance(t *testing.T) {
	c := newLiveCluster()
	write := Subject{Request: &assessment.Request{Op: "put", Key: "a", Value: "1", Own: true,
		Outcome: assessment.Confirmed, Server: 1, Entry: assessment.Entry{Index: 100, Term: 2}}}
	if a := c.assess(); !Durable.Holds(a, write) || Tolerance(a).Kind != Survives {
		t.Fatal("a healthy cluster does not make these promises")
	}

	c.deleteLogs(2)
	if kind := Tolerance(c.assess()).Kind; kind != Following {
		t.Errorf("the tolerance is %s", kind.Name())
	}

	for _, paused := range []bool{false, true} {
		c.node(2).Paused = paused
		a := c.assess()
		if Durable.Holds(a, write) {
			t.Errorf("paused %t: a write is called durable", paused)
		}
		story, _ := Story(a)
		want := "The log files of S2 were deleted. S2 loses its data when it stops. " + backUpFirst
		if got := story.Text(); got != want {
			t.Errorf("paused %t: the story is %q, want %q", paused, got, want)
		}
	}
}

func TestNoBackupIsAdvisedOnceAMajorityHasLostItsData(t *testing.T) {
	c := newLiveCluster()
	c.deleteLogs(1, 2, 3)
	c.node(1).Alive, c.node(1).Down, c.node(1).Role = false, "data lost", raft.Follower
	if story, _ := Story(c.assess()); !strings.Contains(story.Text(), backUpFirst) {
		t.Errorf("two of three servers run, and the story is %q", story.Text())
	}

	c.node(2).Alive, c.node(2).Down = false, "killed"
	if MajorityLostData.Holds(c.assess(), cluster) {
		t.Error("S2 can be restarted, but the majority is said to be lost")
	}

	c.node(2).Down = "data lost"
	a := c.assess()
	if !MajorityLostData.Holds(a, cluster) {
		t.Error("the loss of the majority is not reported")
	}
	if story, _ := Story(a); strings.Contains(story.Text(), backUpFirst) {
		t.Errorf("no leader can be elected, and the story is %q", story.Text())
	}
}

func TestEverySurfaceHasTheConditions(t *testing.T) {
	c := newLiveCluster()
	c.reports[3].Fsync = observation.Slow{Took: 400 * raft.Millisecond, For: 25 * raft.Second}
	a := c.assess()
	incident := IncidentOf(a)
	for name, answer := range map[string]Answer{"Incident": incident.Answer, "leader": Why(a, AskLeader, 0),
		"commit": Why(a, AskCommit, 0), "win": Why(a, AskWin, 2)} {
		if !strings.Contains(answer.Text(), "An fsync on S3 takes about 400 ms.") {
			t.Errorf("%s says %q", name, answer.Text())
		}
	}
	if incident.Trouble || !strings.Contains(incident.Text(), "This began about 25 s ago.") {
		t.Errorf("Incident says %q, and its trouble is %t", incident.Text(), incident.Trouble)
	}
}

func TestAHeadlineWithMeasurementsIsReplacedAndNotShortened(t *testing.T) {
	c := newLiveCluster()
	c.reports[1].Writes = observation.Writes{PerSecond: 50, Within: 5 * raft.Millisecond}
	shown := Headline(c.assess(), true)
	c.reports[1].Writes.PerSecond = 40
	if kept := shown.Again(c.assess()); kept.Title.Kind != nil {
		t.Errorf("%q became %q", shown.Text(), kept.Text())
	}
}

func TestAssessingConditionsDoesNotAllocate(t *testing.T) {
	c := newLiveCluster()
	c.fail(1, 3, observation.NoAnswer, 7)
	c.reports[2].Link(1).RoundTrip = observation.Slow{Took: raft.Second, For: 3 * raft.Second}
	var assessor assessment.Assessor
	in := c.input()
	if n := testing.AllocsPerRun(5, func() { assessor.Assess(in) }); n > 0 {
		t.Errorf("an assessment allocates %v times", n)
	}
}
