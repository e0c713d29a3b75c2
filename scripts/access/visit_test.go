//go:build linux

package access

// This file has the ways to try a route. They run concurrently, so they do not call t.Fatal.

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
	"github.com/raftarium/raftarium/raft/trace"
)

// patience limits each wait for a program.
const patience = time.Minute

// visit is one client's attempt to use a program.
type visit struct {
	program    *program
	path       path
	credential credential
	outcome    string // what the program responded, for the error message
}

var client = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: patience}

// header returns the headers that the program's own page would send.
func (v *visit) header(withCredential bool) http.Header {
	h := http.Header{"Origin": {"http://" + v.path.host}}
	if withCredential && v.credential.value != "" {
		h.Set("Authorization", "Bearer "+v.credential.value)
	}
	return h
}

func (v *visit) request(t *testing.T, method, target string) *http.Request {
	body := ""
	if method != "GET" && method != "HEAD" {
		body = "not JSON"
	}
	req, err := http.NewRequestWithContext(t.Context(), method, "http://"+v.path.address+target,
		strings.NewReader(body))
	if err != nil {
		panic(err)
	}
	req.Host, req.Header = v.path.host, v.header(true)
	return req
}

// send returns the status of the response, and does not wait for its body.
func send(t *testing.T, req *http.Request) int {
	response, err := client.Do(req)
	if err != nil {
		t.Error(err)
		return 0
	}
	response.Body.Close()
	return response.StatusCode
}

func isRefusal(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}

func plainRequest(t *testing.T, v *visit, r route) bool {
	status := send(t, v.request(t, r.method(), r.target()))
	v.outcome = fmt.Sprint("status ", status)
	if status == http.StatusBadGateway || status == http.StatusMethodNotAllowed {
		t.Errorf("%s, %s: %s", r.pattern, v.path.name, v.outcome)
	}
	return !isRefusal(status)
}

// socket is a websocket to a program.
type socket struct {
	*websocket.Conn
	ctx context.Context
}

// dial opens a websocket, and calls use with it. It returns false if the handshake is refused.
func (v *visit) dial(t *testing.T, target string, options websocket.DialOptions, use func(socket) bool) bool {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	options.Host = v.path.host
	conn, response, err := websocket.Dial(ctx, "ws://"+v.path.address+target, &options)
	if err != nil {
		v.outcome = err.Error()
		if response == nil || !isRefusal(response.StatusCode) {
			t.Errorf("%s, %s: %v", target, v.path.name, err)
		}
		return false
	}
	defer conn.CloseNow()
	conn.SetReadLimit(framing.MaxDown)
	return use(socket{conn, ctx})
}

func upgrade(t *testing.T, v *visit, r route) bool {
	return v.dial(t, r.target(), websocket.DialOptions{HTTPHeader: v.header(false)}, func(socket) bool { return true })
}

// stream is an event stream that has delivered its header.
type stream struct {
	socket
	*framing.Remote
	received []byte
}

// readUntil reads frames until done returns true.
func (s *stream) readUntil(done func() bool) error {
	for !done() {
		_, frame, err := s.Read(s.ctx)
		if err != nil {
			return err
		}
		s.received = append(s.received, frame...)
		if err := s.Feed(frame); err != nil {
			return err
		}
	}
	return nil
}

// watch opens an event stream, and calls use if the viewer is admitted. The credential is sent in
// the header or else in the first frame.
func (v *visit) watch(t *testing.T, target string, inHeader bool, use func(*stream) bool) bool {
	return v.dial(t, target, websocket.DialOptions{HTTPHeader: v.header(inHeader)}, func(conn socket) bool {
		s := &stream{socket: conn, Remote: framing.NewRemote(1, func(frame []byte) {
			_ = conn.Write(conn.ctx, websocket.MessageBinary, frame) // a denial closes the connection
		})}
		if inHeader {
			s.Hello("")
		} else {
			s.Hello(v.credential.value)
		}
		s.Open("")

		err := s.readUntil(s.Ready)
		if err == nil && s.Ended() == "" {
			return use(s)
		}

		// A denial must be the only frame.
		_, first, _ := framing.Decode(s.received)
		end, isEnd := first.(framing.End)
		v.outcome = fmt.Sprintf("%q, %v", end.Why, err)
		if !isEnd || (!denial.Is(end.Why) && v.program.kind != bareHub) {
			t.Errorf("%s, %s, with %s: got %+v, %v", target, v.path.name, v.credential.name, first, err)
		}
		return false
	})
}

// seesValue reports whether a stream delivers the value that its cluster has stored, if any.
func (v *visit) seesValue(s *stream) bool {
	err := s.readUntil(func() bool { return !v.program.hasValue || bytes.Contains(s.received, []byte(storedValue)) })
	v.outcome = fmt.Sprint("admitted; ", err)
	return err == nil
}

func watchAsBrowser(t *testing.T, v *visit, r route) bool {
	return v.watch(t, r.target(), false, v.seesValue)
}

func watchAsCommand(t *testing.T, v *visit, r route) bool {
	return v.watch(t, r.target(), true, v.seesValue)
}

// act reports whether a stream offers commands. If it does not, it must also refuse one.
func act(t *testing.T, v *visit, r route) bool {
	return v.watch(t, r.target(), false, func(s *stream) bool {
		why := s.Header().Why
		v.outcome = why
		if s.Header().Caps&(trace.CanPropose|trace.CanAdminister|trace.CanCut) != 0 && why == "" {
			return true
		}

		err := s.Do(trace.Command{ID: 1, Kind: trace.CommandPropose, Key: "k", Value: "v"})
		var answer trace.Body
		err = errors.Join(err, s.readUntil(func() bool {
			events, _, _ := s.Next(0, make([]trace.Event, 0, 1<<12))
			for _, ev := range events {
				if kind := ev.Body.Kind(); kind == trace.KindRefused || kind == trace.KindAccepted {
					answer = ev.Body
				}
			}
			return answer != nil
		}))
		if refused, _ := answer.(trace.Refused); err != nil || why == "" || refused.Why != why {
			t.Errorf("%s, with %s: a write got %+v, %v, but should be refused with %q", v.path.name,
				v.credential.name, answer, err, why)
		}
		return false
	})
}

// watchTypedAddress opens the stream of a cluster to which the operator has attached from the page.
func watchTypedAddress(t *testing.T, v *visit, _ route) bool {
	p := v.program
	target := "/v1/attach?address=" + p.openCluster
	owner := &visit{program: p, path: p.directPath(), credential: p.bestCredential()}
	if status := send(t, owner.request(t, "POST", target)); status != http.StatusOK {
		t.Errorf("the operator cannot attach: status %d", status)
	}
	return v.watch(t, target, false, func(*stream) bool { return true })
}

var turn sync.Mutex

// oneAtATime waits until no other caller is running, and returns the function that ends the turn.
func oneAtATime() (end func()) {
	turn.Lock()
	return turn.Unlock
}

var classNumber atomic.Int64

// present reports whether a page may present to a class.
func present(t *testing.T, v *visit, _ route) bool {
	defer oneAtATime()() // the number of classes is limited

	target := fmt.Sprintf("/v1/class/c%d?present", classNumber.Add(1))
	return v.dial(t, target, websocket.DialOptions{HTTPHeader: v.header(false)}, func(s socket) bool {
		_ = s.Write(s.ctx, websocket.MessageText, fmt.Appendf(nil, `{"token":%q}`, v.credential.value))
		_, _, err := s.Read(s.ctx)
		v.outcome = fmt.Sprint(err)
		const wrongCredential = 4002
		if status := websocket.CloseStatus(err); err != nil && status != websocket.StatusPolicyViolation && status != wrongCredential {
			t.Errorf("presenting, %s: %v", v.path.name, err)
		}
		_ = s.Close(websocket.StatusNormalClosure, "") // ends the class
		return err == nil
	})
}
