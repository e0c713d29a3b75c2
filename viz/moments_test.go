//go:build !js

package viz

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/momenttest"
	"github.com/raftarium/raftarium/internal/testenv/statustest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/input"
)

const (
	momentsPerLink = 25 // a link replays its run from the start, so only some moments get one
	seekStride     = 7  // how many moments a forward seek skips
)

// Repeat one seed with -run 'TestEveryClaim.*/^SEED$'.
func TestEveryClaimIsATrueStatementAndTheSameAfterASeek(t *testing.T) {
	testenv.Slow(t)
	for seed := range testenv.Size[uint64](momenttest.Runs, 8) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			checkRun(t, seed)
		})
	}
}

func checkRun(t *testing.T, seed uint64) {
	run := statustest.NewRun(t, seed, nil)
	// Without a position, the player would run the simulation ahead to its first timeout.
	v, others := watch(t, run.Header().URI+"&at=1", run), readOtherTexts(t)
	layout := []string{"ring", "rows"}[seed/5%2]
	v.game.Intend(input.Intent{Type: input.Layout, Text: layout})
	var times []raft.Time
	var played [][]text
	for at := range run.Moments(v) {
		surfaces := v.read()
		for _, s := range surfaces {
			for _, statement := range s.statements {
				if err := run.Check(statement); err != nil {
					t.Errorf("%v: %s: %v", run, s.name, err)
				}
			}
			for _, text := range others.unexplained(&s) {
				t.Errorf("%v: %s shows a text that is neither a statement nor in %s: %s", run, s.name,
					otherTextsFile, text)
			}
		}
		checkHeadlineFits(t, &v.game.board.view.Why.Answer)
		said := comparable(surfaces)
		if times, played = append(times, at), append(played, said); len(times)%momentsPerLink == 0 {
			link, err := run.Link()
			v.check(err)
			linked := visit(t, link)
			linked.game.Intend(input.Intent{Type: input.Layout, Text: layout})
			compare(t, at, "opening a link", said, comparable(linked.read()))
		}
	}
	for first := range seekStride {
		for i := first; i < len(times); i += seekStride {
			v.check(v.game.player.SeekTime(times[i]))
			compare(t, times[i], "a seek", played[i], comparable(v.read()))
		}
	}
}

// The page leaves out the last facts of a headline if they do not fit into its box. The title and
// the first fact must fit. TestTheHeadlineFitsItsBox in scripts/e2e shows that they do with these
// numbers of characters.
const maxTitleLength, maxFactLength = 50, 130

func checkHeadlineFits(t *testing.T, headline *status.Answer) {
	title, fact := headline.Title.Title(), ""
	if len(headline.Facts) > 0 {
		fact = headline.Facts[0].Sentence()
	}
	if title == "" || utf8.RuneCountInString(title) > maxTitleLength ||
		utf8.RuneCountInString(fact) > maxFactLength {
		t.Errorf("the headline %q, %q is empty or does not fit", title, fact)
	}
}

// comparable returns the texts that depend only on the moment, and not on the way there.
func comparable(surfaces []surface) (all []text) {
	for _, s := range surfaces {
		for _, t := range s.texts {
			switch first, _, _ := strings.Cut(t.place, "."); first {
			case "source", "time", "lanes", "answers", "acts", "branches":
			default:
				all = append(all, text{s.name + " " + t.place, t.text})
			}
		}
	}
	return all
}

func compare(t *testing.T, at raft.Time, how string, played, got []text) {
	without := func(a, b []text) []text {
		return slices.DeleteFunc(slices.Clone(a), func(s text) bool { return slices.Contains(b, s) })
	}
	if slices.Equal(played, got) {
		return
	}
	if missing, extra := without(played, got), without(got, played); len(missing)+len(extra) > 0 {
		t.Errorf("at %d µs, only after playing: %q; only after %s: %q", at, missing, how, extra)
	}
}

const otherTextsFile = "testdata/other_texts.txt"

// otherTexts is the set of the lines of otherTextsFile, which lists all that the page may show
// besides statements.
type otherTexts map[string]bool

func readOtherTexts(t *testing.T) otherTexts {
	content, err := os.ReadFile(otherTextsFile)
	if err != nil {
		t.Fatal(err)
	}
	lines := otherTexts{}
	for line := range strings.Lines(string(content)) {
		lines[strings.TrimSpace(line)] = true
	}
	return lines
}

const stopped = `(S\d+ )+(\+\d+ )?(is|are) (down|paused|inactive)`

var (
	serverList = regexp.MustCompile(`S#([ ,–+]+S#)*`)
	assignment = regexp.MustCompile(`\b[xyz] = #…?`)
	serial     = regexp.MustCompile(`^serial [A-Z]#`)
	// sideNote matches what the label of a side adds to its count, or has in place of a count of 0.
	sideNote   = regexp.MustCompile(` old voters| with( S\d+)+| \(` + stopped + `\)|^(` + stopped + `|no voters)(: |$)`)
	twoLetters = regexp.MustCompile(`\pL\pL`)
)

// withoutNumbers replaces each number in a text with #.
func withoutNumbers(s string) string {
	b := make([]byte, 0, len(s))
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			b = append(b, s[i])
		} else if i == 0 || s[i-1] < '0' || s[i-1] > '9' {
			b = append(b, '#')
		}
	}
	return string(b)
}

// unexplained returns the texts of a surface that are neither the wordings of its statements nor
// listed, in the form in which they would be listed.
func (listed otherTexts) unexplained(s *surface) (found []string) {
	var wordings []string
	for _, w := range s.wordings {
		for _, wording := range []string{w.Long, w.Short, w.Title, w.Detail} {
			if wording = strings.TrimSuffix(wording, "."); wording != "" {
				wordings = append(wordings, wording)
			}
		}
	}
	slices.SortFunc(wordings, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
	for _, t := range s.texts {
		path, parts := withoutNumbers(t.place), strings.Split(t.text, " · ")
		first, _, _ := strings.Cut(path, ".")
		if listed["json "+first+".*"] || listed["json "+path] ||
			listed["json *."+path[strings.LastIndex(path, ".")+1:]] {
			continue
		}
		for _, part := range parts {
			for i := 0; i < len(wordings) && s.name != "stage"; i++ { // a paragraph has several
				part = strings.Trim(strings.ReplaceAll(part, wordings[i], ""), " ,.")
			}
			if s.name == "stage" && !slices.Contains(wordings, strings.TrimSuffix(part, ".")) {
				part = sideNote.ReplaceAllString(part, "")
			}
			form := serverList.ReplaceAllString(withoutNumbers(part), "S#")
			form = serial.ReplaceAllString(assignment.ReplaceAllString(form, "x = #"), "serial A#")
			if twoLetters.MatchString(form) && !listed[form] &&
				!slices.Contains(wordings, strings.TrimSuffix(part, ".")) {
				found = append(found, path+": "+form)
			}
		}
	}
	return found
}

func TestATextThatIsNoStatementIsFound(t *testing.T) {
	listed, leads := readOtherTexts(t), []status.Wording{{Long: "S1 leads term 2."}}
	for _, s := range []surface{
		{name: "stage", wordings: leads, texts: []text{{"S1", "term 2 · S1 leads term 3"}}},
		{name: "panels", wordings: leads, texts: []text{{"story.text", "S1 leads term 2. All is well."}}},
		{name: "panels", wordings: leads, texts: []text{{"log.foot", "S2 does not know yet"}}},
	} {
		if found := listed.unexplained(&s); len(found) != 1 {
			t.Errorf("in %q it finds %q, want one text", s.texts, found)
		}
	}
}
