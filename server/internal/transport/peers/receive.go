package peers

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// The longest frames of a peer, in bytes: its hello, and a message. A batch of entries is cut by
// raft.Config.MaxBytes unless one entry alone is longer.
const (
	maxHello   = 64 << 10
	maxMessage = 8 << 20
)

// helloTime bounds how long a peer may take to say who it is.
const helloTime = 5 * time.Second

// legacyQuiescence starts the text frames with which older servers negotiate quiescence. They are
// ignored: an older leader quiesces only if every member agrees, so it keeps sending heartbeats.
var legacyQuiescence = []byte(`{"rest":`)

var errEnding = errors.New("the server is shutting down")

// Greet accepts a peer's hello and learns its addresses, or returns an error that says why the peer
// is refused.
func (p *Peers) Greet(h Hello) error {
	switch {
	case h.Version != Version:
		return fmt.Errorf("peer protocol version %d is not supported; this server speaks version "+
			"%d", h.Version, Version)
	case h.Cluster != p.Self.Cluster || h.Group != p.Self.Group:
		return fmt.Errorf("%v belongs to cluster %s, this server to %s", h.From, h.Cluster,
			p.Self.Cluster)
	case h.From == p.Self.From || h.From == 0 || h.From >= raft.FirstOutsider:
		return fmt.Errorf("%d is not the ID of another server; this one is %v", h.From, p.Self.From)
	case h.Boot == 0:
		return fmt.Errorf("%v sent incarnation 0; incarnations count from 1", h.From)
	case len(h.Addresses) > address.MostServers:
		return fmt.Errorf("%v sent the addresses of %d servers; at most %d are allowed", h.From,
			len(h.Addresses), address.MostServers)
	}
	p.Book.LearnLevel(h.From, h.Level)
	if h.Address != "" {
		if err := address.CheckServer(h.From, h.Address); err != nil {
			return err
		}
		p.Book.Learn(map[raft.NodeID]string{h.From: h.Address}, address.Itself)
	}
	p.Book.Learn(h.Addresses, address.Hearsay)
	return nil
}

// Receive takes a message from a peer whose hello was accepted. It waits while the node is too
// busy. After an error no more messages of this peer are taken.
func (p *Peers) Receive(h Hello, m raft.Message) error {
	if m.From != h.From || m.FromBoot != h.Boot || m.To != p.Self.From || m.ID == 0 {
		return fmt.Errorf("message %d from %v (incarnation %d) to %v arrived on the connection "+
			"from %v (incarnation %d) to %v", m.ID, m.From, m.FromBoot, m.To, h.From, h.Boot,
			p.Self.From)
	}
	if m.Group != raft.GroupID(p.Self.Group) {
		p.deliverToGroup(m)
		return nil
	}
	if !p.Deliver(m) {
		return errEnding
	}
	return nil
}

// ServeHTTP serves GET /v1/peer: it reads what a peer sends.
func (p *Peers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	from, err := strconv.ParseUint(r.URL.Query().Get("from"), 10, 32)
	if err != nil {
		p.Meter.Refuse(w, respond.BadRequest("the query of /v1/peer must name the sender: from=ID"))
		return
	}
	// Servers of older versions do not say whom they look for.
	to, err := strconv.ParseUint(r.URL.Query().Get("to"), 10, 32)
	if err == nil && raft.NodeID(to) != p.Self.From {
		p.Meter.Refuse(w, &respond.Problem{Status: http.StatusMisdirectedRequest,
			Text: "this is " + p.Self.From.String() + ", not " + raft.NodeID(to).String()})
		return
	}
	p.Book.LearnProof(raft.NodeID(from), hmacauth.Tried(r))
	heart := wsconn.Receiver()
	conns := &p.receiving
	if r.URL.Query().Get("lane") == promptLane {
		conns = &p.prompts
	}
	w.Header().Set(headerLanes, promptLane)
	conn, done := p.Sockets.Accept(w, r, maxMessage, heart)
	if conn == nil {
		return
	}
	defer done()
	if conns == &p.receiving { // so that each peer counts once
		p.Meter.Connections.Inc()
		defer p.Meter.Connections.Dec()
	}
	near := address.Loopback(r.RemoteAddr)
	if err := p.read(conn, heart, raft.NodeID(from), near, conns); err != nil {
		tell := p.receiving.warn
		if errors.Is(err, errEnding) || p.Sockets.Live.Err() != nil { // so every shutdown goes
			tell = func(log *slog.Logger, message string, about ...any) {
				log.Debug(message, about...)
			}
		}
		tell(p.Log, "refused a peer's connection", "node", p.Self.From.String(), "from",
			address.Host(r.RemoteAddr), "why", err.Error())
		_ = conn.Close(websocket.StatusPolicyViolation, closeReason(err)) // it may be gone
	}
}

// read returns an error for what a peer did wrong, and nil when it just went away. near says that
// the peer runs on this machine.
func (p *Peers) read(conn *websocket.Conn, heart *wsconn.Heart, from raft.NodeID, near bool,
	conns *connections) error {
	h, err := readHello(p.Sockets.Live, conn)
	if errors.Is(err, io.EOF) {
		return nil // it has given up: this server may have been paused
	}
	if err != nil {
		return err
	}
	if h.From != from {
		return fmt.Errorf("the hello is from %v, but the query names %v", h.From, from)
	}
	if err := p.Greet(p.believe(h, near)); err != nil {
		return err
	}
	other, ok := conns.take(h.From, connection{conn, incarnation{h.Boot, h.Address}})
	if !ok {
		return fmt.Errorf("%d servers are already connected", mostPeers)
	}
	if other != nil {
		p.receiving.warn(p.Log, "two servers run with the same ID: stop one of them, or votes "+
			"and data may be lost", "node", p.Self.From.String(), "id", h.From.String(),
			"addresses", other.address+" and "+h.Address)
	}
	p.retune()
	defer p.retune()
	defer p.disconnected()
	defer conns.leave(h.From, conn)
	var buf bytes.Buffer
	for {
		t, rd, err := conn.Reader(context.Background()) // ends when the connection is closed
		if err == nil {
			buf.Reset()
			_, err = buf.ReadFrom(heart.Reader(rd))
		}
		if err != nil {
			return tooBig(err)
		}
		if t != websocket.MessageBinary {
			if bytes.HasPrefix(buf.Bytes(), legacyQuiescence) {
				continue
			}
			if err := p.hearAgain(&h, buf.Bytes(), near); err != nil {
				return err
			}
			continue
		}
		m, err := trace.DecodeMessage(buf.Bytes())
		if err != nil {
			return fmt.Errorf("decoding a message: %w", err)
		}
		heart.Busy(true) // it may wait for the node
		err = p.Receive(h, m)
		heart.Busy(false)
		if err != nil {
			return err
		}
	}
}

// hearAgain takes a hello that comes again, with news of where servers are reached.
func (p *Peers) hearAgain(h *Hello, b []byte, near bool) error {
	again, err := decodeHello(b)
	switch {
	case err != nil:
		return err
	case again.From != h.From || again.Boot != h.Boot:
		return fmt.Errorf("%v (incarnation %d) now says that it is %v (incarnation %d)", h.From,
			h.Boot, again.From, again.Boot)
	}
	return p.Greet(p.believe(again, near))
}

// believe returns what is believed of a hello. On another machine localhost is that machine, and
// here it is this one, so such addresses are left out.
func (p *Peers) believe(h Hello, near bool) Hello {
	if near {
		return h
	}
	if h.Address != "" && address.Loopback(h.Address) {
		p.receiving.warn(p.Log, "a server on another machine announces an address that works only "+
			"on its own machine: its --peers or --joined must name one at which others can reach "+
			"it", "node", p.Self.From.String(), "server", h.From.String(), "address", h.Address)
		h.Address = ""
	}
	h.Addresses = maps.Clone(h.Addresses)
	maps.DeleteFunc(h.Addresses, func(_ raft.NodeID, addr string) bool {
		return address.Loopback(addr)
	})
	return h
}

// tooBig keeps of the errors of a read the one that is the peer's fault.
func tooBig(err error) error {
	if errors.Is(err, websocket.ErrMessageTooBig) {
		return fmt.Errorf("a frame is longer than the %d bytes allowed", maxMessage)
	}
	return nil
}

func readHello(ctx context.Context, conn *websocket.Conn) (h Hello, err error) {
	ctx, cancel := context.WithTimeout(ctx, helloTime)
	defer cancel()
	_, rd, err := conn.Reader(ctx)
	if err != nil {
		return h, fmt.Errorf("reading the hello: %w", err)
	}
	b, err := io.ReadAll(io.LimitReader(rd, maxHello+1))
	if err != nil {
		return h, fmt.Errorf("reading the hello: %w", err)
	}
	return decodeHello(b)
}

// closeReason fits a sentence into a close frame.
func closeReason(err error) string {
	const most = 120
	s := err.Error()
	return strings.ToValidUTF8(s[:min(len(s), most)], "")
}
