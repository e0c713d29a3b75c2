package server_test

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
)

// roundTrip sends several requests in one websocket frame, and returns the responses by request ID.
func (c *cluster) roundTrip(conn *websocket.Conn, requests ...multiplex.Request) map[uint64]multiplex.Response {
	c.t.Helper()
	var frame []byte
	for i := range requests {
		frame = multiplex.AppendRequest(frame, &requests[i])
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := conn.Write(ctx, websocket.MessageBinary, frame); err != nil {
		c.t.Fatal(err)
	}
	answers := map[uint64]multiplex.Response{}
	for len(answers) < len(requests) {
		_, b, err := conn.Read(ctx)
		if err == nil {
			err = multiplex.ReadResponses(b, func(a *multiplex.Response) { answers[a.ID] = *a })
		}
		if err != nil {
			c.t.Fatalf("after %d of %d answers: %v", len(answers), len(requests), err)
		}
	}
	return answers
}

func command(id uint64, op machine.Op, key, value string) multiplex.Request {
	kind := multiplex.Command
	if op == machine.OpGet {
		kind = multiplex.Query
	}
	return multiplex.Request{ID: id, Kind: kind,
		Body: machine.Command{Op: op, Key: key, Value: value}.Encode()}
}

// Multiplexed requests work on the leader, and on a follower, which forwards the writes.
func TestAPipeCarriesManyRequests(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, fixedLeader)
	leader := c.leader()
	for name, id := range map[string]raft.NodeID{"leader": leader, "follower": c.follower()} {
		conn := c.dial(t.Context(), id, multiplex.Path)
		var writes, reads []multiplex.Request
		for i := range uint64(200) {
			key := fmt.Sprint(name, i)
			writes = append(writes, command(i, machine.OpPut, key, key))
			reads = append(reads, command(i, machine.OpGet, key, ""))
		}
		for i, a := range c.roundTrip(conn, writes...) {
			if a.Status != http.StatusOK || a.Index == 0 || a.Term == 0 {
				t.Fatalf("%s: write %d: %+v %s", name, i, a, a.Body)
			}
		}
		for i, a := range c.roundTrip(conn, reads...) {
			res, err := machine.DecodeResult(a.Body)
			if want := fmt.Sprint(name, i); err != nil || !res.Found || res.Value != want {
				t.Fatalf("%s: read %d: %+v %+v, %v", name, i, a, res, err)
			}
		}
	}
}

// Invalid requests in a frame are rejected without affecting the valid request in it.
func TestMultiplexedRequestsAreValidated(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	conn := c.dial(t.Context(), c.leader(), multiplex.Path)
	for id, a := range c.roundTrip(conn,
		command(200, machine.OpPut, "x", "1"),
		command(400, machine.OpPut, "", "no key"),
		command(413, machine.OpPut, string(make([]byte, machine.MaxKey+1)), ""),
		multiplex.Request{ID: 409, Kind: multiplex.Append, Body: []byte("the cluster has no ledger")},
		multiplex.Request{ID: 501, Kind: 99, Body: []byte("of a later version")},
	) {
		if a.Status != int(id) {
			t.Errorf("instead of %d the answer has %d: %s", id, a.Status, a.Body)
		}
	}
	for line := range strings.SplitSeq(c.must(c.leader(), "GET", "/metrics", "").body, "\n") {
		name, sum, _ := strings.Cut(line, " ")
		if took, err := strconv.ParseFloat(sum, 64); strings.HasPrefix(name,
			"raftarium_request_duration_seconds_sum") && (err != nil || took > patience.Seconds()) {
			t.Errorf("a request that was refused at once took long: %s", line)
		}
	}
	if err := conn.Write(t.Context(), websocket.MessageBinary, []byte{200}); err != nil {
		t.Fatal(err)
	}
	if _, _, err := conn.Read(t.Context()); websocket.CloseStatus(err) != websocket.StatusPolicyViolation {
		t.Errorf("a malformed frame got %v", err)
	}
}

// The server shuts down after it has started to process a frame. It must still respond to every
// request in the frame.
func TestRequestsOfAPipeAreAnsweredBeforeAShutdown(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	id := c.leader()
	s, before := c.servers[id], c.servers[id].Status().Last.Index
	conn := c.dial(t.Context(), id, multiplex.Path)
	var requests []multiplex.Request
	for i := range uint64(2000) {
		requests = append(requests, command(i, machine.OpPut, fmt.Sprint(i), "x"))
	}
	var over sync.WaitGroup
	over.Go(func() {
		until(t, "the first are written", func() bool { return s.Status().Last.Index > before })
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		if err := s.Shutdown(ctx); err != nil {
			t.Error(err)
		}
	})
	for i, a := range c.roundTrip(conn, requests...) {
		if a.Status != http.StatusOK && a.Status != http.StatusServiceUnavailable {
			t.Errorf("request %d: %d %s", i, a.Status, a.Body)
		}
	}
	over.Wait()
}

// One frame carries more large values than the server admits into the log at a time.
func TestLargeValuesPassAPipe(t *testing.T) {
	testenv.SkipIfShort(t)
	// Not parallel: moving megabytes takes seconds of CPU time under the race detector.
	c := newCluster(t, 3, fixedLeader)
	c.leader()
	conn := c.dial(t.Context(), c.follower(), multiplex.Path)
	large := string(make([]byte, machine.MaxValue/2))
	for i, a := range c.roundTrip(conn, command(1, machine.OpPut, "a", large), command(2, machine.OpPut, "b", "x"),
		command(3, machine.OpPut, "c", large), command(4, machine.OpPut, "d", large),
		command(5, machine.OpPut, "e", large), command(6, machine.OpPut, "f", large)) {
		if a.Status != http.StatusOK {
			t.Errorf("request %d: %d %s", i, a.Status, a.Body)
		}
	}
}

// A follower forwards a large write over HTTP, instead of its multiplexed connection.
func TestALargeForwardedPutIsAPutInTheLeadersEvents(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, fixedLeader)
	leader := c.stream(c.leader())
	leader.keyFrame()

	conn := c.dial(t.Context(), c.follower(), multiplex.Path)
	c.roundTrip(conn, command(1, machine.OpPut, "large", strings.Repeat("v", 100<<10)))
	leader.until("the request", func(it *framing.StreamItem) bool {
		r, ok := it.Event.Body.(trace.Requested)
		if ok && (r.Op != "put" || r.Key != "large") {
			t.Errorf("the leader received %q with the key %.20q", r.Op, r.Key)
		}
		return ok
	})
}
