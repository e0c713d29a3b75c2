//go:build !js

package scene_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/statustest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
)

// livePicture draws the present moment of a blind run as the page would during playback.
func livePicture(run *statustest.BlindRun, size [2]float32, layout scene.Layout) (*scene.Picture,
	*trace.State, scene.View) {
	s, v := run.State().Clone(), view(size[0], size[1], 1)
	for i := range s.Nodes {
		s.Nodes[i].Facts = append(s.Nodes[i].Facts,
			trace.Fact{Name: "Address", Value: "db-" + strconv.Itoa(i+1) + ":7001"})
	}
	v.Assessment = run.Assess()
	v.Layout, v.Now, v.Playing, v.Speed, v.Wall = layout, v.Assessment.Now, true, 1, 0
	p := &scene.Picture{}
	scene.Build(p, s, v)
	return p, s, v
}

func TestTheWorstConditionIsMarkedLegibly(t *testing.T) {
	for seed := range testenv.Size[uint64](200, 24) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			run := statustest.NewBlindRun(t, seed)
			run.Suffer(func(raft.Time) {})
			a := run.Assess()
			if len(a.Conditions) == 0 {
				return
			}
			evidence := status.Evidence(a, &a.Conditions[0])
			for _, size := range pageStages {
				layout := scene.LayoutRing
				if size[0] < 600 {
					layout = scene.LayoutRows
				}
				p, s, v := livePicture(run, size, layout)
				if !strings.Contains(scene.Dump(p), evidence.Short()) {
					t.Errorf("%v on %v: the picture lacks %q", run, size, evidence.Short())
				}
				v.Playing = false // messages may pass over a text during playback
				scene.Build(p, s, v)
				for _, fault := range slices.Concat(scene.Covered(p), scene.Intrusions(p)) {
					t.Errorf("%v on %v: %s", run, size, fault)
				}
			}
		})
	}
}

func TestAPreCandidateOfALiveClusterShowsItsLag(t *testing.T) {
	for seed := uint64(0); ; seed += 2 {
		run := statustest.NewBlindRun(t, seed)
		run.Suffer(func(raft.Time) {})
		a := run.Assess()
		for i := range a.Servers {
			lag, _ := a.Lag(&a.Servers[i])
			if !a.Servers[i].Campaigns() || lag < 100 {
				continue
			}
			p, s, v := livePicture(run, pageStages[3], scene.LayoutRing)
			if want := strconv.Itoa(int(lag)) + " behind"; !strings.Contains(scene.Dump(p), want) {
				t.Errorf("%v: the picture lacks %q:\n%s", run, want, scene.Dump(p))
			}
			if n := testing.AllocsPerRun(5, func() { scene.Build(p, s, v) }); n > 0 {
				t.Errorf("%v: a frame with a condition allocates %v times", run, n)
			}
			return
		}
	}
}

func TestUnsavedEntriesAtTheEndOfAFoldAreHollow(t *testing.T) {
	boxes := func(saved raft.Index) int {
		var p scene.Picture
		s, v := example.Calm(3), view(1000, 577, 1)
		v.Layout, s.Flights = scene.LayoutRing, nil
		for i := range 8 { // long enough to count as load, so that the whole log is one fold
			commit := raft.Index(1000 + 250*i)
			for j := range s.Nodes {
				n := &s.Nodes[j]
				n.Log = trace.Log{Runs: []trace.Run{{From: 1, To: commit + 30, Term: n.Term}}}
				n.Commit, n.SavedLast = commit, raft.Mark{Index: commit + saved, Term: n.Term}
			}
			v.Now += 250 * raft.Millisecond
			scene.Build(&p, s, v)
		}
		return strings.Count(scene.Dump(&p), "#ffffff\n")
	}
	if hollow := boxes(0) - boxes(30); hollow != 3 {
		t.Errorf("%d of 3 logs show that their last entries are not saved", hollow)
	}
}

func TestAFullDiskOfALiveServerKeepsTheLayout(t *testing.T) {
	run := statustest.NewBlindRun(t, 0)
	p, s, v := livePicture(run, pageStages[3], scene.LayoutAuto)
	v.Bodies, s.Nodes[0].Disk.Full = &trace.Bodies{}, true
	if scene.Build(p, s, v); strings.Contains(scene.Dump(p), "On disk") {
		t.Errorf("the stage shows the disks:\n%s", scene.Dump(p))
	}
}
