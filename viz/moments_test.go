//go:build !js

package viz

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
	"github.com/raftarium/raftarium/viz/internal/momenttest"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/player"
	"github.com/raftarium/raftarium/viz/scene"
)

const (
	momentsPerLink = 25 // a link replays its run from the start, so only some moments get one
	seekStride     = 7  // how many moments a forward seek skips
)

// In these runs, some servers count by a configuration that was overwritten or is outdated.
var regressionSeeds = []uint64{139, 383, 7093, 9067}

// Repeat one seed with -run 'TestEveryClaim.*/^SEED$'.
func TestEveryClaimIsTrueAndTheSameAfterASeek(t *testing.T) {
	claims, runs := newClaimFinder(), 0
	seeds := slices.Clone(regressionSeeds)
	for seed := range uint64(momenttest.Runs) {
		seeds = append(seeds, seed)
	}
	for _, seed := range testenv.Sample(seeds, 8) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			checkRun(t, seed, claims)
			runs++
		})
	}
	total := 0
	for kind, n := range claims.counts {
		if total += n; n == 0 && runs == len(seeds) {
			t.Errorf("the page never said %q; was it reworded?", claimKinds[kind].pattern)
		}
	}
	t.Logf("checked %d claims of %d kinds", total, len(claimKinds))
}

func checkRun(t *testing.T, seed uint64, claims *claimFinder) {
	run := momenttest.NewRun(t, seed)
	v := visit(t, run.Address)
	var times []raft.Time
	var played [][]statement
	done := 0
	for at := range run.Moments() {
		for _, a := range run.Cluster.Actions()[done:] {
			if done++; a.Asked {
				v.playTo(a.At)
				v.game.Intend(input.Intent{Command: &a.Command})
				v.game.step()
			}
		}
		v.playTo(at)
		said := v.read()
		if _, hash := run.Cluster.Run(); hash != v.view.Time.Hash {
			t.Fatalf("%v: the page shows another run than the simulator's", run)
		}
		truth := newOracle(run.Cluster)
		for _, s := range said {
			for _, c := range claims.find(s) {
				if !claimKinds[c.kind].holds(claim{truth, v.view, truth.servers[s.node], c.groups}) {
					t.Errorf("%v: %q is false, in %v", run, c.groups[0], s)
				}
			}
		}
		times, played = append(times, at), append(played, said)
		if len(times)%momentsPerLink == 0 {
			compare(t, at, "opening a link", said, visit(t, run.Link()).read())
		}
	}
	for first := range seekStride {
		for i := first; i < len(times); i += seekStride {
			v.check(v.game.player.SeekTime(times[i]))
			compare(t, times[i], "a seek", played[i], v.read())
		}
	}
}

func compare(t *testing.T, at raft.Time, how string, played, got []statement) {
	without := func(a, b []statement) []statement {
		return slices.DeleteFunc(slices.Clone(a), func(s statement) bool {
			return slices.Contains(b, s)
		})
	}
	if slices.Equal(played, got) {
		return
	}
	if missing, extra := without(played, got), without(got, played); len(missing)+len(extra) > 0 {
		t.Errorf("at %d µs, only after playing: %+v; only after %s: %+v", at, missing, how, extra)
	}
}

// statement is a text of the page, and where it is shown. node is the server that it belongs to.
type statement struct {
	where string
	node  raft.NodeID
	text  string
}

// visitor drives a Game whose simulator runs in the same goroutine.
type visitor struct {
	t    *testing.T
	game *Game
	view *panel.View
	wall raft.Time
}

func (*visitor) List() []Item                               { return nil }
func (*visitor) Label(string, int, bool) (int, int, []byte) { return 0, 0, nil }
func (*visitor) Open(uri string) (trace.Source, error)      { return branch.OpenIn(uri, mutant.Break) }

func visit(t *testing.T, link string) *visitor {
	v := &visitor{t: t}
	v.game = New(Outside{Shelf: v, Labels: v, Now: func() raft.Time { return v.wall }})
	v.view = &v.game.board.view
	v.game.Resize(1000, 640, 1)
	v.game.view.Measure = nil
	v.game.open(link, v.game.desk.Ticket())
	// Reserve the space of the visitor's card from the start, as Explore does.
	v.game.exhibited.scriptedRequests = true
	v.game.step()
	v.game.player.SetSpeed(player.SimulationSpeed)
	return v
}

func (v *visitor) check(err error) {
	if err != nil {
		v.t.Fatal(err)
	}
}

func (v *visitor) frame(wall raft.Time) {
	v.wall += wall
	v.game.step()
	v.game.compose()
	v.check(v.game.player.Err())
}

// playTo plays at a constant speed, because the speed decides when the label of a message fades.
func (v *visitor) playTo(at raft.Time) {
	for v.game.player.At() < at {
		v.check(v.game.player.PlayTo(at))
		v.frame(raft.Second)
	}
}

// read waits until the page is at rest, and returns its statements about the cluster.
func (v *visitor) read() []statement {
	g, view := v.game, v.view
	for v.frame(10 * raft.Second); g.player.Clock().Seeking || g.picture.Animating(); {
		v.frame(10 * raft.Second)
	}
	g.fill(&g.board.in)
	panel.Build(view, &g.board.in)

	all := make([]statement, 0, 256)
	add := func(where string, node raft.NodeID, texts ...string) {
		for _, text := range texts {
			if text != "" {
				all = append(all, statement{where, node, text})
			}
		}
	}
	add("summary", 0, view.Summary)
	add("why", 0, view.Why.Title+". "+view.Why.Text)
	add("outlook", 0, view.Outlook.Text, view.Outlook.Remedy, view.Bears.Text)
	add("story", 0, view.Story.Text)
	add("logs", 0, view.Log.CommitText, view.Log.HoldText, view.Log.Foot)
	add("clients", 0, view.Clients...)
	add("fields", 0, fmt.Sprint(view.Service, view.Camps, view.Sides, view.Violations,
		view.Checks.Holds, view.Log.Lost))
	for i := range view.Nodes {
		add("server", view.Nodes[i].ID, view.Nodes[i].Caption)
	}
	for i := range view.Receipts {
		r := &view.Receipts[i]
		add("receipt", r.Last.Node, r.Op+" "+r.Key+" = "+r.Value+" "+r.Status.String())
	}
	for i := range view.Events.Rows {
		add("event", view.Events.Rows[i].Node, view.Events.Rows[i].Text)
	}
	for i := range g.picture.Shapes {
		if s := &g.picture.Shapes[i]; s.Kind == scene.Text {
			var node raft.NodeID
			if s.Spot >= 0 {
				switch target := g.picture.Spots[s.Spot].Target; target.Kind {
				case scene.TargetNode:
					node = target.Node
				case scene.TargetFlight:
					node = target.Event.Node // the sender
				}
			}
			add("stage", node, s.Text)
		}
	}
	return all
}
