//go:build !js

package scene_test

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/momenttest"
	"github.com/raftarium/raftarium/internal/testenv/statustest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

var (
	moments = flag.Uint64("moments", 0,
		"number of random moments; 0 means 2,000, or 300 with -short")
	firstSeed = flag.Uint64("first-seed", 0, "seed of the first random run")
)

// pageStages are the sizes of the stage in windows of 360×740, 390×760, 844×390, 1366×625,
// 1920×1080, 1280×720 and 1366×768, and on the first screen in 360×740.
var pageStages = [...][2]float32{{360, 370}, {390, 380}, {554, 308}, {1000, 479}, {1405, 934},
	{936, 574}, {1000, 622}, {360, 423}}

// Repeat one seed with -run TestPicturesOfRandomRuns -first-seed SEED -moments 50.
func TestPicturesOfRandomRunsAreTrueAndLegible(t *testing.T) {
	testenv.Slow(t)
	for run := range cmp.Or(*moments, testenv.Size[uint64](2000, 300)) / statustest.MomentsPerRun {
		seed := *firstSeed + run
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			c := pictureCheck{t: t, run: momenttest.NewRun(t, seed),
				random: rand.New(rand.NewPCG(seed, 0))}
			for range c.run.Moments() {
				for stage := range pageStages {
					c.checkStage(stage)
				}
				c.checkFates()
			}
			for range 10 { // the last messages are still on their way
				c.run.Seek(c.run.Player.At() + 200*raft.Millisecond)
				c.checkFates()
			}
		})
	}
}

// Repeat one seed with -run TestPicturesOfLongRuns -first-seed SEED -moments 50.
func TestPicturesOfLongRunsAreTrueAndLegible(t *testing.T) {
	testenv.Slow(t)
	for run := range cmp.Or(*moments, testenv.Size[uint64](1000, 200)) / statustest.MomentsPerRun {
		seed := *firstSeed + run
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			c := pictureCheck{t: t, run: momenttest.NewRun(t, seed),
				random: rand.New(rand.NewPCG(seed, 0))}
			for range c.run.LongMoments() {
				for stage := range pageStages {
					c.checkStage(stage)
				}
			}
		})
	}
}

// pictureCheck checks the pictures of one run.
type pictureCheck struct {
	t        *testing.T
	run      *momenttest.Run
	random   *rand.Rand
	pictures [len(pageStages)][3]scene.Picture // by stage and layout
	// beyond has the messages that were drawn beyond a cut, and whose fate is not known yet.
	beyond []sighting
}

// sighting is a message in a picture.
type sighting struct {
	message scene.Target
	picture string
}

// checkStage checks the newest moment in both layouts, paused and playing.
func (c *pictureCheck) checkStage(stage int) {
	size := pageStages[stage]
	s, v := c.run.Scene(size[0], size[1])
	build := func(p *scene.Picture, how string) (report func(faults []string)) {
		scene.Build(p, s, v)
		name := fmt.Sprintf("%v on %v in %v, %s", c.run, size, v.Layout, how)
		for _, message := range scene.BeyondCuts(p, s) {
			c.beyond = append(c.beyond, sighting{message, name})
		}
		return func(faults []string) {
			for _, fault := range faults {
				c.t.Errorf("%s: %s", name, fault)
			}
		}
	}
	for _, v.Layout = range []scene.Layout{scene.LayoutRing, scene.LayoutRows} {
		p := &c.pictures[stage][v.Layout]
		v.Playing = true
		build(p, "playing")
		v.Playing = false
		report := build(p, "paused")
		report(slices.Concat(scene.Covered(p), scene.Intrusions(p), scene.UnnamedEntries(p, s),
			scene.MisleadingCuts(p), scene.Misreadable(p), scene.MisalignedLogs(p), scene.UnclearLogs(p)))
		if (v.Layout == scene.LayoutRows) == (size[0] < 600) { // the layout that the page chooses
			report(scene.Crowded(p))
		}
	}
	if p := &c.pictures[stage][scene.LayoutAuto]; stage == 0 || stage == 3 {
		what := examine(c.t, c.random, s, &v)
		report := build(p, "with "+what)
		report(scene.Covered(p))
	}
}

// checkFates reports the messages that were drawn beyond a cut, once that cut has dropped them.
func (c *pictureCheck) checkFates() {
	for _, f := range c.run.Player.State().Flights {
		c.beyond = slices.DeleteFunc(c.beyond, func(s sighting) bool {
			if f.Fate == trace.Flying || s.message.Event != f.Msg || s.message.Copy != f.Copy {
				return false
			}
			if f.Fate == trace.Died && f.Why == trace.DropCut && f.FateAt <= f.Due {
				c.t.Errorf("%s: %T from %v to %v is drawn beyond the cut that drops it", s.picture,
					f.Message.Body, f.Message.From, f.Message.To)
			}
			return true
		})
	}
}

// examine adds a random selection, comparison or annotation to a view, and describes it.
func examine(t *testing.T, random *rand.Rand, s *trace.State, v *scene.View) string {
	if len(s.Nodes) == 0 {
		return "nothing"
	}
	pick := func() scene.LogPosition {
		n := &s.Nodes[random.IntN(len(s.Nodes))]
		index := random.Uint64N(uint64(n.Log.Last().Index) + 3)
		return scene.LogPosition{Node: n.ID, Index: raft.Index(index)}
	}
	v.Layout = scene.LayoutRows
	annotation, one, other := "terms", pick(), pick()
	switch random.IntN(4) {
	case 0:
		for _, n := range s.Nodes {
			if n.Role == raft.Leader && n.Alive {
				one.Node = n.ID
			}
		}
		v.Selected = scene.Target{Kind: scene.TargetNode, Node: one.Node}
		return fmt.Sprint(one.Node, " selected")
	case 1:
		v.Layout = scene.Layout(random.IntN(3))
		v.Compared = scene.Comparison{A: one, B: other, Text: "term 1 ≠ term 2"}
		return fmt.Sprint(v.Compared)
	case 2:
		annotation += fmt.Sprintf("\nsafe %d\nmark %v %d\nfocus %v\n%s", one.Index, other.Node,
			other.Index, one.Node, notesFor(len(s.Nodes)))
	}
	var err error
	if v.Annotation, err = scene.ParseAnnotation(annotation); err != nil {
		t.Fatal(err)
	}
	annotation, _, _ = strings.Cut(annotation, "\nnote")
	return fmt.Sprintf("%q", annotation)
}
