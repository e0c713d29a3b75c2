package tap

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// The IDs of the two members in these tests.
const first, second ID = 0x11, 0x22

// relayTo starts a fake member with the handler h and a relay in front of it. It returns the Tap
// and the relay's URL.
func relayTo(t *testing.T, s *messageLog, h http.HandlerFunc) (*Tap, string) {
	t.Helper()
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	tap, l := s.tap(), listen(t)
	tap.Relay(l, strings.TrimPrefix(server.URL, "http://"))
	t.Cleanup(tap.Close) // must run before the server's Close, which waits for open connections
	return tap, "http://" + l.Addr().String()
}

// ask sends a request with the headers of a request from the first member to the second.
func ask(t *testing.T, method, url, body string) (*http.Response, error) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("X-Server-From", fmt.Sprintf("%x", first))
	r.Header.Set("X-Raft-To", fmt.Sprintf("%x", second))
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: testTimeout}
	return client.Do(r)
}

// heartbeat is an encoded MsgHeartbeat from the first member to the second in term 3.
const heartbeat = "\x08\x08\x10\x22\x18\x11\x20\x03"

// stream returns a handler that serves a message stream from the second member to the first. It
// writes one message for each value received from the channel.
func stream(messages <-chan string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusOK)
		for {
			_ = http.NewResponseController(w).Flush()
			select {
			case m, more := <-messages:
				if !more {
					return
				}
				_, _ = io.WriteString(w, m)
			case <-r.Context().Done():
				return
			}
		}
	}
}

func TestWhatIsPostedOverACutLinkIsRefusedAndTold(t *testing.T) {
	var s messageLog
	tap, url := relayTo(t, &s, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNoContent)
	})
	for _, cut := range []bool{false, true, false} {
		tap.SetCut(first, second, cut)
		res, err := ask(t, http.MethodPost, url+"/raft", heartbeat)
		if (err != nil) != cut {
			t.Errorf("cut %v: %v", cut, err)
		}
		if err == nil {
			_ = res.Body.Close()
		}
	}
	const line = " 11>22 type 8 term 3\n"
	if want := "passed" + line + "cut" + line + "passed" + line; s.String() != want {
		t.Errorf("it is told:\n%swant:\n%s", s.String(), want)
	}
}

func TestACutEndsTheStreamsOfItsDirectionAlone(t *testing.T) {
	var s messageLog
	messages := make(chan string)
	defer close(messages)
	tap, url := relayTo(t, &s, stream(messages))
	res, err := ask(t, http.MethodGet, url+"/raft/stream/message/11", "")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	tap.SetCut(first, second, true) // the stream carries the opposite direction, so it stays open
	sent := "\x00\x00\x00\x00\x00\x00\x00\x08" + heartbeat
	messages <- sent
	got := make([]byte, len(sent))
	if _, err := io.ReadFull(res.Body, got); err != nil || string(got) != sent {
		t.Fatalf("after the cut of the other direction came %q, %v", got, err)
	}
	tap.SetCut(second, first, true)
	if _, err := res.Body.Read(got); err == nil {
		t.Error("the stream goes on")
	}
	if res, err := ask(t, http.MethodGet, url+"/raft/stream/message/11", ""); err == nil {
		_ = res.Body.Close()
		t.Error("a new stream begins")
	}
}

// TestWhatCannotBeReadIsPassedOn checks that a stream in an unknown format and a non-HTTP protocol
// are both forwarded unchanged.
func TestWhatCannotBeReadIsPassedOn(t *testing.T) {
	var s messageLog
	messages := make(chan string, 2)
	_, url := relayTo(t, &s, stream(messages))
	res, err := ask(t, http.MethodGet, url+"/raft/stream/msgapp/11", "")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	messages <- "\x07 is no frame, "
	messages <- "and this is none"
	close(messages)
	if got, err := io.ReadAll(res.Body); err != nil || string(got) != "\x07 is no frame, and this is none" {
		t.Errorf("what came is %q, %v", got, err)
	}
	if !strings.HasPrefix(s.String(), "unread 22>11: this is not a message of etcd") {
		t.Errorf("it is told: %s", s.String())
	}
	s = messageLog{}
	play(t, &s, []byte("\x16\x03\x01 hello\r\n\r\n"), []byte("\x16\x03\x03 hello"))
	if !strings.HasPrefix(s.String(), "unread 0>0: ") {
		t.Errorf("it is told: %s", s.String())
	}
}

func TestAMessageToAMemberThatIsDownIsLost(t *testing.T) {
	var s messageLog
	gone := listen(t)
	_ = gone.Close()
	tap, l := s.tap(), listen(t)
	tap.Relay(l, gone.Addr().String())
	defer tap.Close()
	if res, err := ask(t, http.MethodPost, "http://"+l.Addr().String()+"/raft", heartbeat); err == nil {
		_ = res.Body.Close()
		t.Error("somebody answers")
	}
	if s.String() != "down 11>22 type 8 term 3\n" {
		t.Errorf("it is told: %s", s.String())
	}
}

// TestAnIsolatedMemberIsAskedNothing checks that a request without a sender ID, such as etcd's
// version check, does not reach a member whose links are all cut.
func TestAnIsolatedMemberIsAskedNothing(t *testing.T) {
	var s messageLog
	tap, url := relayTo(t, &s, func(http.ResponseWriter, *http.Request) {})
	tap.mu.Lock()
	tap.relays[0].member = second
	tap.relays = append(tap.relays, &relay{tap: tap, listener: listen(t), member: first})
	tap.mu.Unlock()
	for _, cut := range []bool{false, true} {
		tap.SetCut(first, second, cut)
		tap.SetCut(second, first, cut)
		conn, err := net.Dial("tcp", strings.TrimPrefix(url, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.SetDeadline(time.Now().Add(testTimeout))
		_, _ = io.WriteString(conn, "GET /version HTTP/1.1\r\nHost: x\r\n\r\n")
		_, err = http.ReadResponse(bufio.NewReader(conn), nil) //nolint:bodyclose
		if refused := err != nil; refused != cut || refused && errors.Is(err, io.ErrNoProgress) {
			t.Errorf("cut %v: %v", cut, err)
		}
		_ = conn.Close()
	}
}
