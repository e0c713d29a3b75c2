// Package callbacks tracks the handlers and leadership listeners that a server runs for its
// embedding program, so that a shutdown can refuse new calls and wait for the running ones.
//
// A callback may itself call Server.Shutdown, which must then not wait for it. A listener has no
// context that could identify it, so the package records the goroutine of each callback.
package callbacks

import (
	"bytes"
	"net"
	"net/http"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// Kind is a kind of callback. Kinds can be combined into a set.
type Kind uint8

// The kinds of callback.
const (
	Handler  Kind = 1 << iota // registered with Server.Handle
	Mounted                   // registered with Server.Mount
	Listener                  // registered with Server.OnLeadershipChange

	Handlers = Handler | Mounted
	All      = Handlers | Listener
)

// Set holds the running callbacks and the open connections of one server. It is safe for concurrent
// use.
type Set struct {
	mu       sync.Mutex
	refusing bool
	running  map[*Call]struct{}
	conns    map[net.Conn]*connection // without those that a handler has hijacked
}

// Call is one running callback. The mutex of its Set guards its fields.
type Call struct {
	set       *Set
	kind      Kind
	name      string
	goroutine uint64
	exempt    bool // it has called Shutdown

	conn      *connection // nil for a listener, and for a request that a test has made up
	writes    uint64      // any further write to conn is a part of the response
	streaming time.Time   // when a shutdown first saw that the response had begun
}

// NewSet returns an empty Set.
func NewSet() *Set {
	return &Set{running: map[*Call]struct{}{}, conns: map[net.Conn]*connection{}}
}

// Begin records that the current goroutine starts a handler for r. The caller must call End on the
// result. Begin returns nil after Refuse.
func (s *Set) Begin(kind Kind, name string, r *http.Request) *Call {
	c := &Call{set: s, kind: kind, name: name}
	if conn, ok := r.Context().Value(connectionKey{}).(*connection); ok {
		c.conn = conn
		c.goroutine = conn.servingGoroutine()
		c.writes = conn.raw.Writes()
	}
	if r.Header.Get("Expect") != "" {
		c.writes++ // reading the body sends "100 Continue"
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.refusing {
		return nil
	}
	s.running[c] = struct{}{}
	return c
}

// End records that the callback has returned.
func (c *Call) End() {
	c.set.mu.Lock()
	defer c.set.mu.Unlock()
	delete(c.set.running, c)
}

// GoListener runs the goroutine of a leadership listener.
func (s *Set) GoListener(run func()) {
	c := &Call{set: s, kind: Listener}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running[c] = struct{}{}
	go func() {
		defer c.End()
		s.mu.Lock()
		c.goroutine = currentGoroutine()
		s.mu.Unlock()
		run()
	}()
}

// Refuse makes all further calls of Begin fail.
func (s *Set) Refuse() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refusing = true
}

// ExemptCaller reports whether the current goroutine is running a callback. If so, that callback is
// no longer waited for, and its connection is neither canceled nor closed.
func (s *Set) ExemptCaller() bool {
	id := currentGoroutine()
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.running {
		if c.goroutine == id {
			c.exempt = true
			if c.conn != nil {
				c.conn.exempt = true
			}
			return true
		}
	}
	return false
}

// Running reports whether a callback of one of the kinds is running, other than an exempt one.
func (s *Set) Running(kinds Kind) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.running {
		if c.kind&kinds != 0 && !c.exempt {
			return true
		}
	}
	return false
}

// Idle reports whether all callbacks have returned and all connections are closed, including the
// exempt ones.
func (s *Set) Idle() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.running) == 0 && len(s.conns) == 0
}

// Names describes the callbacks that Running counts, in sorted order and without duplicates.
func (s *Set) Names(kinds Kind) []string {
	return s.names(func(c *Call) bool { return c.kind&kinds != 0 })
}

// Unanswered is like Names for the handlers that have not begun their response.
func (s *Set) Unanswered() []string {
	return s.names(func(c *Call) bool { return c.conn != nil && !c.responds() })
}

// responds reports whether a part of a handler's response has been sent.
func (c *Call) responds() bool { return c.conn.raw.Writes() > c.writes }

func (s *Set) names(include func(*Call) bool) (names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.running {
		switch {
		case c.exempt || !include(c):
		case c.kind == Handler:
			names = append(names, "the handler "+respond.Quote(c.name))
		case c.kind == Mounted:
			names = append(names, "the handler that is mounted at "+respond.Quote(c.name))
		default:
			names = append(names, "a leadership listener")
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// currentGoroutine returns the ID of the calling goroutine. It parses the first line of the stack
// trace, such as "goroutine 18 [running]:", which takes several microseconds.
func currentGoroutine() uint64 {
	var buf [64]byte
	fields := bytes.Fields(buf[:runtime.Stack(buf[:], false)])
	id, err := strconv.ParseUint(string(fields[1]), 10, 64)
	if err != nil {
		panic("the stack trace does not begin with a goroutine ID: " + string(buf[:]))
	}
	return id
}
