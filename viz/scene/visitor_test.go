package scene

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/scene/example"
	"github.com/raftarium/raftarium/viz/theme"
)

// youCanvases are canvas sizes from a phone to a projector.
var youCanvases = []Point{{360, 382}, {504, 350}, {684, 684}, {830, 410}, {943, 579}, {1360, 1034}}

func youView(size Point, all ...receipts.Receipt) View {
	return View{Width: size.X, Height: size.Y, Scale: 1, Theme: theme.Light(), Now: example.Now,
		Receipts: all, ExpectsRequests: true}
}

func writes(n int) (all []receipts.Receipt) {
	for i := range n {
		all = append(all, receipts.Receipt{Op: "put", Key: "k", Value: strconv.Itoa(i),
			Status: receipts.Confirmed})
	}
	return all
}

// shapeOf returns the shape that draws a text, or nil.
func shapeOf(p *Picture, text string) *Shape {
	if i := slices.IndexFunc(p.Shapes, func(s Shape) bool { return s.Text == text }); i >= 0 {
		return &p.Shapes[i]
	}
	return nil
}

func TestTheCardHasItsOwnPlaceAndMovesNoServer(t *testing.T) {
	for _, size := range youCanvases {
		for _, n := range []int{1, 3, 5, 9, 40} {
			for _, layout := range []Layout{LayoutRing, LayoutRows} {
				var empty, full Picture
				v := youView(size)
				v.Layout = layout
				Build(&empty, example.Calm(n), v)
				v.Receipts = writes(12)
				Build(&full, example.Calm(n), v)
				name := fmt.Sprint(n, " servers in ", layout, " on ", size)
				if !slices.Equal(empty.Places, full.Places) {
					t.Errorf("%s: the receipts move the servers", name)
				}
				if shapeOf(&empty, "You") == nil || shapeOf(&full, "k = 11") == nil {
					t.Errorf("%s: the card or its newest receipt is missing", name)
				}
				card := &full.lay.visitor
				for _, pl := range full.places {
					if card.area.touches(pl.box) {
						t.Errorf("%s: the card covers %v or its log", name, pl.ID)
					}
				}
			}
		}
	}
}

func TestABrokenPromiseStaysInViewAndIsRed(t *testing.T) {
	all := writes(12)
	all[0].Status = receipts.Lost
	for _, size := range youCanvases {
		var p Picture
		v := youView(size, all...)
		Build(&p, example.Calm(3), v)
		if s := shapeOf(&p, narration.LostText); s == nil || s.Color != v.Theme.Broken ||
			shapeOf(&p, "k = 0") == nil {
			t.Errorf("on %v the lost write is shown as %+v", size, s)
		}
		v.Hidden = ParseHidden("you")
		if Build(&p, example.Calm(3), v); shapeOf(&p, "You") != nil {
			t.Errorf("on %v the hidden card is drawn", size)
		}
	}
}

func TestTheSpotlightKeepsAReceiptInView(t *testing.T) {
	var p Picture
	v := youView(youCanvases[0], writes(12)...)
	v.Spotlight, _ = ParseSpotlight("you:k=3")
	Build(&p, example.Calm(3), v)
	text := shapeOf(&p, "k = 3")
	if text == nil || text.Color != v.Theme.Ink {
		t.Error("k = 3 is missing or dimmed")
	}
}

func TestARequestAndItsRedirectTravel(t *testing.T) {
	const ms = raft.Millisecond
	start := raft.Time(example.Now)
	r := receipts.Receipt{Op: "put", Key: "k", Value: "1", Last: receipts.Attempt{Node: 2,
		SentAt: start, Due: start + 8*ms, Outcome: raft.OutcomeRefused, Leader: 1,
		AnsweredAt: start + 8*ms, Back: start + 16*ms}}
	distance := func(text string, after raft.Time) float32 {
		var p Picture
		v := youView(Point{943, 579}, r)
		v.Now = start + after
		Build(&p, example.Calm(3), v)
		for _, s := range p.Shapes {
			if s.Text == text && s.Spot >= 0 {
				return hypot(s.X-p.Places[1].X, s.Y-p.Places[1].Y)
			}
		}
		t.Fatalf("%q is not in flight after %d µs", text, after)
		return 0
	}
	if early, late := distance("k = 1", ms), distance("k = 1", 7*ms); early < late+200 {
		t.Errorf("the request is first %.0f and then %.0f from S2", early, late)
	}
	const redirect = "Ask the leader, S1"
	if early, late := distance(redirect, 9*ms), distance(redirect, 15*ms); late < early+100 {
		t.Errorf("the redirect is first %.0f and then %.0f from S2", early, late)
	}
	distance(redirect, 30*ms) // it stays until the next attempt
}

func TestReceiptsAllocateNothingInASteadyFrame(t *testing.T) {
	all := writes(12)
	all[11] = receipts.Receipt{Op: "get", Key: strings.Repeat("k", 40), Attempts: 3,
		Last: receipts.Attempt{Node: 1, SentAt: example.Now}}
	s := example.Calm(5)
	for _, size := range youCanvases {
		var p Picture
		v := youView(size, all...)
		if n := testing.AllocsPerRun(5, func() { Build(&p, s, v) }); n > 0 {
			t.Errorf("a frame on %v makes %v allocations", size, n)
		}
	}
}

func TestTheRingKeepsItsSizeAsTheLogsGrow(t *testing.T) {
	for _, size := range youCanvases {
		var first []Place
		for _, last := range []raft.Index{1, 3, 4, 9, 200} {
			s := example.Calm(5)
			for i := range s.Nodes {
				s.Nodes[i].Log = trace.Log{Runs: []trace.Run{{From: 1, To: last, Term: 1}}}
			}
			var p Picture
			v := youView(size)
			v.Layout = LayoutRing
			if Build(&p, s, v); first == nil {
				first = p.places
			}
			for i, pl := range p.places {
				if was := first[i]; pl.X != was.X || pl.Y != was.Y || pl.R != was.R {
					t.Errorf("on %v, %v moves when the log has %d entries", size, pl.ID, last)
				}
				if p.window.width() > 2*pl.log.hw+columnGap+0.01 {
					t.Errorf("on %v, the log of %v is wider than its card", size, pl.ID)
				}
			}
		}
	}
}

func TestTheCardCountsTheReceiptsThatItOmits(t *testing.T) {
	for _, size := range youCanvases {
		var p Picture
		v := youView(size, writes(8)...)
		v.Layout = LayoutRows
		Build(&p, example.Calm(3), v)
		omitted := 0
		for i := range v.Receipts {
			if shapeOf(&p, fmt.Sprint("k = ", i)) == nil {
				omitted++
			}
		}
		if want := fmt.Sprint("+", omitted, " more"); shapeOf(&p, want) == nil {
			t.Errorf("on %v, the card lacks %q", size, want)
		}
	}
}

func TestTheCardShowsOrCountsEveryWaitingRequest(t *testing.T) {
	for _, size := range youCanvases {
		for _, waiting := range []int{1, 2, 5, 20} {
			all := writes(waiting + 6)
			for i := range waiting {
				all[i].Status = receipts.Waiting
			}
			all[waiting].Status = receipts.Lost
			var p Picture
			Build(&p, example.Calm(5), youView(size, all...))
			missing, finished := waiting, 0
			for i := range all {
				switch {
				case shapeOf(&p, "k = "+all[i].Value) == nil:
				case i < waiting:
					missing--
				default:
					finished++
				}
			}
			counted := shapeOf(&p, fmt.Sprintf("+%d waiting", missing)) != nil
			if missing == waiting || missing > 0 && (finished > 0 || !counted) {
				t.Errorf("%v: %d of %d waiting requests are missing (counted: %v), %d finished are shown",
					size, missing, waiting, counted, finished)
			}
		}
	}
}

func TestARouteAvoidsTheHandleOfAPartition(t *testing.T) {
	var p Picture
	Build(&p, example.Calm(5), youView(Point{943, 579}))
	direct := p.pen.routeTo(&p.places[0])
	x, y := direct.at(0.5)
	p.scars = []scar{{handle: Point{x, y}, held: true}}
	route := p.pen.routeTo(&p.places[0])
	if x, y := route.at(0.5); p.nearScissors(x, y) {
		t.Errorf("the route passes the handle at %.0f, %.0f", x, y)
	}
}

func TestAPausedRequestRestsOnItsRoute(t *testing.T) {
	var p Picture
	Build(&p, example.Calm(3), youView(Point{943, 579}))
	b := &p.pen
	route, area := b.routeTo(&p.places[1]), b.pillArea("k = 1", theme.TextPanel)
	area.x, area.y = route.at(0.5)
	p.taken = []rect{area}
	rest, ok := b.restOnRoute(area, &route, 0.5, 2)
	distance := float32(1e9)
	for step := range 1001 {
		x, y := route.at(float32(step) / 1000)
		distance = min(distance, hypot(x-rest.x, y-rest.y))
	}
	if !ok || rest.touches(area) || distance > 1 {
		t.Errorf("the request rests at %v, %.0f away from its route", rest, distance)
	}
}
