package gocode

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/swarm"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const repository = "../../.."

func extract(t *testing.T) *Index {
	t.Helper()
	x, err := Extract(repository)
	if err != nil {
		t.Fatal(err)
	}
	return x
}

func TestEveryKindOfNoteAndMessageHasAFunction(t *testing.T) {
	x := extract(t)
	for _, kind := range raft.NoteKinds() {
		if len(x.Notes[kind.String()]) == 0 {
			t.Errorf("no function records the note %v", kind)
		}
	}
	c, err := loadCore(repository)
	if err != nil {
		t.Fatal(err)
	}
	bodies := 0
	for _, f := range c.functions {
		body, ok := strings.CutSuffix(f.name, ".Kind")
		if !ok || body == "Foreign" || body == "OtherBody" { // the core rejects these two
			continue
		}
		for _, v := range c.variants(body) {
			if bodies++; len(x.Messages[v.key()].Handler) == 0 {
				t.Errorf("no function handles the message %s", v.key())
			}
		}
	}
	if bodies != len(x.Messages) || bodies == 0 {
		t.Errorf("%d kinds of message have %d handlers", bodies, len(x.Messages))
	}
}

// The simulator is an independent witness of the reasons that the core really records.
func TestEveryRecordedReasonHasAFunction(t *testing.T) {
	testenv.Slow(t)
	x, seen := extract(t), map[string]bool{}
	for seed := range uint64(150) {
		observe := func(ev *trace.Event) {
			d, ok := ev.Body.(trace.Decided)
			name := d.Note.Kind.String() + "/" + d.Note.Why.Name()
			if !ok || seen[name] {
				return
			}
			seen[name] = true
			if all := x.Notes[d.Note.Kind.String()]; all[d.Note.Why.Name()] == nil &&
				all[AnyReason] == nil {
				t.Errorf("seed %d: no function makes the decision %s", seed, name)
			}
		}
		config := swarm.Config(seed, 3*raft.Second)
		if _, err := swarm.RunWith(config, swarm.Options{Observe: observe}); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	if len(seen) < 90 {
		t.Errorf("the runs made only %d different decisions", len(seen))
	}
}

func TestTheDecisionsOfFigure2LeadToTheirComparisons(t *testing.T) {
	x := extract(t)
	for _, c := range []struct {
		excerpts    []Excerpt
		first, rule string
		marked      []string
	}{
		{x.Notes["appendRefused"]["logConflict"], "Node.appendReceived", "Matches",
			[]string{"n.refuseAppend(", "return WhyLogConflict", "Kind: NoteAppendRefused"}},
		{x.Notes["voteRefused"]["logBehindTerm"], "Node.voteRequested", "LogIsCurrent",
			[]string{"return WhyLogBehindTerm", "Kind: NoteVoteRefused"}},
		{x.Notes["voteRefused"]["alreadyVoted"], "Node.refusal", "MayVote",
			[]string{"return WhyAlreadyVoted"}},
		{x.Notes["voteGranted"][""], "Node.voteRequested", "MayVote", []string{"n.grant("}},
		{x.Notes["truncated"]["logConflict"], "Node.takeEntries", "CutFrom",
			[]string{"n.truncate(", "Kind: NoteTruncated"}},
		{x.Rules["commit"], "Node.commitAsLeader", "MayCommit",
			[]string{"WhyQuorumSaved", "newNote(NoteCommitAdvanced)"}},
		{x.Messages["appendentries"].Handler, "Node.appendReceived", "Matches", nil},
	} {
		var marked string
		for _, e := range c.excerpts {
			f := x.Functions[e.Function]
			for _, line := range e.Lines {
				marked += strings.Split(f.Text, "\n")[line-f.Line] + "\n"
			}
		}
		if len(c.excerpts) == 0 || c.excerpts[0].Function != c.first ||
			!slices.ContainsFunc(c.excerpts, func(e Excerpt) bool { return e.Rule == c.rule }) {
			t.Errorf("got %v, want %s first and the rule %s", c.excerpts, c.first, c.rule)
		}
		for _, want := range c.marked {
			if !strings.Contains(marked, want) {
				t.Errorf("%s: %q is not among the marked lines:\n%s", c.first, want, marked)
			}
		}
	}
}

func names(excerpts []Excerpt) string {
	var all []string
	for _, e := range excerpts {
		all = append(all, strings.TrimPrefix(e.Function, "Node."))
	}
	return strings.Join(all, " ")
}

func TestAReplyLeadsToTheCodeForItsOutcome(t *testing.T) {
	x := extract(t)
	for key, want := range map[string]string{
		"appendentriesreply/true":    "appendAnswered appendAccepted",
		"appendentriesreply/false":   "appendAnswered waitForRoom appendRefused",
		"installsnapshotreply/true":  "snapshotAnswered appendAccepted offerSnapshot",
		"installsnapshotreply/false": "snapshotAnswered",
	} {
		if got := names(x.Messages[key].Handler); got != want {
			t.Errorf("%s: got %q, want %q", key, got, want)
		}
	}
	for _, c := range []struct{ message, note, reason, want string }{
		{"appendentriesreply/false", "termAdvanced", "higherTerm", "receive becomeFollower setTerm"},
		{"requestvotereply/false", "termAdvanced", "higherTerm", "voteAnswered becomeFollower setTerm"},
		{"requestvote/true", "voteGranted", "", "voteRequested logIsCurrent refusal mayVote"},
		{"timeoutnow", "messageIgnored", "installing", "timeoutNow ignore"},
	} {
		if got := names(x.Messages[c.message].Notes[c.note][c.reason]); got != c.want {
			t.Errorf("%s, %s: got %q, want %q", c.message, c.note, got, c.want)
		}
	}
}

func TestNoDecisionAboutAMessageShowsTheHandlerOfAnother(t *testing.T) {
	testenv.Slow(t)
	x, seen := extract(t), map[string]bool{}
	handlers := map[string]bool{}
	for _, m := range x.Messages {
		handlers[m.Handler[0].Function] = true
	}
	for seed := range uint64(40) {
		keys := map[trace.EventID]string{} // by the IDs of the Sent and Delivered events
		observe := func(ev *trace.Event) {
			switch b := ev.Body.(type) {
			case trace.Sent:
				body := reflect.ValueOf(b.Message.Body).Elem()
				keys[ev.ID] = strings.ToLower(body.Type().Name())
				if at := slices.IndexFunc(outcomeFields,
					func(name string) bool { return body.FieldByName(name).IsValid() }); at >= 0 {
					keys[ev.ID] += fmt.Sprint("/", body.FieldByName(outcomeFields[at]).Bool())
				}
			case trace.Delivered:
				keys[ev.ID] = keys[b.Msg]
			case trace.Decided:
				m, ok := x.Messages[keys[ev.Cause]]
				kind, reason := b.Note.Kind.String(), b.Note.Why.Name()
				name := keys[ev.Cause] + " " + kind + "/" + reason
				// The core makes these two at the end of a step, outside the handler of their cause.
				deferred := b.Note.Kind == raft.NoteSnapshotOffered || b.Note.Kind == raft.NoteReadRefused
				if !ok || seen[name] || deferred {
					return
				}
				seen[name] = true
				shown := m.Notes[kind][reason]
				if shown == nil {
					shown = x.Notes[kind][reason]
				}
				for _, e := range shown {
					if handlers[e.Function] && e.Function != m.Handler[0].Function {
						t.Errorf("seed %d: %s shows %s", seed, name, names(shown))
					}
				}
			}
		}
		if _, err := swarm.RunWith(swarm.Config(seed, 3*raft.Second), swarm.Options{Observe: observe}); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	if len(seen) < 80 {
		t.Errorf("the runs made only %d different decisions about messages", len(seen))
	}
}

func TestEveryFunctionIsAtTheLineThatItNames(t *testing.T) {
	for name, f := range extract(t).Functions {
		text, err := os.ReadFile(filepath.Join(repository, f.File))
		if err != nil {
			t.Fatal(err)
		}
		source := strings.Split(string(text), "\n")
		for i, line := range strings.Split(f.Text, "\n") {
			if !strings.Contains(source[f.Line-1+i], line) {
				t.Errorf("%s: %s is not %q", name, fmt.Sprint(f.File, ":", f.Line+i), line)
			}
		}
	}
}
