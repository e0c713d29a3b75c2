package livelinear

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// clients makes up what clients ask and are told.
type clients struct {
	judge *Judge
	place int64
	asked map[uint32]trace.EventID
}

func watched(anything bool) *clients {
	return &clients{judge: NewJudge(anything), asked: map[uint32]trace.EventID{}}
}

func (c *clients) tell(body trace.Body) {
	c.place++
	ev := trace.Event{ID: trace.EventID{Node: trace.Clients, Boot: 1, N: uint64(c.place)},
		At: raft.Time(100 * c.place), Body: body}
	if b, ok := body.(trace.Invoked); ok {
		c.asked[b.Client] = ev.ID
	}
	c.judge.Observe(c.place, &ev)
}

func (c *clients) ask(client uint32, op, value string) {
	c.tell(trace.Invoked{Client: client, Op: op, Key: "x", Value: value})
}

func (c *clients) answer(client uint32, value string) {
	c.tell(trace.Returned{Client: client, Request: c.asked[client], Value: value,
		Outcome: raft.OutcomeOK})
}

func (c *clients) whole(client uint32, op, value string) {
	c.ask(client, op, value)
	c.answer(client, value)
}

func (c *clients) is(t *testing.T, want Verdict, text string) Ruling {
	t.Helper()
	r := c.judge.Rule()
	if r.Verdict != want || !strings.Contains(r.Text, text) {
		t.Errorf("behind %d events it is %d and not %d: %s", c.place, r.Verdict, want, r.Text)
	}
	return r
}

// A stale read is named, with the write that it should have seen, and stays.
func TestAStaleReadIsNamed(t *testing.T) {
	c := watched(false)
	c.is(t, Holds, "")
	c.whole(1, "put", "5")
	c.whole(1, "put", "6")
	c.is(t, Holds, "")
	c.whole(2, "get", "5")
	r := c.is(t, Broken, `Client 2 read "x" = "5", and no order of the requests explains that: `+
		`before it asked, client 1 had been told that its put of "x" = "6" is done.`)
	want := []Evidence{{4, 400, `Client 1 is told that its put of "x" = "6" is done.`},
		{5, 500, `Client 2 asks for "x".`}, {6, 600, `Client 2 reads "x" = "5".`}}
	if !slices.Equal(r.Evidence, want) {
		t.Errorf("evidence is %v, not %v", r.Evidence, want)
	}
	kept := len(c.judge.keys[0].later)
	c.whole(2, "get", "6")
	if r := c.is(t, Broken, `Client 2 read "x" = "5"`); r.Operations != 4 {
		t.Errorf("%d operations have ended, not 4", r.Operations)
	}
	if n := len(c.judge.keys[0].later); n > kept {
		t.Errorf("it stays broken, and %d operations are kept, not %d", n, kept)
	}
}

// Where the history does not begin with the cluster, a key may have had any value, but only one.
func TestAKeyMayHaveHadAnyValue(t *testing.T) {
	c := watched(true)
	c.whole(1, "get", "5")
	c.whole(2, "get", "5")
	c.is(t, Holds, "")
	c.whole(2, "get", "7")
	c.is(t, Broken, `Client 2 read "x" = "7"`)
}

// Who never gets an answer does not make everybody wait, and what he wrote may still happen.
func TestWhoIsNeverAnsweredHoldsNobodyUp(t *testing.T) {
	c := watched(false)
	c.ask(9, "put", "late")
	for range 50 {
		for range patience / 10 {
			c.whole(1, "put", "5")
			c.whole(2, "get", "5")
		}
		c.judge.Rule()
	}
	if n := len(c.judge.keys[0].later); n > patience {
		t.Errorf("%d operations are kept", n)
	}
	c.whole(2, "get", "late")
	c.answer(9, "")
	c.whole(2, "get", "late")
	c.is(t, Holds, "")
	c.whole(2, "get", "5")
	c.is(t, Broken, `read "x" = "5"`)
}

// Where there are too many ways the verdict is open, and what comes when all is quiet is judged.
func TestTooManyWays(t *testing.T) {
	c := watched(false)
	const crowd = 30
	for k := range uint32(crowd) {
		c.ask(k+1, "put", string(rune('a'+k)))
		c.ask(k+101, "get", "")
	}
	for k := range uint32(crowd) {
		c.answer(k+101, string(rune('a'+k)))
		c.answer(k+1, "")
	}
	c.is(t, Open, "too many requests")
	c.whole(1, "put", "5")
	c.is(t, Open, "too many requests")
	c.whole(2, "get", "6")
	c.is(t, Broken, `read "x" = "6"`)
}

func BenchmarkJudge(b *testing.B) {
	c := watched(false)
	for b.Loop() {
		c.ask(1, "put", "5")
		c.ask(2, "put", "6")
		c.ask(3, "get", "")
		c.answer(2, "")
		c.answer(1, "")
		c.answer(3, "6")
		if c.place%600 == 0 {
			c.judge.Rule()
		}
	}
	c.judge.Rule()
}
