package viz

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/runs/opening"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/player"
)

var addressesVisitor = regexp.MustCompile(`^Your? |\(your `)

// checkOwn checks that the receipts, the sentences of events and a film attribute exactly the given
// writes to the visitor, who has made none before the time since.
func checkOwn(t *testing.T, a *aquarium, since raft.Time, want ...string) {
	t.Helper()
	g, p := a.game, a.game.player
	var got []string
	for _, r := range g.board.view.Requests {
		got = append(got, r.Key+" = "+r.Value)
	}
	if !slices.Equal(got, want) {
		t.Errorf("at %d: got receipts %q, want %q", p.At(), got, want)
	}
	attempts := map[trace.EventID]bool{}
	for k := range p.Ordinal() {
		ev, _ := p.Event(k)
		text := panel.Tell(g.book(), k, &ev).Text
		own := ev.At >= since && len(want) > 0 && strings.Contains(text, want[0])
		attempts[ev.ID] = own
		if result, ok := ev.Body.(trace.Returned); ok {
			own = attempts[result.Request]
		}
		yours := addressesVisitor.MatchString(text)
		if yours && !own || own && !yours && ev.Body.Kind() == trace.KindInvoked {
			t.Errorf("at %d: wrong attribution: %q", ev.At, text)
		}
	}
	g.beginFilm(0, p.At(), raft.Second, false)
	g.film.advance(player.Moment{At: p.At()})
	if len(g.film.view.Receipts) != len(want) {
		t.Errorf("at %d: a film has %d receipts, want %q", p.At(), len(g.film.view.Receipts), want)
	}
}

func TestTheExampleWritesAreAnotherClientsFromTheStart(t *testing.T) {
	a := newAquarium(t, opening.Explore)
	for _, millis := range []raft.Time{260, 300, 384, 408, 500} {
		a.stand(millis * raft.Millisecond)
		checkOwn(t, a, 0)
		diagram := string(a.game.drawSequence(1000, 5000, 0, "", false))
		if strings.Contains(diagram, "You") || !strings.Contains(diagram, "Clients") {
			t.Errorf("at %d ms the diagram does not draw the writes on Clients alone", millis)
		}
	}
	if acts := a.game.exhibited.acts; len(acts) > 0 {
		t.Errorf("Undo offers %d actions, want none", len(acts))
	}
}

func TestOnlyTheVisitorsWriteIsTheirsInEveryContinuation(t *testing.T) {
	testenv.Slow(t)
	for _, millis := range []raft.Time{240, 260, 300, 378, 384, 500} {
		for _, kill := range []bool{false, true} { // a kill makes a waiting example retry
			a, since, key := newAquarium(t, opening.Explore), millis*raft.Millisecond, "x"
			a.stand(since)
			if kill {
				a.must(at(trace.CommandKill, 1))
			}
			if millis == 260 {
				key = "z" // the example x = 5 is waiting, and its sentences would be the same
			}
			a.must(propose(key, "5"))
			a.stand(3 * raft.Second)
			b := newAquarium(t, a.must(input.Intent{Type: input.Share})["link"].(string))
			for _, page := range []*aquarium{a, b} {
				page.stand(3 * raft.Second)
				checkOwn(t, page, since, key+" = 5")
				page.stand(since - 1)
				checkOwn(t, page, since)
			}
		}
	}
}

func TestWritesLikeTheExamplesAreTheVisitors(t *testing.T) {
	write := func(seed string) *aquarium {
		a := newAquarium(t, "sim:?nodes=5&scenario=first&clients=0&preVote=off&seed="+seed)
		a.stand(250 * raft.Millisecond)
		a.must(propose("x", "5"))
		a.stand(375 * raft.Millisecond)
		a.must(propose("y", "7"))
		a.stand(raft.Second)
		return a
	}
	shared := newAquarium(t, write("8").must(input.Intent{Type: input.Share})["link"].(string))
	shared.stand(raft.Second)
	for name, a := range map[string]*aquarium{"by hand": write("7"), "another seed": shared} {
		if got := len(a.game.board.view.Requests); got != 2 {
			t.Errorf("%s: got %d receipts, want 2", name, got)
		}
	}
}

func TestAWaitingRequestOutlastsAnyNumberOfNewerOnes(t *testing.T) {
	testenv.Slow(t)
	a := newAquarium(t, opening.Explore)
	a.stand(raft.Second)
	a.must(at(trace.CommandKill, 2))
	waiting := propose("old", "1")
	waiting.Command.Node = 2
	a.must(waiting)
	for round := range raft.Time(11) {
		for i := range 50 {
			a.must(propose("k", strconv.Itoa(i)))
		}
		a.stand(raft.Second + (round+1)*50*raft.Millisecond)
		if r := a.game.board.view.Requests[0]; r.Key != "old" || r.Outcome != assessment.Waiting {
			t.Fatalf("round %d: the oldest receipt is %s = %s", round, r.Key, r.Value)
		}
	}
}
