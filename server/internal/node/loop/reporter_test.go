package loop

import (
	"bytes"
	"log/slog"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
)

// newTestReporter returns a reporter for S1 in a three-server cluster, and the buffer that it logs
// to.
func newTestReporter() (*reporter, *bytes.Buffer) {
	var out bytes.Buffer
	cfg := Config{Raft: raft.DefaultConfig(), Log: slog.New(slog.NewTextHandler(&out,
		&slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			if a.Key == slog.TimeKey {
				return slog.Attr{}
			}
			return a
		}}))}
	conf := raft.Configuration{Voters: []raft.NodeID{1, 2, 3}}
	cfg.Raft.ID = 1
	cfg.Meter = metrics.New(&metrics.Config{Status: func() raft.Status { return raft.Status{} },
		Lag: func() map[raft.NodeID]raft.Index { return nil }, Bodies: func() int64 { return 0 }})
	return newReporter(&cfg, conf.Pack), &out
}

// wrote checks that each logged line matches the corresponding pattern.
func wrote(t *testing.T, out *bytes.Buffer, patterns ...string) {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) != len(patterns) {
		t.Fatalf("there are %d lines, not %d:\n%s", len(lines), len(patterns), out)
	}
	for i, p := range patterns {
		if !regexp.MustCompile("^level=INFO msg=" + p + "$").MatchString(lines[i]) {
			t.Errorf("line %d is\n%s\nand should be like\n%s", i+1, lines[i], p)
		}
	}
}

func TestAnElectionWithoutRefusalsNamesNone(t *testing.T) {
	r, out := newTestReporter()
	for _, n := range []raft.Note{
		{Kind: raft.NoteBecamePreCand, Why: raft.WhyElectionTimeout, Term: 4},
		{Kind: raft.NoteVoteCounted, Peer: 1, Count: 1, Pre: true},
		{Kind: raft.NoteBecamePreCand, Why: raft.WhyElectionTimeout, Term: 4},
	} {
		r.observeNote(&n)
	}
	wrote(t, out, `"an election ended without a majority" node=S1 `+
		`why="it did not hear from a leader within the timeout" votes=1 noAnswer="S2, S3"`)
}

func TestAMemberThatLacksNoEntriesCausesNoWarning(t *testing.T) {
	r, out := newTestReporter()
	r.observeNote(&raft.Note{Kind: raft.NoteMemberForgot, Peer: 3, Index: 5, To: 5})
	wrote(t, out, `"a member started with no data or with old data; .*" node=S1 member=S3`)
}

func TestTheLogTellsWhoLeadsAndWhy(t *testing.T) {
	r, out := newTestReporter()
	for _, n := range []raft.Note{
		{Kind: raft.NoteBecameFollower, Why: raft.WhyStarted},
		{Kind: raft.NoteBecamePreCand, Why: raft.WhyElectionTimeout, Term: 4},
		{Kind: raft.NoteVoteCounted, Peer: 1, Count: 1, Pre: true},
		{Kind: raft.NoteVoteDenied, Peer: 2, Why: raft.WhyLogBehindIndex, Pre: true},
		{Kind: raft.NoteBecamePreCand, Why: raft.WhyElectionTimeout, Term: 4},
		{Kind: raft.NoteVoteCounted, Peer: 1, Count: 1, Pre: true},
		{Kind: raft.NoteVoteCounted, Peer: 3, Count: 2, Pre: true},
		{Kind: raft.NoteBecameCandidate, Why: raft.WhyPreVoteWon, Term: 4},
		{Kind: raft.NoteVoteCounted, Peer: 1, Count: 1},
		{Kind: raft.NoteVoteCounted, Peer: 3, Count: 2},
		{Kind: raft.NoteBecameLeader, Term: 4, Count: 2},
		{Kind: raft.NoteBecameFollower, Term: 4, Why: raft.WhyNoQuorum},
	} {
		r.observeNote(&n)
	}
	r.logLeader(0, 4)
	r.logLeader(3, 5)
	r.logLeader(3, 5)
	wrote(t, out,
		`"an election ended without a majority" node=S1 why="it did not hear from a leader within the timeout" `+
			`votes=1 refused="S2: the candidate's log is shorter" noAnswer=S3`,
		`"this server leads" node=S1 term=4 votes=2 why="it did not hear from a leader within the timeout"`,
		`"this server no longer leads" node=S1 term=4 why="it did not hear from a majority within a timeout"`,
		`"another server leads" node=S1 leader=S3 term=5`)
	metrics, err := r.meter.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	sums := map[string]float64{}
	for _, f := range metrics {
		for _, m := range f.Metric {
			sums[f.GetName()] += m.GetCounter().GetValue()
		}
	}
	if n := sums["raftarium_campaigns_total"]; n != 2 {
		t.Errorf("of two elections the metric counts %v", n)
	}
	if n := sums["raftarium_leader_changes_total"]; n != 2 {
		t.Errorf("of two leaders the metric counts %v", n)
	}
}

func TestTheLogTellsWhatTakesTooLong(t *testing.T) {
	r, out := newTestReporter()
	r.logLongWrite(1, 100, 101*time.Millisecond)
	r.logLongWrite(2, 2000, time.Second)
	w := turnStats{messages: 2, requests: 3, applied: 5, snapshot: 40 * time.Millisecond}
	w.began = time.Now()
	r.observeTurn(&w, 9)
	for range 3 {
		w.began = time.Now().Add(-time.Second)
		r.observeTurn(&w, 9)
	}
	r.turns.next = time.Time{} // reset the rate limiter
	r.observeTurn(&w, 9)
	ref := raft.SnapshotRef{Index: 7, Size: 99}
	r.snapshotSaved(&ref, 1234*time.Microsecond, 98765*time.Microsecond)
	busy := `"the node was busy for longer than a heartbeat" node=S1 took=1\S*s messages=2 requests=3 ` +
		`applied=4 snapshot=40ms`
	wrote(t, out, `"the disk is slow" node=S1 took=1s entries=2 bytes=2000`, busy,
		busy+` notShown=2`,
		`"a snapshot was taken" node=S1 index=7 bytes=99 making=1.23ms saving=98.8ms`)
}
