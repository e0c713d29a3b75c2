package viz

import (
	"testing"

	"github.com/raftarium/raftarium/internal/traces/livelinear"
	"github.com/raftarium/raftarium/viz/input"
)

// hear has a follower take all that clients were told from an ordinal on.
func (p *page) hear(f *livelinear.Follower, from uint64) (r livelinear.Ruling, next uint64) {
	p.t.Helper()
	for more := true; more; more = f.More {
		var err error
		if r, next, err = f.Take(p.game.Ask(AskClients, float64(from), 0, 0, "")); err != nil {
			p.t.Fatal(err)
		}
		from = next
	}
	return r, next
}

// What clients are told goes to who judges it piece by piece, and of another run from its beginning.
func TestClientsAreFollowed(t *testing.T) {
	p := newPage(t)
	p.must(input.Intent{Type: input.Open, Text: "sim:?seed=7&clients=6"})
	p.must(input.Intent{Type: input.Speed, A: 10})
	var f livelinear.Follower
	next, had := uint64(0), 0
	for _, operations := range []int{10, 400} {
		var r livelinear.Ruling
		p.until("clients were told something", func() bool {
			r, next = p.hear(&f, next)
			return r.Operations > operations
		})
		if r.Verdict != livelinear.Holds || f.Run != 1 {
			t.Errorf("of run %d it says %d: %s", f.Run, r.Verdict, r.Text)
		}
		had = r.Operations
	}
	p.must(input.Intent{Type: input.Open, Text: "sim:?seed=8&clients=6"})
	p.frames(3)
	if r, _ := p.hear(&f, next); f.Run != 2 || r.Operations >= had {
		t.Errorf("of run %d there are %d operations at once", f.Run, r.Operations)
	}
}

// A run that goes on with the disks of an earlier one has what was written there: who is told that is
// told nothing wrong.
func TestKeptKeysMayHaveAnyValue(t *testing.T) {
	for uri, anything := range map[string]bool{"sim:?seed=7": false, "sim:?seed=7&store=browser": true} {
		p := newPage(t)
		p.must(input.Intent{Type: input.Open, Text: uri})
		p.frames(3)
		var f livelinear.Follower
		if _, _, err := f.Take(p.game.Ask(AskClients, 0, 0, 0, "")); err != nil || f.Anything != anything {
			t.Errorf("%s: its keys may have had any value: %v, %v", uri, f.Anything, err)
		}
	}
}
