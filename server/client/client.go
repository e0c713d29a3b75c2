package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
	"github.com/raftarium/raftarium/server/wire"
)

// Options are the settings of a client. Zero values stand for the defaults.
type Options struct {
	Token string // sent as Authorization: Bearer
	// TokenFile names a file with the token. New reads it unless Token is set. The client reads it
	// again whenever a server rejects the token, so that the token can be rotated.
	TokenFile string
	Group     string // the name of the Raft group; the cluster's first one by default
	// Cluster is the UUID of the cluster, as 'raftarium status' prints it. By default the client
	// belongs to the cluster that its addresses report when it starts. See ClusterError.
	Cluster string
	// TLS encrypts the connections. Its RootCAs must have signed the certificates of the servers.
	// Nil means no encryption, unless an address starts with https://. The system's root
	// certificates are then used.
	TLS *tls.Config
	// Attempt is how long to wait for the answer of one server while no other one leads; 6 s by
	// default, which is longer than the 5 s after which a server gives up.
	Attempt time.Duration
	Give    time.Duration // when to give up, if the caller's context does not end before; 30 s
	Refresh time.Duration // how often to ask who leads; 3 s
	// LockLabel is appended to the random value of each lock, after a space, so that others can see
	// who holds it. It should be short, such as a host name.
	LockLabel string
}

// The pause before a request is made again: it doubles.
const (
	pauseFirst = 10 * time.Millisecond
	pauseMost  = 250 * time.Millisecond
)

// Client is a client of one cluster. It is safe for concurrent use. Close ends it.
type Client struct {
	opt      Options
	pool     *endpoint.Pool
	sessions sessions
	pipes    pipes
	timers   sync.Pool       // stopped timers, which must not move between synctest bubbles
	life     context.Context // ends at Close, with the cause ErrClosed
	stop     context.CancelCauseFunc
	over     sync.WaitGroup
}

// New returns a client that knows some of the cluster's servers, or the address of 'raftarium run',
// each as host:port. Behind a reverse proxy, an address may also be a URL with a path prefix, such
// as https://example.com/raft. New asks them for the leader at once, but does not wait for an
// answer.
func New(addresses []string, opt Options) (*Client, error) {
	if len(addresses) == 0 {
		return nil, errors.New("client: no address of the cluster was given")
	}
	addresses, secure, err := endpoint.Parse(addresses)
	if err != nil {
		return nil, fmt.Errorf("client: %w", err)
	}
	opt.TLS = cloneTLS(opt.TLS)
	if opt.Token == "" && opt.TokenFile != "" {
		tokens, err := credential.ReadFile(opt.TokenFile)
		if err != nil {
			return nil, fmt.Errorf("client: reading Options.TokenFile: %w", err)
		}
		opt.Token = tokens[0]
	}
	settings := endpoint.Options{Token: opt.Token, TokenFile: opt.TokenFile, Group: opt.Group,
		TLS: opt.TLS, DialTimeout: 2 * time.Second}
	if secure && opt.TLS == nil {
		settings.TLS = &tls.Config{MinVersion: tls.VersionTLS12}
	}
	if opt.Cluster != "" {
		if settings.Cluster, err = endpoint.ParseCluster(opt.Cluster); err != nil {
			return nil, fmt.Errorf("client: Options.Cluster %q is not a UUID: %w", opt.Cluster, err)
		}
	}
	opt.Attempt = orDefault(opt.Attempt, 6*time.Second)
	opt.Give = orDefault(opt.Give, 30*time.Second)
	opt.Refresh = orDefault(opt.Refresh, 3*time.Second)
	c := &Client{opt: opt, pool: endpoint.New(addresses, settings)}
	c.life, c.stop = context.WithCancelCause(context.Background())
	c.over.Go(func() { c.pool.Run(c.life, opt.Refresh, c.pipes.sweep) })
	return c, nil
}

// Close ends the client. Calls that are waiting, and all later ones, return at once with an error
// that wraps ErrClosed. Its locks are no longer renewed, and expire.
func (c *Client) Close() {
	c.stop(ErrClosed)
	c.over.Wait()
	c.pipes.close()
	c.pool.HTTP.CloseIdleConnections()
}

// cloneTLS copies a configuration with its lists and its pool of authorities. c may be nil.
func cloneTLS(c *tls.Config) *tls.Config {
	if c = c.Clone(); c == nil {
		return nil
	}
	c.Certificates, c.NextProtos = slices.Clone(c.Certificates), slices.Clone(c.NextProtos)
	c.CipherSuites = slices.Clone(c.CipherSuites)
	c.CurvePreferences = slices.Clone(c.CurvePreferences)
	if c.RootCAs != nil {
		c.RootCAs = c.RootCAs.Clone()
	}
	return c
}

func orDefault(d, otherwise time.Duration) time.Duration {
	if d <= 0 {
		return otherwise
	}
	return d
}

// Place is the position of a committed entry: its index and term, and for the ledger the byte
// position of its body. For a read of a key it is the index up to which the read saw the log.
type Place struct {
	Index raft.Index
	Term  raft.Term
	Pos   uint64
}

// Put sets the value of a key.
func (c *Client) Put(ctx context.Context, key string, value []byte) (Place, error) {
	r, err := c.write(ctx, http.MethodPut, machine.Command{Op: machine.OpPut, Key: key,
		Value: string(value)})
	return r.at, err
}

// Get reads a key. The read is linearizable, and its place is the index up to which it saw the log.
// It returns ErrNotFound if the key has no value.
func (c *Client) Get(ctx context.Context, key string) ([]byte, Place, error) {
	r, err := c.do(ctx, &request{method: http.MethodGet, again: always, kind: multiplex.Query,
		command: machine.Command{Op: machine.OpGet, Key: key}.Encode()})
	return r.body, r.at, err
}

// Delete deletes a key. It returns ErrNotFound if the key had no value.
func (c *Client) Delete(ctx context.Context, key string) (Place, error) {
	r, err := c.write(ctx, http.MethodDelete, machine.Command{Op: machine.OpDelete, Key: key})
	return r.at, err
}

// write makes a write of a session of its own, so that it can be repeated without harm.
func (c *Client) write(ctx context.Context, method string, cmd machine.Command) (response, error) {
	s := c.sessions.take()
	defer c.sessions.give(s)
	s.seq++
	cmd.Session, cmd.Seq = s.id, s.seq
	return c.do(ctx, &request{method: method, again: always, kind: multiplex.Command,
		command: cmd.Encode()})
}

// Append appends a body to the ledger.
func (c *Client) Append(ctx context.Context, body []byte) (Place, error) {
	body = bytes.Clone(body) // net/http may still read it after a canceled request has returned
	r, err := c.do(ctx, &request{method: http.MethodPost, path: "/v1/ledger", body: body,
		again: ifRefused, kind: multiplex.Append, command: body})
	return r.at, err
}

// Entry reads a body of the ledger by its index. It returns ErrNotFound if there is none.
func (c *Client) Entry(ctx context.Context, i raft.Index) ([]byte, Place, error) {
	r, err := c.do(ctx, &request{method: http.MethodGet, again: always,
		path: "/v1/ledger/" + strconv.FormatUint(uint64(i), 10)})
	return r.body, r.at, err
}

// Bytes reads the bodies of the ledger as one sequence of bytes, from a position on, up to size
// bytes, at most 1 MiB, and only committed ones. The place is that of the first byte; the next read
// begins there plus the length of the result. It returns ErrNotFound if nothing is committed there
// yet, and a RefusedError with status 410 if that part is no longer kept; the place is then the
// first that is.
func (c *Client) Bytes(ctx context.Context, pos, size uint64) ([]byte, Place, error) {
	r, err := c.do(ctx, &request{method: http.MethodGet, again: always,
		path: fmt.Sprintf("/v1/ledger/at/%d/%d", pos, size)})
	if err != nil {
		return nil, r.at, err
	}
	return r.body, r.at, nil
}

// Call calls a function that the servers have registered under a name, at the leader if one is
// known. It is repeated only while no server can be reached. After a *RefusedError, none of the
// function's proposals was or will be applied. If the function fails after a proposal, returns a
// plain error or panics, the error is an *UnknownError, as it is for a result of more than 4 MiB.
func (c *Client) Call(ctx context.Context, name string, body []byte) ([]byte, error) {
	body = bytes.Clone(body) // as in Append
	r, err := c.do(ctx, &request{method: http.MethodPost, path: "/v1/call/" + url.PathEscape(name),
		body: body, again: ifNotSent})
	return r.body, err
}

// Status returns the members of the cluster and its leader.
func (c *Client) Status(ctx context.Context) (wire.Metadata, error) {
	if err := c.ready(ctx); err != nil {
		return wire.Metadata{}, err
	}
	bound, cancel := c.bind(ctx)
	defer cancel()
	bound, giveUp := context.WithTimeout(bound, c.opt.Give)
	defer giveUp()

	views := c.pool.ProbeAll(bound, c.pool.Addresses(), endpoint.Round{
		Timeout: endpoint.ProbeTimeout, Grace: endpoint.LeaderGrace,
		Decisive: func(v *endpoint.View) bool { return v.Err == nil && v.IsLeader() }})
	if err := c.pool.AwaitAgreement(bound); err != nil {
		return wire.Metadata{}, cmp.Or(c.ready(ctx), notDelivered(bound, "", err))
	}
	if newest := endpoint.Newest(views); newest != nil {
		return newest.Metadata, nil
	}
	var errs []error
	for i := range views {
		errs = append(errs, fmt.Errorf("asking %s: %w", views[i].Address, views[i].Err))
	}
	return wire.Metadata{}, cmp.Or(c.ready(ctx),
		fmt.Errorf("client: no server returned the cluster's status: %w", errors.Join(errs...)))
}

func keyPath(key string) string { return "/v1/kv/" + url.PathEscape(key) }
