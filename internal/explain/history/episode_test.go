package history

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const heartbeat = 200 * raft.Millisecond

// cluster feeds the rings and witnesses of three servers. Its time is in milliseconds.
type cluster struct {
	now       raft.Time
	n         uint64
	state     trace.State
	rings     [4]Ring
	witnesses [4]Witness
	commit    raft.Index
}

// newCluster returns a cluster in which S1 has led term 1 until the time 100,000.
func newCluster() *cluster {
	c := &cluster{now: 1000}
	for id := raft.NodeID(1); id <= 3; id++ {
		c.start(id, false)
	}
	c.elect(1, 1, 2, 3)
	c.now = 100_000
	c.write(1, 1, 2, 3)
	return c
}

func (c *cluster) time() raft.Time { return c.now * raft.Millisecond }

func (c *cluster) nextID(id raft.NodeID) trace.EventID {
	c.n++
	boot := uint32(1)
	if n := c.state.Node(id); n != nil {
		boot = n.Boot
	}
	return trace.EventID{Node: id, Boot: boot, N: c.n}
}

func (c *cluster) record(id trace.EventID, body trace.Body) {
	ev := trace.Event{ID: id, At: c.time(), Body: body}
	c.rings[id.Node].Observe(&ev, ev.At, &c.state)
	world.Apply(&c.state, nil, &ev)
	if d, ok := body.(trace.Decided); ok {
		c.witnesses[id.Node].Observe(&ev, &d.Note, c.state.Node(id.Node))
	}
}

func (c *cluster) start(id raft.NodeID, restart bool) {
	event, body := c.nextID(id), trace.Started{Restart: restart, Members: []raft.NodeID{1, 2, 3}}
	if restart {
		n := c.state.Node(id)
		event.Boot, body.Term, body.Runs = event.Boot+1, n.Term, n.Log.Runs
	}
	c.witnesses[id] = Witness{Ring: &c.rings[id]}
	c.record(event, body)
}

func (c *cluster) note(id raft.NodeID, n raft.Note) {
	c.record(c.nextID(id), trace.Decided{Note: n})
}

// elect makes a server win a term and commit an entry with its followers.
func (c *cluster) elect(term raft.Term, leader raft.NodeID, followers ...raft.NodeID) {
	c.note(leader, raft.Note{Kind: raft.NoteTermAdvanced, Term: term})
	c.note(leader, raft.Note{Kind: raft.NoteBecameLeader, Term: term, Count: 2})
	for _, id := range followers {
		c.note(id, raft.Note{Kind: raft.NoteTermAdvanced, Term: term})
		c.note(id, raft.Note{Kind: raft.NoteBecameFollower, Term: term, Peer: leader})
	}
	c.write(term, append(followers, leader)...)
}

func (c *cluster) append(term raft.Term, id raft.NodeID) {
	from := c.state.Node(id).Log.Last().Index + 1
	c.note(id, raft.Note{Kind: raft.NoteAppended, From: from, To: max(from, c.commit), LogTerm: term})
}

// write commits an entry on the given servers.
func (c *cluster) write(term raft.Term, ids ...raft.NodeID) {
	c.commit += 2
	for _, id := range ids {
		c.append(term, id)
		c.note(id, raft.Note{Kind: raft.NoteCommitAdvanced, Index: c.commit, LogTerm: term})
	}
}

func (c *cluster) hear(ids ...raft.NodeID) {
	for _, id := range ids {
		c.note(id, raft.Note{Kind: raft.NoteDeadlineSet, Why: raft.WhyHeardLeader})
	}
}

func (c *cluster) report(id raft.NodeID, findings ...observation.Finding) {
	c.witnesses[id].Report(c.time(), c.nextID(id), findings, false)
}

// suffer makes a server report a finding that began length ago, and then that it is over.
func (c *cluster) suffer(id raft.NodeID, length raft.Time, f observation.Finding) {
	f.Age, f.Length = length*raft.Millisecond, length*raft.Millisecond
	c.report(id, f)
	c.report(id)
}

// rows returns the sentences of the episodes after the first election, from some servers' rings.
func (c *cluster) rows(ids ...raft.NodeID) (rows []string) {
	merged := Ring{Capacity: ClusterCapacity}
	for _, id := range ids {
		merged.Merge(all(&c.rings[id]), 0)
	}
	for _, p := range Episodes(all(&merged), Viewpoint{Now: c.time(), State: &c.state, Heartbeat: heartbeat}) {
		if p.At > 10*raft.Second {
			rows = append(rows, strings.TrimSpace(p.Title+" "+p.Text))
		}
	}
	return rows
}

func (c *cluster) expect(t *testing.T, want ...string) {
	t.Helper()
	if got := c.rows(1, 2, 3); !slices.Equal(got, want) {
		t.Errorf("the rows are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func down(peer raft.NodeID, why string) observation.Finding {
	return observation.Finding{Kind: condition.LinkDown, Peer: peer, Why: why}
}

func TestAChangeOfLeaderIsUpdatedWhenThePausedLeaderResumes(t *testing.T) {
	c := newCluster()
	c.now += 1300
	c.elect(2, 2, 3)
	c.expect(t, "S2 took over from S1 in term 2. The cause is not known. "+
		"There was no working leader for about 1.3 s.")
	c.now += 5700
	c.suffer(2, 7000, down(1, observation.NoAnswer))
	c.suffer(1, 7000, observation.Finding{Kind: condition.DidNotRun, Took: 7 * raft.Second, Count: 1})
	c.suffer(2, 5000, observation.Finding{Kind: condition.Behind, Peer: 1})
	c.expect(t, "S2 took over from S1 in term 2. The process of S1 did not run for about 7 s. "+
		"There was no working leader for about 1.3 s.")
}

func TestTheLengthOfAFailoverIsRightOrABound(t *testing.T) {
	for want, outage := range map[string]func(c *cluster){
		"about 2.8 s": func(c *cluster) { // the leader sends heartbeats, but cannot commit
			c.append(1, 2)
			c.append(1, 3)
			c.now += 1500
			c.hear(2, 3)
			c.now += 1300
		},
		"at least 1.1 s": func(c *cluster) { // the cluster is idle
			c.now += 60_000
			c.hear(2, 3)
			c.now += 1300
		},
		"at least 1.2 s": func(c *cluster) { // the winner has long been cut off from an idle leader
			c.now += 60_000
			c.hear(3)
			c.now += 1400
		},
		"at most 1.5 s": func(c *cluster) { // only the winner knows of the old leader
			c.start(3, true)
			c.now += 1300
		},
	} {
		c := newCluster()
		outage(c)
		c.elect(2, 2, 3)
		if rows := c.rows(2, 3); !strings.HasSuffix(rows[len(rows)-1], "no working leader for "+want+".") {
			t.Errorf("the rows are %q, want a length of %s", rows, want)
		}
	}
}

func TestAFailoverHasNoLengthIfEveryServerHasRestarted(t *testing.T) {
	c := newCluster()
	c.now += 5000
	c.start(1, true)
	c.start(2, true)
	c.now += 1000
	c.elect(2, 2, 1)
	c.expect(t, "S1 restarted.", "S2 restarted.", "S2 took over from S1 in term 2. S1 restarted.")
}

func TestFollowersShowTheElectionOfAServerThatIsDown(t *testing.T) {
	c := newCluster()
	c.now += 20
	c.note(1, raft.Note{Kind: raft.NoteTransferBegun, Peer: 2, Why: raft.WhyAsked})
	c.elect(2, 2, 1, 3)
	want := "S2 took over from S1 in term 2. S1 handed over leadership on request. " +
		"There was no working leader for at most 220 ms."
	if rows := c.rows(1, 3); !slices.Equal(rows, []string{want}) {
		t.Errorf("the rows are %q", rows)
	}
}

func TestATransferDoesNotExplainAnElectionAfterARestart(t *testing.T) {
	c := newCluster()
	c.now += 20
	c.note(1, raft.Note{Kind: raft.NoteTransferBegun, Peer: 2, Why: raft.WhyStopping})
	c.note(2, raft.Note{Kind: raft.NoteBecameCandidate, Term: 2, Why: raft.WhyTransfer})
	c.now += 1000
	for id := raft.NodeID(1); id <= 3; id++ {
		c.start(id, true)
	}
	c.now += 300
	c.elect(3, 2, 1, 3)
	rows := strings.Join(c.rows(1, 2, 3), "\n")
	if !strings.Contains(rows, "S2 took over from S1 in term 3. S1 restarted.") {
		t.Errorf("the rows are:\n%s", rows)
	}
}

func TestRestartsMerge(t *testing.T) {
	c := newCluster()
	c.now += 20_000
	c.suffer(1, 20_000, down(3, observation.Refused))
	for range 4 {
		c.start(3, true)
		c.now += 10_000
	}
	c.note(3, raft.Note{Kind: raft.NoteSnapshotInstalled, Peer: 1, Index: 90, Size: 11_000_000})
	c.expect(t, "S3 restarted 4 times in about 50 s. S1 reported: connection refused.",
		"S3 installed a snapshot of 11.0 MB.")
}

func TestTheReportsOfBothEndsOfLinksMakeOneEpisode(t *testing.T) {
	c := newCluster()
	c.now += 30_000
	isolated := []observation.Finding{down(1, "no answer"), down(2, "no answer")}
	for i := range isolated {
		isolated[i].Age, isolated[i].Length = 25*raft.Second, 25*raft.Second
	}
	c.report(3, isolated...)
	for id := raft.NodeID(1); id <= 2; id++ {
		c.report(id, observation.Finding{Kind: condition.LinkDown, Peer: 3, Why: "no answer",
			Age: 25 * raft.Second, Length: 25 * raft.Second})
	}
	c.now += 5000
	if rows := c.rows(1, 2, 3); len(rows) != 1 ||
		!strings.HasPrefix(rows[0], "S3 has no connection with S1 and S2.") ||
		!strings.HasSuffix(rows[0], "This began about 30 s ago.") {
		t.Errorf("the rows are %q", rows)
	}
	if rows := c.rows(1, 2); len(rows) != 1 || !strings.HasPrefix(rows[0], "S1 and S2 cannot reach S3.") {
		t.Errorf("without the history of S3, the rows are %q", rows)
	}
}

func TestAConditionOfAServerThatHasCrashedIsNotCurrent(t *testing.T) {
	c := newCluster()
	c.now += 9000
	c.report(3, observation.Finding{Kind: condition.DiskSlow, Took: 400 * raft.Millisecond,
		Age: 8500 * raft.Millisecond, Length: 8500 * raft.Millisecond})
	c.expect(t, "The disk of S3 is slow. The slow fsyncs took about 400 ms. This began about 8.5 s ago.")
	c.now += 100_000
	c.start(3, true)
	c.expect(t, "The disk of S3 was slow. The slow fsyncs took about 400 ms. This lasted at least 8.5 s.",
		"S3 restarted.")
}

func TestASlowWriteIsNotCalledAnFsync(t *testing.T) {
	c := newCluster()
	c.now += 9000
	c.report(3, observation.Finding{Kind: condition.DiskWritesSlow,
		Took: 400 * raft.Millisecond, Age: 8500 * raft.Millisecond, Length: 8500 * raft.Millisecond})
	c.expect(t, "The disk of S3 is slow. The slow writes took about 400 ms. This began about 8.5 s ago.")
}

func TestTheStepsOfAChangeOfMembersMerge(t *testing.T) {
	c := newCluster()
	configure := func(id raft.NodeID, index raft.Index, conf raft.Configuration) {
		c.note(id, raft.Note{Kind: raft.NoteConfigured, Index: index, Config: conf.Pack()})
	}
	joint := raft.Configuration{Voters: []raft.NodeID{1, 2}, Outgoing: []raft.NodeID{1, 2, 3}}
	for id := raft.NodeID(1); id <= 2; id++ {
		configure(id, 7, joint)
		configure(id, 8, raft.Configuration{Voters: joint.Voters})
	}
	c.now += 600_000
	configure(3, 7, joint) // it catches up
	c.expect(t, "S3 was removed.")
}

func TestALinkDoesNotRecoverWhenItsServerIsRemoved(t *testing.T) {
	c := newCluster()
	c.now += 12_000
	remaining := raft.Configuration{Voters: []raft.NodeID{1, 2}}
	for id := raft.NodeID(1); id <= 2; id++ {
		c.note(id, raft.Note{Kind: raft.NoteConfigured, Index: 7, Config: remaining.Pack()})
	}
	c.now += 5000
	c.suffer(1, 17_000, down(3, observation.Refused))
	c.expect(t, "S1 could not reach S3. S1 reported: connection refused. This lasted at least 12 s.",
		"S3 was removed.")
}

func TestAServerThatMeasuredNothingDoesNotAffectTheLength(t *testing.T) {
	c := newCluster()
	c.now += 1300
	c.elect(2, 2, 3)
	c.note(1, raft.Note{Kind: raft.NoteBecameFollower, Term: 2, Peer: 2}) // it sees no commit
	c.expect(t, "S2 took over from S1 in term 2. The cause is not known. "+
		"There was no working leader for about 1.3 s.")
}

func TestAFlappingConditionNeverEvictsAnElection(t *testing.T) {
	for _, pause := range []raft.Time{10_000, 100_000} { // the longer one prevents merging
		c := newCluster()
		for range 4 * ServerCapacity {
			c.now += pause
			c.suffer(2, 3000, observation.Finding{Kind: condition.DiskSlow, Took: raft.Second})
		}
		events := all(&c.rings[2])
		if !slices.ContainsFunc(events, func(e Event) bool { return e.Kind == Follows }) ||
			len(events) > ServerCapacity {
			t.Errorf("the ring has %d events, and the election is not among them", len(events))
		}
		if rows := c.rows(2); pause == 10_000 && (len(rows) != 1 || !strings.Contains(rows[0], "repeatedly")) {
			t.Errorf("the rows are %q", rows)
		}
	}
}

func TestMergeConvertsTheTimesOfAnotherClock(t *testing.T) {
	var r Ring
	r.Merge([]Event{{At: 10, Until: 30, Icon: "late"}}, 500)
	if e := all(&r)[0]; e.At != 510 || e.Until != 530 || e.Last != 0 {
		t.Errorf("the event is %+v", e)
	}
}

// The web UI makes the facts from the JSON fields, so the two encodings must have the same names.
func TestEveryFieldSurvivesARecording(t *testing.T) {
	var e Event
	for _, f := range e.fields() {
		f.parse(map[bool]string{true: "true", false: "7"}[f.name == "open" || f.name == "polled"])
	}
	for field, value := range reflect.ValueOf(e).Fields() {
		if field.IsExported() && value.IsZero() {
			t.Errorf("Event.fields lacks %s", field.Name)
		}
	}
	text, _ := json.Marshal(e)
	for _, fact := range e.Measured().Facts {
		if !strings.Contains(string(text), `"`+fact.Name+`":`) {
			t.Errorf("%s has no field %q", text, fact.Name)
		}
	}
	if got, ok := FromTrace(&trace.Event{Body: e.Measured()}); !ok || got != e {
		t.Errorf("%+v became %+v", e, got)
	}
}

func TestARestartDoesNotAbsorbAnEarlierFaultOfALink(t *testing.T) {
	c := newCluster()
	c.now += 3000
	c.suffer(1, 3000, down(3, observation.NoAnswer))
	c.now += 40_000
	c.suffer(1, 2000, down(3, observation.Refused))
	c.suffer(2, 2000, down(3, observation.Refused))
	c.start(3, true)
	c.expect(t, "S1 could not reach S3. S1 reported: no answer. This happened repeatedly over about 43 s.",
		"S2 could not reach S3 for about 2 s. Then S3 restarted. S2 reported: connection refused.")
}

func TestAnEarlierTransferIsNotTheCauseOfALaterElection(t *testing.T) {
	c := newCluster()
	c.note(1, raft.Note{Kind: raft.NoteTransferBegun, Peer: 2, Why: raft.WhyAsked})
	c.now += 10
	c.elect(2, 2, 1, 3)
	c.now += 10
	c.elect(3, 1, 2, 3)
	c.now += 1300
	c.elect(4, 2, 3)
	if rows := c.rows(1, 2, 3); len(rows) != 3 || !strings.Contains(rows[2], "The cause is not known.") {
		t.Errorf("the rows are %q", rows)
	}
}

func TestPolledLeadersWithoutTermsFollowEachOther(t *testing.T) {
	c := &cluster{now: 20_000}
	for _, id := range []raft.NodeID{1, 2, 2, 1, 3} {
		c.now += 10_000
		c.rings[0].Observe(&trace.Event{ID: c.nextID(id), How: trace.Sampled,
			Body: trace.Decided{Note: raft.Note{Kind: raft.NoteBecameLeader}}}, c.time(), &c.state)
	}
	const unknown = " The cause is not known."
	want := []string{"", "S2 took over from S1." + unknown, "S1 took over from S2." + unknown,
		"S3 took over from S1." + unknown}
	if rows := c.rows(0); !slices.Equal(rows, want) {
		t.Errorf("the rows are %q", rows)
	}
}

func TestTheWinnerKnowsOfATransferFromAServerThatIsDown(t *testing.T) {
	c := newCluster()
	c.now += 10
	c.note(2, raft.Note{Kind: raft.NoteBecameCandidate, Term: 2, Why: raft.WhyTransfer})
	c.elect(2, 2, 3)
	if rows := c.rows(2, 3); len(rows) != 1 || !strings.Contains(rows[0], "S1 handed over leadership.") {
		t.Errorf("the rows are %q", rows)
	}
}

func TestASlowLinkHasTheLengthOfItsWorstMeasurement(t *testing.T) {
	c := newCluster()
	c.now += 20_000
	c.suffer(2, 20_000, observation.Finding{Kind: condition.LinkSlow, Peer: 3, Took: 200 * raft.Millisecond})
	c.suffer(3, 16_000, observation.Finding{Kind: condition.LinkSlow, Peer: 2, Took: 3 * raft.Second})
	c.expect(t, "Network round trips from S2 to S3 were slow. Round trips from S3 to S2 took about 3 s. "+
		"This lasted about 16 s.")
}

func TestAReportedStopExplainsTheFailedConnections(t *testing.T) {
	c := newCluster()
	c.record(c.nextID(3), trace.Stopped{})
	c.now += 9000
	c.suffer(1, 9000, down(3, observation.Refused))
	c.start(3, true)
	c.expect(t, "", "S3 restarted.") // the stop is a plain row
}
