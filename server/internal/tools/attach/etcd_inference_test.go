package attach

import (
	"compress/gzip"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/history"
	observed "github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/testenv/statustest"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/inference"
)

// incident is a recording in testdata/incidents, whose README describes it.
type incident struct {
	// FaultAt is when the fault was caused, CheckAt when it must have been named, and RepairAt
	// when it was repaired. RepairAt is 0 if it never was.
	FaultAt, CheckAt, RepairAt raft.Time
	Rounds                     []inference.Round
}

func readIncident(t *testing.T, name string) (in incident) {
	f, err := os.Open(filepath.Join("testdata", "incidents", name+".json.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.NewDecoder(z).Decode(&in); err != nil {
		t.Fatal(err)
	}
	return in
}

// replay passes recorded rounds through the model, and folds its events as a hub does.
type replay struct {
	model    *model
	state    trace.State
	past     history.Ring
	terminal terminal
	now      raft.Time
}

func newReplay(first *inference.Round) *replay {
	r := &replay{model: newModel(1)}
	var members []etcd.Member
	for _, m := range first.Members {
		members = append(members, etcd.Member{ID: m.ID})
		r.state.Nodes = append(r.state.Nodes, trace.NodeState{ID: m.Node})
	}
	r.model.setMembers(members)
	return r
}

func (r *replay) step(round *inference.Round) *assessment.Assessment {
	r.now = round.At
	for _, m := range round.Members {
		if m.Raft != nil {
			r.fold(r.model.observe(*m.Raft))
		} else {
			r.fold(r.model.notVisible(m.Node, "it does not answer", ""))
		}
	}
	_, events := r.model.infer(round)
	r.fold(events)
	return r.terminal.assessor.Assess(assessment.Input{State: &r.state, Header: &polledHeader})
}

func (r *replay) fold(events []trace.Event) {
	for i := range events {
		ev := &events[i]
		if e, ok := history.FromTrace(ev); ok {
			r.past.Merge([]history.Event{e}, 0)
		} else if k, ok := ev.Body.(trace.KeyFrame); ok {
			n := r.state.Node(ev.ID.Node)
			facts := n.Facts
			*n = k.State.Clone().Nodes[0]
			n.Facts = facts
		} else {
			r.past.Observe(ev, r.now, &r.state)
			world.Apply(&r.state, nil, ev)
		}
	}
}

// rows returns the text of the episodes that have a title.
func (r *replay) rows() (text string) {
	events, _ := r.past.Since(0)
	for _, p := range history.Episodes(events, history.Viewpoint{Now: r.now, State: &r.state}) {
		if p.Title != "" {
			text += p.Title + " " + p.Text + "\n"
		}
	}
	return text
}

// expectation is what must be said about a recorded incident. S2 leads before each fault.
type expectation struct {
	// headline and row are parts of the headline and of the episodes when the incident is checked.
	headline, row string
	// titles has regular expressions for the beginnings of all lines that the terminal may print about conditions.
	titles []string
}

func titles(all ...string) []string { return all }

// between allows a failed link to be described from either end.
func between(a, b string) []string {
	return titles(a+" cannot reach "+b+".", b+" cannot reach "+a+".")
}

const (
	s2Down    = "S2 is not responding."
	s3Down    = "S3 is not responding."
	s3Stuck   = "The disk of S3 is stuck."
	noMetrics = "Without the metrics of S1, S2 and S3"
)

// isolationOf allows a line for any link of a member, because its links are found one by one.
func isolationOf(member string) []string {
	return titles(member+" cannot reach .*", ".* cannot reach "+member+".")
}

func slowDisk(member, took string) expectation {
	title := "The disk of " + member + " is slow."
	return expectation{title + " An fsync on " + member + " takes about " + took, title, titles(title)}
}

func deadLink(a, b, why string) expectation {
	return expectation{"The connections fail: " + why, "Seen in the metrics: " + why, between(a, b)}
}

func only(title string) expectation { return expectation{title, title, titles(title)} }

var incidents = map[string]expectation{
	"healthy-3.6-5": {headline: "S2 leads"},

	"slowfollower-3.7-3": slowDisk("S3", "300 ms"),
	"slowleader-3.5-3":   slowDisk("S2", "200 ms"),
	"slow90-3.6-3":       slowDisk("S3", "92 ms"),
	"slow1500-3.7-3":     slowDisk("S3", "1.5 s"),

	"stuckfollower-3.5-3":      only(s3Stuck),
	"stuckfollowerk3s-3.6-3":   only(s3Stuck),
	"stuckfollower-3.7-3-flag": only(s3Stuck),
	"stuckalone-3.7-1":         only("The disk of S1 is stuck."),
	"stuckboth-3.6-3": {"New writes cannot be committed now.", s3Stuck,
		titles("The disk of S[13] is stuck.")},
	"stuckleader-3.7-3": {"The disk of S2 is stuck.", "from S2 in term 4. The disk of S2 was stuck.",
		titles("The disk of S2 is stuck.")},

	"killfollower-3.7-3": {"connection refused. Either its process is not running", s3Down,
		titles(s3Down, "S3 has restarted.")},
	"killleader-3.5-3": {s2Down, "from S2 in term 4. S2 was not responding.",
		titles(s2Down, "S2 has restarted.")},
	"stopleader-3.7-3": {s2Down, "from S2 in term 4.", titles(s2Down, "S2 has restarted.")},
	"killtwo-3.7-3": {"The cluster cannot commit, unless a firewall", s3Down,
		titles("S2 and S3 are not responding.", "S[23] has restarted.")},
	"crashloop-3.7-3": {"S3 has restarted repeatedly.", "S3 restarted 3 times",
		titles("S3 has restarted")},
	"rolling-3.5-3": {"S1 leads", "S3 restarted.", titles("S. is not responding.", "S. has restarted.")},

	// A new connection begins with extra keep-alives, which must not count as lost messages.
	"stopbusy-3.5-5": {s3Down, s3Down, titles(s3Down, "S3 has restarted.")},

	// These must name no cause.
	"pausefolloweridle-3.6-3": {"fail too: no answer. The leader S2 can still", s3Down, titles(s3Down)},
	"pauseleader-3.7-3":       {"S3 leads", "from S2 in term 4. S2 was not responding.", titles(s2Down)},
	"starve-3.7-3":            {"The cause is not known.", "S3 is slow to respond.", titles("S3 responds slowly.")},
	"longstarve-3.7-3":        {"The cause is not known.", "S3 is slow to respond.", titles("S3 responds slowly.")},

	"drop-3.7-3":            deadLink("S2", "S3", observed.NotReceived),
	"dropidle-3.5-3":        deadLink("S2", "S3", observed.NotReceived),
	"dropk3s-3.5-3":         deadLink("S2", "S3", observed.NotReceived),
	"reject-3.7-3":          deadLink("S2", "S3", observed.NotConnected),
	"followers-3.7-3":       deadLink("S1", "S3", observed.NotReceived),
	"followersidle-3.5-5":   deadLink("S1", "S3", observed.NotReceived),
	"followersreject-3.6-3": deadLink("S1", "S3", observed.NotConnected),
	"dropreplies-3.5-3":     only("S3 cannot reach S2."),
	"rejectoneway-3.6-3": {"work. S3 is running, and reachable from S1. The leader S2 can still commit",
		observed.OnlyInbound, titles("S2 cannot reach S3.")},
	"rejectoneway-3.7-5":  only("S2 cannot reach S3."),
	"dialfollowers-3.7-3": only("S1 cannot reach S3."),
	"followersoneway-3.7-5": {"A link to S1 loses messages.", "S1 is not receiving all keep-alive",
		titles("A link to S1 loses messages.")},
	"drop-3.7-3-leaderonly": only("S3 is not responding to the leader."),
	// The round trips after this outage are long, and must not be called a slow link.
	"longdrop-3.7-3": {"S2 leads", "S2 had no connection with S3.", between("S2", "S3")},

	// After this one, S3 marks S2 as inactive although all their connections work.
	"isolate-3.4-3":       {"S3 is running, but cut off.", "S3 has no connection with S1 and S2.", isolationOf("S3")},
	"isolate-3.5-5":       {"S3 is running, but cut off.", "S3 has no connection with S1, S2, S4 and S5.", isolationOf("S3")},
	"isolatereject-3.6-5": {"S3 is running, but cut off.", "S3 has no connection with S1, S2, S4 and S5.", isolationOf("S3")},
	"isolateleader-3.7-3": {"S2 is running, but cut off.",
		"from S2 in term 4. S2 had no connection with S1 and S3.", isolationOf("S2")},
	"partition-3.7-5": {"S1, S2 and S3 cannot reach S4 and S5.", "S4 and S5 cannot reach S1, S2 and S3.",
		titles("S1, S2 and S3 cannot reach S[45]", "S[45] cannot reach S1, S2 and S3.")},

	"delay-3.7-3": {"S2 has a slow link to S3.", "In etcd's moving average", titles("S2 has a slow link to S3.")},
	"delayall-3.5-5": {"S3 has slow links to S1, S2, S4 and S5.", "from S3 to S1, S2, S4 and S5 are slow.",
		titles("S3 has slow links")},

	"nospace-3.7-3":     only("etcd has a NOSPACE alarm for S1, S2 and S3."),
	"corrupt-3.6-3":     only("etcd has a CORRUPT alarm for S3."),
	"defrag-3.7-3":      only("S3 is being defragmented."),
	"defrag-3.6-3-flag": only("S3 is being defragmented."),
	"defragshort-3.5-3": {headline: "S2 leads", row: "S3 was being defragmented."},
	"snapshot-3.7-3": {"A snapshot is being sent to S3.", "S3 is receiving a snapshot.",
		titles(s3Down, "S3 is catching up.")},
	"snapshotfast-3.6-3":  {"S2 leads", "S3 was receiving a snapshot.", titles(s3Down, "S3 is catching up.")},
	"transfer-3.6-3-flag": {headline: "S1 leads", row: "S1 took over from S2. S2 handed over leadership on request."},

	// Without metrics, nothing is guessed.
	"stuckfollower-3.7-3-grpc": {headline: noMetrics, titles: titles(noMetrics)},
	"isolate-3.7-3-grpc":       {headline: "S3 reports that it has no leader. " + noMetrics, titles: titles(noMetrics)},
}

func TestRecordedIncidentsAreNamed(t *testing.T) {
	files, _ := filepath.Glob("testdata/incidents/*.json.gz") // the pattern is valid
	if len(files) != len(incidents) {
		t.Errorf("testdata has %d incidents, and the table has %d", len(files), len(incidents))
	}

	produced, replayed := map[*status.Kind]bool{}, 0
	for name, want := range incidents {
		t.Run(name, func(t *testing.T) {
			replayed++
			checkIncident(t, readIncident(t, name), want, produced)
		})
	}

	for _, kind := range statustest.InferredKinds() {
		if !produced[kind] && replayed == len(incidents) {
			t.Errorf("no incident produces a statement of the kind %s", kind.Name())
		}
	}
}

func checkIncident(t *testing.T, in incident, want expectation, produced map[*status.Kind]bool) {
	r := newReplay(&in.Rounds[0])
	var a *assessment.Assessment
	for i := range in.Rounds {
		a = r.step(&in.Rounds[i])
		headline := status.Headline(a, false)
		text := headline.Title.Title() + ". " + headline.Text()
		for _, s := range statustest.Statements(a, statustest.InferredKinds()) {
			produced[s.Kind] = true
		}

		for _, line := range r.terminal.update(a) {
			t.Logf("%+.1f s: %s", float64(r.now-in.FaultAt)/1e6, line)
			isAllowed := slices.ContainsFunc(want.titles, func(title string) bool {
				return regexp.MustCompile("^" + title).MatchString(line)
			})
			if !isAllowed && !strings.HasPrefix(line, "no longer seen: ") {
				t.Errorf("the terminal prints %q", line)
			}
		}
		if said := text + r.rows(); strings.Contains(said, "reported:") || strings.Contains(said, "can survive") {
			t.Errorf("an inference is worded as a report, or a promise is made: %s", said)
		}

		isLastBeforeCheck := r.now <= in.CheckAt && (i+1 == len(in.Rounds) || in.Rounds[i+1].At > in.CheckAt)
		if !isLastBeforeCheck {
			continue
		}
		t.Logf("headline: %s\n%s", text, r.rows())
		if !strings.Contains(text, want.headline) {
			t.Errorf("the headline is %q, want %q in it", text, want.headline)
		}
		if !strings.Contains(r.rows(), want.row) {
			t.Errorf("the episodes are %q, want %q among them", r.rows(), want.row)
		}
	}

	if in.RepairAt != 0 && (a.Health() != assessment.Healthy || strings.Contains(r.rows(), " ago")) {
		t.Errorf("after the repair, the health is %v with %v, and the episodes are %q", a.Health(),
			a.Conditions, r.rows())
	}
}

// A stuck follower's commit index keeps growing, so it would look up to date.
func TestAStuckFollowerIsShownBehind(t *testing.T) {
	in := readIncident(t, "stuckfollower-3.5-3")
	r := newReplay(&in.Rounds[0])
	var a *assessment.Assessment
	for i := 0; in.Rounds[i].At <= in.RepairAt; i++ {
		a = r.step(&in.Rounds[i])
	}
	// The cluster commits about 20 writes a second.
	if lag, ok := a.Lag(a.Server(3)); !ok || lag < 100 {
		t.Errorf("S3 is %d entries behind (known: %v), want at least 100", lag, ok)
	}
}

func TestTheConditionsOfARemovedMemberEnd(t *testing.T) {
	in := readIncident(t, "killfollower-3.7-3")
	r := newReplay(&in.Rounds[0])
	i := 0
	for ; in.Rounds[i].At <= in.CheckAt; i++ {
		r.step(&in.Rounds[i])
	}
	in.Rounds[i].Members = in.Rounds[i].Members[:2]
	r.step(&in.Rounds[i])
	if rows := r.rows(); !strings.Contains(rows, "S3 was not responding.") {
		t.Errorf("the episodes are %q", rows)
	}
	if n := len(r.model.inferences.witnesses); n != 2 {
		t.Errorf("the model remembers %d members, want 2", n)
	}
}
