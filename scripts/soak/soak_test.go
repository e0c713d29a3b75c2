package main

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/traces/livelinear"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
)

func TestSenderIsKnown(t *testing.T) {
	for head, want := range map[string]raft.NodeID{
		"GET /v1/peer?from=12 HTTP/1.1\r\nHost: x\r\n":                     12,
		"PUT /v1/kv/x HTTP/1.1\r\nHost: x\r\nX-Raftarium-Forwarded: 7\r\n": 7,
		"GET /v1/kv/x HTTP/1.1\r\nHost: x\r\n":                             0,
	} {
		if got := sender([]byte(head)); got != want {
			t.Errorf("%q is from %v, not %v", head, got, want)
		}
	}
}

func TestBrokenHistoriesAreReported(t *testing.T) {
	for name, c := range map[string]struct {
		read   string
		out    outcome // outcome of the write
		broken bool
	}{
		"the read shows the write":               {"new", done, false},
		"the read misses the write":              {"", done, true},
		"the write may have happened":            {"new", unknown, false},
		"the write may not have happened":        {"", unknown, false},
		"what was refused happened all the same": {"new", refused, true},
	} {
		r := newReport(io.Discard)
		h := &history{report: r, start: time.Now(), dir: t.TempDir()}
		op, chapter := h.begin(livelinear.Operation{Client: 1, Op: "put", Value: "new"}, 0)
		h.end(chapter, op, c.out)
		op, chapter = h.begin(livelinear.Operation{Client: 2, Op: "get"}, 0)
		op.Got = c.read
		h.end(chapter, op, done)
		if h.close(); r.isBroken() != c.broken {
			t.Errorf("%s: a violation is reported: %v", name, r.isBroken())
		}
	}
}

func TestLostWritesAreReported(t *testing.T) {
	for name, c := range map[string]struct {
		value  string
		err    error
		broken bool
	}{
		"as it was written": {"once-1", nil, false},
		"gone":              {"", client.ErrNotFound, true},
		"another value":     {"once-2", nil, true},
	} {
		l := load{report: newReport(io.Discard)}
		if l.verifyOnce("once-1", []byte(c.value), c.err); l.report.isBroken() != c.broken {
			t.Errorf("%s: a violation is reported: %v", name, l.report.isBroken())
		}
	}
}

func TestDamagedValuesAreSeen(t *testing.T) {
	whole := expandValue("3-ab12-500")
	if got := compactValue(whole); got != "3-ab12-500" || len(whole) < 500 {
		t.Errorf("%d bytes stand for %q", len(whole), got)
	}
	whole[100] = 'x'
	for _, b := range [][]byte{whole, whole[:400], nil} {
		if got := compactValue(b); !strings.Contains(got, "damaged") {
			t.Errorf("%.20q... stands for %q", b, got)
		}
	}
}

func TestSilenceBelongsToTheFaultBeforeIt(t *testing.T) {
	r := newReport(io.Discard)
	r.request("x", done, 0, nil)
	start := r.last
	for i, name := range []string{"old", "cause", "later"} {
		r.fault(name, "")()
		r.faults[i].start = start.Add(time.Duration(i-1) * time.Minute)
		r.faults[i].end = r.faults[i].start.Add(30 * time.Second)
	}
	if f := r.cause(); f == nil || f.kind != "cause" {
		t.Errorf("the silence is put down to %+v", f)
	}
}
