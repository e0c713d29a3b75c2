package multiplex

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/coder/websocket"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// dialFake starts a server that handles websockets with serve, and returns a connection to it.
func dialFake(t *testing.T, serve func(*websocket.Conn)) *Conn {
	t.Helper()
	served := make(chan struct{})
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer close(served)
		conn, err := websocket.Accept(w, r, nil)
		if err != nil {
			t.Error(err)
			return
		}
		conn.SetReadLimit(MaxFrame)
		serve(conn)
		_ = conn.CloseNow()
	}))
	t.Cleanup(s.Close)
	c, err := Dial(t.Context(), http.DefaultClient, s.URL+Path, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		c.Close(errors.New("the test is over"))
		<-served // s.Close does not wait for the handler of a hijacked connection
	})
	return c
}

// sendAsync sends a request, and returns channels that deliver its response or its error.
func sendAsync(t *testing.T, c *Conn, body string) (id uint64, answer chan string, fails chan error) {
	t.Helper()
	answer, fails = make(chan string, 1), make(chan error, 1)
	id, err := c.Send(t.Context(), Append, []byte(body), func(a *Response, err error) {
		if err != nil {
			fails <- err
			return
		}
		answer <- string(a.Body)
	})
	if err != nil {
		t.Fatal(err)
	}
	return id, answer, fails
}

// TestAnswersFindTheirRequests uses a server that waits for three requests and responds in reverse
// order.
func TestAnswersFindTheirRequests(t *testing.T) {
	c := dialFake(t, func(conn *websocket.Conn) {
		var all []Request
		for len(all) < 3 {
			_, b, err := conn.Read(context.Background())
			if err != nil {
				return
			}
			some, err := ReadRequests(b)
			if err != nil {
				t.Error(err)
			}
			all = append(all, some...)
		}
		var frame []byte
		for i := range all {
			r := &all[len(all)-1-i]
			frame = AppendResponse(frame, &Response{ID: r.ID, Status: 200, Body: r.Body})
		}
		_ = conn.Write(context.Background(), websocket.MessageBinary, frame)
		_, _, _ = conn.Read(context.Background())
	})
	id, first, _ := sendAsync(t, c, "first")
	_, second, _ := sendAsync(t, c, "second")
	if !c.Abandon(id) || c.Abandon(id) {
		t.Error("the first request was not forgotten once")
	}
	_, third, _ := sendAsync(t, c, "third")
	if a, b := <-second, <-third; a != "second" || b != "third" {
		t.Errorf("the answers are %q and %q", a, b)
	}
	if len(first) != 0 {
		t.Error("a request that was forgotten has got an answer")
	}
}

// TestQueuedRequestsFailWithErrUnsent fills the socket buffers, so that the last request cannot
// have been written.
func TestQueuedRequestsFailWithErrUnsent(t *testing.T) {
	end := make(chan struct{})
	c := dialFake(t, func(conn *websocket.Conn) {
		_, _, _ = conn.Read(context.Background())
		<-end
	})
	_, _, first := sendAsync(t, c, "it is read")
	large := string(make([]byte, (MaxFrame-FullFrame)/2))
	for range 5 {
		sendAsync(t, c, large)
	}
	_, _, last := sendAsync(t, c, "it waits")
	close(end)
	if err := <-last; !errors.Is(err, ErrUnsent) {
		t.Errorf("a request that has not left got %v", err)
	}
	if err := <-first; errors.Is(err, ErrUnsent) {
		t.Error("a request that was read is said not to have been sent")
	}
	if _, err := c.Send(t.Context(), Append, nil, nil); !errors.Is(err, ErrUnsent) {
		t.Errorf("after the end of the pipe a request got %v", err)
	}
}

func TestAProxyWithoutWebsocketsHasNoPipe(t *testing.T) {
	s := httptest.NewServer(http.NotFoundHandler())
	defer s.Close()
	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	if _, err := Dial(t.Context(), client, s.URL, nil); !errors.Is(err, ErrUnsupported) {
		t.Errorf("dialling it got %v", err)
	}
}

// TestShutdownFrameFailsRequestsAsUnsent uses a server that responds to one of two requests and
// then sends a ShutdownFrame.
func TestShutdownFrameFailsRequestsAsUnsent(t *testing.T) {
	sent := make(chan struct{})
	c := dialFake(t, func(conn *websocket.Conn) {
		<-sent
		frame := AppendResponse(nil, &Response{ID: 1, Body: []byte("done")})
		_ = conn.Write(context.Background(), websocket.MessageBinary, append(frame, ShutdownFrame...))
		for {
			if _, _, err := conn.Read(context.Background()); err != nil {
				return
			}
		}
	})
	_, answer, _ := sendAsync(t, c, "first")
	_, _, fails := sendAsync(t, c, "second")
	close(sent)
	if got := <-answer; got != "done" {
		t.Errorf("the first request is answered %q", got)
	}
	if err := <-fails; !errors.Is(err, ErrUnsent) {
		t.Errorf("the second one failed with %v", err)
	}
}

// TestSendDoesNotWaitBehindForgottenRequests abandons each request after sending it, like a client
// whose contexts expire, while the server reads nothing. The requests overflow the socket buffers,
// so a Send that wrote to the network directly would block until the connection closed.
func TestSendDoesNotWaitBehindForgottenRequests(t *testing.T) {
	c := dialFake(t, func(*websocket.Conn) { <-t.Context().Done() })
	body := string(make([]byte, maxDirectBytes-1))
	for n := range 512 {
		id, _, _ := sendAsync(t, c, body)
		if !c.Abandon(id) {
			t.Fatalf("request %d waited until the pipe was closed: %v", n, c.Err())
		}
	}
}

// TestForgottenRequestsDoNotPileUp abandons large requests until Send blocks. Send must unblock
// when the server resumes reading, even though the server sends no responses.
func TestForgottenRequestsDoNotPileUp(t *testing.T) {
	stalled, resume := context.WithCancel(t.Context())
	defer resume()
	c := dialFake(t, func(conn *websocket.Conn) {
		<-stalled.Done()
		for {
			if _, _, err := conn.Read(context.Background()); err != nil {
				return
			}
		}
	})
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	body := make([]byte, 1<<20)
	for taken := 0; ; taken += len(body) {
		id, err := c.Send(ended, Append, body, func(*Response, error) {})
		if errors.Is(err, ErrUnsent) && errors.Is(err, context.Canceled) {
			break
		}
		if err != nil || taken > 4*maxWeight {
			t.Fatalf("the pipe took %d bytes that the server did not read: %v", taken, err)
		}
		c.Abandon(id)
	}
	resume()
	sendAsync(t, c, "there is room again")
}
