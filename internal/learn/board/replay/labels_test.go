package replay

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/mermaid"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/internal/learn/board/notation"
	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/sequencesvg"
	stillview "github.com/raftarium/raftarium/viz/still"
	"github.com/raftarium/raftarium/viz/theme"
)

// labelledLogs uses only three-digit indexes and terms, so that the test can tell them from the
// simulator's, which start at 1.
const labelledLogs = `index 101 102 103 104
leader: 501 504 506 506
a: 501 504
b: 501 502 502 down
c: 501 504 506
d: 501 502`

var (
	counts = regexp.MustCompile(`\d+ of \d+|\d+ (counted|saved|entr|are|routine|message|lost|of them|links|ms|us|vote|heartbeat|repl|repeated|behind)|` +
		`needs \d|\d\.\d+ s|x ?= ?\d+|\+\d`)
	unlabelled = regexp.MustCompile(`\b[St]?\d\d?\b`)
	// In an event's sentence, every number other than these is an index or a term.
	otherNumbers = regexp.MustCompile(`(?:[mM]essage|Client|Command|x =) \d+|\d+ (?:of \d+|B\b|ms|vote|servers)`)
	termNumbers  = regexp.MustCompile(`terms? \d+(?:(?:, | and )\d+)*|higher term, \d+`)
	number       = regexp.MustCompile(`\b\d+\b`)
	serverName   = regexp.MustCompile(`\bS\d\b`)
	svgText      = regexp.MustCompile(`>([^<>]+)</t`)
)

// typedSentence returns an event's sentence with the names and numbers of labelledLogs. Unlike
// Relabel, it takes every number for an index unless it is known to be something else.
func typedSentence(text string) string {
	add := func(offset int) func(string) string {
		return func(digits string) string {
			n, _ := strconv.Atoi(digits)
			return "_" + strconv.Itoa(n+offset) // the underscore hides it from the next step
		}
	}
	text = otherNumbers.ReplaceAllStringFunc(text, func(s string) string { return number.ReplaceAllStringFunc(s, add(0)) })
	text = termNumbers.ReplaceAllStringFunc(text, func(s string) string { return number.ReplaceAllStringFunc(s, add(500)) })
	text = strings.ReplaceAll(number.ReplaceAllStringFunc(text, add(100)), "_", "")
	return serverName.ReplaceAllStringFunc(text, func(s string) string {
		return []string{"“leader”", "a", "b", "c", "d"}[s[1]-'1']
	})
}

// hasForeignNumber reports whether a text has a number that is not an index or a term of the run.
func hasForeignNumber(text string) bool {
	return slices.ContainsFunc(number.FindAllString(text, -1), func(digits string) bool {
		n, _ := strconv.Atoi(digits)
		isIndex := 100 <= n && n <= 106
		isTerm := 500 <= n && n <= 508
		return !isIndex && !isTerm
	})
}

func TestEveryTextOfARunHasTheTypedNamesAndNumbers(t *testing.T) {
	r, invalid := notation.Read(labelledLogs)
	if invalid != nil {
		t.Fatal(invalid)
	}
	a := board.Analyse(r.Position)
	run, err := Erasure(r.Position, a, a.Unsafe[0].Index, a.Unsafe[0].Term)
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	check := func(where, text string) {
		rest := counts.ReplaceAllString(text, "")
		if !seen[text] && (unlabelled.MatchString(rest) || hasForeignNumber(rest)) {
			t.Errorf("%s says %q", where, text)
		}
		seen[text] = true
	}
	for _, step := range run.Steps {
		check("a caption", step.Text)
		if strings.Contains(strings.ReplaceAll(step.Text, "“leader”", ""), "leader") {
			t.Errorf("the caption %q has a name that reads as a role", step.Text)
		}
	}

	p, err := playback.Open(run.URI, 0)
	if err != nil {
		t.Fatal(err)
	}
	terms, _ := scene.ParseAnnotation("terms")
	for at := raft.Time(0); at < run.End; at += 3 * raft.Millisecond {
		if err := p.SeekTime(at); err != nil {
			t.Fatal(err)
		}
		if _, err := playback.UntilPaused(p); err != nil {
			t.Fatal(err)
		}
		known := playback.StillView(p, stillview.View{})
		for _, v := range []scene.View{{Annotation: terms}, {Layout: scene.LayoutRows}, {Layout: scene.LayoutRing}} {
			v.Width, v.Height, v.Theme, v.Now = 1000, 600, theme.Light(), at
			v.Bodies, v.Past, v.Assessment = known.Bodies, known.Past, known.Assessment
			v.Hidden, v.Labels = scene.ParseHidden("values,client,you"), &r.Labels
			var picture scene.Picture
			scene.Build(&picture, p.State(), v)
			for _, shape := range picture.Shapes {
				check("the stage", shape.Text)
			}
		}
	}

	events, err := playback.Events(p)
	if err != nil {
		t.Fatal(err)
	}
	state := &trace.State{}
	for i := range events {
		text, _ := eventtext.Sentence(&events[i], state, eventtext.Voice{})
		if id := eventtext.Subject(&events[i]); id != 0 {
			text = id.String() + " " + text
		}
		got, want := r.Relabel(text), typedSentence(text)
		if got != want && !seen[got] {
			t.Errorf("an event says %q, want %q", got, want)
		}
		seen[got] = true
		world.Apply(state, nil, &events[i])
	}

	header := p.Header()
	recorder := sequence.NewRecorder(&header, &trace.State{}, 0)
	recorder.OmitSetUpWrites(run.End)
	for i := range events {
		recorder.Observe(&events[i])
	}
	for _, summary := range []bool{true, false} {
		d := recorder.Diagram(sequence.Options{Summary: summary})
		svg := sequencesvg.Draw(d, sequencesvg.View{Width: 4000, Labels: r.Labels, Now: p.State()})
		for _, match := range svgText.FindAllStringSubmatch(svg.Head+svg.Body, -1) {
			check("the sequence diagram", match[1])
		}
		text, err := mermaid.WriteWithLabels(d, r.Labels)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(strings.ReplaceAll(text, "<br />", " ")) {
			_, label, _ := strings.Cut(line, ": ")
			check("Mermaid", regexp.MustCompile(`#\d+;`).ReplaceAllString(label, " "))
		}
	}
	for _, want := range []string{"leader", "104", "506", "term 506"} {
		if !seen[want] {
			t.Errorf("nothing says %q", want)
		}
	}
}
