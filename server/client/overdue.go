package client

import (
	"context"
	"errors"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// A server that stands still takes requests and does not answer: only the others can tell. So when
// an answer is overdue, the client asks all servers how they are, and gives up on the one that it
// waits for once another leads.
const (
	overdueTime = 100 * time.Millisecond // and the way there and back; then an answer is overdue
	firstTime   = 100 * time.Millisecond // how long the first request waits until a leader is known
	lookFirst   = 50 * time.Millisecond  // the pause between two looks at the others: it doubles
	lookMost    = 500 * time.Millisecond // while the server answers

	// silentTime is how long a server may owe its status before a request that must not be made
	// twice is given up; with other requests otherTime is enough.
	silentTime = 300 * time.Millisecond
)

// errOvertaken says why a request was given up before its time.
var errOvertaken = errors.New("it does not answer, and another server has become the leader")

// patience returns after what time the answer of a server is overdue.
func (m *metadata) patience(addr string) time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.servers[addr].patience()
}

// patience is that of metadata. The server is nil if its address is not known any more.
func (s *server) patience() time.Duration {
	if s == nil {
		return overdueTime
	}
	return overdueTime + 2*s.took
}

// lead returns the address of the leader, empty if none is known, and after what time its answer is
// overdue.
func (m *metadata) lead() (addr string, patience time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.conflict != nil {
		return "", 0
	}
	return m.leader, m.servers[m.leader].patience()
}

// watch looks after a request whose answer is overdue, until it ends. A server that is merely slow
// is waited for: it leads, or answers when it is asked how it is, and then it is asked less often.
func (c *Client) watch(ctx context.Context, q *request, addr string,
	giveUp context.CancelCauseFunc) {
	begun := time.Now()
	for pause := lookFirst; ; {
		news := c.metadata.ask()
		next := time.NewTimer(pause)
		for waits := true; waits; {
			if c.metadata.overtaken(addr, q.again == always, begun) {
				giveUp(errOvertaken)
				return
			}
			if q.stale && c.metadata.replaceable(addr, begun) {
				giveUp(nil)
				return
			}
			select {
			case <-news:
				news = c.metadata.answer()
			case <-next.C:
				waits = false
			case <-ctx.Done():
				return
			}
		}
		if pause = min(2*pause, lookMost); c.metadata.owes(addr) {
			pause = lookFirst
		}
	}
}

// overtaken reports whether the answer of a server is waited for in vain: another one leads, and
// this one owes its status or, which counts where a repetition is harmless, is in an older term.
func (m *metadata) overtaken(addr string, harmless bool, since time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.servers[addr]
	switch {
	case m.leader == "" || m.leader == addr:
		return false
	case s == nil:
		return harmless // it is no member any more
	case harmless:
		return s.overdue(time.Now(), otherTime) || s.answered.After(since) && s.term < m.term
	}
	return s.overdue(time.Now(), silentTime)
}

// replaceable reports whether a server owes its status while another one has responded since a
// given time. That is reason enough to send a stale read elsewhere, even without a leader.
func (m *metadata) replaceable(addr string, since time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.servers[addr]; s == nil || !s.overdue(time.Now(), otherTime) {
		return false
	}
	for other, s := range m.servers {
		if other != addr && s.answered.After(since) {
			return true
		}
	}
	return false
}

// owes reports whether a server was asked for its status and has not answered yet.
func (m *metadata) owes(addr string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.servers[addr]
	return s != nil && !s.silent.IsZero()
}

// overdue reports whether a server has owed its status for a time, and the way there and back.
func (s *server) overdue(now time.Time, late time.Duration) bool {
	return !s.silent.IsZero() && now.Sub(s.silent) > late+2*s.took
}

// await gives a new client a moment to find the leader, so that its first request does not go to a
// server that stands still.
func (m *metadata) await(ctx context.Context) {
	if time.Since(m.begun) >= firstTime {
		return
	}
	ctx, cancel := context.WithDeadline(ctx, m.begun.Add(firstTime))
	defer cancel()
	for {
		news := m.answer()
		if m.found() {
			return
		}
		select {
		case <-news:
		case <-ctx.Done():
			return
		}
	}
}

// found reports whether a leader is known, or every server has been heard.
func (m *metadata) found() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, s := range m.servers {
		if s.answered.IsZero() && (s.cluster == "" || s.failed.IsZero()) {
			return m.leader != "" || m.conflict != nil
		}
	}
	return true
}

// rest pauses before a request is made again, until a leader turns up in a higher term than led.
// It is false if the context ends before.
func (c *Client) rest(ctx context.Context, pause time.Duration, led raft.Term) bool {
	t := time.NewTimer(pause)
	defer t.Stop()
	for {
		news := c.metadata.ask()
		if c.metadata.newest() > led {
			return ctx.Err() == nil
		}
		select {
		case <-news:
		case <-t.C:
			return true
		case <-ctx.Done():
			return false
		}
	}
}

// newest returns the highest term of a leader that was ever known.
func (m *metadata) newest() raft.Term {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.led
}

// orCause returns the reason why a request was given up, where there is one.
func orCause(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); cause == errOvertaken || cause == ErrClosed {
		return cause
	}
	return err
}

// sleep waits; false if the context ends before.
func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
