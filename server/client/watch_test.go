package client_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

func describe(c client.Change) string {
	return fmt.Sprintf("%d %d %q %q %v", c.Index, c.Kind, c.Key, c.Value, c.More)
}

func TestWatchContinuesWhenTheLeaderStops(t *testing.T) {
	t.Parallel()
	g := newGroup(t, "kv")
	c := dial(t, client.Options{}, g.addrs...)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if _, err := c.Put(ctx, "a/old", nil); err != nil {
		t.Fatal(err)
	}
	next, stop := iter.Pull2(c.Watch(ctx, client.WatchOptions{Prefix: "a/"}))
	defer stop()
	for round := range 4 { // the first write precedes the start of the iteration
		value := fmt.Sprint("\xff", round)
		at, err := c.Write(ctx, machine.Write{Key: "a/\xff &", Value: value},
			machine.Write{Key: "b"}, machine.Write{Key: "a/\xff &", Delete: true})
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []client.Change{
			{Index: at.Index, Kind: machine.ChangePut, Key: "a/\xff &", Value: []byte(value),
				More: true},
			{Index: at.Index, Kind: machine.ChangeDelete, Key: "a/\xff &"},
		} {
			if got, err, _ := next(); err != nil || describe(got) != describe(want) {
				t.Fatalf("got %s, %v; want %s", describe(got), err, describe(want))
			}
		}
		if round == 1 {
			for id, s := range g.servers {
				if s.Status().Role == raft.Leader {
					g.shutdown(id)
					break
				}
			}
		}
	}
	cancel()
	if _, err, _ := next(); !errors.Is(err, context.Canceled) {
		t.Errorf("after the context was cancelled: %v", err)
	}
}

// watchServers starts one fake server per handler, which serves its watch requests. None of the
// servers is the leader.
func watchServers(t *testing.T, handlers ...http.HandlerFunc) (addrs []string) {
	for _, handler := range handlers {
		mux := http.NewServeMux()
		mux.Handle("/v1/watch", handler)
		mux.HandleFunc("/v1/status", func(w http.ResponseWriter, _ *http.Request) {
			_, _ = io.WriteString(w, `{"cluster":"fake"}`)
		})
		s := httptest.NewServer(mux)
		t.Cleanup(s.Close)
		addrs = append(addrs, s.Listener.Addr().String())
	}
	return addrs
}

// sendLines returns a handler that sends text and then hangs.
func sendLines(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, text)
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}
}

func refuse(status int, firstIndex, text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set(wire.HeaderIndex, firstIndex)
		http.Error(w, `{"outcome":"refused","error":"`+text+`"}`, status)
	}
}

func TestWatchResumesAfterTheLastCompleteLine(t *testing.T) {
	t.Parallel()
	const two = `{"index":7,"changes":[{"type":"put","key":"a","value":"1"},` +
		`{"type":"expire","key":"b"}]}` + "\n"
	var attempts atomic.Int32
	script := func(w http.ResponseWriter, r *http.Request) {
		attempt := attempts.Add(1)
		if from := r.URL.Query().Get("from"); from != []string{"3", "6", "10"}[attempt-1] {
			t.Errorf("attempt %d starts at %s", attempt, from)
		}
		switch attempt {
		case 1: // the connection breaks in the middle of a line
			_, _ = io.WriteString(w, `{"index":2}`+"\n"+`{"index":5}`+"\n"+two[:60])
		case 2:
			sendLines(`{"index":5}`+"\n"+two+`{"index":9}`+"\n")(w, r)
		case 3:
			sendLines(`{"index":10,"changes":[{"type":"delete","key":"a"}]}`+"\n")(w, r)
		}
	}
	c := dial(t, client.Options{}, watchServers(t, script, script)...)
	var got []string
	for change, err := range c.Watch(t.Context(), client.WatchOptions{From: 3}) {
		if err != nil {
			t.Fatal(err)
		}
		if got = append(got, describe(change)); change.Index == 10 {
			break
		}
	}
	want := []string{`7 1 "a" "1" true`, `7 3 "b" "" false`, `10 2 "a" "" false`}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWatchTriesAllServersBeforeItFails(t *testing.T) {
	t.Parallel()
	gone := refuse(http.StatusGone, "20", "gone")
	busy := refuse(http.StatusServiceUnavailable, "", "no leader")
	goneLater := sendLines(`{"index":2,"error":"gone","status":410,"firstIndex":10}` + "\n")
	works := sendLines(`{"index":3,"changes":[{"type":"delete","key":"a"}]}` + "\n")
	var attempts atomic.Int32
	recovers := func(w http.ResponseWriter, r *http.Request) {
		map[bool]http.HandlerFunc{false: busy, true: works}[attempts.Add(1) > 3](w, r)
	}
	short := 100 * time.Millisecond
	for name, test := range map[string]struct {
		servers []http.HandlerFunc
		opt     client.Options
		says    string // a substring of the expected error; empty if none is expected
	}{
		"one has it": {servers: []http.HandlerFunc{gone, recovers}},
		"none has it": {[]http.HandlerFunc{gone, goneLater}, client.Options{},
			"index 3 are no longer retained; the oldest retained index is 10"},
		"one stays unavailable": {[]http.HandlerFunc{gone, busy}, client.Options{Attempt: short},
			"the oldest retained index is 20"},
		"all are busy": {[]http.HandlerFunc{busy}, client.Options{Give: short}, "refused"},
		"wrong token": {[]http.HandlerFunc{refuse(http.StatusUnauthorized, "", "wrong token")},
			client.Options{}, "wrong token"},
	} {
		c := dial(t, test.opt, watchServers(t, test.servers...)...)
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		for _, err := range c.Watch(ctx, client.WatchOptions{Key: "a", From: 3}) {
			if (err == nil) != (test.says == "") || !strings.Contains(fmt.Sprint(err), test.says) {
				t.Errorf("%s: %v", name, err)
			}
			break
		}
		cancel()
	}
}

func TestWatchEndsAtCloseAndInAnotherCluster(t *testing.T) {
	t.Parallel()
	var cluster atomic.Value
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(wire.HeaderCluster, cluster.Load().(string))
		if r.URL.Path == "/v1/status" {
			_, _ = fmt.Fprintf(w, `{"cluster":%q}`, cluster.Load())
			return
		}
		sendLines(`{"index":`+r.URL.Query().Get("from")+
			`,"changes":[{"type":"delete","key":"a"}]}`+"\n")(w, r)
	}))
	t.Cleanup(s.Close)
	afterOneChange := func(do func(*client.Client)) error {
		cluster.Store(uuid.NewString())
		c := dial(t, client.Options{}, s.Listener.Addr().String())
		for change, err := range c.Watch(t.Context(), client.WatchOptions{From: 1}) {
			if err != nil || change.Index > 1 {
				return err
			}
			do(c)
		}
		return nil
	}
	if err := afterOneChange((*client.Client).Close); !errors.Is(err, client.ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
	if err := afterOneChange(func(*client.Client) {
		cluster.Store(uuid.NewString())
		s.CloseClientConnections()
	}); !errors.As(err, new(*client.ClusterError)) {
		t.Errorf("after the cluster was replaced: %v", err)
	}
}
