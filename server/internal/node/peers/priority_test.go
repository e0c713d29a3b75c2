package peers

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	book "github.com/raftarium/raftarium/server/internal/transport/address"
)

// TestAVoteArrivesWhileALargeMessageIsStuck uses a peer that stops reading its main connection
// after the hello.
func TestAVoteArrivesWhileALargeMessageIsStuck(t *testing.T) {
	votes, over := make(chan raft.Message, 1), make(chan struct{})
	peer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, err := websocket.Accept(w, r, nil)
		if err != nil {
			return
		}
		defer conn.CloseNow()
		_, _, _ = conn.Read(r.Context()) // the hello
		if r.URL.Query().Get("lane") != priorityLane {
			<-over
			return
		}

		for {
			_, b, err := conn.Read(r.Context())
			if err != nil {
				return
			}
			if m, err := trace.DecodeMessage(b); err == nil && m.Body.Kind() == raft.KindRequestVote {
				votes <- m
			}
		}
	}))
	defer peer.Close()

	nothing := func(*raft.Message) {}
	log := slog.New(slog.DiscardHandler)
	p := &Peers{Self: Hello{From: 1}, Log: log, OnLost: nothing, OnUnsent: nothing,
		OnPingTimeout: func(raft.NodeID) {}, OnDisconnect: func() {}, Forward: NewForwarder(nil, nil),
		Book: book.New(1, log, nil, "", func() {}, nil, nil)}
	l := p.newLink(2, strings.TrimPrefix(peer.URL, "http://"))

	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { l.run(ctx) })
	defer running.Wait()
	defer stop()
	defer close(over)

	for !l.priorityUp.Load() {
		timeutil.Sleep(ctx, time.Millisecond)
	}
	for i := range 16 { // enough to overflow the socket buffers
		e := []raft.Entry{{Index: raft.Index(i + 1), Data: make([]byte, 1<<20)}}
		l.enqueue(raft.Message{Body: &raft.AppendEntries{PrevIndex: raft.Index(i), Entries: e}})
	}
	l.enqueue(raft.Message{From: 1, To: 2, Term: 7, Body: &raft.RequestVote{ForTerm: 7}})
	if m := <-votes; m.Term != 7 {
		t.Errorf("it got %+v", m)
	}
}

func TestAVoteUsesTheIdleMainConnectionAfterThePriorityLaneFails(t *testing.T) {
	onMain, closeLane := make(chan raft.Message, 2), make(chan struct{})
	var laneDials atomic.Int32
	peer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isLane := r.URL.Query().Get("lane") == priorityLane
		if isLane && laneDials.Add(1) > 1 {
			http.Error(w, "too many connections", http.StatusServiceUnavailable)
			return
		}

		conn, err := websocket.Accept(w, r, nil)
		if err != nil {
			return
		}
		defer conn.CloseNow()
		_, _, _ = conn.Read(r.Context()) // the hello
		if isLane {
			<-closeLane
			return
		}

		for {
			_, b, err := conn.Read(r.Context())
			if err != nil {
				return
			}
			if m, err := trace.DecodeMessage(b); err == nil {
				onMain <- m
			}
		}
	}))
	defer peer.Close()

	nothing := func(*raft.Message) {}
	log := slog.New(slog.DiscardHandler)
	address := strings.TrimPrefix(peer.URL, "http://")
	p := &Peers{Self: Hello{From: 1}, Log: log, OnLost: nothing, OnUnsent: nothing,
		OnPingTimeout: func(raft.NodeID) {}, OnDisconnect: func() {}, Forward: NewForwarder(nil, nil),
		Book: book.New(1, log, nil, "", func() {}, map[raft.NodeID]string{2: address})}
	l := p.newLink(2, address)

	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { l.run(ctx) })
	defer running.Wait()
	defer stop()

	// Wait until the link counts as stable, so that no timer is left to wake its send loop. The
	// ordinary message then makes the loop notice that the priority lane is up.
	<-p.Book.Unsaved()
	for !l.priorityUp.Load() {
		timeutil.Sleep(ctx, time.Millisecond)
	}
	l.enqueue(raft.Message{From: 1, To: 2, Term: 6, Body: &raft.AppendEntries{}})
	<-onMain

	close(closeLane)
	for l.priorityUp.Load() {
		timeutil.Sleep(ctx, time.Millisecond)
	}
	l.enqueue(raft.Message{From: 1, To: 2, Term: 7, Body: &raft.RequestVote{ForTerm: 7}})
	select {
	case m := <-onMain:
		if m.Body.Kind() != raft.KindRequestVote {
			t.Errorf("the peer received %+v, want the request for a vote", m)
		}
	case <-time.After(10 * time.Second):
		t.Error("the request for a vote was not sent on the main connection")
	}
}
