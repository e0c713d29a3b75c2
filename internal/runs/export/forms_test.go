package export_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/export"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// faulty saves a run in which things are done at random.
func faulty(t testing.TB, seed uint64) []byte {
	t.Helper()
	rnd := rand.New(rand.NewPCG(seed, 2))
	kinds := []trace.CommandKind{trace.CommandKill, trace.CommandRestart, trace.CommandPause,
		trace.CommandResume, trace.CommandCut, trace.CommandHealAll, trace.CommandPropose,
		trace.CommandCampaign, trace.CommandLink}
	var wishes []wish
	for at := 200 * ms; at < 2*raft.Second; at += raft.Time(rnd.IntN(150)) * ms {
		id := func() raft.NodeID { return raft.NodeID(1 + rnd.IntN(4)) }
		wishes = append(wishes, wish{at, trace.Command{Kind: kinds[rnd.IntN(len(kinds))], Node: id(),
			From: id(), To: id(), Both: true, Key: "k", Value: "v",
			Link: trace.Link{Delay: 20 * ms, Duplicate: 300_000, Loss: 100_000}}})
	}
	data, _ := saved(t, fmt.Sprintf("sim:?nodes=4&seed=%d", seed), 2500*ms, wishes...)
	return data
}

// sameRun plays a scenario for as many events as a recording has, and compares the hashes.
func sameRun(t *testing.T, text string, r *export.Recording) bool {
	t.Helper()
	s, err := scenario.Parse("recorded", text)
	if err != nil {
		t.Fatal(err)
	}
	p, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	var ev trace.Event
	events, hash := 0, uint64(0)
	for es := r.Events(); es.Next(&ev) == nil; {
		if ev.Body.Kind().InRun() {
			events, hash = events+1, trace.HashEvent(hash, &ev)
		}
	}
	again := uint64(0)
	for room := make([]trace.Event, 0, 1); events > 0; {
		evs, _, err := p.Next(10*raft.Second, room)
		if err != nil || len(evs) == 0 {
			t.Fatalf("%d events before its end: %v", events, err)
		}
		if evs[0].Body.Kind().InRun() {
			events, again = events-1, trace.HashEvent(again, &evs[0])
		}
	}
	return again == hash
}

// TestScenariosAndTestsDoTheSame exports random runs: each can be run again, and a scenario that is
// not the same run says so.
func TestScenariosAndTestsDoTheSame(t *testing.T) {
	same := 0
	for seed := range uint64(30) {
		r := open(t, faulty(t, seed))
		text := written(t, "scenario", r)
		if says := strings.Contains(text, "have the hash"); says != sameRun(t, text, r) {
			t.Errorf("seed %d: that it comes to the same hash is said %v, and not so", seed, says)
		} else if says {
			same++
		} else if !strings.Contains(text, "gives another run") {
			t.Errorf("seed %d: the scenario begins with %.200s", seed, text)
		}
		if text := written(t, "gotest", r); !strings.Contains(text, "wantHash = ") {
			t.Errorf("seed %d: the test is %.200s", seed, text)
		}
	}
	if same < 15 || same == 30 {
		t.Errorf("of 30 scenarios %d are the run that was recorded", same)
	}
}

// TestWhatCannotBeRunAgain tells why there is neither scenario nor test.
func TestWhatCannotBeRunAgain(t *testing.T) {
	data, l := small(t)
	header := open(t, data).Header()
	for want, change := range map[string]func(*trace.Header){
		"only a simulation": func(h *trace.Header) { h.Kind = trace.Live },
		"version 1 of the":  func(h *trace.Header) { h.Rules = 1 },
		"another run":       func(h *trace.Header) { h.URI = l.Header().URI },
		"nodes=1000":        func(h *trace.Header) { h.URI = "sim:?nodes=1000" },
	} {
		h := header
		change(&h)
		var b bytes.Buffer
		if err := l.Record(&b, h); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"scenario", "gotest"} {
			f, _ := export.Named(name)
			if err := f.Write(&bytes.Buffer{}, open(t, b.Bytes())); err == nil ||
				!strings.Contains(err.Error(), want) {
				t.Errorf("%s of a recording that is %q: %v", name, want, err)
			}
		}
	}
}

// TestShiVizClocks reads the log as ShiViz does: with the expression of its first line. Each clock
// counts its own host's events without gaps, and knows of others only what they have done.
func TestShiVizClocks(t *testing.T) {
	head, rest, _ := strings.Cut(written(t, "shiviz", open(t, faulty(t, 1))), "\n")
	delimiter, rest, _ := strings.Cut(rest, "\n")
	if delimiter != "" {
		t.Errorf("the second line is %q", delimiter)
	}
	parse := regexp.MustCompile(strings.ReplaceAll(head, "(?<", "(?P<"))
	done, heard := map[string]uint64{}, 0
	found := parse.FindAllStringSubmatch(rest, -1)
	if 2*len(found) != strings.Count(rest, "\n") {
		t.Errorf("%d events in %d lines", len(found), strings.Count(rest, "\n"))
	}
	for _, m := range found {
		var clock map[string]uint64
		if err := json.Unmarshal([]byte(m[2]), &clock); err != nil {
			t.Fatal(err)
		}
		done[m[1]]++
		for host, n := range clock {
			if n > done[host] || host == m[1] && n != done[host] {
				t.Fatalf("%s: %s, and %s has done %d", m[1], m[2], host, done[host])
			}
		}
		if len(clock) > 4 {
			heard++
		}
	}
	if heard == 0 {
		t.Error("nobody has heard of all others")
	}
}

// traced is an event of Chrome's form.
type traced struct {
	Ph, Name, Cat, ID string
	Pid, Tid          uint64
	Ts, Dur           int64
}

// TestPerfettoTracks holds that spans of a track lie beside or within one another, that each arrow
// has a beginning, and that what begins ends.
func TestPerfettoTracks(t *testing.T) {
	var file struct{ TraceEvents []traced }
	if err := json.Unmarshal([]byte(written(t, "perfetto", open(t, faulty(t, 1)))), &file); err != nil {
		t.Fatal(err)
	}
	begun, left := map[string]int{}, map[string]bool{}
	roles := map[uint64]int64{} // until when a server has been something
	arrows, spans := 0, 0
	for _, e := range file.TraceEvents {
		switch e.Ph {
		case "b":
			begun[e.Cat+e.ID]++
		case "e":
			begun[e.Cat+e.ID]--
		case "s":
			if _, err := strconv.ParseUint(e.ID, 16, 64); err != nil || left[e.ID] {
				t.Errorf("Perfetto takes no arrow with the id %q: %v", e.ID, err)
			}
			left[e.ID] = true
		case "f":
			if arrows++; !left[e.ID] {
				t.Errorf("an arrow %s ends that has not begun", e.ID)
			}
		case "X":
			if e.Dur > 1 || strings.Contains(e.Name, ", term ") {
				if spans++; e.Ts < roles[e.Tid] {
					t.Errorf("S%d is %s at %d, and something else to %d", e.Tid, e.Name, e.Ts,
						roles[e.Tid])
				}
				roles[e.Tid] = e.Ts + e.Dur
			}
		}
	}
	for id, n := range begun {
		if n != 0 {
			t.Errorf("%s began %d times more than it ended", id, n)
		}
	}
	if arrows < 40 || spans < 10 {
		t.Errorf("%d arrows and %d spans", arrows, spans)
	}
}
