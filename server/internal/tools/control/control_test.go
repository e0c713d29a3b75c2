package control

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/iotest"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

func TestOnlyAServersRefusalCountsAsRefused(t *testing.T) {
	for _, c := range []struct {
		kind     trace.CommandKind
		response *respond.Problem
		want     raft.Outcome
	}{
		{trace.CommandPropose, respond.Refused(raft.WhyNoLeader, 0), raft.OutcomeRefused},
		{trace.CommandPropose, &respond.Problem{Status: 504, Text: "?", Outcome: raft.OutcomeUnknown},
			raft.OutcomeUnknown},
		{trace.CommandPropose, nil, raft.OutcomeUnknown},
		{trace.CommandRead, &respond.Problem{Status: 404, Text: "no key"}, raft.OutcomeOK},
		{trace.CommandRead, &respond.Problem{Status: 404, Text: "no group", Code: errcode.UnknownGroup},
			raft.OutcomeRefused},
	} {
		send := Sender(func(context.Context, raft.NodeID, string, string, []byte) (*http.Response, error) {
			if c.response == nil {
				return nil, errors.New("connection reset by peer")
			}
			w := httptest.NewRecorder()
			respond.WriteProblem(w, c.response)
			return w.Result(), nil
		})
		request, err := NewRequest(trace.Command{Kind: c.kind, Key: "x"}, "kv")
		if err != nil {
			t.Fatal(err)
		}
		if got := send.Execute(t.Context(), 1, request).Outcome; got != c.want {
			t.Errorf("%v with the response %v: got %v, want %v", c.kind, c.response, got, c.want)
		}
	}
}

func TestAWriteThatWasNotSentIsRefused(t *testing.T) {
	send := Sender(func(context.Context, raft.NodeID, string, string, []byte) (*http.Response, error) {
		return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
	})
	request, _ := NewRequest(trace.Command{Kind: trace.CommandPropose, Key: "x"}, "kv")
	if got := send.Execute(t.Context(), 1, request).Outcome; got != raft.OutcomeRefused {
		t.Errorf("got %v", got)
	}
}

func TestAnInterruptedReadHasNoValue(t *testing.T) {
	send := Sender(func(context.Context, raft.NodeID, string, string, []byte) (*http.Response, error) {
		return &http.Response{StatusCode: 200, Body: io.NopCloser(iotest.ErrReader(io.ErrUnexpectedEOF))}, nil
	})
	request, _ := NewRequest(trace.Command{Kind: trace.CommandRead, Key: "x"}, "kv")
	if got := send.Execute(t.Context(), 1, request).Outcome; got != raft.OutcomeUnknown {
		t.Errorf("got %v", got)
	}
}

func TestAPartitionIsolatesUnnamedServersAndHealsItsGroups(t *testing.T) {
	cut, heal, err := Links(&trace.Command{Kind: trace.CommandPartition,
		Groups: [][]raft.NodeID{{1, 3}}}, []raft.NodeID{1, 2, 3})
	const want = "[{S1 S2} {S2 S1} {S2 S3} {S3 S2}] [{S1 S3} {S3 S1}] <nil>"
	if got := fmt.Sprint(cut, heal, err); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
