package levels_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/labtexts"
)

// editedLab returns a level, and a lab for its solution with pairs of old and new text replaced.
func editedLab(t *testing.T, id string, edits ...string) (levels.Level, *lab.Lab) {
	t.Helper()
	l, _ := levels.Find(id)
	source := l.Solution()
	for pair := range slices.Chunk(edits, 2) {
		if strings.Count(source, pair[0]) != 1 {
			t.Fatalf("the solution of %s does not have %q once", l.ID, pair[0])
		}
		source = strings.Replace(source, pair[0], pair[1], 1)
	}
	tested, err := lab.New(t.Context(), untraced{load(t, source)}, l.Options())
	if err != nil {
		t.Fatal(err)
	}
	return l, tested
}

func trySeed(t *testing.T, tested *lab.Lab, seed int) *lab.Outcome {
	t.Helper()
	o, err := tested.Try(t.Context(), uint64(seed))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// preVoteEdits adds a pre-vote to our solution. The code in start runs when a round begins. pre and
// vote are the fields that the two kinds of request add or replace, and isPre recognises the first.
func preVoteEdits(start, pre, vote, isPre string) []string {
	return []string{
		"onElectionTimeout() {", `onElectionTimeout() {
			this.poll = { term: this.currentTerm, yes: new Set([this.id]) };
			` + start + `
			for (const peer of this.peers) this.askForVote(peer, {` + pre + `});
			this.resetElectionTimer();
		}
		poll = null;
		campaign() {`,
		"askForVote(peer) {", "askForVote(peer, fields = {" + vote + "}) {",
		"lastLogTerm: this.termAt(this.log.length),",
		"lastLogTerm: this.termAt(this.log.length), ...fields,",
		"onRequestVoteReply(from, reply) {", `onRequestVoteReply(from, reply, request) {
			if (` + isPre + `) {
				this.checkTerm(reply.term);
				if (reply.voteGranted && this.poll?.term === this.currentTerm &&
					this.role !== "leader" && this.isMajority(this.poll.yes.add(from).size)) {
					this.campaign();
				}
				return;
			}`,
		"onRequestVote(from, request) {", `onRequestVote(from, request) {
			if (` + isPre + `) {
				return { term: this.currentTerm, voteGranted: this.isUpToDate(request) };
			}`,
	}
}

// resendEdits makes a candidate resend its requests, with the given additional fields.
func resendEdits(fields string) []string {
	return []string{
		`this.role = "candidate";`, `this.role = "candidate"; this.setHeartbeatTimer(100);`,
		"candidateId: this.id,", "candidateId: this.id, " + fields,
		"onHeartbeatTimeout() {", `onHeartbeatTimeout() {
			if (this.role === "candidate") {
				for (const peer of this.peers) this.askForVote(peer);
				this.setHeartbeatTimer(100);
			}`,
	}
}

func TestPreVotesAndResentRequestsGetNoVerdict(t *testing.T) {
	testenv.SkipIfShort(t) // runs many Rafts in QuickJS
	const next, candidate = "term: this.currentTerm + 1, ", `this.role = "candidate";`
	current := preVoteEdits("", `phase: "poll"`, `phase: "vote"`, `request.phase === "poll"`)
	for name, edits := range map[string][]string{
		"next term":    preVoteEdits("", next+"dry: true", "", "request.dry"),
		"current term": current,
		"own role": preVoteEdits(`this.role = "preCandidate";`, next+"dry: true", "",
			"request.dry"),
		"as a candidate": preVoteEdits(candidate+"this.votes = new Set();", "dry: 1", "",
			"request.dry"),
		"only the vote is marked": preVoteEdits("", next, "binding: true", "!request.binding"),
		"marked by term 0":        preVoteEdits("", "term: 0", "", "request.term === 0"),
		"resent":                  resendEdits(""),
		"resent with a timestamp": resendEdits("sentAt: Date.now(),"),
		"pre-vote and resent":     slices.Concat(resendEdits("sentAt: Date.now(),"), current),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ids := []string{"4"}
			if *everyRun {
				ids = []string{"3", "4", "6", "10", "final"}
			}
			for _, id := range ids {
				l, tested := editedLab(t, id, edits...)
				for seed := 1; seed <= l.Runs; seed++ {
					if o := trySeed(t, tested, seed); o.Finding != nil {
						t.Fatalf("level %s, seed %d: %s\n%v", id, seed, o.Finding.Title,
							o.Finding.Story)
					}
				}
			}
		})
	}
}

func TestPreVotesElectNoLeader(t *testing.T) {
	edits := preVoteEdits("", "term: this.currentTerm + 1, dry: true", "", "request.dry")
	_, tested := editedLab(t, "4",
		append(edits, "this.campaign();", "this.currentTerm += 1; this.becomeLeader();")...)
	if f := trySeed(t, tested, 1).Finding; f == nil || f.Rule.Check != "electionQuorum" {
		t.Errorf("the finding is %+v", f)
	}
}

func TestScriptsFindTheBugsThatTheyAimAt(t *testing.T) {
	testenv.SkipIfShort(t) // runs many Rafts in QuickJS
	for script, c := range map[string]struct{ level, old, new, want string }{
		"a conflict in the middle of a batch": {"6", "this.termAt(index) === entry.term",
			"index <= this.log.length && this.termAt(prevLogIndex + 1) === entries[0].term",
			"kept an entry that conflicts"},
		"a delayed append with an earlier term's entry": {"6", "=== entry.term",
			"=== this.currentTerm", "deleted an entry that it had acknowledged"},
		"a snapshot from a later term": {"11", "!this.checkTerm(request.term)) return {",
			"request.term < this.currentTerm) return {", "ignored a later term"},
		"Figure 8 until the entry is overwritten": {"10", "this.termAt(index) !== this.currentTerm",
			"false", "which S# has applied at that index, is lost"},
	} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			l, tested := editedLab(t, c.level, c.old, c.new)
			o := trySeed(t, tested, slices.Index(l.Options().Exercise.Scripts, script)+1)
			if o.Finding == nil {
				t.Fatal("the bug was not found")
			}
			f, err := tested.Explain(t.Context(), o)
			if err != nil {
				t.Fatal(err)
			}
			texts := labtexts.Of(&f.Verdict)
			labtexts.Check(t, append(texts, script))
			want := strings.Replace(c.want, "S#", o.Finding.Server.String(), 1)
			if story := strings.Join(texts, "\n"); !strings.Contains(story, want) {
				t.Errorf("the verdict does not say %q:\n%s", want, story)
			}
		})
	}
}

func TestLevel10OpensWithTheLossAndRunsEverySeed(t *testing.T) {
	l, _ := levels.Find("10")
	if first := l.Options().Exercise.Scripts[l.Seed(1)-1]; !strings.Contains(first, "overwritten") {
		t.Errorf("the first run has the script %q", first)
	}
	var seeds []uint64
	for run := 1; run <= l.Runs; run++ {
		seeds = append(seeds, l.Seed(run))
	}
	slices.Sort(seeds)
	for i, seed := range seeds {
		if seed != uint64(i+1) {
			t.Fatalf("the seeds are %v", seeds)
		}
	}
}

// The lab has neither the strict checks nor a list of scripts for other programs.
func TestTheUsualSearchFindsAnIgnoredSnapshotTerm(t *testing.T) {
	testenv.Slow(t)
	l, _ := levels.Find("snapshots")
	source := strings.Replace(l.Solution(), "!this.checkTerm(request.term)) return {",
		"request.term < this.currentTerm) return {", 1)
	tested, err := lab.New(t.Context(), untraced{load(t, source)}, lab.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for seed := 1; seed <= 40; seed++ {
		if f := trySeed(t, tested, seed).Finding; f != nil {
			if !strings.Contains(f.Title, "ignored a later term") {
				t.Errorf("seed %d: %s", seed, f.Title)
			}
			return
		}
	}
	t.Error("the bug was not found")
}

// Links to failing runs contain a level and a seed, so new scripts must get new seeds.
func TestSeedsInLinksKeepTheirScripts(t *testing.T) {
	testenv.Slow(t)
	for _, c := range []struct {
		level string
		seed  int
		want  string
	}{
		{"6", 26, "diverging logs"},
		{"10", 1, "Figure 8"},
		{"10", 38, "Figure 8 with a new write"},
		{"11", 18, "delayed and duplicated appends"},
		{"final", 44, "delayed and duplicated appends"},
	} {
		_, tested := editedLab(t, c.level)
		if got := trySeed(t, tested, c.seed).Traps; got[0] != c.want {
			t.Errorf("seed %d of level %s runs %q, want %q", c.seed, c.level, got, c.want)
		}
	}
}
