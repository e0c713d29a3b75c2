//go:build !js

package scene_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

// boardStages are the sizes of the stage in windows of 1366x625, 360x740 and 844x390.
var boardStages = [][2]float32{{1000, 478}, {344, 330}, {500, 250}}

// position returns a state in which each server has a log with the given terms. S1 leads.
func position(logs ...string) *trace.State {
	s := &trace.State{}
	for i, terms := range logs {
		n := trace.NodeState{ID: raft.NodeID(i + 1), Known: true, Alive: true, Term: 20, Leader: 1,
			Role: raft.Follower}
		for at, word := range strings.Fields(terms) {
			term, _ := strconv.Atoi(word)
			index := raft.Index(at + 1)
			n.Log.Runs = append(n.Log.Runs, trace.Run{From: index, To: index, Term: raft.Term(term)})
		}
		n.SavedLast = n.Log.Last()
		s.Nodes = append(s.Nodes, n)
	}
	s.Nodes[0].Role = raft.Leader
	return s
}

func annotated(t *testing.T, size [2]float32, s *trace.State, text string) *scene.Picture {
	t.Helper()
	v, p := view(size[0], size[1], 1), &scene.Picture{}
	var err error
	if v.Annotation, err = scene.ParseAnnotation(text); err != nil {
		t.Fatal(err)
	}
	v.Playing, v.ExpectsRequests = false, true
	scene.Build(p, s, v)
	for _, fault := range scene.Covered(p) {
		t.Errorf("on %v: %s", size, fault)
	}
	return p
}

func notesFor(servers int) (text string) {
	for id := 1; id <= servers; id++ {
		text += fmt.Sprintf("note S%d Would refuse S2|its last term, 4, is later than 3\n", id)
	}
	return text
}

func TestTheLargestPositionShowsEveryTermAndIndex(t *testing.T) {
	const log = "1 1 2 3 5 8 10 11 12 13 14 16 18 19 20 20"
	s := position(slices.Repeat([]string{log}, 7)...)
	for _, size := range boardStages {
		for _, text := range []string{"terms", "terms\nsafe 1\nmark S7 16\n" + notesFor(7)} {
			p := annotated(t, size, s, text)
			for id := raft.NodeID(1); id <= 7; id++ {
				if got := strings.Join(cellTexts(p, id), " "); got != log {
					t.Errorf("on %v with %q, S%d shows %q", size, text, id, got)
				}
			}
			for i := 1; i <= 16; i++ {
				if !slices.ContainsFunc(saying(p, strconv.Itoa(i)),
					func(s scene.Shape) bool { return !s.Bold }) {
					t.Errorf("on %v with %q, the ruler lacks index %d", size, text, i)
				}
			}
		}
	}
}

func TestNotesLoseTheirDetailAndThenDisappear(t *testing.T) {
	for _, c := range []struct {
		width             float32
		entries           int
		headings, details int
	}{{1000, 16, 3, 3}, {500, 6, 3, 0}, {344, 7, 3, 0}, {344, 16, 0, 0}} {
		s := position(strings.Repeat("1 ", c.entries), "1", "")
		p := annotated(t, [2]float32{c.width, 330}, s, "terms\n"+notesFor(3))
		headings, details := saying(p, "Would refuse S2"), saying(p, "its last term, 4, is later than 3")
		if len(headings) != c.headings || len(details) != c.details {
			t.Errorf("%+v: got %d headings and %d details", c, len(headings), len(details))
		}
	}
}

func TestOnlyTheSafeEntriesAreSolid(t *testing.T) {
	s := position("1 2 2", "1 3", "1 2")
	s.Nodes[1].Commit = 2 // the commit index plays no part
	p := annotated(t, boardStages[0], s, "terms\nsafe 2 1 2")
	var solid []string
	for _, id := range []raft.NodeID{1, 2, 3} {
		for i := raft.Index(1); i <= s.Node(id).Log.Last().Index; i++ {
			x, y := scene.SlotAt(p, id, i)
			term, _ := s.Node(id).Log.TermAt(i)
			theme := view(1, 1, 1).Theme
			_, fill := theme.Fills(term)
			if len(find(p, func(s *scene.Shape) bool {
				return s.Kind == scene.Box && s.W == 0 && s.X == x && s.Y == y && s.Color == fill
			})) > 0 {
				solid = append(solid, fmt.Sprintf("%v:%d", id, i))
			}
		}
	}
	if got, want := strings.Join(solid, " "), "S1:1 S1:2 S2:1 S3:1 S3:2"; got != want {
		t.Errorf("the solid entries are %s, want %s", got, want)
	}
	second, _ := scene.SlotAt(p, 1, 2)
	third, _ := scene.SlotAt(p, 1, 3)
	safe, rest := saying(p, "safe for ever"), saying(p, "can still be erased")
	if len(safe) != 1 || len(rest) != 1 || safe[0].X > second || rest[0].X < third {
		t.Errorf("the brackets are labelled at %v and %v", safe, rest)
	}
	if len(saying(p, "You"))+len(saying(p, "committed")) > 0 {
		t.Error("the visitor's card or the legend competes with the analysis")
	}
}

func TestAMalformedAnnotationIsNamed(t *testing.T) {
	for _, line := range []string{"term", "terms 1", "safe", "safe x", "safe 2 1", "mark S1",
		"mark 1 1", "mark S1 -1", "focus", "focus S1 S2", "note S1"} {
		if _, err := scene.ParseAnnotation("terms\r\n" + line); err == nil ||
			!strings.Contains(err.Error(), strconv.Quote(line)) {
			t.Errorf("%q: got the error %v", line, err)
		}
	}
}
