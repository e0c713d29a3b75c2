//go:build !js

package viz

// This file reads every text of the page, and the statements that it was made from.

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/player"
	"github.com/raftarium/raftarium/viz/scene"
)

// visitor drives a Game whose source runs in the same goroutine.
type visitor struct {
	t      *testing.T
	game   *Game
	source trace.Source
	wall   raft.Time
}

func (*visitor) List() []Item                               { return nil }
func (*visitor) Label(string, int, bool) (int, int, []byte) { return 0, 0, nil }
func (v *visitor) Open(string) (trace.Source, error)        { return v.source, nil }

// visit opens a share link.
func visit(t *testing.T, link string) *visitor {
	source, err := branch.OpenIn(sim.TypedAddress(link), mutant.Break)
	if err != nil {
		t.Fatal(err)
	}
	return watch(t, link, source)
}

// watch opens a source.
func watch(t *testing.T, uri string, source trace.Source) *visitor {
	v := &visitor{t: t, source: source}
	v.game = New(Outside{Shelf: v, Labels: v, Now: func() raft.Time { return v.wall }})
	v.game.Resize(1000, 640, 1)
	v.game.view.Measure = nil
	v.game.open(uri, v.game.desk.Ticket())
	// Reserve the space of the visitor's card from the start, as Explore does.
	v.game.exhibited.script.requests = true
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

// Seek implements statustest.Viewer. It plays at a constant speed, because the speed decides when
// the label of a message fades.
func (v *visitor) Seek(at raft.Time) {
	for v.game.player.At() < at {
		v.check(v.game.player.PlayTo(at))
		v.frame(raft.Second)
	}
}

// Do implements statustest.Viewer.
func (v *visitor) Do(c trace.Command) {
	v.game.Intend(input.Intent{Command: &c})
	v.game.step()
}

// surface is a part of the page.
type surface struct {
	name       string
	texts      []text
	statements []status.Statement
	wordings   []status.Wording // of the statements, as the surface words them
}

// text is a text of a surface. Its place is a server on the stage, or a path in a JSON answer.
type text struct{ place, text string }

// read waits until the page is at rest, and returns the stage, the panels and the answers of "Ask
// why".
func (v *visitor) read() []surface {
	g := v.game
	for v.frame(10 * raft.Second); g.player.Clock().Seeking || g.picture.Animating(); {
		v.frame(10 * raft.Second)
	}
	all := []surface{v.readStage()}
	g.fill(&g.board.in)
	panel.Build(&g.board.view, &g.board.in)
	all = append(all, v.readJSON("panels", g.board.view.Append(nil), g.board.view))

	ask := func(name, question string, about uint64) {
		answer := g.Ask(AskWhy, float64(about), 0, 0, question)
		all = append(all, v.readJSON(name, answer, status.Why(g.view.Assessment, question, about)))
	}
	for _, question := range []string{status.AskLeader, status.AskCommit, status.AskRead} {
		ask("why "+question, question, 0)
	}
	for _, place := range g.picture.Places {
		ask("why win "+place.ID.String(), status.AskWin, uint64(place.ID))
	}
	return all
}

func (v *visitor) readStage() surface {
	stage, picture := surface{name: "stage"}, &v.game.picture
	picture.OnStatement(func(s status.Statement, w status.Wording) {
		if !slices.Contains(stage.statements, s) {
			stage.statements, stage.wordings = append(stage.statements, s), append(stage.wordings, w)
		}
	})
	v.frame(10 * raft.Second)
	picture.OnStatement(nil)
	for i := range picture.Shapes {
		if s := &picture.Shapes[i]; s.Kind == scene.Text && s.Text != "" {
			stage.texts = append(stage.texts, text{placeOf(picture, s), s.Text})
		}
	}
	return stage
}

// placeOf names the message that a text labels, or the server on or next to whose card it stands.
func placeOf(p *scene.Picture, s *scene.Shape) string {
	if s.Spot >= 0 && p.Spots[s.Spot].Target.Kind == scene.TargetFlight {
		return "from " + p.Spots[s.Spot].Target.Event.Node.String()
	}
	const captionHeight = 48
	for _, margin := range []float32{0, captionHeight} {
		for i := range p.Places {
			if b := p.Places[i].Bounds(); b[0] <= s.X && s.X <= b[0]+b[2] &&
				b[1]-margin <= s.Y && s.Y <= b[1]+b[3]+margin {
				return p.Places[i].ID.String()
			}
		}
	}
	return "elsewhere"
}

// readJSON returns the surface that consists of a JSON document, which encodes a value.
func (v *visitor) readJSON(name string, encoded []byte, value any) surface {
	var document any
	v.check(json.Unmarshal(encoded, &document))
	s := surface{name: name, texts: textsIn(nil, "", document)}
	s.statements = statementsIn(nil, reflect.ValueOf(value))
	for i := range s.statements {
		s.wordings = append(s.wordings, s.statements[i].Wording(nil))
	}
	return s
}

func textsIn(all []text, path string, value any) []text {
	switch value := value.(type) {
	case string:
		if value != "" {
			all = append(all, text{path[1:], value})
		}
	case []any:
		for i, item := range value {
			all = textsIn(all, path+"."+strconv.Itoa(i), item)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			all = textsIn(all, path+"."+key, value[key])
		}
	}
	return all
}

func statementsIn(all []status.Statement, v reflect.Value) []status.Statement {
	switch {
	case !v.CanInterface():
	case v.Type() == reflect.TypeFor[status.Statement]():
		if s := v.Interface().(status.Statement); s.Kind != nil && !slices.Contains(all, s) {
			all = append(all, s)
		}
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			all = statementsIn(all, field)
		}
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			all = statementsIn(all, v.Index(i))
		}
	}
	return all
}
