package still

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

// Paper draws a state for a printed page, inside its HTML: on white, and in few
// bytes. Nothing in it has an id, so that a page may hold many of them.
func Paper(s *trace.State, v View) string {
	if v.Assessment == nil {
		v.Assessment = new(assessment.Assessor).Assess(assessment.Input{State: s, Header: &v.Header,
			Receipts: v.Receipts})
	}
	p := Picture(s, v)
	p.Shapes = slices.DeleteFunc(p.Shapes, func(s scene.Shape) bool {
		return s.Kind == scene.Stage
	})
	exact := slices.Clone(p.Shapes)
	for i := range p.Shapes {
		s := &p.Shapes[i]
		if s.Fade {
			s.Fade, s.Color = false, s.Color.Alpha(fadedOnPaper)
		}
		for _, n := range []*float32{&s.X, &s.Y, &s.X2, &s.Y2, &s.R} {
			*n = rounded(*n, 2)
		}
		s.W = rounded(s.W, 10)
		if s.Kind == scene.Box { // most shapes are cells, and whole numbers are shorter
			s.X, s.Y, s.R = rounded(s.X, 1), rounded(s.Y, 1), rounded(s.R, 1)+s.W/2
			s.X2, s.Y2 = max(rounded(s.X2-s.W/2, 1), 1)+s.W/2, max(rounded(s.Y2-s.W/2, 1), 1)+s.W/2
		} else if s.Kind == scene.Text {
			toBaseline := 0.36 * float32(s.Size)
			s.X, s.Y = rounded(s.X, 1), rounded(s.Y+toBaseline, 1)-toBaseline
		}
	}
	for i := range p.Points {
		p.Points[i] = scene.Point{X: rounded(p.Points[i].X, 2), Y: rounded(p.Points[i].Y, 2)}
	}
	_, drawn, _ := strings.Cut(scene.SVG(p), "\n")
	drawn = mergeOutlines(exact, strings.TrimSuffix(drawn, "\n</svg>\n"))
	drawn = unanchored.ReplaceAllString(drawn, `$1 text-anchor="start"$2`)
	drawn = strings.ReplaceAll(drawn, `="#ffffff"`, `="#fff"`)
	svg := fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %g %g"%s>%s</svg>`,
		p.Width, p.Height, strings.Join(inherited, ""), withoutInherited(grouped(drawn)))
	return strings.ReplaceAll(svg, `"`, "'") // which need not be escaped in JSON
}

// mergeOutlines writes a filled shape and the outline that follows it as one element. svg must have
// one line for each of the shapes.
func mergeOutlines(shapes []scene.Shape, svg string) string {
	var merged []string
	for i, line := range strings.Split(svg, "\n") {
		if i > 0 && isOutlineOf(shapes[i], shapes[i-1]) {
			merged = merged[:len(merged)-1]
			line = strings.Replace(line, `fill="none"`, `fill="`+shapes[i-1].Color.CSS()+`"`, 1)
		}
		merged = append(merged, line)
	}
	return strings.Join(merged, "\n")
}

// isOutlineOf reports whether outline is the border of filled, and both are opaque.
func isOutlineOf(outline, filled scene.Shape) bool {
	if outline.W == 0 || outline.Color.A < 255 || filled.Color.A < 255 {
		return false
	}
	outline.W, outline.Color = 0, filled.Color
	return outline == filled
}

// inherited are the attributes that most elements have. They are written once, on the root.
var inherited = []string{` fill="none"`, ` text-anchor="middle"`, ` font-size="12"`,
	` stroke-linejoin="round"`, ` stroke-width="1"`, ` stroke-linecap="round"`}

// unanchored matches a <text> without a text-anchor, which would inherit that of the <svg>.
var unanchored = regexp.MustCompile(`( font-size="[^"]*")( font-weight| fill)`)

func withoutInherited(svg string) string {
	for _, attribute := range inherited {
		svg = strings.ReplaceAll(svg, attribute, "")
	}
	return svg
}

// fadedOnPaper is how much is left of a line that shades into nothing on the stage.
const fadedOnPaper = 0.4

// rounded gives a number in parts of a pixel, of which half a one is a ninth of a millimetre on
// paper.
func rounded(n float32, parts float64) float32 {
	return float32(math.Round(float64(n)*parts) / parts)
}

// element has where a thing is, how it looks, and the rest.
var element = regexp.MustCompile(`^(<\w+ .*?)( (?:fill|font-size)="[^>]*?")(/?>.*)$`)

// grouped says once how neighbours look that look the same.
func grouped(drawn string) string {
	var b strings.Builder
	var run []string // of neighbours, without their look
	look := ""
	end := func() {
		switch all := strings.Join(run, ""); {
		case look == "" || len(run) < 2:
			b.WriteString(strings.ReplaceAll(all, looksHere, look))
		default:
			b.WriteString("<g" + look + ">" + strings.ReplaceAll(all, looksHere, "") + "</g>")
		}
		run = run[:0]
	}
	for line := range strings.SplitSeq(drawn, "\n") {
		m := element.FindStringSubmatch(line)
		if m == nil {
			m = []string{line, line, "", ""}
		}
		if m[2] != look {
			end()
			look = m[2]
		}
		run = append(run, m[1]+looksHere+m[3])
	}
	end()
	return b.String()
}

// looksHere stands where an element says how it looks; no text of a picture has it.
const looksHere = "\x00"
