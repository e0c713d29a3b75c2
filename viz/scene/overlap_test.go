//go:build !js

package scene_test

import (
	"fmt"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/scene"
)

// stages are typical canvas sizes, from a phone to a projector, in CSS pixels.
var stages = [][2]float32{{344, 330}, {500, 250}, {640, 330}, {736, 400}, {900, 520}, {1280, 720}}

// crowded is a scenario with a partition and more servers than any scenario in the library.
const crowded = `title Crowded with %[1]d
nodes %[1]d
campaign S1
run 400ms
propose x=1 at S1
propose y=2 at S2
partition S1 S2 S3
run 1s
kill S4
run 1s
healAll
run 1s
`

// Texts must not overlap each other or a server, and must stay within the canvas.
func TestTextsDoNotOverlap(t *testing.T) {
	testenv.Slow(t)
	all, err := scenario.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range []int{7, 9, 12, 25} {
		s, err := scenario.Parse("crowded", fmt.Sprintf(crowded, n))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, s)
	}
	frames := 0
	for _, s := range testenv.Sample(all, 5) {
		t.Run(s.Title, func(t *testing.T) { frames += checkNoOverlaps(t, s) })
	}
	if frames < testenv.Size(5000, 500) {
		t.Errorf("only %d frames were looked at", frames)
	}
}

func checkNoOverlaps(t *testing.T, s *scenario.Scenario) (frames int) {
	p, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	var st trace.State
	var bodies trace.Bodies
	var evs []trace.Event
	pictures, found := make([][3]scene.Picture, len(stages)), map[string]bool{}
	for at := raft.Time(0); !p.Over() && at < 20*raft.Second; at += 40 * raft.Millisecond {
		for reached := at - 1; reached < at; {
			if evs, reached, err = p.Next(at, make([]trace.Event, 0, 256)); err != nil {
				t.Fatal(err)
			}
			for i := range evs {
				world.Apply(&st, &bodies, &evs[i])
			}
			if len(evs) == 0 {
				break
			}
		}
		for k, size := range stages {
			v := view(size[0], size[1], 1)
			v.Now, v.Bodies = at, &bodies
			if at/(40*raft.Millisecond)%2 == 1 {
				v.Layout = scene.LayoutRows
			}
			if at/(80*raft.Millisecond)%2 == 1 {
				v.Hidden |= narration.RestartButtons
			}
			pic := &pictures[k][v.Layout]
			scene.Build(pic, &st, v)
			frames++
			for _, o := range scene.Overlaps(pic) {
				if o = fmt.Sprintf("%v on %v, %s", pic.Layout(), size, o); !found[o] {
					found[o] = true
					t.Errorf("after %d ms, %s", at/raft.Millisecond, o)
				}
			}
		}
	}
	return frames
}
