package main

import (
	"context"
	"io"
	"net/http"
	"path/filepath"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
)

const routeReadToken = "a-token-that-only-reads"

// remoteHeader returns the headers of a client behind a proxy, which does not count as local.
func remoteHeader(token string) http.Header {
	h := http.Header{"X-Forwarded-For": {"192.0.2.1"}}
	if token != "" {
		h.Set("Authorization", "Bearer "+token)
	}
	return h
}

func remoteRequest(ctx context.Context, t *testing.T, method, url, token string) *http.Response {
	r, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header, r.Close = remoteHeader(token), true
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	return resp
}

// remoteVisitor opens an event stream, and waits until it starts or is denied.
func remoteVisitor(t *testing.T, url, headerToken, helloToken string) *visitor {
	conn, _, err := websocket.Dial(t.Context(), url,
		&websocket.DialOptions{HTTPHeader: remoteHeader(headerToken)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.CloseNow() })
	conn.SetReadLimit(framing.MaxDown)
	v := &visitor{t: t, conn: conn, remote: framing.NewRemote(1, func(b []byte) {
		_ = conn.Write(t.Context(), websocket.MessageBinary, b) // the next read reports a failure
	})}
	v.remote.Hello(helloToken)
	v.remote.Open("")
	v.until("a response", func() bool { return v.remote.Ready() || denial.Is(v.remote.Ended()) })
	return v
}

func TestRevokingATokenEndsItsStreams(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	file := writeFile(t, filepath.Join(t.TempDir(), "read-token"), routeReadToken)
	s := serveThree(t, "--read-token-file", file, "--require-token=false", "--rotation-grace", "1ms")
	s.put(1, "x", "1")
	s.must("groups", "add", "book", "--machine", "ledger")
	url := "http://" + s.addrs[0] + "/v1"
	s.api.Must("POST", url+"/groups/book/ledger", "an entry")

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	responses := []*http.Response{remoteRequest(ctx, t, "GET", url+"/watch?key=x&from=1", routeReadToken),
		remoteRequest(ctx, t, "GET", url+"/groups/book/ledger/from/1", routeReadToken)}
	revoked := []*visitor{remoteVisitor(t, url+"/watch", "", routeReadToken),
		remoteVisitor(t, url+"/groups/book/watch", "", routeReadToken)}
	other := remoteVisitor(t, url+"/watch", "", servedSecret)

	writeFile(t, file, "the-second-read-token")
	for _, v := range revoked {
		v.until("the stream ends", func() bool {
			return v.remote.Ready() && v.remote.Ended() == denial.BadToken
		})
	}
	for _, resp := range responses {
		_, _ = io.Copy(io.Discard, resp.Body) // until the server closes the connection
		_ = resp.Body.Close()
		if resp.StatusCode != http.StatusOK || ctx.Err() != nil {
			t.Errorf("%s: %s, %v", resp.Request.URL, resp.Status, ctx.Err())
		}
	}
	commit := s.status(1).Nodes[0].CommitIndex
	s.put(1, "x", "2")
	other.until("a viewer with another token sees the next write", func() bool {
		n := other.state.Node(1)
		return n != nil && n.Commit > commit
	})
}
