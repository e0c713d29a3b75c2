package course

import (
	"flag"
	"fmt"
	"image"
	"image/png"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/draw"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

var shots = flag.String("shots", "", "write the pictures that have flaws into this directory")

// canvases are the sizes of the course's canvas in five browser windows, in CSS pixels. A browser
// test checks that the page still has these sizes (scripts/e2e/receipts_test.go).
var canvases = []struct {
	window        string
	width, height float32
}{
	{"360x740", 360, 370},
	{"844x390", 490, 350},
	{"1024x730", 734, 682},
	{"1366x625", 1000, 577},
	{"1920x1080", 1405, 1032},
}

// wideFont is how much wider than the Go fonts the widest common system font, DejaVu Sans, is.
const wideFont = 1.18

func TestNoStepHasClippedOrOverlappingText(t *testing.T) {
	testenv.Slow(t)
	frames := framesOf(t, load(t))
	for _, language := range []string{"en", "de", "zh"} {
		book := newPhrasebook(t, language)
		for _, book.stretch = range []float32{1, wideFont} {
			for _, canvas := range canvases {
				for _, f := range testenv.Sample(frames, 7) {
					v := f.view
					if v.Playing && book.stretch == 1 {
						continue // the wide font is the harder case, and this halves the time
					}
					v.Width, v.Height, v.Measure = canvas.width, canvas.height, book.measure
					var p scene.Picture
					scene.Build(&p, f.state, v)
					name := fmt.Sprintf("%s-%s-%s-%g", f.name, canvas.window, language, book.stretch)
					if found := flaws(&p, &v, f.hints); len(found) > 0 {
						t.Errorf("%s: %s", name, strings.Join(found, "; "))
						writeShot(t, name, &p, book)
					}
				}
			}
		}
	}
}

// frame is one picture of the course.
type frame struct {
	name  string
	state *trace.State
	view  scene.View
	hints int // the number of servers that the visitor is asked to tap
}

// playingFrames is the number of pictures that are inspected while a step plays.
const playingFrames = 3

// layoutTokens matches the spotlight tokens that the page keeps while a step plays.
var layoutTokens = regexp.MustCompile(`\b(off|on|show):\S+`)

// framesOf returns each step as the page shows it with its caption, and some moments of what it
// plays.
func framesOf(t *testing.T, c *Course) (frames []frame) {
	t.Helper()
	for i, step := range c.Steps {
		layout, err := scene.ParseLayout(step.Layout)
		if err != nil {
			t.Fatal(err)
		}
		v := scene.View{Scale: 1, Theme: theme.Light(), Speed: 1.0 / 60, Layout: layout,
			Hidden: scene.ParseHidden(strings.Join(step.Hidden, ",")),
			ExpectsRequests: slices.ContainsFunc(c.Steps, func(s *Step) bool {
				return s.Run == step.Run && len(s.Receipts) > 0
			})}
		header := &trace.Header{URI: c.Runs[step.Run].URI}
		paused := frameAt(step.ID, header, step.Line, step.At, v)
		paused.view.Hidden |= scene.ParseHidden(strings.Join(c.Messages, ","))
		paused.hints = strings.Count(step.Spotlight, "tap:")
		if paused.view.Spotlight, err = scene.ParseSpotlight(step.Spotlight); err != nil {
			t.Fatal(err)
		}
		frames = append(frames, paused)
		if step.Until == step.At || i+1 == len(c.Steps) || c.Steps[i+1].Run != step.Run {
			continue
		}
		kept := strings.Join(layoutTokens.FindAllString(step.Spotlight, -1), " ")
		if v.Spotlight, err = scene.ParseSpotlight(kept); err != nil {
			t.Fatal(err)
		}
		v.Playing, v.Speed = true, float64(step.Until-step.At)/float64(raft.Second)/step.Seconds
		for n := raft.Time(1); n <= playingFrames; n++ {
			at := step.At + (step.Until-step.At)*n/(playingFrames+1)
			frames = append(frames, frameAt(fmt.Sprint(step.ID, "+", int(n)), header, c.Steps[i+1].Line, at, v))
		}
	}
	return frames
}

// frameAt returns the picture of a run at a time.
func frameAt(name string, header *trace.Header, line *world.Timeline, at raft.Time, v scene.View) frame {
	var yours receipts.Log
	var history assessment.History
	cursor := line.Cursor()
	for ev, ok := cursor.Next(); ok && ev.At <= at; ev, ok = cursor.Next() {
		history.Before(cursor.Ordinal(), ev, cursor.State())
		event, _ := cursor.Step()
		history.After(cursor.Ordinal()-1, &event, cursor.State())
		yours.Observe(cursor.Ordinal()-1, &event, cursor.State())
	}
	cursor.SeekTime(at)
	v.Now, v.Bodies, v.Receipts = at, line.Bodies(), yours.At(nil, cursor.Ordinal(), at)
	v.Assessment = new(assessment.Assessor).Assess(assessment.Input{State: cursor.State(), Header: header,
		Now: at, Receipts: v.Receipts, History: &history, Ordinal: cursor.Ordinal()})
	v.Past = &scene.Past{}
	v.Past.Follow(line, cursor.Ordinal())
	return frame{name: name, state: cursor.State(), view: v}
}

// writeShot saves a picture as a PNG file if the flag -shots is set.
func writeShot(t *testing.T, name string, p *scene.Picture, book *phrasebook) {
	t.Helper()
	if *shots == "" {
		return
	}
	for i := range p.Shapes {
		p.Shapes[i].Text = book.translate(p.Shapes[i].Text)
	}
	batch := draw.NewBatch(book.font)
	batch.Set(p)
	img := image.NewRGBA(image.Rect(0, 0, int(p.Width), int(p.Height)))
	draw.Soft(img, batch)
	file, err := os.Create(filepath.Join(*shots, name+".png"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if err := png.Encode(file, img); err != nil {
		t.Fatal(err)
	}
}
