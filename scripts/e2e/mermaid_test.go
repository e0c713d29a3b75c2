package e2e

// This file checks that Mermaid parses and renders the exported sequence diagrams.

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/explain/mermaid"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/learn/answers"
	"github.com/raftarium/raftarium/internal/learn/course"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// mermaidScripts are two versions of Mermaid. Sites upgrade at their own pace, and version 13 has a
// new parser and renderer.
var mermaidScripts = map[string]string{
	"11": "@mermaid-js/tiny/dist/mermaid.tiny.js",
	"13": "mermaid/dist/mermaid.min.js",
}

// awkwardTexts have a meaning in Mermaid, HTML or Markdown. They are short enough that a diagram
// shows them in full.
var awkwardTexts = []string{`"quoted" 'twice'`, "a;b;", "#1 #35; #amp;", "two\nlines", "tab\there",
	"<b>bold</b><br/>", "<script>alert(1)</script>", `<img src=x onerror="a()">`, "&amp; &#60; ]]>",
	"%% comment", "%%{init:{'theme':'dark'}}%%", "`code` ```", "$$x^2$$", "**bold** _it_", "end",
	"wrap: x", "nowrap:", "style a:#f00;", "classDef a: #;", "S1->>S2: forged", "fa:fa-user",
	`@{"type":"queue"}`, `back\nslash`, "ﬂ°°60¶ß", "键 ключ 🔑", "---"}

// withEachMermaid runs a subtest in a blank page with each version of Mermaid.
func withEachMermaid(t *testing.T, test func(t *testing.T, b *browser)) {
	for version, script := range mermaidScripts {
		t.Run(version, func(t *testing.T) {
			source := npmScript(t, script)
			ctx, stop := chromedp.NewContext(common(), chromedp.WithNewBrowserContext())
			b := newBrowser(t, ctx, stop)
			if _, err := evaluate[any](b, source+"\n;void mermaid.initialize({startOnLoad: false})"); err != nil {
				t.Fatal(err)
			}
			test(t, b)
		})
	}
}

// callMermaid evaluates a script in which the variable text is a diagram.
func callMermaid[T any](b *browser, text, script string) (T, error) {
	quoted, _ := json.Marshal(text) // a string can always be encoded
	return evaluate[T](b, fmt.Sprintf("(async text => { %s })(%s)", script, quoted))
}

// mermaidTexts returns the lines of text in the picture that Mermaid renders of a diagram.
func mermaidTexts(b *browser, diagram string) []string {
	b.t.Helper()
	texts, err := callMermaid[[]string](b, diagram, `
		document.body.innerHTML = (await mermaid.render("diagram", text)).svg;
		const texts = [...document.querySelectorAll("text, text > tspan")]
			.filter(e => !e.querySelector("tspan")).map(e => e.textContent);
		document.body.innerHTML = "";
		return texts;`)
	if err != nil {
		b.t.Fatal(err)
	}
	return texts
}

// svgTexts returns the content of each text element, and fails unless the SVG is well-formed XML.
func svgTexts(t *testing.T, svg string) (texts []string) {
	t.Helper()
	for decoder, inText := xml.NewDecoder(strings.NewReader(svg)), false; ; {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return texts
		}
		if err != nil {
			t.Fatalf("the SVG is not well-formed: %v", err)
		}
		switch token := token.(type) {
		case xml.StartElement:
			if token.Name.Local == "text" {
				texts, inText = append(texts, ""), true
			}
		case xml.EndElement:
			inText = inText && token.Name.Local != "text"
		case xml.CharData:
			if inText {
				texts[len(texts)-1] += string(token)
			}
		}
	}
}

// displayed returns a user's text as a diagram must show it.
var displayed = strings.NewReplacer("\n", `\n`, "\t", `\t`).Replace

// saveRun saves the events of a timeline as a recording, and returns its path.
func saveRun(t *testing.T, line *world.Timeline) string {
	t.Helper()
	var recording bytes.Buffer
	path := filepath.Join(t.TempDir(), "run.raftrace")
	if err := errors.Join(line.Record(&recording, *line.Header()),
		os.WriteFile(path, recording.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

// appendUntil appends the events of a source up to a time.
func appendUntil(t *testing.T, line *world.Timeline, source trace.Source, until raft.Time) {
	t.Helper()
	for reached := raft.Time(-1); reached < until; {
		events, next, err := source.Next(until, make([]trace.Event, 0, 1024))
		if err != nil {
			t.Fatal(err)
		}
		for i := range events {
			line.Append(&events[i])
		}
		reached = next
	}
}

var suggestedEnd = regexp.MustCompile(`such as --from \S+ --to (\S+)`)

// exportInRanges exports a whole recording, in the ranges that the command suggests.
func exportInRanges(t *testing.T, format, path string) (diagrams []string) {
	t.Helper()
	export := func(flags ...string) (string, error) {
		out, err := exec.Command(program, append(flags, "--as", format, path)...).CombinedOutput()
		return string(out), err
	}
	for from := time.Duration(0); ; {
		out, err := export("export", "--from", from.String())
		if err == nil {
			return append(diagrams, out)
		}
		m := suggestedEnd.FindStringSubmatch(out)
		if m == nil {
			t.Fatalf("exporting from %v: %v: %s", from, err, out)
		}
		if out, err = export("export", "--from", from.String(), "--to", m[1]); err != nil {
			t.Fatalf("exporting the suggested range from %v to %s: %v: %s", from, m[1], err, out)
		}
		to, _ := time.ParseDuration(m[1]) // the command has accepted it
		diagrams, from = append(diagrams, out), to+time.Microsecond
	}
}

// lessonRuns returns the runs of the scenarios and of the course, by name.
func lessonRuns(t *testing.T) map[string]*world.Timeline {
	runs := map[string]*world.Timeline{}
	scenarios, err := scenario.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range scenarios {
		result, runErr := s.Run()
		player, err := s.Play()
		if err := errors.Join(runErr, err); err != nil {
			t.Fatal(err)
		}
		runs[s.Name] = world.NewTimeline(player.Header())
		appendUntil(t, runs[s.Name], player, result.At)
	}
	c, err := course.Build()
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range c.Steps {
		name := fmt.Sprint("run ", step.Run, " of the course")
		if runs[name] == nil || step.Line.Len() > runs[name].Len() {
			runs[name] = step.Line
		}
	}
	return runs
}

func TestMermaidAcceptsTheExportOfEveryLesson(t *testing.T) {
	beside(t)
	diagrams := map[string][]string{}
	for name, line := range lessonRuns(t) {
		diagrams[name] = exportInRanges(t, "mermaid", saveRun(t, line))
	}
	content, err := answers.Load()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range content.Answers {
		for _, r := range a.Runs {
			diagrams["ask/"+a.Name+" "+r.Title] = []string{r.Mermaid}
		}
	}
	withEachMermaid(t, func(t *testing.T, b *browser) {
		const parse = "await mermaid.parse(text)"
		if _, err := callMermaid[any](b, "sequenceDiagram\nA->>B: a;b", parse); err == nil {
			t.Error("Mermaid accepts a semicolon that is not escaped")
		}
		for name, ranges := range diagrams {
			for i, diagram := range ranges {
				if _, err := callMermaid[any](b, diagram, parse); err != nil {
					t.Errorf("%s, range %d of %d: %v", name, i+1, len(ranges), err)
				}
			}
		}
	})
}

func TestMermaidShowsUsersTextAsText(t *testing.T) {
	beside(t)
	withEachMermaid(t, func(t *testing.T, b *browser) {
		for _, text := range awkwardTexts {
			label, end := sequence.Label{Detail: text}, sequence.End{Seen: true}
			diagram, err := mermaid.Write(&sequence.Diagram{Notices: []string{text},
				Lifelines: []sequence.Lifeline{{ID: 1, Name: text}, {ID: 2, Name: "S2"}, {ID: 3, Name: "S3"}},
				Arrows:    []sequence.Arrow{{From: 1, To: 2, Label: label, Tail: end, Head: end}},
				Rows: []sequence.Row{
					{Notes: []sequence.Note{{Lifeline: 2, Phrases: []sequence.Phrase{{Text: text}}}}},
					{Kind: sequence.ViolationRow, Label: label}}})
			if err != nil {
				t.Fatal(err)
			}
			// The name appears above and below its lifeline.
			shown := mermaidTexts(b, diagram)
			others := slices.DeleteFunc(slices.Clone(shown), func(s string) bool { return s == displayed(text) })
			if count := len(shown) - len(others); count != 6 {
				t.Errorf("%q appears %d times, want 6: %q", text, count, shown)
			}
		}
	})
}

func TestExportedDiagramsShowAwkwardKeysAndValues(t *testing.T) {
	beside(t)
	cfg, err := sim.ParseURI("sim:?nodes=3&clients=0")
	if err != nil {
		t.Fatal(err)
	}
	cluster, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	line := world.NewTimeline(cluster.Header())
	appendUntil(t, line, cluster, raft.Second)
	for i, text := range awkwardTexts {
		if err := cluster.Do(trace.Command{Kind: trace.CommandPropose, Key: text, Value: text}); err != nil {
			t.Fatal(err)
		}
		appendUntil(t, line, cluster, raft.Time(i+2)*raft.Second)
	}
	path := saveRun(t, line)
	expectWrites := func(t *testing.T, shown []string) {
		all := strings.Join(shown, " ") // long labels are broken at spaces
		for _, text := range awkwardTexts {
			if want := "write " + displayed(text) + " = " + displayed(text); !strings.Contains(all, want) {
				t.Errorf("no diagram shows %q", want)
			}
		}
	}
	t.Run("SVG", func(t *testing.T) {
		var shown []string
		for _, svg := range exportInRanges(t, "sequence", path) {
			shown = append(shown, svgTexts(t, svg)...)
		}
		expectWrites(t, shown)
	})
	diagrams := exportInRanges(t, "mermaid", path)
	withEachMermaid(t, func(t *testing.T, b *browser) {
		var shown []string
		for _, diagram := range diagrams {
			shown = append(shown, mermaidTexts(b, diagram)...)
		}
		expectWrites(t, shown)
	})
}
