// Package wsconn dials and accepts websockets, and detects dead connections with pings.
//
// When a cable is pulled, a machine loses power or a firewall drops its state, TCP takes minutes to
// report an error. A Keepalive closes such a connection within seconds. Sockets tracks a server's
// websockets, so that all of them are closed at shutdown.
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

// PingInterval is the time between two pings.
const PingInterval = time.Second

// maxMissedFast and maxMissedSlow set how many ping intervals may pass with no traffic from the
// remote end. A sender (see ForSender) normally uses maxMissedFast, and all other roles use
// maxMissedSlow. A sender also uses maxMissedSlow if the remote end sends no pings of its own and
// at least largeBacklog bytes are in flight. The sender's pings then queue after that data, which
// delays the pongs.
const (
	maxMissedFast = 3
	maxMissedSlow = 10
	largeBacklog  = 256 << 10
)

// MinSilence is how long the remote end has been silent, at least, when a Keepalive times out.
const MinSilence = maxMissedFast * PingInterval

// pingTimeout limits the wait for one pong. It matches the websocket library's own timeout.
const pingTimeout = 5 * time.Second

// beatTimeout limits how long writing a heartbeat text frame may block on a full connection.
const beatTimeout = 10 * time.Second

// ErrPingTimeout means that a connection was closed because the remote end stopped responding.
var ErrPingTimeout = errors.New(
	"no answer to pings: the network or the server at the other end is down")

// Keepalive detects that the remote end of a websocket is dead. Its OnPing and OnPong methods must
// be set in the dial or accept options, and some goroutine must be reading from the websocket.
//
// If both ends use a Keepalive, each counts the other's pings as evidence of life. Liveness then
// does not depend on pongs, which can queue after data on a slow connection.
type Keepalive struct {
	// OnRoundTrip, if it is set before Watch is called, receives the duration of each ping that is
	// answered.
	OnRoundTrip func(took time.Duration)

	role     role
	interval time.Duration
	beats    bool          // also send empty text frames; see ForBrowser
	activity atomic.Uint64 // counts pings, pongs and reads from the remote end
	sent     atomic.Int64  // bytes sent since the last activity
	pinged   atomic.Bool   // the remote end has sent a ping
	busy     atomic.Bool   // the local reader is blocked; see SetBusy
}

// role selects a Keepalive's policy for its end of the connection.
type role uint8

const (
	sender role = iota
	receiver
	server
	streamer
)

// ForSender returns a Keepalive for the end that dials and sends most of the data. It closes a dead
// connection after about three seconds, because queued messages are waiting for a new connection.
func ForSender() *Keepalive { return &Keepalive{role: sender, interval: PingInterval} }

// ForReceiver returns a Keepalive for the end that reads from a ForSender connection.
func ForReceiver() *Keepalive { return &Keepalive{role: receiver, interval: PingInterval} }

// ForServer returns a Keepalive for the end that accepts the connection and sends most of the data,
// to a client that only responds to pings. It uses the longer timeout (maxMissedSlow), because no
// queued messages are waiting for a new connection.
func ForServer() *Keepalive { return &Keepalive{role: server, interval: PingInterval} }

// ForStream returns a Keepalive for the end that streams data to a client that pings but may read
// slowly. It sends no pings itself, because the websocket library closes the connection if a ping
// is blocked for 5 seconds.
func ForStream() *Keepalive { return &Keepalive{role: streamer, interval: PingInterval} }

// ForBrowser returns a server's Keepalive for a browser's websocket request r. JavaScript cannot
// observe pings. If the URL has the "beats" parameter, the server therefore also sends an empty
// text frame every second, which lets the page detect a dead connection
// (static/connection/dead-socket.js).
func ForBrowser(r *http.Request) *Keepalive {
	h := ForServer()
	h.beats = r.URL.Query().Has("beats")
	return h
}

// OnPing implements the OnPingReceived callback of the websocket options, and reports whether to
// reply with a pong. A sender (see ForSender) does not reply, because its pong would queue after
// the data being written, and the library closes the connection if a pong is blocked for too long.
// The sender's own pings show the remote end that it is alive.
func (h *Keepalive) OnPing(context.Context, []byte) bool {
	h.pinged.Store(true)
	h.MarkAlive()
	return h.role != sender
}

// OnPong implements the OnPongReceived callback of the websocket options.
func (h *Keepalive) OnPong(context.Context, []byte) { h.MarkAlive() }

// MarkAlive records that traffic has arrived from the remote end.
func (h *Keepalive) MarkAlive() {
	h.activity.Add(1)
	h.sent.Store(0)
}

// Sent records that data is being sent to the remote end.
func (h *Keepalive) Sent(bytes int) { h.sent.Add(int64(bytes)) }

// Reader wraps r so that every read counts as traffic from the remote end.
func (h *Keepalive) Reader(r io.Reader) io.Reader { return reader{r, h} }

type reader struct {
	io.Reader
	keepalive *Keepalive
}

func (r reader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.keepalive.MarkAlive()
	return n, err
}

// SetBusy suspends the timeout while the local reader is blocked on other work, and so cannot
// observe traffic from the remote end.
func (h *Keepalive) SetBusy(busy bool) { h.busy.Store(busy) }

// Watch pings the remote end every second. If no traffic arrives for too long, it closes the
// websocket and returns true. It returns false when ctx is canceled.
func (h *Keepalive) Watch(ctx context.Context, conn *websocket.Conn) bool {
	ctx, cancel := context.WithCancel(ctx)
	var pings sync.WaitGroup
	defer pings.Wait()
	defer cancel()

	t := time.NewTicker(h.interval)
	defer t.Stop()

	if h.role == sender { // a receiver of release 0.12 does not ping before it has been pinged
		pings.Go(func() { h.ping(ctx, conn) })
	}
	if h.beats { // the page starts its own timeout at the first one
		pings.Go(func() { sendBeat(ctx, conn) })
	}

	// Count ticks instead of elapsed time. Otherwise a process that was suspended would declare all
	// of its connections dead as soon as it resumed.
	for seen, quiet := h.activity.Load(), 0; quiet < h.maxMissed(); quiet++ {
		select {
		case <-t.C:
		case <-ctx.Done():
			return false
		}
		if now := h.activity.Load(); now != seen || h.timeoutSuspended() {
			seen, quiet = now, -1
		}

		// A streamer sends no pings, because its client may read slowly, and the websocket library
		// closes the connection if a ping is blocked for too long.
		if h.role != streamer {
			pings.Go(func() { h.ping(ctx, conn) })
		}
		if h.beats {
			pings.Go(func() { sendBeat(ctx, conn) })
		}
	}

	_ = conn.CloseNow() // unblocks the reader
	return true
}

// maxMissed returns how many ping intervals may pass without traffic.
func (h *Keepalive) maxMissed() int {
	if h.role == sender && (h.pinged.Load() || h.sent.Load() < largeBacklog) {
		return maxMissedFast
	}
	return maxMissedSlow
}

// timeoutSuspended reports whether a lack of traffic is expected, and so must not cause a timeout.
func (h *Keepalive) timeoutSuspended() bool {
	awaitsFirstPing := h.role == streamer && !h.pinged.Load()
	return h.busy.Load() || awaitsFirstPing
}

func (h *Keepalive) ping(ctx context.Context, conn *websocket.Conn) {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	sent := time.Now()
	err := conn.Ping(ctx) // OnPong records the pong as traffic
	if err == nil && h.OnRoundTrip != nil {
		h.OnRoundTrip(time.Since(sent))
	}
}

func sendBeat(ctx context.Context, conn *websocket.Conn) {
	ctx, cancel := context.WithTimeout(ctx, beatTimeout)
	defer cancel()
	_ = conn.Write(ctx, websocket.MessageText, nil) // an error closes the connection
}
