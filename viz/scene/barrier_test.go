//go:build !js

package scene_test

import (
	"math"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

// writeToS4 plays until S1 has sent a write to S4, and returns that message.
func writeToS4(p *playback) (f *trace.Flight) {
	p.until("the write is sent", func() bool {
		f = flight(p, func(f *trace.Flight, m *raft.AppendEntries) bool {
			return f.Message.To == 4 && m.PrevIndex == 1 && len(m.Entries) == 1
		})
		return f != nil
	})
	return f
}

func spotOf(p *scene.Picture, message trace.EventID) (scene.Spot, bool) {
	i := slices.IndexFunc(p.Spots, func(s scene.Spot) bool {
		return s.Target == scene.Target{Kind: scene.TargetFlight, Event: message}
	})
	return p.Spots[max(i, 0)], i >= 0
}

func TestAWriteMovesContinuouslyUpToACut(t *testing.T) {
	for _, cut := range []string{"partition S1", "partition S1 S2 | S3 S4 | S5", "cut S1 S4"} {
		bothLayouts(t, func(t *testing.T, layout scene.Layout) {
			p := script(t, 5, "campaign S1\nrun 100ms\n"+cut+"\npropose x=5 at S1\nrun 100ms\n", layout)
			f := writeToS4(p)
			const frames = 200
			var first, last scene.Spot
			for frame := range raft.Time(frames) {
				p.view.Now = f.SentAt + (f.Due-f.SentAt)/2*frame/frames
				at, drawn := spotOf(p.draw(), f.Msg)
				if frame == 0 {
					first, last = at, at
				}
				if !drawn || math.Hypot(near(at.X, last.X), near(at.Y, last.Y)) > 6 {
					t.Fatalf("%s: in frame %d, the write jumps from %+v to %+v", cut, frame, last, at)
				}
				if last = at; len(scene.BeyondCuts(&p.picture, &p.state)) > 0 {
					t.Fatalf("%s: in frame %d, a message is beyond the cut", cut, frame)
				}
			}
			if math.Hypot(near(first.X, last.X), near(first.Y, last.Y)) < 20 {
				t.Errorf("%s: the write stays at its sender", cut)
			}
		})
	}
}

func TestAMessageThatEscapesACutIsDrawnBeyondIt(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		// The write has covered 5 of its 8 ms when S4 is cut off.
		p := script(t, 5, "campaign S1\nrun 100ms\npropose x=5 at S1\nrun 13ms\npartition S4 | S1 S2 S3 S5\nrun 9ms\n", layout)
		id := writeToS4(p).Msg
		p.until("S4 is cut off", func() bool { return p.state.Link(5, 4).Cut })
		beyond := scene.BeyondCuts(p.draw(), &p.state)
		if !slices.Contains(beyond, scene.Target{Kind: scene.TargetFlight, Event: id}) {
			t.Error("the write is before the cut, and will be seen to pass it")
		}
	})
}

// The messages of a live cluster have no planned arrival.
func TestALiveMessageStopsAtACut(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := script(t, 5, "campaign S1\nrun 100ms\npartition S1\npropose x=5 at S1\nrun 100ms\n", layout)
		id, drawn := writeToS4(p).Msg, 0
		for i := range p.state.Flights {
			p.state.Flights[i].Due = 0
		}
		p.state.Flights = slices.DeleteFunc(p.state.Flights, func(f trace.Flight) bool { return f.Msg != id })
		for range 100 {
			p.view.Now += 5 * raft.Millisecond
			if _, ok := spotOf(p.draw(), id); ok {
				drawn++
			}
			if len(scene.BeyondCuts(&p.picture, &p.state)) > 0 {
				t.Fatalf("at %v, the write is beyond the cut", p.view.Now)
			}
		}
		if drawn == 0 {
			t.Error("the write is never drawn")
		}
	})
}

func TestALinkIsNotMarkedForWhatAllLinksShare(t *testing.T) {
	p := script(t, 3, "campaign S1\nrun 100ms\ncut S1 S2\nhealAll\nrun 1ms\n", scene.LayoutRing).finish()
	change := trace.SettingChanged{Settings: trace.Settings{Loss: 300_000, RoundTrip: 500 * raft.Millisecond}}
	p.header.Settings, p.state.Settings = change.Settings, change.Settings
	for _, change.Setting = range []trace.Setting{trace.SettingRoundTrip, trace.SettingLoss} {
		for i := range p.state.Links {
			p.state.Links[i].Link = change.Link(p.state.Links[i].Link)
		}
		if pic := p.draw(); len(saying(pic, "slow"))+len(saying(pic, "lossy")) > 0 {
			t.Errorf("the healed link is marked after setting %v has changed", change.Setting)
		}
	}
	p.state.Links[0].Link.Loss = 900_000
	p.expect("lossy")
}
