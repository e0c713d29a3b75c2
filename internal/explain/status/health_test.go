package status

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func (c *liveCluster) addProblem(id raft.NodeID, kind condition.Kind, why string) {
	c.reports[id].Ready = false
	c.reports[id].Problems = append(c.reports[id].Problems,
		observation.Problem{Kind: kind, Why: why, For: 9 * raft.Second})
}

func (c *liveCluster) block(ids ...raft.NodeID) {
	for _, id := range ids {
		c.reports[id].NoCommit = observation.NoCommit{For: 7 * raft.Second, Commit: 100, AsLeader: id == 1}
	}
}

func TestAPromiseNeedsEvidence(t *testing.T) {
	if kind := Tolerance(newLiveCluster().assess()).Kind; kind != Survives {
		t.Fatalf("a quiet healthy cluster has the tolerance %s", kind.Name())
	}

	for name, change := range map[string]func(c *liveCluster){
		"servers of release 0.10":  func(c *liveCluster) { c.reports = [4]*observation.Report{} },
		"a server of release 0.11": func(c *liveCluster) { c.reports[2].Symptoms, c.reports[2].Ready = false, false },
		"a server is not ready":    func(c *liveCluster) { c.reports[3].Ready = false },
		"a link is not confirmed":  func(c *liveCluster) { c.reports[2].Link(3).Unconfirmed = true },
		"a link is not reported":   func(c *liveCluster) { c.reports[2].Links = c.reports[2].Links[:1] },
		"a server follows nobody":  func(c *liveCluster) { c.node(3).Leader = 0 },
		"a server is silent":       func(c *liveCluster) { c.node(3).Silent = true },
		"a server is behind":       (*liveCluster).leaveS3Behind,
		"nothing is committed":     func(c *liveCluster) { c.block(1) },
	} {
		c := newLiveCluster()
		change(c)
		if tolerance := c.assess().Tolerance(); tolerance.More > 0 {
			t.Errorf("%s: the tolerance is %+v", name, tolerance)
		}
	}
}

func TestOlderServersAreHealthyWithoutAPromise(t *testing.T) {
	c := newLiveCluster()
	c.reports = [4]*observation.Report{}
	a := c.assess()
	tolerance := Tolerance(a)
	if got := tolerance.Wording(nil).Long; got != "3 of 3 servers follow the leader." {
		t.Errorf("the tolerance is %q", got)
	}
	if a.Health() != assessment.Healthy {
		t.Errorf("the health is %v", a.Health())
	}
}

func TestHealthNeedsEvidence(t *testing.T) {
	for name, test := range map[string]struct {
		change func(c *liveCluster)
		want   assessment.Health
	}{
		"quiet": {func(*liveCluster) {}, assessment.Healthy},
		"both followers are silent": {func(c *liveCluster) { c.node(2).Silent, c.node(3).Silent = true, true },
			assessment.HealthUnknown},
		"two servers were killed": {func(c *liveCluster) { c.isolateS1(observation.Refused) }, assessment.Unhealthy},
		"a certificate has expired": {func(c *liveCluster) { c.addProblem(2, condition.NotReady, "it has expired") },
			assessment.Unhealthy},
		"nothing is committed":              {func(c *liveCluster) { c.block(1) }, assessment.Unhealthy},
		"the leader's events do not arrive": {func(c *liveCluster) { c.node(1).Silent = true }, assessment.HealthUnknown},
		"a link is long, as usual": {func(c *liveCluster) {
			link := c.reports[1].Link(3)
			link.RoundTrip, link.Harmless = observation.Slow{Took: 140 * raft.Millisecond}, true
		}, assessment.Healthy},
	} {
		c := newLiveCluster()
		test.change(c)
		if got := c.assess().Health(); got != test.want {
			t.Errorf("%s: the health is %v, want %v", name, got, test.want)
		}
	}
}

func TestOnlyTheLeaderOrAMajorityProvesAnOutage(t *testing.T) {
	for name, test := range map[string]struct {
		change func(c *liveCluster)
		want   bool
	}{
		"the leader":    {func(c *liveCluster) { c.block(1) }, true},
		"two followers": {func(c *liveCluster) { c.block(2, 3) }, true},
		"one follower":  {func(c *liveCluster) { c.block(2) }, false},
		"an old report": {func(c *liveCluster) { c.block(1); c.node(1).Commit++ }, false},
		"a lone leader": {func(c *liveCluster) {
			c.block(1)
			c.node(2).Silent, c.node(3).Silent = true, true
		}, false},
	} {
		c := newLiveCluster()
		test.change(c)
		headline := Headline(c.assess(), true)
		if got := strings.Contains(headline.Text(), "No write has been committed for at least 7 s."); got != test.want {
			t.Errorf("%s: the headline is %q", name, headline.Text())
		}
	}
}

func TestAServerThatIsNotReadyGivesItsOwnReason(t *testing.T) {
	c := newLiveCluster()
	for id := raft.NodeID(1); id <= 3; id++ {
		c.addProblem(id, condition.NotReady, "its certificate has expired")
	}
	headline := Headline(c.assess(), true)
	if want := "S1, S2 and S3 reported: its certificate has expired."; !strings.HasPrefix(headline.Text(), want) {
		t.Errorf("the headline is %q, want %q", headline.Text(), want)
	}
}

func TestAVotersDiskOutranksADeadLearner(t *testing.T) {
	c := newLiveCluster()
	config := raft.Configuration{Voters: []raft.NodeID{1, 2}, Learners: []raft.NodeID{3}}
	for i := range c.state.Nodes {
		c.state.Nodes[i].Config = config.Pack()
	}
	c.node(3).Silent = true
	c.fail(1, 3, observation.Refused, 9)
	c.fail(2, 3, observation.Refused, 9)
	if headline := Headline(c.assess(), true); !strings.Contains(headline.Text(), "S3 is a learner") {
		t.Errorf("the headline is %q", headline.Text())
	}

	c.reports[2].StuckFor = 8 * raft.Second
	if headline := Headline(c.assess(), true); headline.Title.Title() != "The disk of S2 is stuck" {
		t.Errorf("the title is %q", headline.Title.Title())
	}
}

func TestEverySurfaceSaysSinceWhenNothingIsKnown(t *testing.T) {
	const lost, restored = 50 * raft.Second, 70 * raft.Second
	c := newLiveCluster()
	in := c.input()
	c.history.WatchGaps(in.Header)
	event := func(at raft.Time) {
		ev := &trace.Event{At: at, Body: trace.KeyFrame{State: in.State}}
		c.history.Before(c.events, ev, in.State)
		c.history.After(c.events, ev, in.State)
		c.events++
	}
	check := func(when string) {
		a := new(assessment.Assessor).Assess(in)
		a.MeasureOutages(in.State, &assessment.Record{})
		incident, headline := IncidentOf(a), Headline(a, true)
		for _, s := range []Statement{Service(a), headline.Facts[0], incident.Facts[0]} {
			if s.Kind != BlindSince || s.At != lost {
				t.Errorf("%s, a surface has %s at %d µs", when, s.Kind.Name(), s.At)
			}
		}
		if incident.Health != assessment.HealthUnknown || incident.Summary.Kind != nil {
			t.Errorf("%s, the incident view has %+v", when, incident)
		}
	}

	event(lost)
	in.Now, in.Ordinal, in.Disconnected = 60*raft.Second, c.events, true
	check("without a connection")

	event(restored)
	in.Disconnected = false
	check("after rewinding into the gap")

	in.Ordinal, in.Now = c.events, restored
	a := new(assessment.Assessor).Assess(in)
	a.MeasureOutages(in.State, &assessment.Record{})
	if summary := IncidentOf(a).Summary; summary.Kind != NoOutage || summary.At != restored {
		t.Errorf("after the gap, the summary is %s since %d µs", summary.Kind.Name(), summary.At)
	}
}

func TestTheIncidentViewSaysThatWritesSurviveAKnownFault(t *testing.T) {
	c := newLiveCluster()
	c.node(3).Alive, c.node(3).Down = false, "killed"
	v := IncidentOf(c.assess())
	if v.Title.Kind != Available || v.Health != assessment.Unhealthy || !strings.HasPrefix(v.Text(), "S3 is down.") {
		t.Errorf("the view is %v, and says %s: %s", v.Health, v.Title.Title(), v.Text())
	}
}
