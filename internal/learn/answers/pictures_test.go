package answers

import (
	"flag"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/translation"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/sequencetest"
	"github.com/raftarium/raftarium/viz/sequencesvg"
	"github.com/raftarium/raftarium/viz/still"
)

var shots = flag.String("shots", "", "write the pictures of each answer into this directory, as SVG")

var (
	// identifier matches the names of RPCs and variables.
	identifier = regexp.MustCompile(`\b([a-z]+[A-Z]\w+|AppendEntries|RequestVote|InstallSnapshot|TimeoutNow)\b`)
	markup     = regexp.MustCompile(`<[^>]*>`)
)

// maxDiagramHeight keeps a diagram within the window of a laptop.
const maxDiagramHeight = 620

// checkPictures checks that the picture of each step shows the variables that its caption names,
// and that an English diagram needs no scrolling.
func checkPictures(t *testing.T, a *Answer, r *Run) {
	for _, size := range []Size{a.WideSize(), Upright} {
		p := r.DrawDiagram(size, false, nil)
		for i := range r.Steps {
			svg := p.Body
			if !r.OpensOnDiagram {
				svg = still.Paper(r.Steps[i].Picture(size, false))
			}
			for _, name := range identifier.FindAllString(r.Steps[i].Text, -1) {
				if !strings.Contains(markup.ReplaceAllString(svg, " "), name) {
					t.Errorf("at width %v, the picture lacks the %s of %q", size.Width, name, r.Steps[i].Text)
				}
			}
		}
		if !r.OpensOnDiagram {
			continue
		}
		if size != Upright && p.BodyHeight > maxDiagramHeight {
			t.Errorf("the diagram %q is %d pixels high, want at most %d", r.Title, p.BodyHeight, maxDiagramHeight)
		}
		if p.Width > int(size.Width) {
			t.Errorf("the diagram %q is %d pixels wide, want %v; use shorter words in its boxes", r.Title, p.Width, size.Width)
		}
	}
}

// checkComparison checks that two runs that are side by side open with their servers at the same
// heights, and that only their titles name the rule.
func checkComparison(t *testing.T, a *Answer) {
	if len(a.Runs) < 2 {
		return
	}
	var rows [2][]float32
	for i, r := range a.Runs[:2] {
		state, view := r.Steps[r.Cover].Picture(Half, false)
		for _, place := range still.Picture(state, view).Places {
			rows[i] = append(rows[i], place.Y)
		}
		if strings.Contains(still.Paper(state, view), "Rule off") {
			t.Errorf("the picture of %q names the rule that the run does not follow", r.Title)
		}
	}
	if len(rows[0]) == len(rows[1]) && !slices.Equal(rows[0], rows[1]) {
		t.Errorf("the servers are at the heights %v and %v; show and hide the same in both runs", rows[0], rows[1])
	}
}

func TestDiagramsKeepTheDrawingRulesInEveryLanguage(t *testing.T) {
	testenv.Slow(t)
	all, err := ReadTranslations(os.DirFS("../../../"+TranslationsDir), "*.txt", "ask/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	languages := map[string]func(string) string{"en": nil}
	for code, records := range all {
		languages[code] = translation.New(records).Translate
	}
	for _, a := range Loaded(t).Answers {
		for _, r := range a.Runs {
			if !r.OpensOnDiagram {
				continue
			}
			for code, translate := range languages {
				for _, size := range []Size{a.WideSize(), Upright} {
					view := sequencesvg.View{Width: int(size.Width), Translate: translate}
					if err := sequencetest.CheckPicture(r.Diagram, view); err != nil {
						t.Errorf("%s %q in %s at width %v: %v", a.Name, r.Title, code, size.Width, err)
					}
				}
			}
		}
	}
}

// sheet is an SVG file with several pictures.
type sheet struct {
	strings.Builder
	height int
}

// addRow adds a heading, and a picture in both sizes. draw returns the picture and its height.
func (s *sheet) addRow(a *Answer, heading string, draw func(Size) (string, int)) {
	fmt.Fprintf(s, `<text x="4" y="%d" font-size="13">%s</text>`, s.height+16, html.EscapeString(heading))
	top := s.height + 24
	for i, size := range []Size{a.WideSize(), Upright} {
		svg, height := draw(size)
		fmt.Fprintf(s, `<svg x="%d" y="%d" width="%v" height="%d">%s</svg>`, 730*i, top, size.Width, height, svg)
		s.height = max(s.height, top+height)
	}
}

// writeShots saves NAME-logs.svg and NAME-diagram.svg, if the flag -shots is set.
func writeShots(t *testing.T, a *Answer) {
	if *shots == "" {
		return
	}
	const maxKeyHeight = 160
	var logs, diagram sheet
	for _, r := range a.Runs {
		for i := range r.Steps {
			logs.addRow(a, r.Steps[i].Text, func(size Size) (string, int) {
				return still.Paper(r.Steps[i].Picture(size, false)), int(size.Height)
			})
		}
		if r.OpensOnDiagram {
			diagram.addRow(a, r.Title+" "+r.Steps[r.Cover].Text, func(size Size) (string, int) {
				p, cover := r.DrawDiagram(size, false, nil), fmt.Sprintf(`data-section="%d" display="none"`, r.Cover+1)
				return strings.Replace(p.Document(), cover, "", 1), p.HeadHeight + p.BodyHeight + maxKeyHeight
			})
		}
	}
	for suffix, s := range map[string]*sheet{"-logs.svg": &logs, "-diagram.svg": &diagram} {
		if s.height == 0 {
			continue
		}
		svg := fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" width="1080" height="%d" font-family="sans-serif">`+
			`<rect width="100%%" height="100%%" fill="white"/>%s</svg>`, s.height, s.String())
		if err := os.WriteFile(filepath.Join(*shots, a.Name+suffix), []byte(svg), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
