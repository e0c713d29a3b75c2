package static

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
)

// freeTexts has examples of {text} for each kind whose wording contains it. Where the kind chooses
// among many phrases, TestEveryPhraseInTheSourceHasARow covers the others.
var freeTexts = map[string][]string{
	"server.reported":       {"reported by the leader", "behind the leader"},
	"server.downBecause":    {"stopped by an error", "killed with SIGKILL"},
	"server.diskFault":      {"stuck disk", "full disk", "failing disk", "slow disk"},
	"server.alarm":          {"2"},
	"win.stopped":           {"down", "paused"},
	"wait.server":           {"down", "paused"},
	"leader.stopped":        {"down", "paused"},
	"guarantees.ruleOff":    {"one vote per term"},
	"guarantees.broken":     {"A promise of Raft is broken"},
	"harm.blamed":           {"Committed too early"},
	"wait.refused":          {raft.WhyNotLeader.String()},
	"wait.catchUp":          {"catch up with", "acknowledge"},
	"wait.configuration":    {"joint", "new"},
	"request.asks":          {"You ask", "A client asks", "Client 2 asks"},
	"reach.tooFew":          {"", ", counting itself"},
	"sight.notVisible":      {"it does not answer"},
	"sight.remedy":          {"add --member n2=URL to the command"},
	"setting.votesLost":     {"2.5"},
	"setting.loss":          {"2.5"},
	"tolerance.more":        {"one more failure", "at least one more failure", "2 more failures"},
	"tolerance.cuts":        {"no more failures", "one more failure", "at least one more failure", "2 more failures"},
	"writes.spare":          {"one more failure", "at least one more failure", "2 more failures"},
	"service.outage":        {"s", "min"},
	"service.outageAtLeast": {"s", "min"},
	"outage.one":            {"", "at least "},
	"outage.several":        {"", "at least "},
	"outage.oneOrMore":      {"", "at least "},
	"outage.severalOrMore":  {"", "at least "},

	"request.waiting": {"is waiting for an answer", "has an answer on its way", "may be sent again",
		"was sent again and is waiting"},
	"request.retryingUnknown": {"was sent again and is waiting"},
	"request.redirected":      {"may be sent again"},

	"cause.connections":      reasons,
	"cause.reported":         reasons,
	"cause.polls":            reasons,
	"inferred.notResponding": reasons,
}

// reasons has the examples of {text} for all conditions.
var reasons = []string{"no answer", "connection refused", assessment.MixedReasons,
	observation.NotReceived, observation.NotConnected, observation.OnlyInbound}

// These match the names of the kinds that hold only for reads, or only for writes.
var (
	aboutReads  = regexp.MustCompile(`^read\.`)
	aboutWrites = regexp.MustCompile(`^(write|story|log|feedback|harm)\.`)
)

// aboutAnyRequest are the kinds that also name a membership change or a leadership transfer.
var aboutAnyRequest = []*status.Kind{status.Waiting, status.Confirmed, status.Refused,
	status.Unanswered}

// headings are the kinds without a title whose sentence a surface also shows as one, without its
// full stop.
var headings = []*status.Kind{status.IsLeader, status.StillBelieves, status.Stopped, status.WentDown,
	status.Restarted, status.Healed, status.VotersPaused, status.CutOff, status.HasNoVote,
	status.ReachesTooFew, status.LogIsBehind}

// examples returns statements of a kind with every form of each argument: singular and plural, a
// joint configuration, a read and a write, and an entry with and without a name.
func examples(t *testing.T, kind *status.Kind) (all []status.Statement) {
	w := kind.Templates()
	texts := freeTexts[kind.Name()]
	if strings.HasPrefix(kind.Name(), "condition.") {
		texts = reasons
	}
	if free := strings.Contains(w.Long+w.Short+w.Title+w.Detail, "{text}"); !free {
		texts = []string{"4"} // for {missed}
	} else if texts == nil {
		t.Errorf("add examples of {text} in the kind %s to freeTexts in static/statements_test.go",
			kind.Name())
	}
	for _, text := range texts {
		many := status.Statement{Kind: kind, Server: 1, Peer: 2, Term: 3, OtherTerm: 4, Number: 3,
			Servers: assessment.ListOf([]raft.NodeID{3, 4, 5}), Entry: assessment.Entry{Index: 7, Term: 3},
			Count: assessment.Tally{New: assessment.Share{Yes: 2, Of: 5}}, Span: 168 * raft.Millisecond,
			Text: text, Remark: "150", Op: "put", Key: "key", Value: "value",
			Peers: assessment.ListOf([]raft.NodeID{1, 2}), Timeouts: status.Timeouts{
				RoundTrip: 400 * raft.Millisecond, ElectionMin: 150 * raft.Millisecond,
				ElectionMax: 300 * raft.Millisecond}}
		many.Age, many.Took, many.Window, many.Bytes = 14*raft.Second, 400*raft.Millisecond,
			180*raft.Second, 2_400_000
		one, joint := many, many
		one.Age, one.Took, one.Window, one.Bytes = 180*raft.Second, 2900*raft.Millisecond,
			10*raft.Second, 120_000
		joint.CountsSavers = true
		one.Peers = assessment.ListOf([]raft.NodeID{1})
		joint.Peers = assessment.ListOf([]raft.NodeID{9, 10, 11, 12, 13, 14})
		one.Number, one.Servers = 1, assessment.ListOf([]raft.NodeID{3})
		one.Count.New, one.EntryName = assessment.Share{Yes: 1, Of: 1}, status.Command("put", "key", "5")
		joint.Count.Old, joint.Op = assessment.Share{Yes: 1, Of: 3}, "get"
		if aboutReads.MatchString(kind.Name()) {
			many.Op, one.Op = "get", "get"
		} else if aboutWrites.MatchString(kind.Name()) {
			joint.Op = "put"
		}
		joint.Servers = assessment.ListOf([]raft.NodeID{3, 4, 5, 6, 7, 8})
		all = append(all, many, one, joint)
		if slices.Contains(aboutAnyRequest, kind) {
			change, transfer := many, many
			change.Op, change.Key, change.Value = "change", "", "+S4 ~S5 -S1"
			transfer.Op, transfer.Key, transfer.Value = "transfer", "S2", ""
			all = append(all, change, transfer)
		}
	}
	return all
}

// wordingsOf returns the texts of a kind's examples, as the page receives them.
func wordingsOf(t *testing.T, kind *status.Kind) []string {
	verbatim.SetEnabled(true)
	defer verbatim.SetEnabled(false)
	// The page fills in the time. The second pair is the form for a cluster with learners.
	clock := strings.NewReplacer("{clock}", "12:30:05")
	learners := strings.NewReplacer("{clock}", "12:30:05", "of 5 servers", "of 5 voters")
	texts := map[string]bool{}
	for _, s := range examples(t, kind) {
		w := s.Wording(nil)
		if slices.Contains(headings, kind) {
			w.Title = s.Title()
		}
		for _, text := range []string{w.Long, w.Short, w.Title, w.Detail} {
			texts[clock.Replace(text)], texts[learners.Replace(text)] = true, true
		}
	}
	delete(texts, "")
	return slices.Sorted(maps.Keys(texts))
}

// TestEveryKindOfStatementIsTranslated enumerates the table, so it also covers the kinds that no
// run shows. With -v it prints the translations.
func TestEveryKindOfStatementIsTranslated(t *testing.T) {
	testenv.Slow(t)
	var texts []string
	unused := maps.Clone(freeTexts)
	for _, kind := range status.Kinds() {
		texts = append(texts, wordingsOf(t, kind)...)
		delete(unused, kind.Name())
	}
	for name := range unused {
		t.Errorf("freeTexts lists %s, which is not in status.Kinds", name)
	}
	for code, translations := range checkTranslated(t, "statements.txt", texts) {
		for i, said := range translations {
			if testing.Verbose() {
				t.Logf("%s: %s → %s", code, texts[i], said)
			}
			if strings.HasSuffix(texts[i], ".") && strings.TrimRight(said, ".。") == said {
				t.Errorf("%q has lost its full stop in %s: %q", texts[i], code, said)
			}
		}
	}
}

func TestTheRowOfEveryConditionIsTranslated(t *testing.T) {
	testenv.Slow(t)
	var texts []string
	for kind := condition.Kind(1); kind < condition.End; kind++ {
		row, inferred := &kind.Info().Row, &kind.Info().Inferred
		for _, tense := range [][]string{
			{"{is}", "is", "{are}", "are", "{cannot}", "cannot", "{has}", "has"},
			{"{is}", "was", "{are}", "were", "{cannot}", "could not", "{has}", "had"},
		} {
			fill := strings.NewReplacer(append(tense, "{server}", "S1", "{reporter}", "S1", "{peer}", "S2",
				"{peers}", "S2 and S3", "{took}", "about 2 s", "{why}", "no answer")...)
			texts = append(texts, fill.Replace(row.Event), fill.Replace(row.Title), fill.Replace(row.Evidence),
				fill.Replace(inferred.Event), fill.Replace(inferred.Evidence))
		}
	}
	checkTranslated(t, "episodes.txt", slices.DeleteFunc(texts, func(text string) bool { return text == "" }))
}
