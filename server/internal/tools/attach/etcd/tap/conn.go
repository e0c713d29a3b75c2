package tap

import (
	"bufio"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"
)

// dialTimeout limits how long a relay waits to connect to its member.
const dialTimeout = 2 * time.Second

// conn is a proxied connection: client is the member that dialed the relay, and server is the
// member that the relay forwards to.
type conn struct {
	relay     *relay
	client    net.Conn
	dialer    ID // the member that opened the connection; 0 until a request header names it
	exchanges chan *exchange

	mu     sync.Mutex
	server net.Conn // nil until the first request is allowed through
	closed bool
}

// exchange is one HTTP request and its response.
type exchange struct {
	request   *http.Request
	kind      kind
	direction link // the direction of its Raft messages; zero if it has none
}

// kind classifies a request by the Raft messages that it carries.
type kind uint8

const (
	other    kind = iota
	posted        // one message in the request body
	snapshot      // one message in the request body, followed by the database
	streamed      // a stream of messages in the response body
	appended      // a response stream in etcd's compact msgapp encoding
)

func (c *conn) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	_ = c.client.Close()
	if c.server != nil {
		_ = c.server.Close()
	}
}

// serve forwards requests until either side closes the connection.
func (c *conn) serve() {
	defer func() {
		c.close()
		c.relay.tap.mu.Lock()
		delete(c.relay.tap.conns, c)
		c.relay.tap.mu.Unlock()
	}()

	in := &teeReader{from: c.client, paused: true}
	from := bufio.NewReaderSize(in, 32<<10)
	for {
		r, err := http.ReadRequest(from)
		var netErr net.Error
		switch {
		case err == nil:
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.As(err, &netErr):
			return // the connection was closed, usually between two requests
		default:
			c.forwardRaw(in, from, err)
			return
		}

		x := c.exchange(r)
		if fate := c.allow(x); fate != Passed {
			c.refuse(x, in, fate)
			return
		}

		in.to = c.server
		c.exchanges <- x
		in.paused = false
		if err = c.readRequest(x); err != nil {
			_, _ = io.Copy(io.Discard, from) // forward the remaining bytes without parsing them
		}
		if in.flush() != nil || err != nil {
			return
		}
		in.paused = true
	}
}

// forwardRaw forwards traffic that is not valid HTTP without parsing it.
func (c *conn) forwardRaw(in *teeReader, from *bufio.Reader, why error) {
	if c.connect() != nil {
		return
	}
	c.relay.tap.cfg.ParseError(c.dialer, c.member(), why)
	in.to, in.paused = c.server, false
	if _, err := io.Copy(io.Discard, from); err == nil {
		_ = in.flush() // the connection has ended, so the error is irrelevant
	}
}

func (c *conn) member() ID {
	c.relay.tap.mu.Lock()
	defer c.relay.tap.mu.Unlock()
	return c.relay.member
}

// exchange classifies a request, and learns the IDs of both members from its headers.
func (c *conn) exchange(r *http.Request) *exchange {
	x := &exchange{request: r}
	if id := readID(r.Header.Get("X-Server-From")); id != 0 {
		c.dialer = id
	}
	c.relay.tap.mu.Lock()
	defer c.relay.tap.mu.Unlock()
	if c.relay.member == 0 {
		c.relay.member = readID(r.Header.Get("X-Raft-To"))
	}
	forward, reverse := link{c.dialer, c.relay.member}, link{c.relay.member, c.dialer}
	switch path := r.URL.Path; {
	case path == "/raft" && r.Method == http.MethodPost:
		x.kind, x.direction = posted, forward
	case path == "/raft/snapshot" && r.Method == http.MethodPost:
		x.kind, x.direction = snapshot, forward
	case strings.HasPrefix(path, "/raft/stream/message/"):
		x.kind, x.direction = streamed, reverse
	case strings.HasPrefix(path, "/raft/stream/msgapp/"):
		x.kind, x.direction = appended, reverse
	}
	return x
}

func readID(text string) ID {
	n, _ := strconv.ParseUint(text, 16, 64) // 0 if the header is missing or invalid
	return ID(n)
}

// allow decides whether to forward a request. It returns Cut if the link is cut, Down if the target
// member cannot be reached, and Passed otherwise.
func (c *conn) allow(x *exchange) Fate {
	t, forward := c.relay.tap, link{c.dialer, c.member()}
	t.mu.Lock()
	cut := t.cuts[x.direction]
	// A request without Raft messages is refused if either direction of the link is cut. If the
	// request does not identify its sender, it is refused only if all links of the receiver are
	// cut.
	if x.kind == other {
		cut = t.cuts[forward] || t.cuts[link{forward.to, forward.from}] ||
			(forward.from == 0 && t.isolated(forward.to))
	}
	if !cut {
		t.conns[c] = x.direction
	}
	t.mu.Unlock()
	switch {
	case cut:
		return Cut
	case c.connect() != nil:
		return Down
	}
	return Passed
}

// connect dials the target member, unless the connection is already open.
func (c *conn) connect() error {
	if c.server != nil {
		return nil
	}
	server, err := net.DialTimeout("tcp", c.relay.to, dialTimeout)
	if err != nil {
		return err
	}
	c.mu.Lock()
	c.server = server
	if c.closed {
		_ = server.Close()
	}
	c.mu.Unlock()
	c.relay.tap.wait.Go(c.forwardResponses)
	return nil
}

// refuse discards a request that is not forwarded. It first parses a posted Raft message, so that
// the message can be reported as dropped.
func (c *conn) refuse(x *exchange, in *teeReader, fate Fate) {
	in.to, in.paused = io.Discard, false
	if x.kind == posted {
		_ = c.client.SetReadDeadline(time.Now().Add(dialTimeout))
		if m, err := c.readPosted(x); err == nil {
			c.relay.tap.cfg.Message(&m, fate)
		}
	}
}

// readRequest reads the body of a forwarded request and reports the Raft message in it, if any.
func (c *conn) readRequest(x *exchange) error {
	cfg := &c.relay.tap.cfg
	var err error
	switch x.kind {
	case posted:
		var m Message
		if m, err = c.readPosted(x); err == nil {
			cfg.Message(&m, Passed)
		}
	case snapshot:
		var m Message
		body := bufio.NewReader(x.request.Body)
		if m, err = readSized(body); err == nil {
			cfg.Message(&m, Started)
			if _, err := io.Copy(io.Discard, body); err != nil {
				cfg.Message(&m, Broken)
				return err
			}
			cfg.Message(&m, Passed)
		}
	}
	if errors.Is(err, errFormat) {
		cfg.ParseError(x.direction.from, x.direction.to, err)
	}

	// The teeReader forwards only what is read, so read the rest of the body even if it could not
	// be parsed.
	_, err = io.Copy(io.Discard, x.request.Body)
	return err
}

// readPosted parses the Raft message in the body of a POST to /raft.
func (c *conn) readPosted(x *exchange) (Message, error) {
	size := x.request.ContentLength
	if size < 0 || size > maxFrame {
		return Message{}, errFormat
	}
	return readMessage(bufio.NewReader(x.request.Body), uint64(size))
}

// forwardResponses forwards the target member's responses to the member that dialed.
func (c *conn) forwardResponses() {
	defer c.close()
	out := &teeReader{from: c.server, to: c.client}
	from := bufio.NewReaderSize(out, 32<<10)
	for {
		if _, err := from.Peek(1); err != nil {
			return
		}
		select {
		case x := <-c.exchanges:
			err := c.readResponse(x, from)
			if err != nil {
				_, _ = io.Copy(io.Discard, from) // forward the remaining bytes without parsing them
			}
			if out.flush() != nil || err != nil {
				return
			}
		default: // No parsed request is pending, so forward the bytes unparsed.
			_, _ = io.Copy(io.Discard, from)
			_ = out.flush()
			return
		}
	}
}

// readResponse reads one HTTP response and reports the Raft messages in it.
func (c *conn) readResponse(x *exchange, from *bufio.Reader) error {
	res, err := http.ReadResponse(from, x.request)
	for err == nil && res.StatusCode < 200 && res.StatusCode != http.StatusSwitchingProtocols {
		res, err = http.ReadResponse(from, x.request) // skip an informational (1xx) response
	}
	if err != nil {
		return err
	}
	if x.kind >= streamed && res.StatusCode == http.StatusOK {
		c.readStream(x, res.Body)
	}
	_, err = io.Copy(io.Discard, res.Body)
	return err
}

// readStream reports each Raft message of a stream until the stream ends or cannot be parsed.
func (c *conn) readStream(x *exchange, body io.Reader) {
	cfg := &c.relay.tap.cfg
	emit := func(m *Message) { cfg.Message(m, Passed) }
	from := bufio.NewReader(body)
	var err error
	if x.kind == appended {
		a := appendDecoder{from: from, sender: x.direction.from, to: x.direction.to}
		err = a.read(emit)
	} else {
		err = readStream(from, emit)
	}
	if errors.Is(err, errFormat) {
		cfg.ParseError(x.direction.from, x.direction.to, err)
		_, _ = io.Copy(io.Discard, from)
	}
}
