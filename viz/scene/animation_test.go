//go:build !js

package scene_test

import (
	"math"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

// entrySentToAll plays a ring of five servers until the leader has sent a write to all followers.
func entrySentToAll(t *testing.T, leader string) (*playback, []trace.Flight) {
	p := fiveServers(t, scene.LayoutRing,
		"campaign "+leader+"\nrun 300ms\npropose x=5 at "+leader+"\nrun 100ms")
	p.view.Height = 720
	var flights []trace.Flight
	p.until("the entry is sent to all", func() bool {
		flights = nil
		flight(p, func(f *trace.Flight, m *raft.AppendEntries) bool {
			if m.PrevIndex == 1 && len(m.Entries) == 1 {
				flights = append(flights, *f)
			}
			return false
		})
		return len(flights) == 4
	})
	return p, flights
}

// textsOf returns the bold texts on a message.
func textsOf(p *scene.Picture, f trace.Flight) []scene.Shape {
	return find(p, func(s *scene.Shape) bool {
		return s.Bold && s.Spot >= 0 && p.Spots[s.Spot].Target.Event == f.Msg
	})
}

// In a paused picture, only its position tells between which servers an entry travels.
func TestAPausedEntryRestsOnItsLink(t *testing.T) {
	p, flights := entrySentToAll(t, "S1")
	p.view.Playing = false
	for _, f := range flights {
		for percent := raft.Time(20); percent < 100; percent += 5 {
			p.view.Now, p.picture = f.SentAt+(f.Due-f.SentAt)*percent/100, scene.Picture{}
			pic := p.draw()
			x1, y1, _, _ := scene.LogArea(pic, f.Message.From)
			x2, y2, _, _ := scene.LogArea(pic, f.Message.To)
			for _, s := range textsOf(pic, f) {
				area := near((x2-x1)*(s.Y-y1), (y2-y1)*(s.X-x1))
				if distance := area / math.Hypot(near(x1, x2), near(y1, y2)); distance > 40 {
					t.Errorf("at %d%%, the entry for %v is %.0f from its link", percent, f.Message.To, distance)
				}
			}
		}
	}
}

// Each copy of an entry can be followed from the leader's log to the follower's.
func TestAMovingEntryStaysVisibleAndDoesNotJump(t *testing.T) {
	for _, leader := range []string{"S1", "S2", "S4"} {
		p, flights := entrySentToAll(t, leader)
		for _, f := range flights {
			var last scene.Shape
			for percent := raft.Time(15); percent < 100; percent++ {
				p.view.Now = f.SentAt + (f.Due-f.SentAt)*percent/100
				pic := p.draw()
				texts := textsOf(pic, f)
				if len(texts) != 1 || texts[0].Color.A < 255 {
					t.Fatalf("from %s to %v, at %d%%, the entry is %v", leader, f.Message.To, percent, texts)
				}
				if step := math.Hypot(near(texts[0].X, last.X), near(texts[0].Y, last.Y)); last.Bold && step > 30 {
					t.Errorf("from %s to %v, at %d%%, the entry jumps by %.0f", leader, f.Message.To, percent, step)
				}
				if percent >= 25 && scene.OnSeats(pic, f.Message.From, texts[0].X, texts[0].Y) {
					t.Errorf("from %s to %v, at %d%%, the entry is on the seats", leader, f.Message.To, percent)
				}
				last = texts[0]
			}
		}
	}
}

// While an entry fills up, white text is only on the solid part.
func TestAnEntryStaysLegibleWhileItIsCommitted(t *testing.T) {
	p := fiveServers(t, scene.LayoutRing, elected+"propose x=5 at S1\nrun 200ms")
	p.until("S1 leads", func() bool { return p.view.Now > 250*raft.Millisecond })
	p.view.Wall = raft.Second
	p.draw()
	p.finish() // so the entry is saved and committed in one frame
	_, solid := p.view.Theme.Fills(1)
	for range 40 {
		p.view.Wall += 16 * raft.Millisecond
		pic := p.draw()
		x, y := scene.SlotAt(pic, 2, 2)
		for _, text := range find(pic, func(s *scene.Shape) bool {
			return s.Kind == scene.Text && near(s.X, x) < 10 && near(s.Y, y) < 15
		}) {
			onSolid := find(pic, func(s *scene.Shape) bool {
				return s.Kind == scene.Box && s.W == 0 && s.Color == solid &&
					near(s.X, x) < 10 && near(s.Y, text.Y) <= float64(s.Y2)+1
			})
			if text.Color == p.view.Theme.OnSolid && len(onSolid) == 0 {
				t.Fatalf("%q is white on a pale fill", text.Text)
			}
		}
	}
}
