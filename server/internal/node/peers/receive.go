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
	"slices"
	"strconv"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// These are the maximum sizes of a hello and of a Raft message, in bytes. The sender limits a batch
// of entries to raft.Config.MaxBytes, unless a single entry is larger.
const (
	maxHello   = 64 << 10
	maxMessage = 8 << 20
)

// helloTimeout is how long a peer may take to send its hello after connecting.
const helloTimeout = 5 * time.Second

var errShutdown = errors.New("the server is shutting down")

// Greet validates a peer's hello, and records its feature level and addresses. It returns an error
// if the peer must be rejected.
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
	case len(h.Addresses) > address.MaxServers:
		return fmt.Errorf("%v sent the addresses of %d servers; at most %d are allowed", h.From,
			len(h.Addresses), address.MaxServers)
	}
	if err := p.checkRelease(&h); err != nil {
		return err
	}
	if err := checkRecords(&h); err != nil {
		return err
	}

	if p.Meet != nil {
		p.Meet(&h)
	}
	p.Book.LearnLevel(h.From, h.Level)
	p.shutdowns.learn(&h)

	if h.Address != "" {
		if err := address.CheckKnown(h.From, h.Address); err != nil {
			return err
		}
		p.Book.Learn(map[raft.NodeID]string{h.From: h.Address}, address.FromPeer)
	}
	p.Book.Learn(h.Addresses, address.FromGossip)
	return nil
}

// checkRelease returns an error if a hello is from a release that is too old, and records the
// result for Status.
func (p *Peers) checkRelease(h *Hello) error {
	if h.Process != 0 {
		p.outdated.Delete(h.From)
		return nil
	}

	if p.Book.Address(h.From) != "" { // the Book's capacity also bounds this set
		p.outdated.Store(h.From, true)
	}
	return fmt.Errorf("%v %s", h.From, errcode.OutdatedRelease)
}

// checkRecords returns an error if a hello has a list of servers that no server can have.
func checkRecords(h *Hello) error {
	for _, r := range append(slices.Collect(maps.Values(h.GroupRecords)), h.Record) {
		if r == nil {
			continue
		}
		if slices.ContainsFunc(r.Members, func(id raft.NodeID) bool {
			return id == 0 || id >= raft.FirstOutsider
		}) || len(r.Members) > address.MaxServers {
			return fmt.Errorf("%v sent an invalid list of members", h.From)
		}
		_, err := (&raft.Configuration{Voters: r.Voters}).Pack().Unpack()
		if err != nil && len(r.Voters) > 0 {
			return fmt.Errorf("%v sent invalid initial voters: %w", h.From, err)
		}
	}
	return nil
}

// Receive delivers a message from a peer whose hello was accepted. It blocks while the node loop's
// queue is full. After an error, the caller must close the connection.
func (p *Peers) Receive(h Hello, m raft.Message) error {
	if m.From != h.From || m.FromBoot != h.Boot || m.To != p.Self.From || m.ID == 0 {
		return fmt.Errorf("message %d from %v (incarnation %d) to %v arrived on the connection "+
			"from %v (incarnation %d) to %v", m.ID, m.From, m.FromBoot, m.To, h.From, h.Boot,
			p.Self.From)
	}
	p.confirmLevel(&h)
	if m.Group != raft.GroupID(p.Self.Group) {
		p.deliverToGroup(m)
		return nil
	}
	if !p.Deliver(m) {
		return errShutdown
	}
	return nil
}

// ServeHTTP handles GET /v1/peer. It accepts a peer's websocket and reads messages from it.
func (p *Peers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	from, err := strconv.ParseUint(r.URL.Query().Get("from"), 10, 32)
	if err != nil {
		p.Meter.WriteError(w,
			respond.BadRequest("the query of /v1/peer must name the sender: from=ID"))
		return
	}

	// A request without "to" continues to the hello, whose refusal explains how to upgrade.
	to, err := strconv.ParseUint(r.URL.Query().Get("to"), 10, 32)
	if err == nil && raft.NodeID(to) != p.Self.From {
		p.Meter.WriteError(w, &respond.Problem{Status: http.StatusMisdirectedRequest,
			Text: "this is " + p.Self.From.String() + ", not " + raft.NodeID(to).String()})
		return
	}

	keepalive := wsconn.ForReceiver()
	conns := &p.inbound
	if r.URL.Query().Get("lane") == priorityLane {
		conns = &p.inboundPriority
	}

	w.Header().Set(headerLanes, priorityLane)
	conn, done := p.Sockets.Accept(w, r, maxMessage, keepalive)
	if conn == nil {
		return
	}
	defer done()

	if conns == &p.inbound { // count each peer once, not once per connection
		p.Meter.Connections.Inc()
		defer p.Meter.Connections.Dec()
	}

	local := address.Loopback(r.RemoteAddr)
	if err := p.read(conn, keepalive, raft.NodeID(from), local, conns); err != nil {
		logf := p.inbound.warn
		if errors.Is(err, errShutdown) || p.Sockets.Live.Err() != nil { // expected during shutdown
			logf = func(log *slog.Logger, message string, args ...any) {
				log.Debug(message, args...)
			}
		}
		logf(p.Log, "refused a peer's connection", "node", p.Self.From.String(), "from",
			address.Host(r.RemoteAddr), "why", err.Error())
		// the peer may have disconnected
		_ = conn.Close(websocket.StatusPolicyViolation, err.Error())
	}
}

// read processes the frames of an inbound connection until it closes. It returns an error for a
// protocol violation, and nil if the peer simply disconnected. local is true if the peer runs on
// this machine.
func (p *Peers) read(conn *websocket.Conn, keepalive *wsconn.Keepalive, from raft.NodeID,
	local bool, conns *connections) error {
	h, err := readHello(p.Sockets.Live, conn)
	if errors.Is(err, io.EOF) {
		return nil // the peer timed out, perhaps because this process was paused
	}
	if err != nil {
		return err
	}
	if h.From != from {
		return fmt.Errorf("the hello is from %v, but the query names %v", h.From, from)
	}
	if err := p.Greet(p.dropLoopback(h, local)); err != nil {
		return err
	}

	other, ok := conns.register(h.From, connection{conn, incarnation{h.Boot, h.Address}})
	if !ok {
		return fmt.Errorf("%d servers are already connected", maxPeers)
	}
	if other != nil {
		p.inbound.warn(p.Log, "two servers run with the same ID: stop one of them, or votes "+
			"and data may be lost", "node", p.Self.From.String(), "id", h.From.String(),
			"addresses", other.address+" and "+h.Address)
	}

	p.scheduleReconcile()
	defer p.scheduleReconcile()
	defer p.notifyDisconnect()
	defer conns.unregister(h.From, conn)

	var buf bytes.Buffer
	for {
		t, rd, err := conn.Reader(context.Background()) // returns when the connection is closed
		if err == nil {
			buf.Reset()
			_, err = buf.ReadFrom(keepalive.Reader(rd))
		}
		if err != nil {
			return oversizeError(err)
		}

		if t != websocket.MessageBinary {
			if err := p.updateHello(&h, buf.Bytes(), local); err != nil {
				return err
			}
			continue
		}

		m, err := trace.DecodeMessage(buf.Bytes())
		if err != nil {
			return fmt.Errorf("decoding a message: %w", err)
		}
		keepalive.SetBusy(true) // Receive may block, which must not count as a ping timeout
		err = p.Receive(h, m)
		keepalive.SetBusy(false)
		if err != nil {
			return err
		}
	}
}

// updateHello processes a repeated hello, which a peer sends when its address book has changed.
func (p *Peers) updateHello(h *Hello, b []byte, local bool) error {
	again, err := decodeHello(b)
	switch {
	case err != nil:
		return err
	case again.From != h.From || again.Boot != h.Boot:
		return fmt.Errorf("%v (incarnation %d) now says that it is %v (incarnation %d)", h.From,
			h.Boot, again.From, again.Boot)
	}
	return p.Greet(p.dropLoopback(again, local))
}

// dropLoopback removes loopback addresses from the hello of a peer on another machine. Dialed from
// here, such an address would reach the wrong machine.
func (p *Peers) dropLoopback(h Hello, local bool) Hello {
	if local {
		return h
	}
	if h.Address != "" && address.Loopback(h.Address) {
		p.inbound.warn(p.Log, "a server on another machine announces an address that works only "+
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

// oversizeError returns a protocol error if the peer sent an oversized frame, and nil for any other
// read error.
func oversizeError(err error) error {
	if errors.Is(err, websocket.ErrMessageTooBig) {
		return fmt.Errorf("a frame is longer than the %d bytes allowed", maxMessage)
	}
	return nil
}

func readHello(ctx context.Context, conn *websocket.Conn) (h Hello, err error) {
	ctx, cancel := context.WithTimeout(ctx, helloTimeout)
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
