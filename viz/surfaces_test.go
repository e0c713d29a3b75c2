//go:build !js

package viz

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/internal/learn/board/notation"
	"github.com/raftarium/raftarium/internal/learn/board/replay"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/raft"
)

var rewrite = flag.Bool("rewrite", false, "regenerate the files in testdata/surfaces")

// A file in testdata/surfaces is a series of blocks, which are separated by empty lines. A block has
// lines of a scenario (see package scenario), a line "----", and the texts that the page shows when
// it is paused after those lines and the ones of the earlier blocks. A block that begins with the
// line "position" instead has the logs of the analysis board, and shows "Play from here".
//
// After a change, run "go test ./viz -run TestSurfaces -rewrite", and read the diff.
func TestSurfaces(t *testing.T) {
	files, _ := filepath.Glob("testdata/surfaces/*.txt")
	if len(files) == 0 {
		t.Fatal("testdata/surfaces has no files")
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			t.Parallel()
			content, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			var script string
			var blocks []string
			for block := range strings.SplitSeq(strings.TrimSpace(string(content)), "\n\n") {
				lines, want, _ := strings.Cut(block+"\n", "----\n")
				script += lines
				got := describe(pausedAfter(t, script))
				if got != want && !*rewrite {
					t.Errorf("%s, after\n%s----\ngot\n%s----\nwant\n%s----\nIf the change is intended, "+
						"run: go test ./viz -run TestSurfaces -rewrite", file, lines, got, want)
				}
				blocks = append(blocks, lines+"----\n"+got)
			}
			if *rewrite {
				if err := os.WriteFile(file, []byte(strings.Join(blocks, "\n")), 0o644); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// pausedAfter returns a visitor who has paused at the end of a script.
func pausedAfter(t *testing.T, script string) *visitor {
	link, end, err := linkTo(script)
	if err != nil {
		t.Fatal(err)
	}
	v := visit(t, link)
	v.Seek(end)
	return v
}

func linkTo(script string) (link string, end raft.Time, err error) {
	if _, logs, ok := strings.Cut(script, "\nposition\n"); ok {
		p, bad := notation.Parse(logs)
		if bad != nil {
			return "", 0, bad
		}
		run, err := replay.History(p, board.Analyse(p))
		if err != nil {
			return "", 0, err
		}
		return run.URI, run.Position, nil
	}
	s, err := scenario.Parse("test", "title Test\n"+script)
	if err != nil {
		return "", 0, err
	}
	result, err := s.Run()
	if err != nil && s.Bug == "" { // a disabled rule fails the checks on purpose
		return "", 0, err
	}
	link, err = sharelink.Address(s, result)
	return link, result.At, err
}

// describe returns the texts of all surfaces, with one line for each place.
func describe(v *visitor) string {
	var places []string
	texts := map[string][]string{}
	for _, s := range v.read() {
		for _, t := range s.texts {
			place := lineOf(s.name, t.place)
			if place != "" && texts[place] == nil {
				places = append(places, place)
			}
			texts[place] = append(texts[place], t.text)
		}
	}
	slices.SortStableFunc(places, func(a, b string) int {
		if !strings.HasPrefix(a, "stage") || !strings.HasPrefix(b, "stage") {
			return 0
		}
		return strings.Compare(a, b)
	})
	var b strings.Builder
	for _, place := range places {
		all := texts[place]
		if place == "events" {
			all = all[max(len(all)-shownEvents, 0):]
		} else if last := len(all) - 1; strings.HasPrefix(place, "why") || place == "headline" {
			all = append([]string{all[last]}, all[:last]...) // the title sorts after the facts
		}
		fmt.Fprintf(&b, "%s: %s\n", place, strings.Join(all, " | "))
	}
	return b.String()
}

// shownEvents is how many of the last events describe lists. The tests of package eventtext have the
// sentences of all events.
const shownEvents = 3

// lineOf returns the line on which describe lists a text, or "" if it leaves the text out.
func lineOf(surface, place string) string {
	switch {
	case surface == "stage":
		return "stage " + place
	case surface == "panels":
		return panelLines[withoutNumbers(place)]
	case place == "title" || strings.HasSuffix(place, ".text"):
		return surface
	}
	return ""
}

// panelLines maps the paths of the view's texts to their lines.
var panelLines = map[string]string{
	"why.title": "headline", "why.facts.#.text": "headline", "why.questions.#": "questions",
	"service.text": "badges", "service.harm": "badges", "bears.text": "tolerance",
	"story.text": "story", "story.failover": "story", "story.election": "story",
	"story.refusal": "refusal", "summary": "summary", "group.text": "members",
	"receipts.#.text": "receipts", "clients.#": "clients", "nodes.#.caption": "cards",
	"checks.note": "checks", "violations.#.text": "violations", "events.rows.#.text": "events",
	"log.rows.#.cuts.#.text": "logs", "incident.title": "incident", "incident.text": "incident",
	"incident.began": "incident", "incident.summary": "incident",
}
