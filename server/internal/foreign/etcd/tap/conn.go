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

// dialTime bounds how long a member may take to accept a connection.
const dialTime = 2 * time.Second

// conn is a connection of one member to another one's relay.
type conn struct {
	relay     *Relay
	client    net.Conn
	dialer    ID // who has opened it; 0 until a request says so
	exchanges chan *exchange

	mu     sync.Mutex
	server net.Conn // nil until the first request may pass
	closed bool
}

// exchange is a request with its answer.
type exchange struct {
	request *http.Request
	kind    kind
	carries link // the messages in it; the zero link for none
}

// kind is what a request is for.
type kind uint8

const (
	other    kind = iota
	posted        // a message
	snapshot      // a message, and the database behind it
	streamed      // messages in the answer
	appended      // the same, in the short form for appends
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

// serve passes the requests on until one of the two sides ends the connection.
func (c *conn) serve() {
	defer func() {
		c.close()
		c.relay.tap.mu.Lock()
		delete(c.relay.tap.conns, c)
		c.relay.tap.mu.Unlock()
	}()
	in := &passage{from: c.client, waits: true}
	from := bufio.NewReaderSize(in, 32<<10)
	for {
		r, err := http.ReadRequest(from)
		var netErr net.Error
		switch {
		case err == nil:
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.As(err, &netErr):
			return // between two requests, mostly
		default:
			c.pass(in, from, err)
			return
		}
		x := c.exchange(r)
		if fate := c.allow(x); fate != Passed {
			c.refuse(x, in, fate)
			return
		}
		in.to = c.server
		c.exchanges <- x
		in.waits = false
		if err = c.readRequest(x); err != nil {
			_, _ = io.Copy(io.Discard, from) // nothing more of it can be read
		}
		if in.flush() != nil || err != nil {
			return
		}
		in.waits = true
	}
}

// pass passes on what is no request of HTTP, as it is.
func (c *conn) pass(in *passage, from *bufio.Reader, why error) {
	if c.connect() != nil {
		return
	}
	c.relay.tap.cfg.Unread(c.dialer, c.member(), why)
	in.to, in.waits = c.server, false
	if _, err := io.Copy(io.Discard, from); err == nil {
		_ = in.flush() // it has ended
	}
}

func (c *conn) member() ID {
	c.relay.tap.mu.Lock()
	defer c.relay.tap.mu.Unlock()
	return c.relay.member
}

// exchange says what a request is for.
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
	there, back := link{c.dialer, c.relay.member}, link{c.relay.member, c.dialer}
	switch path := r.URL.Path; {
	case path == "/raft" && r.Method == http.MethodPost:
		x.kind, x.carries = posted, there
	case path == "/raft/snapshot" && r.Method == http.MethodPost:
		x.kind, x.carries = snapshot, there
	case strings.HasPrefix(path, "/raft/stream/message/"):
		x.kind, x.carries = streamed, back
	case strings.HasPrefix(path, "/raft/stream/msgapp/"):
		x.kind, x.carries = appended, back
	}
	return x
}

func readID(text string) ID {
	n, _ := strconv.ParseUint(text, 16, 64) // 0 for none
	return ID(n)
}

// allow connects to the member, unless what a request carries may not pass.
func (c *conn) allow(x *exchange) Fate {
	t, there := c.relay.tap, link{c.dialer, c.member()}
	t.mu.Lock()
	cut := t.cuts[x.carries]
	if x.kind == other { // such a request needs both directions, and may not name its sender
		cut = t.cuts[there] || t.cuts[link{there.to, there.from}] ||
			there.from == 0 && t.isolated(there.to)
	}
	if !cut {
		t.conns[c] = x.carries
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

// connect connects to the member, once.
func (c *conn) connect() error {
	if c.server != nil {
		return nil
	}
	server, err := net.DialTimeout("tcp", c.relay.to, dialTime)
	if err != nil {
		return err
	}
	c.mu.Lock()
	c.server = server
	if c.closed {
		_ = server.Close()
	}
	c.mu.Unlock()
	c.relay.tap.wait.Go(c.answers)
	return nil
}

// refuse reads a message that may not pass, so that its end can be told.
func (c *conn) refuse(x *exchange, in *passage, fate Fate) {
	in.to, in.waits = io.Discard, false
	if x.kind == posted {
		_ = c.client.SetReadDeadline(time.Now().Add(dialTime))
		if m, err := c.readPosted(x); err == nil {
			c.relay.tap.cfg.Message(&m, fate)
		}
	}
}

// readRequest reads what follows the head of a request that passes.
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
			cfg.Message(&m, Leaves)
			if _, err := io.Copy(io.Discard, body); err != nil {
				cfg.Message(&m, Broken)
				return err
			}
			cfg.Message(&m, Passed)
		}
	}
	if errors.Is(err, errFormat) {
		cfg.Unread(x.carries.from, x.carries.to, err)
	}
	_, err = io.Copy(io.Discard, x.request.Body)
	return err
}

// readPosted reads the message that a request consists of.
func (c *conn) readPosted(x *exchange) (Message, error) {
	size := x.request.ContentLength
	if size < 0 || size > mostFrame {
		return Message{}, errFormat
	}
	return readMessage(bufio.NewReader(x.request.Body), uint64(size))
}

// answers passes the answers back.
func (c *conn) answers() {
	defer c.close()
	out := &passage{from: c.server, to: c.client}
	from := bufio.NewReaderSize(out, 32<<10)
	for {
		if _, err := from.Peek(1); err != nil {
			return
		}
		select {
		case x := <-c.exchanges:
			err := c.readAnswer(x, from)
			if err != nil {
				_, _ = io.Copy(io.Discard, from) // nothing more of it can be read
			}
			if out.flush() != nil || err != nil {
				return
			}
		default: // nothing was asked, or nothing that could be read
			_, _ = io.Copy(io.Discard, from)
			_ = out.flush()
			return
		}
	}
}

// readAnswer reads one answer, and the messages in it.
func (c *conn) readAnswer(x *exchange, from *bufio.Reader) error {
	res, err := http.ReadResponse(from, x.request)
	for err == nil && res.StatusCode < 200 && res.StatusCode != http.StatusSwitchingProtocols {
		res, err = http.ReadResponse(from, x.request) // that one was only a beginning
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

// readStream tells the messages of a stream, until it ends or cannot be read.
func (c *conn) readStream(x *exchange, body io.Reader) {
	cfg := &c.relay.tap.cfg
	tell := func(m *Message) { cfg.Message(m, Passed) }
	from := bufio.NewReader(body)
	var err error
	if x.kind == appended {
		a := appends{from: from, sender: x.carries.from, to: x.carries.to}
		err = a.read(tell)
	} else {
		err = readStream(from, tell)
	}
	if errors.Is(err, errFormat) {
		cfg.Unread(x.carries.from, x.carries.to, err)
		_, _ = io.Copy(io.Discard, from)
	}
}
