// Package wsconn accepts websockets, and closes those whose other end no longer answers: a cable
// was pulled, a machine lost power, a firewall forgot the connection. TCP alone notices that after
// minutes.
package wsconn

import (
	"context"
	"errors"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"
)

// Every is the pause between two pings.
const Every = time.Second

// How many pings in a row may go without any sign of the other end. A pong comes after all data
// that was sent before its ping, so an end of which only pongs are heard has more time while more
// than so many bytes are on their way.
const (
	few  = 3
	many = 10
	much = 256 << 10
)

// pingTime bounds the waiting for one pong. It is the time after which the library gives up anyway.
const pingTime = 5 * time.Second

// textTime is how long an other end may read nothing while the connection is full of data.
const textTime = 10 * time.Second

// ErrSilent is the error of a connection that was given up because nothing came back any more.
var ErrSilent = errors.New("no answer to pings: the network or the server at the other end is down")

// Heart watches one websocket from one of its ends. Its OnPing and OnPong belong into the options
// with which the websocket is dialled or accepted, and the websocket must be read from.
//
// Where both ends have one, their pings are enough, and no pong has to find its way past the data
// of a slow connection.
type Heart struct {
	role   role
	every  time.Duration
	texts  bool          // the other end wants texts beside the pings
	signs  atomic.Uint64 // what was noticed of the other end
	sent   atomic.Int64  // bytes since the last sign
	pinged atomic.Bool   // the other end pings too
	busy   atomic.Bool   // nothing is read just now, by our own fault
}

// role says on which end of which connection a Heart is.
type role uint8

const (
	sender role = iota
	receiver
	server
	listener
)

// Sender makes the Heart of an end that dials and then sends much. It gives up a dead connection
// after about three seconds, as messages wait for the next one.
func Sender() *Heart { return &Heart{role: sender, every: Every} }

// Receiver makes the Heart of an end that reads from a Sender. It never gives up one that does not
// ping: that is a sender of an older version, whose pongs could be held up by its data.
func Receiver() *Heart { return &Heart{role: receiver, every: Every} }

// Server makes the Heart of an end that is dialled and then sends much, to a program that only
// answers pings. Nothing waits for the end of such a connection, so it has more time.
func Server() *Heart { return &Heart{role: server, every: Every} }

// Listener makes the Heart of an end that sends much to one that pings and may read slowly. It
// sends no pings: they would wait for room, and the library allows that for 5 seconds only.
func Listener() *Heart { return &Heart{role: listener, every: Every} }

// Page makes the Heart of a server for the websocket that a page asks for by r. Scripts see no
// pings, so a page that has ?beats in its address gets an empty text each second and knows by that
// whether its connection lives (static/connection/dead-socket.js). Other pages, and older ones, get
// none.
func Page(r *http.Request) *Heart {
	h := Server()
	h.texts = r.URL.Query().Has("beats")
	return h
}

// OnPing is for websocket.DialOptions.OnPingReceived and its like in websocket.AcceptOptions. A
// sender's own pings are its answer: a pong would have to wait for the data that is being written,
// and the library closes the connection when that takes long.
func (h *Heart) OnPing(context.Context, []byte) bool {
	h.pinged.Store(true)
	h.Sign()
	return h.role != sender
}

// OnPong is for websocket.DialOptions.OnPongReceived and its like in websocket.AcceptOptions.
func (h *Heart) OnPong(context.Context, []byte) { h.Sign() }

// Sign tells that something came from the other end.
func (h *Heart) Sign() {
	h.signs.Add(1)
	h.sent.Store(0)
}

// Sent tells how many bytes of data are sent to the other end.
func (h *Heart) Sent(bytes int) { h.sent.Add(int64(bytes)) }

// Reader returns what r gives, and takes each piece for a sign.
func (h *Heart) Reader(r io.Reader) io.Reader { return reader{r, h} }

type reader struct {
	io.Reader
	heart *Heart
}

func (r reader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.heart.Sign()
	return n, err
}

// Sleep waits for d or until ctx is done. It reports whether ctx is still active.
func Sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// Busy says whether reading waits for something else than the other end.
func (h *Heart) Busy(busy bool) { h.busy.Store(busy) }

// Watch pings the other end each second, until ctx ends or nothing has come from there for too
// long. Then it closes the websocket, which its reader notices, and returns true.
func (h *Heart) Watch(ctx context.Context, conn *websocket.Conn) bool {
	ctx, cancel := context.WithCancel(ctx)
	var pings sync.WaitGroup
	defer pings.Wait()
	defer cancel()
	t := time.NewTicker(h.every)
	defer t.Stop()
	if h.role == sender { // so that the receiver knows at once that it may ping
		pings.Go(func() { ping(ctx, conn) })
	}
	// Ticks are counted, and no time is taken: so a process that was stopped for a while does not
	// hold the others for dead when it goes on.
	for seen, quiet := h.signs.Load(), 0; quiet < h.most(); quiet++ {
		select {
		case <-t.C:
		case <-ctx.Done():
			return false
		}
		if now := h.signs.Load(); now != seen || h.patient() {
			seen, quiet = now, -1
		}
		if h.role != listener && (h.role != receiver || h.pinged.Load()) {
			pings.Go(func() { ping(ctx, conn) })
		}
		if h.texts {
			pings.Go(func() { text(ctx, conn) })
		}
	}
	_ = conn.CloseNow() // its reader gets an error
	return true
}

// most returns how many pings may go without a sign.
func (h *Heart) most() int {
	if h.role == sender && (h.pinged.Load() || h.sent.Load() < much) {
		return few
	}
	return many
}

// patient reports whether silence means nothing.
func (h *Heart) patient() bool {
	return h.busy.Load() || (h.role == receiver || h.role == listener) && !h.pinged.Load()
}

func ping(ctx context.Context, conn *websocket.Conn) {
	ctx, cancel := context.WithTimeout(ctx, pingTime)
	defer cancel()
	_ = conn.Ping(ctx) // what counts are the signs
}

func text(ctx context.Context, conn *websocket.Conn) {
	ctx, cancel := context.WithTimeout(ctx, textTime)
	defer cancel()
	_ = conn.Write(ctx, websocket.MessageText, nil) // an error closes the connection
}
