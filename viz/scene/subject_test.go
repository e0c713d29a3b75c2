//go:build !js

package scene_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

// pausedAfter plays a script on three servers from its link, as the page does, and pauses at its
// end. Unlike script, it has the checker's findings and the visitor's receipts.
func pausedAfter(t *testing.T, steps string) *playback {
	t.Helper()
	p, end := visited(t, steps)
	v := &p.finish().view
	v.Now, v.Receipts, v.Playing = end, p.receipts.At(nil, p.ordinal, end), false
	return p
}

// visited returns the start of a run in which the visitor performs a script, and the time of its end.
func visited(t *testing.T, steps string) (*playback, raft.Time) {
	t.Helper()
	return visitedCluster(t, "nodes 3\njitter 0ms\n"+steps)
}

// visitedCluster is like visited, for a script that sets the number of servers itself.
func visitedCluster(t *testing.T, steps string) (*playback, raft.Time) {
	t.Helper()
	s, err := scenario.Parse("test", "title Test\nelection 2s 3s\ncheckQuorum off\n"+steps+"\n")
	if err != nil {
		t.Fatal(err)
	}
	result, _ := s.Run() // some scripts break Raft on purpose
	uri, err := sharelink.Address(s, result)
	if err != nil {
		t.Fatal(err)
	}
	source, err := branch.OpenIn(uri, mutant.Break)
	if err != nil {
		t.Fatal(err)
	}
	p := &playback{t: t, view: view(1000, 577, 1), header: source.Header()}
	for at := raft.Time(0); at < result.At; {
		var events []trace.Event
		if events, at, err = source.Next(result.At, make([]trace.Event, 0, 4096)); err != nil {
			t.Fatal(err)
		}
		p.events = append(p.events, events...)
	}
	p.view.Layout, p.view.Bodies, p.receipts = scene.LayoutRows, &p.bodies, &receipts.Log{}
	return p.slowly(), result.At
}

const (
	firstWrite = "campaign S1\nrun 100ms\npropose x=5\nrun 120ms\n"
	slowWrite  = firstWrite + "kill S3\ndisk S2 slow=200ms\npropose y=7\nrun 60ms\n"
	slowVote   = "preVote off\ndisk S2 slow=200ms\ncut S1 S3\ncampaign S1\nrun 15ms\n"
	retried    = "preVote off\npatient 600ms\ncampaign S1\nrun 100ms\npropose x=5\n" +
		"run until saved = 2 on S2 S3\nkill S1\ncampaign S2\nrun 100ms\npropose x=7\nrun 900ms\n"
	deposedRead = "preVote off\n" + firstWrite + "partition S1 | S2 S3\ncampaign S2\nrun 100ms\n" +
		"propose x=7 at S2\nrun 100ms\nread x at S1\nrun 35ms\n"
	earlySnapshot = "bug compacted-early\nsnapshotEvery 2\ntrailing 0\nfsync 100ms\ncampaign S1\n" +
		"run until commit = 1 on all\npropose x=5\nrun until snapshot = 2 on all\nrun 200ms\n"
	learners  = "preVote off\ncampaign S3\nrun 100ms\nchange learn S4 S5\nrun 300ms\n"
	promotion = learners + "partition S1 S2 | S3 S4 S5\nchange vote S4 S5\nrun 120ms\n"
)

// subjectCases lists how often each text is on the stage at the end of a script.
var subjectCases = []struct {
	name, steps, spotlight string
	want                   map[string]int
}{
	{"unsaved entry", slowWrite, "", map[string]int{"On disk: survives a crash": 1,
		"voted for S1": 3, "empty": 1, "Saves first, and replies afterwards": 1}},
	{"early reply", "bug ack-not-saved\n" + slowWrite, "", map[string]int{
		"Replied before saving y = 7": 1, "Saves first, and replies afterwards": 0}},
	{"crash", slowWrite + "kill S2\nrun 5ms", "", map[string]int{"The crash erased y = 7": 1, "empty": 2}},
	{"unsaved vote", slowVote, "", map[string]int{"voted for S1": 2, "Saves first, and replies afterwards": 1}},
	{"lost vote", slowVote + "kill S2\nrun 5ms", "", map[string]int{"Lost its vote for S1 in the crash": 1}},
	{"memory store", "store memory\n" + firstWrite + "kill S3\nrun 5ms", "", map[string]int{
		"No disk: term, vote and log are gone": 1, "voted for S1": 2, "confirmed": 1}},
	{"all memory lost", "store memory\n" + firstWrite + "kill S1\nkill S2\nkill S3\nrun 5ms", "",
		map[string]int{"x = 5": 1, "confirmed, lost": 1}},
	{"skipped retry", retried, "", map[string]int{"serial A1": 0, "serial B1": 0,
		"x = 5 · serial A1": 0, "x = 5 was already applied": 1, "Skips the retry": 1, "applied twice": 0}},
	{"all serials", retried, "show:serials", map[string]int{"serial A1": 5, "serial B1": 2,
		"Serial A1 was already applied": 1}},
	{"applied retry", "bug no-serial-numbers\n" + retried, "", map[string]int{"serial A1": 0,
		"Skips the retry": 0, "applied twice": 1, "x = 5 was applied twice": 1}},
	{"confirmed read", firstWrite + "read x\nrun 45ms", "you:x", map[string]int{
		"A majority says that it still leads": 1, "You still lead": 1, "got 5": 1}},
	{"waiting read", deposedRead, "", map[string]int{"Checks that it still leads": 1,
		"Am I still the leader?": 1, "You still lead": 0}},
	{"stale read", "bug read-without-round\n" + deposedRead, "", map[string]int{"got 5, not 7": 1,
		"Answered with the old x = 5": 1, "Did not check that it still leads": 1}},
	{"lost snapshot", earlySnapshot + "kill S3\nrun 5ms\nrestart S3\nrun 5ms", "", map[string]int{
		"Cannot start": 1, "Discarded entries before saving the snapshot": 2}},
	{"saved snapshot", earlySnapshot + "run 2s\nkill S3\nrun 5ms\nrestart S3\nrun 5ms", "",
		map[string]int{"Cannot start": 0, "Discarded entries before saving the snapshot": 0}},
	{"snapshot", "snapshotEvery 2\ntrailing 0\n" + firstWrite, "", map[string]int{"x = 5 · members: S1–S3": 3}},
	{"learners", learners, "show:members", map[string]int{"learners S4 S5": 5, "3 of 3: enough": 1}},
	{"joint", promotion, "", map[string]int{"1 of 3, needs 2": 1, "3 of 5: enough": 1,
		"old S1–S3": 3, "new S1–S5": 3}},
	{"two configurations", "bug new-majority-commits\n" + promotion + "campaign S1\nrun 120ms", "",
		map[string]int{"2 of 3: enough": 1, "3 of 5: enough": 1, "Leader": 2}},
	{"pre-vote", "preVote on\n" + firstWrite + "cut S1 S3\nrun until event voteDenied on S3", "",
		map[string]int{"No: I have a leader": 1, "Its term stays 1": 1}},
	{"follower read", firstWrite + "read x at S3\nrun 65ms", "you:x", map[string]int{"A majority says that it still leads": 1, "term 1 · 1 agrees, needs 2": 0}},
	{"deposed", "preVote off\n" + firstWrite + "partition S1 S2 | S3\ncampaign S3\nrun 50ms\nhealAll\nrun until role S1 follower", "", map[string]int{"Saw a higher term: steps down": 1, "S3 was in term 2": 1}},
	{"snapshots keep a write", "bug log-reset-early\nsnapshotEvery 3\ntrailing 0\nchunkSize 1024\n" + firstWrite +
		"kill S3\npropose x=7\nrun 200ms\nrestart S3\nrun until event snapshotInstalled on S3\nrun 1ms\n" +
		"kill S3\nrun 5ms\nrestart S3\nrun 5ms", "", map[string]int{"Cannot start": 1, "gone": 1, "confirmed": 2}},
	{"delayed message", "bug truncate-always\ncampaign S1\nrun 100ms\nexpect leader S1\nrun until event sent heartbeat from S1\nrun 2ms\nhold heartbeat to S2\n" +
		"propose x=5\nrun until commit = 2 on S1\nkill S1\nrun 30ms\nrelease heartbeat to S2\nrun 20ms", "say:S1>S2:heartbeat",
		map[string]int{"Delayed · My log ends at entry 1": 1, "by a delayed, older message": 1}},
	{"probe", "preVote off\ncampaign S1\nrun 100ms\nkill S3\npropose x=5\nrun 100ms\ncampaign S2\nrun 100ms\n" +
		"restart S3\nrun until event appendRefused on S3\nrun 2ms", "say:S2<>S3", map[string]int{"Is your entry 2 from term 1?": 1, "missing": 1}},
	{"probe without hints", "skipHints on\npreVote off\ncampaign S1\nrun 100ms\nkill S3\npropose x=5\nrun 100ms\n" +
		"campaign S2\nrun 100ms\nrestart S3\nrun until event appendRefused on S3\nrun 2ms", "say:S2<>S3",
		map[string]int{"Is your entry 2 from term 1?": 1, "No": 1, "missing": 1}},
	{"entry after a snapshot", "snapshotEvery 4\ntrailing 0\nchunkSize 48\ncampaign S1\nrun until commit = 1 on all\n" +
		"run 45ms\nkill S3\npropose x=2\npropose x=3\npropose x=4\nrun until applied = 4 on S1 S2\npropose x=5\n" +
		"run until applied = 5 on S1 S2\nrun 21ms\nrestart S3\nrun until applied = 4 on S3", "say:S1>S3:snapshot",
		map[string]int{"It covers entries 1–4": 1, "missing": 0, "reason for the refusal": 0}},
	{"overwritten", "preVote off\npatient 60s\n" + firstWrite + "partition S1 | S2 S3\npropose x=6 at S1\n" +
		"run 30ms\ncampaign S2\nrun 100ms\nhealAll\nrun until equal on all", "",
		// The client is about to retry.
		map[string]int{"overwritten": 0, "waiting": 1, "The leader overwrote x = 6 here": 1}},
}

func TestSubjectsAreDrawnFromEvents(t *testing.T) {
	for _, c := range subjectCases {
		t.Run(c.name, func(t *testing.T) {
			p := pausedAfter(t, c.steps)
			picture := p.spotlight(c.spotlight)
			for text, want := range c.want {
				if got := len(saying(picture, text)); got != want {
					t.Errorf("%q is shown %d times, want %d", text, got, want)
				}
			}
			if allocations := testing.AllocsPerRun(3, func() { p.draw() }); allocations > 0 {
				t.Errorf("a frame makes %v allocations", allocations)
			}
		})
	}
}

func TestAnEntryMovesFromMemoryToTheDisk(t *testing.T) {
	for wait, onDisk := range map[string]int{"run 1ms": 1, "run 200ms": 2} {
		if got := cellTexts(pausedAfter(t, slowWrite+wait).draw(), 2); len(got) != onDisk {
			t.Errorf("after %q the disk of S2 shows %q, want %d writes", wait, got, onDisk)
		}
	}
}
