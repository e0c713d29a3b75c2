package line

import (
	"errors"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Outside is what a line needs of the page. A carrier is a Worker or a socket; a stream has one at
// most.
type Outside interface {
	// Send carries a frame up; it keeps nothing of it.
	Send(stream uint64, frame []byte)
	// Dial lets go of the stream's carrier and after a while connects another one to an address.
	Dial(stream uint64, address string, after raft.Time)
	// HangUp lets go of the stream's carrier.
	HangUp(stream uint64)
}

// Line is a trace.Source whose frames something carries. If it loses the connection to a live
// cluster, it reconnects as roam.go describes. Use New.
type Line struct {
	out    Outside
	stream uint64
	token  string
	remote *framing.Remote

	key        Key  // of the current connection
	keyRefused bool // a key was refused since the last header

	stops     []stop // the home address, and then those of the members
	at        int    // the stop that is used or tried
	where     string // see Where
	tries     int    // since events came
	connected bool
	retrying  bool
	lost      string
	closed    bool

	pageHost string    // see Address
	gateway  bool      // see roam.go
	replaced bool      // see TakeReplacement
	lostAt   raft.Time // see LostAt

	root     *Line   // of a branch: the line whose carrier it shares; nil for one of its own
	branches []*Line // that share this one's carrier
	made     uint64  // branches so far
}

var (
	_ trace.Source = (*Line)(nil)

	errAway = errors.New("the cluster is unreachable at the moment")
)

// New makes a line to an address. Call begins it.
func New(stream uint64, a Address, out Outside) *Line {
	l := &Line{out: out, stream: stream, token: a.Token, pageHost: a.PageHost,
		stops: []stop{{uri: a.URI}}, where: a.URI}
	l.remote = framing.NewRemote(stream, func(f []byte) { out.Send(stream, f) })
	return l
}

// Call asks for a carrier. A Worker that is warm already may answer by Greet before Call returns.
func (l *Line) Call() { l.out.Dial(l.stream, l.uri(), 0) }

// Stream gives the number under which the page knows the line.
func (l *Line) Stream() uint64 { return l.stream }

// Greet says that the carrier is there: the line says who it is and what it wants.
func (l *Line) Greet() {
	if l.closed {
		return
	}
	l.connected = !l.remote.Ready() // one that goes on is there again with its header
	l.remote.Hello(l.credential())
	l.remote.Open(l.uri())
}

// Feed takes a frame that came.
func (l *Line) Feed(frame []byte) {
	l.feedBranches(frame)
	if l.closed || l.lost != "" && !l.retrying {
		return
	}
	if l.refusesKey(frame) {
		l.dropKey()
		return
	}
	if l.stranger(frame) {
		// This connection has asked to resume the old cluster's events, so it is of no use even at
		// the home address.
		l.replaced = l.replaced || l.at == home
		l.Drop("A different cluster now runs at " + l.host() + ".")
		return
	}
	if err := l.remote.Feed(frame); err != nil {
		l.Drop("The data from " + l.host() + " is not valid: " + err.Error() + ".")
		return
	}
	t, _, _, _ := framing.Split(frame)
	switch {
	case t == framing.TypeHeader:
		l.arrive()
	case t == framing.TypeEvents:
		l.tries = 0
	case t == framing.TypeEnd && denial.Is(l.remote.Ended()):
		// The page asks for a token for this address.
		l.connected, l.retrying, l.lost = false, false, l.denialReason()
		l.where, l.lostAt = l.uri(), l.Edge()
		l.hangUp(l.lost)
	case t == framing.TypeEnd && l.roams():
		l.Drop(sentence(l.remote.Ended()))
	}
}

// Drop says that the carrier has gone, or is of no use, and why: a sentence.
func (l *Line) Drop(why string) {
	switch {
	case l.closed || l.lost != "" && !l.retrying:
	case l.roams():
		l.reconnect(why)
	default:
		l.connected, l.lost = false, why
		l.hangUp(why)
	}
}

// Connected reports whether the source is there.
func (l *Line) Connected() bool { return l.connected }

// Retrying reports whether the line is looking for the source.
func (l *Line) Retrying() bool { return l.retrying }

// Lost says why the source is not there, and what the line does about it; empty while all is well.
func (l *Line) Lost() string { return l.lost }

// LostAt returns the time up to which events had arrived when the connection to a live cluster was
// last lost, or 0 if it never was.
func (l *Line) LostAt() raft.Time { return l.lostAt }

// Where returns the address that has responded last, which the page should open after a reload.
func (l *Line) Where() string { return l.where }

// Ready reports whether the source has said what it is.
func (l *Line) Ready() bool { return l.remote.Ready() }

// Edge gives the moment up to which events are here; -1 while there is nothing.
func (l *Line) Edge() raft.Time { return l.remote.Edge() }

// Header implements trace.Source.
func (l *Line) Header() trace.Header { return l.remote.Header() }

// Next implements trace.Source. A line that goes on elsewhere has no error.
func (l *Line) Next(until raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	got, reached, err := l.remote.Next(until, dst)
	if err != nil && l.lost == denial.BadKey {
		return got, reached, errors.New(l.lost)
	}
	if err == nil || l.closed || !l.roams() || l.lost != "" && !l.retrying {
		return got, reached, err
	}
	if l.connected {
		l.Drop(sentence(err.Error()))
	}
	return got, reached, nil
}

// Do implements trace.Source.
func (l *Line) Do(c trace.Command) error {
	if !l.connected {
		return errAway
	}
	return l.remote.Do(c)
}

// Close implements trace.Source.
func (l *Line) Close() error {
	if l.closed {
		return nil
	}
	l.closed = true
	if l.connected {
		_ = l.remote.Close()
	}
	l.hangUp("")
	return nil
}
