package viz

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
	"github.com/raftarium/raftarium/viz/scene"
)

// message gives what the view says of the message that is chosen; nil for none.
func (a *aquarium) message() map[string]any {
	m, _ := a.view["message"].(map[string]any)
	return m
}

// takeOne walks to a message on its way.
func (a *aquarium) takeOne() map[string]any {
	a.t.Helper()
	a.must(input.Intent{Type: input.Walk, A: 1})
	for range 2000 {
		if a.frame(); a.message() != nil {
			return a.message()
		}
	}
	a.t.Fatal("no message was ever on its way")
	return nil
}

// handle does something to a message that the view has told of.
func (a *aquarium) handle(m map[string]any, act trace.HandAct) map[string]any {
	a.t.Helper()
	return a.ask(hand(trace.Handling{Act: act, Message: idOf(m)}))
}

func idOf(m map[string]any) trace.EventID {
	return trace.EventID{Node: raft.NodeID(m["node"].(float64)), Boot: uint32(m["boot"].(float64)),
		N: uint64(m["n"].(float64))}
}

func hand(h trace.Handling) input.Intent {
	return command(trace.Command{Kind: trace.CommandMessage, Hand: h})
}

// While a message is read the time stands still; what is held stays, and released it arrives.
func TestAMessageIsReadAndHeld(t *testing.T) {
	a := newAquarium(t, "sim:?seed=3&delay=20")
	a.stand(raft.Second)
	a.must(input.Intent{Type: input.Play})
	m := a.takeOne()
	at := a.at()
	for range 30 {
		a.frame()
	}
	if a.at() != at || a.message()["rest"] != true || a.message()["open"] != false {
		t.Fatalf("from %v to %v while %v is read", at, a.at(), a.message())
	}
	a.must(input.Intent{Type: input.Card, A: 1})
	a.frame()
	if m = a.message(); m["open"] != true || m["text"] == "" || m["x"].(float64) <= 0 {
		t.Errorf("the card says %v", m)
	}
	if got := a.handle(m, trace.HandHold); got["accepted"] != true {
		t.Fatal(got)
	}
	for a.at() < at+100*raft.Millisecond {
		a.frame()
	}
	h := a.message()
	if h == nil || h["held"] != true || h["n"] != m["n"] || h["x"] != m["x"] || h["left"] != -1.0 {
		t.Fatalf("held it is %v, and was %v", h, m)
	}
	if got := a.handle(m, trace.HandHold); got["why"] != "it is already held" {
		t.Error(got)
	}
	if got := a.handle(m, trace.HandRelease); got["accepted"] != true {
		t.Fatal(got)
	}
	at = a.at()
	for a.message() != nil {
		if a.frame(); a.at() > at+100*raft.Millisecond {
			t.Fatalf("it was released at %v and is still on its way: %v", at, a.message())
		}
	}
}

// When nothing is on its way, time goes on until something is, and holds again if it did.
func TestWalkingWaitsForAMessage(t *testing.T) {
	a := newAquarium(t, "sim:?seed=3&delay=20")
	a.stand(raft.Second)
	for len(a.game.flying()) > 0 {
		a.must(input.Intent{Type: input.Step, Text: "event", A: 1})
		a.frame()
	}
	if why := a.ask(input.Intent{Type: input.Walk, A: -1})["why"]; why == "" {
		t.Error("there is one before")
	}
	at := a.at()
	m := a.takeOne()
	if a.at() <= at || m["rest"] != true || a.game.player.Clock().Playing {
		t.Errorf("it stood at %v, and stands at %v with %v", at, a.at(), m)
	}
}

// Keys walk through the messages of the node that is selected, in the order of their arrival and
// around.
func TestWalkingGoesByArrival(t *testing.T) {
	a := newAquarium(t, "sim:?seed=3&delay=20&jitter=15")
	a.stand(raft.Second)
	a.must(input.Intent{Type: input.Play})
	a.takeOne()
	flying := 0
	for _, f := range a.game.state().Flights {
		if f.Fate == trace.Flying {
			flying++
		}
	}
	last, turns := -1.0, 0
	for range 2 * flying {
		a.must(input.Intent{Type: input.Walk, A: 1})
		a.frame()
		left := a.message()["left"].(float64)
		if left < last {
			turns++
		}
		last = left
	}
	if flying < 2 || turns < 2 || turns > 3 {
		t.Errorf("%d steps through %d messages went around %d times", 2*flying, flying, turns)
	}
	a.must(input.Intent{Type: input.Select, A: 2})
	if a.frame(); a.message() != nil {
		t.Error("another thing is selected, and the message still chosen")
	}
	for range 20 {
		if a.ask(input.Intent{Type: input.Walk, A: -1})["accepted"] != true {
			break
		}
		a.frame()
		if m := a.message(); m["from"] != "S2" && m["to"] != "S2" {
			t.Errorf("S2 is selected, and it walks to %v", m)
		}
	}
}

// To take hold of a message in the past is a branch, in which it is still chosen; and undo lets it
// go.
func TestAMessageOfThePast(t *testing.T) {
	a := newAquarium(t, "sim:?seed=3&delay=20")
	a.stand(2 * raft.Second)
	want := a.hash()
	a.must(input.Intent{Type: input.Seek, A: float64(raft.Second)})
	for range 20 {
		a.frame()
	}
	m := a.takeOne()
	if got := a.handle(m, trace.HandDrop); got["accepted"] != true {
		t.Fatal(got)
	}
	if got := strings.Join(a.branches(), ", "); !strings.Contains(got, "drop a message of S") {
		t.Errorf("there are %s", got)
	}
	a.stand(2 * raft.Second)
	if a.hash() == want {
		t.Error("a message was dropped, and the hash is the same")
	}
	link, _ := a.must(input.Intent{Type: input.Share})["link"].(string)
	b := newAquarium(t, link)
	b.stand(2 * raft.Second)
	if b.hash() != a.hash() {
		t.Error("the link makes another run")
	}
	a.must(input.Intent{Type: input.Undo})
	a.stand(2 * raft.Second)
	if a.hash() != want {
		t.Error("undone, it is another run")
	}
}

func TestHandsWithoutAMessage(t *testing.T) {
	a := newAquarium(t, "sim:?seed=3")
	a.stand(raft.Second)
	drop := func(node raft.NodeID, n uint64) trace.Handling {
		return trace.Handling{Act: trace.HandDrop, Message: trace.EventID{Node: node, Boot: 1, N: n}}
	}
	for _, c := range []struct {
		hand trace.Handling
		why  string
	}{
		{drop(9, 3), "there is no server 9"}, {drop(1, 1e15), "is not on its way"},
		{trace.Handling{Act: trace.HandDrop, Classes: trace.ClassesOf(trace.ClassTransfer)},
			"no such message"},
	} {
		if got := a.ask(hand(c.hand)); got["accepted"] == true ||
			!strings.Contains(got["why"].(string), c.why) {
			t.Errorf("%+v: %v, want %s", c.hand, got, c.why)
		}
	}
	if got := a.ask(input.Intent{Type: input.Card, A: 1}); got["accepted"] == true {
		t.Error("the card of no message is open")
	}
}

// What a pointer does can be undone as well, and is told of.
func TestUndoOfAStroke(t *testing.T) {
	for _, nodes := range []string{"3", testenv.Size("101", "25")} {
		t.Run(nodes, func(t *testing.T) { undoStroke(t, "sim:?seed=3&nodes="+nodes) })
	}
}

func undoStroke(t *testing.T, uri string) {
	a := newAquarium(t, uri)
	a.stand(raft.Second)
	for _, r := range []input.Record{{Kind: input.Down, X: 420, Y: 2},
		{Kind: input.Move, X: 420, Y: 300}, {Kind: input.Up, X: 420, Y: 598}} {
		a.game.Pointer(r)
	}
	told := 0
	for range 10 {
		a.frame()
		told += len(a.view["acts"].([]any))
	}
	if a.cut() == 0 || told != a.cut() {
		t.Fatalf("%d links are cut, %d acts were told", a.cut(), told)
	}
	a.must(input.Intent{Type: input.Undo})
	if a.frame(); a.cut() != 0 {
		t.Errorf("%d links are still cut", a.cut())
	}
}

// The pointer that rests over a message that is held does not hold the time as well.
func TestTheTimeDoesNotWaitForWhatIsHeld(t *testing.T) {
	a := newAquarium(t, "sim:?seed=3&delay=20")
	a.stand(raft.Second)
	a.must(input.Intent{Type: input.Play})
	m := a.takeOne()
	a.game.Pointer(input.Record{Kind: input.Move, X: float32(m["x"].(float64)),
		Y: float32(m["y"].(float64))})
	a.frame()
	if h := a.game.reader.Hover(); h.Kind != scene.TargetFlight {
		t.Fatalf("at %v, %v there is %+v", m["x"], m["y"], h)
	}
	late := trace.Handling{Act: trace.HandDelay, Message: idOf(m), By: 50 * raft.Millisecond}
	if got := a.ask(hand(late)); got["accepted"] != true {
		t.Fatal(got)
	}
	at := a.at()
	for range 10 {
		a.frame()
	}
	if a.at() == at {
		t.Error("the time stands still, though something was done")
	}
}
