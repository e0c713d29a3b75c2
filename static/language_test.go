package static

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"

	"github.com/raftarium/raftarium/internal/testenv"
)

// row is a row of features/languages/texts: its English and its text in each other language.
type row struct {
	id, english string
	was         []string // earlier wordings of the English
	texts       map[string]string
}

var (
	translation = regexp.MustCompile(`^\s+([\w-]+): (.*)$`)
	hole        = regexp.MustCompile(`\{\d\}`)
)

func read(t *testing.T, name string) string {
	t.Helper()
	body, err := fs.ReadFile(files, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}

// catalog returns all rows, as the page reads them.
func catalog(t *testing.T) string {
	t.Helper()
	names, err := fs.Glob(files, "features/languages/texts/*.txt")
	if err != nil || len(names) == 0 {
		t.Fatalf("no texts: %v", err)
	}
	var all strings.Builder
	for _, name := range names {
		all.WriteString(read(t, name))
	}
	return all.String()
}

func rows(t *testing.T) []row {
	t.Helper()
	return parseRows(catalog(t))
}

func parseRows(file string) (rows []row) {
	for line := range strings.SplitSeq(file, "\n") {
		m := translation.FindStringSubmatch(line)
		switch {
		case m == nil && line != "" && line[0] != '#':
			rows = append(rows, row{id: line, texts: map[string]string{}})
		case m == nil:
		case m[1] == "en":
			rows[len(rows)-1].english = m[2]
		case m[1] == "was":
			rows[len(rows)-1].was = append(rows[len(rows)-1].was, m[2])
		default:
			rows[len(rows)-1].texts[m[1]] = m[2]
		}
	}
	return rows
}

// languages gives those that the page offers, without English.
func languages(t *testing.T) []string {
	t.Helper()
	m := regexp.MustCompile(`data-languages="en ([^"]+)"`).FindStringSubmatch(read(t, "index.html"))
	if m == nil {
		t.Fatal("index.html names no languages")
	}
	return strings.Fields(m[1])
}

// holes gives the holes of a text, each once, in order of their numbers.
func holes(text string) []string {
	return slices.Compact(slices.Sorted(slices.Values(hole.FindAllString(text, -1))))
}

func TestEveryRowHasAllLanguagesAndTheSameHoles(t *testing.T) {
	offered := slices.Sorted(slices.Values(languages(t)))
	seen := map[string]bool{}
	for _, r := range rows(t) {
		for _, once := range append([]string{"id " + r.id, r.english}, r.was...) {
			if seen[once] {
				t.Errorf("%q stands twice", once)
			}
			seen[once] = true
		}
		for _, was := range r.was {
			if !slices.Equal(holes(was), holes(r.english)) {
				t.Errorf("%s: the holes of %q and %q differ", r.id, was, r.english)
			}
		}
		if strings.Contains(r.english, "}{") {
			t.Errorf("%q: nobody knows where one hole ends and the next begins", r.english)
		}
		if has := slices.Sorted(maps.Keys(r.texts)); !slices.Equal(has, offered) {
			t.Errorf("%q has %v, not %v", r.english, has, offered)
		}
		for code, text := range r.texts {
			if text == "" || !slices.Equal(holes(text), holes(r.english)) {
				t.Errorf("%q: the holes of %s: %q", r.english, code, text)
			}
		}
	}
}

// translated is what the page makes of texts, and what has no row.
type translated struct{ Said, Missing []string }

func translate(t *testing.T, file, code string, texts []string) (out translated) {
	t.Helper()
	node := testenv.Node(t)
	dir := t.TempDir()
	script, err := os.ReadFile("testdata/translate.mjs")
	if err != nil {
		t.Fatal(err)
	}
	for name, body := range map[string]string{"phrases.js": read(t, "features/languages/phrases.js"),
		"opaque.js":     read(t, "text/opaque.js"),
		"translate.mjs": string(script), "package.json": `{"type":"module"}`} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(body), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	in, err := json.Marshal(map[string]any{"file": file, "code": code, "texts": texts})
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(node, "translate.mjs")
	cmd.Dir, cmd.Stdin, cmd.Stderr = dir, bytes.NewReader(in), os.Stderr
	body, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(body, &out); err != nil {
		t.Fatal(err)
	}
	return out
}

// told plays the library and gives all that is said of its runs.
func told(t *testing.T) []string {
	t.Helper()
	all, err := scenario.All()
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]bool{}
	for _, g := range scenario.Groups() {
		texts[g.Title] = true
	}
	for _, s := range all {
		texts[s.Title], texts[s.Lesson] = true, true
		before := ""
		for _, step := range s.Steps {
			if step.Kind == scenario.Caption { // those of one moment are one for the page
				texts[before+" "+step.Text], texts[step.Text+" "+s.Lesson] = true, true
				before = step.Text
			}
			if step.Question != nil {
				asked(step.Question, texts)
			}
		}
	}
	for _, s := range testenv.Sample(all, 6) {
		play(t, s, texts)
	}
	for _, p := range check.Properties() {
		texts[p.Text], texts[banner(p.Text, p.Section)] = true, true
		for limit := check.Reported; limit <= check.ComparesChecksums; limit <<= 1 {
			for _, with := range []check.Limits{0, check.Reported, check.Reported | check.Sampling} {
				if _, why := (limit | with).Status(p.Name); why != "" {
					texts[why] = true
				}
			}
		}
	}
	for _, kind := range []raft.NoteKind{raft.NoteTermAdvanced, raft.NoteBecameFollower,
		raft.NoteBecameCandidate, raft.NoteBecameLeader, raft.NoteVoteGranted, raft.NoteVoteRefused,
		raft.NoteVoteCounted, raft.NoteVoteDenied, raft.NoteCreated, raft.NoteAppended,
		raft.NoteTruncated, raft.NoteAppendRefused, raft.NoteProgress, raft.NoteCommitAdvanced,
		raft.NoteSnapshotOffered, raft.NoteSnapshotInstalled, raft.NoteCompacted} {
		text, _ := eventtext.Sentence(&trace.Event{How: trace.Inferred,
			Body: trace.Decided{Note: raft.Note{Kind: kind, Peer: 2}}}, nil, eventtext.Voice{})
		texts[text] = true
	}
	for r := raft.Reason(0); r.Name() != "" || r == 0; r++ {
		if strings.HasPrefix(r.Name(), "reason") {
			break
		}
		texts[r.String()] = true
	}
	return slices.Sorted(maps.Keys(texts))
}

// asked adds the texts of a question to texts: those that features/scenarios/lesson.js shows before
// and after the answer, and those that features/sharing/print-sheet.js prints.
func asked(q *scenario.Question, texts map[string]bool) {
	texts[q.Text] = true
	for _, answer := range q.Answers {
		texts[answer] = true
	}
	texts["✓ You were right. "+q.Why] = true
	right := q.Answers[q.Right]
	texts["✗ Not quite: the answer is “"+right+"”. "+q.Why], texts[right+". "+q.Why] = true, true
}

func play(t *testing.T, s *scenario.Scenario, texts map[string]bool) {
	t.Helper()
	p, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	state, bodies, checker := &trace.State{}, &trace.Bodies{}, check.New(p.Header())
	for until := raft.Time(0); !p.Over(); until += raft.Second {
		evs, _, err := p.Next(until, nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range evs {
			text, _ := eventtext.Sentence(&evs[i], state, eventtext.Voice{})
			texts[text] = true
			for _, v := range checker.Observe(&evs[i]) {
				texts[banner(v.Text+" (and 2 more)", v.Section)] = true
			}
			world.Apply(state, bodies, &evs[i])
			if eventtext.Icon(&evs[i]) == "" {
				continue
			}
			title, why, _ := worldtest.Why(state)
			texts[title], texts[why], texts[worldtest.Bears(state).Text] = true, true, true
			explained(state, texts)
		}
	}
}

// banner is what panels/notices/alert-banner.js says of a broken promise.
func banner(text, section string) string {
	place, thesis := strings.CutPrefix(section, "thesis ")
	if thesis {
		text += " thesis"
	}
	return ": " + text + " §" + place
}

// explained gives what features/why/why-card.js answers to each question.
func explained(s *trace.State, texts map[string]bool) {
	for _, question := range []string{worldtest.AskLeader, worldtest.AskCommit, worldtest.AskRead} {
		title, facts := worldtest.Explain(s, question, 0)
		texts[title] = true
		for _, f := range facts {
			texts[f.Text] = true
		}
	}
	for i := range s.Nodes {
		title, facts := worldtest.Explain(s, worldtest.AskWin, uint64(s.Nodes[i].ID))
		texts[title] = true
		for _, f := range facts {
			texts[f.Text] = true
		}
	}
}

// TestAllThatIsToldOfTheLibraryIsTranslated prints rows that a translator can fill in.
func TestAllThatIsToldOfTheLibraryIsTranslated(t *testing.T) {
	testenv.Slow(t)
	checkTranslated(t, "scenarios.txt (for a lesson) or events.txt", told(t))
}

// checkTranslated fails for each text that the page cannot translate, and names the file in which
// its record belongs. It returns the translations by language.
func checkTranslated(t *testing.T, file string, texts []string) map[string][]string {
	t.Helper()
	said, missing := map[string][]string{}, map[string]bool{}
	for _, code := range languages(t) {
		got := translate(t, catalog(t), code, texts)
		said[code] = got.Said
		for _, english := range got.Missing {
			missing[english] = true
		}
	}
	for part := range missing { // a combination of missing sentences needs no record of its own
		maps.DeleteFunc(missing, func(text string, _ bool) bool {
			return strings.HasSuffix(part, ".") && strings.HasPrefix(text, part+" ")
		})
	}
	if len(missing) > 0 {
		t.Errorf("translate these texts in static/features/languages/texts/%s. Write {1}, {2} and so "+
			"on for servers and numbers that vary; see static/EXTENDING.md.\nen: %s", file,
			strings.Join(slices.Sorted(maps.Keys(missing)), "\nen: "))
	}
	return said
}

// TestNamesStandWhereTheyBelong holds the sentence that is read most often.
func TestNamesStandWhereTheyBelong(t *testing.T) {
	testenv.Slow(t)
	const won = "It won with the votes of S1, S3 and S4 (3 of 5)."
	said := translate(t, catalog(t), "de", []string{won}).Said
	if want := "Er hat mit den Stimmen von S1, S3 und S4 gewonnen (3 von 5)."; said[0] != want {
		t.Errorf("%q is %q, want %q", won, said[0], want)
	}
}

func TestAPrintedLineIsNeverTranslated(t *testing.T) {
	testenv.Slow(t)
	said := translate(t, catalog(t), "de", []string{"S2 prints: refuses a request  0.5 s"}).Said
	if want := "S2 gibt aus: refuses a request  0.5 s"; said[0] != want {
		t.Errorf("got %q, want %q", said[0], want)
	}
}

// TestNumbersAreWrittenAsInTheLanguage holds that sections of the paper are no such numbers.
func TestNumbersAreWrittenAsInTheLanguage(t *testing.T) {
	testenv.Slow(t)
	texts := []string{"0.432 s", "The link from S1 to S2 takes 8 ms, loses 2.5 %", "§5.4.1"}
	for code, want := range map[string][]string{
		"de": {"0,432 s", "Die Verbindung von S1 zu S2 braucht 8 ms, verliert 2,5 %",
			"§5.4.1"},
		"zh": {"0.432 s", "从 S1 到 S2 的链路延迟 8 ms，丢失 2.5 %", "§5.4.1"},
	} {
		if said := translate(t, catalog(t), code, texts).Said; !slices.Equal(said, want) {
			t.Errorf("%s says %q, want %q", code, said, want)
		}
	}
}

// TestTheOrderOfRowsDoesNotMatter holds that two rows never compete by where they stand.
func TestTheOrderOfRowsDoesNotMatter(t *testing.T) {
	testenv.SkipIfShort(t) // translates the library twice
	texts := told(t)
	var turned strings.Builder
	for _, r := range slices.Backward(rows(t)) {
		turned.WriteString("\ten: " + r.english + "\n\tde: " + r.texts["de"] + "\n")
	}
	a := translate(t, catalog(t), "de", texts).Said
	b := translate(t, turned.String(), "de", texts).Said
	for i := range a {
		if a[i] != b[i] {
			t.Errorf("%q is\n%q, and in the other order\n%q", texts[i], a[i], b[i])
		}
	}
}

// TestASentenceIsTranslatedInParts holds the rules by which a row is chosen and its holes are cut.
func TestASentenceIsTranslatedInParts(t *testing.T) {
	testenv.Slow(t)
	file := regexp.MustCompile(`(?m)^(.*) = (.*)$`).ReplaceAllString(`{1}: {2} = {1}: {2}
{1}; {2} = {1}; {2}
{1}, {2} = {1}, {2}
{1} ({2} too) = {1} ({2} auch)
{1}'s {2} to {3} = {2} von {1} an {3}
an answer to it = eine Antwort darauf
votes for {1} in term {2} = stimmt in Term {2} für {1}
asks {1}: {1} leads = fragt {1}: {1} führt
“{1}” is right = richtig ist „{1}“
it does not lead = er führt nicht
it goes on = er macht weiter`, "\ten: $1\n\twas: once: $1\n\tde: $2")
	var texts, want []string
	for _, c := range [][2]string{
		{"votes for S1 in term 2: it does not lead", "stimmt in Term 2 für S1: er führt nicht"},
		{"votes for S1 in term 2 (S3 too)", "stimmt in Term 2 für S1 (S3 auch)"},
		{"S2's an answer to it to S1", "eine Antwort darauf von S2 an S1"},
		{"asks S1: S1 leads", "fragt S1: S1 führt"},
		{"asks S1: S2 leads", "asks S1: S2 leads"},
		{"S1: it does not lead; it goes on", "S1: er führt nicht; er macht weiter"},
		{"“S1: it goes on” is right", "richtig ist „S1: er macht weiter“"},
		{"It goes on", "Er macht weiter"},
		{"once: it goes on", "er macht weiter"},
		{"votes for nobody", "votes for nobody"},
		{"4.812 s", "4.812 s"},
	} {
		texts, want = append(texts, c[0]), append(want, c[1])
	}
	out := translate(t, file, "de", texts)
	if !slices.Equal(out.Said, want) {
		t.Errorf("it says\n%q, want\n%q", out.Said, want)
	}
	if lost := []string{"asks S1: S2 leads", "votes for nobody"}; !slices.Equal(out.Missing, lost) {
		t.Errorf("without a row are %q, want %q", out.Missing, lost)
	}
}

func TestComposedSentencesAboutVotersAreTranslated(t *testing.T) {
	testenv.Slow(t)
	texts := []string{
		"The messages of S1 reach S2, but the replies do not get back. S4 is down. S5 and S6 are " +
			"paused. S7 is cut off from S1.",
		"term 7, S1 leads, 4 of 5 up",
		"3 of 6 with S6 (S2 is paused): cannot commit", "S2 S4 are down: no majority",
		"3 of 5 (S1 is down): can commit", "no voters: cannot commit", "cut, except for S6 S7",
		"old 2 of 3, new 3 of 5 with S5: a majority", "voters S1–S3 · learner S4", "old S1 S3",
		"term 7, nobody leads, 4 of 5 up, two majorities are needed, 1 learner",
	}
	for _, code := range languages(t) {
		got := translate(t, catalog(t), code, texts)
		if len(got.Missing) > 0 {
			t.Errorf("%s lacks %q, and says %q", code, got.Missing, got.Said)
		}
	}
}

// The menu "Run until" has subordinate clauses, whose verb comes last in German. They must not match
// the texts of the stage.
func TestAMessageAboutACommitIsAMainClauseInGerman(t *testing.T) {
	testenv.Slow(t)
	got := translate(t, catalog(t), "de", []string{"entry 3 is committed", "entry 3 gets committed"}).Said
	if want := []string{"Eintrag 3 ist committet", "Eintrag 3 committet ist"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
