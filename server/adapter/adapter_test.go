package adapter

import (
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// serve starts an HTTP server for a node that has already recorded trace.Started, and returns its
// URL.
func serve(t *testing.T, n *Node) string {
	h := NewHandler(n)
	s := httptest.NewServer(h)
	t.Cleanup(func() {
		h.Close()
		s.Close()
	})
	n.Begin()
	n.Tell(trace.Started{})
	n.End()
	return s.URL
}

func streamOf(url string, n *Node) string {
	return url + Path + strconv.FormatUint(uint64(n.ID), 10) + "/v1/stream"
}

// TestAViewerThatReadsNothingHoldsNobodyUp records more events than the connection can buffer while
// the client does not read. Recording must not block. When the client resumes reading, it must
// receive a gap marker and then the full state.
func TestAViewerThatReadsNothingHoldsNobodyUp(t *testing.T) {
	n := New("1", "another")
	conn, _, err := websocket.Dial(t.Context(), streamOf(serve(t, n), n), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.CloseNow()
	conn.SetReadLimit(framing.MaxStream)
	// receiving the header proves that the client is subscribed
	if _, _, err := conn.Read(t.Context()); err != nil {
		t.Fatal(err)
	}
	entries := make([]raft.Entry, 1000)
	for i := range entries {
		entries[i] = raft.Entry{Index: raft.Index(i + 1), Term: raft.Term(i)}
	}
	const events = 20_000
	for range events {
		n.Begin()
		n.Send(raft.Message{To: 2, Body: &raft.AppendEntries{Entries: entries}}, 0)
		n.End()
	}
	go func() { // keep recording events, as a real node does
		for beat := time.NewTicker(10 * time.Millisecond); t.Context().Err() == nil; <-beat.C {
			n.Begin()
			n.End()
		}
	}()
	var dec framing.StreamDecoder
	missed, last := uint64(0), uint64(0)
	for last < events+1 {
		_, frame, err := conn.Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		_, items, err := dec.Decode(frame, nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, it := range items {
			last = it.Event.ID.N
			if m, ok := it.Event.Body.(trace.Missed); ok {
				missed += m.Count
			}
		}
	}
	if missed == 0 {
		t.Error("all events waited for a viewer that did not read")
	}
}

func TestOnlyProgramsReadTheStreams(t *testing.T) {
	n := New("blue", "another")
	url := serve(t, n)
	for _, c := range []struct {
		path, origin string
		want         int
	}{
		{streamOf(url, n), "http://evil.example", http.StatusForbidden},
		{url + Path, "http://evil.example", http.StatusForbidden},
		{url + Path, "", http.StatusOK},
		{url + Path + "7/v1/stream", "", http.StatusNotFound},
		{url + Path + "seven/v1/stream", "", http.StatusNotFound},
		{streamOf(url, n), "", http.StatusUpgradeRequired},
	} {
		r, err := http.NewRequest(http.MethodGet, c.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		if c.origin != "" {
			r.Header.Set("Origin", c.origin)
		}
		res, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
		if res.StatusCode != c.want {
			t.Errorf("%s from %q: %d, not %d", strings.TrimPrefix(c.path, url), c.origin,
				res.StatusCode, c.want)
		}
	}
}

// TestNumbersAreTheSameEverywhere pins the IDs that Number derives from names, because members that
// run different versions of an adapter must agree on them.
func TestNumbersAreTheSameEverywhere(t *testing.T) {
	for name, want := range map[string]raft.NodeID{"1": 1, "65535": 65535, "0": 0x8d432a2b,
		"65536": 0x8646ad48, "blue": 0xa0befd73} {
		if got := Number(name); got != want || got >= raft.FirstOutsider {
			t.Errorf("%s has the number %#x, not %#x", name, uint32(got), uint32(want))
		}
	}
	m := raft.Message{From: 1, To: 2, Term: 3, Body: &raft.AppendEntries{Commit: 4}}
	sum := Sum(m)
	m.ID, m.FromBoot = 5, 6
	if Sum(m) != sum || sum < trace.Unnumbered {
		t.Error("the checksum is not that of what the message says alone")
	}
}

// TestIncarnationsFollowEachOther checks that boot numbers increase even if nodes are created in
// quick succession.
func TestIncarnationsFollowEachOther(t *testing.T) {
	for last, k := newBoot(), 0; k < 100; k++ {
		next := newBoot()
		if next <= last {
			t.Fatalf("%d follows %d", next, last)
		}
		last = next
	}
	in2036 := time.Date(2036, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli()/100 - bootEpoch
	if in2036 > 1<<32-1 {
		t.Error("incarnations have no numbers in 2036")
	}
}
