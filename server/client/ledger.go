package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"strconv"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// quietTime is how long a server may send nothing of a ledger that is followed. It sends an empty
// line every 2 s, unless it knows of no leader.
const quietTime = 7 * time.Second

// Entry is an entry of the ledger.
type Entry struct {
	Place
	Body []byte
}

// AppendAll appends bodies to the ledger with one request, each as an entry, in their order. It
// returns their places. After a *RefusedError none was appended; after an *UnknownError some may
// have been. There can be machine.MaxBatch bodies, which take 4 MiB together in JSON.
func (c *Client) AppendAll(ctx context.Context, bodies ...[]byte) ([]Place, error) {
	var lines bytes.Buffer
	to := json.NewEncoder(&lines)
	to.SetEscapeHTML(false)
	for _, b := range bodies {
		var e wire.LedgerEntry
		e.Body, e.BodyBase64 = wire.Text(string(b))
		if err := to.Encode(e); err != nil {
			return nil, err
		}
	}
	r, err := c.do(ctx, &request{method: http.MethodPost, path: "/v1/ledger/batch",
		body: lines.Bytes(), again: ifRefused})
	if err != nil {
		return nil, err
	}
	var all wire.LedgerEntries
	err = json.Unmarshal(r.body, &all)
	if err == nil && len(all.Entries) != len(bodies) {
		err = fmt.Errorf("it has %d places for %d bodies", len(all.Entries), len(bodies))
	}
	if err != nil {
		return nil, &UnknownError{fmt.Errorf("reading the answer: %w", err)}
	}
	places := make([]Place, len(bodies))
	for i, e := range all.Entries {
		places[i] = Place{e.Index, e.Term, e.Pos}
	}
	return places, nil
}

// Follow returns the entries of the ledger from an index on, and waits for new ones until ctx ends.
// Index 0 stands for the first entry that is still kept. It asks another server when one fails. It
// ends with an error: that of ctx, or a *RefusedError, with status 410 if no server keeps the entry
// any more. If the cluster is replaced, as by a restore, the refusal wraps a *ClusterError.
func (c *Client) Follow(ctx context.Context, from raft.Index) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		ctx, cancel := c.bind(ctx)
		defer cancel()
		c.metadata.await(ctx)
		for gone, pause := 0, pauseFirst; c.ended(ctx) == nil; pause = min(2*pause, pauseMost) {
			addr, _ := c.metadata.target(true)
			begun := from
			err := c.stream(ctx, addr, from, func(e Entry) bool {
				from = e.Index + 1
				return yield(e, nil)
			})
			if errors.Is(err, errEnough) {
				return
			}
			if from > begun {
				gone, pause = 0, pauseFirst
			}
			var refused *RefusedError
			if isFinal(err) && errors.As(err, &refused) {
				// A server that joined later keeps less than the others.
				gone++
				if refused.Status != http.StatusGone || gone >= len(c.metadata.addresses()) {
					yield(Entry{}, err)
					return
				}
			}
			sleep(ctx, pause)
		}
		yield(Entry{}, c.ended(ctx))
	}
}

// errEnough says that the caller wants no more entries.
var errEnough = errors.New("the caller wants no more entries")

// stream takes the entries that one server sends.
func (c *Client) stream(ctx context.Context, addr string, from raft.Index,
	take func(Entry) bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	quiet := time.AfterFunc(quietTime, cancel)
	defer quiet.Stop()
	resp, err := c.openStream(ctx, addr, "/v1/ledger/from/"+strconv.FormatUint(uint64(from), 10))
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }() // the stream has no end that could be missed
	if resp.StatusCode != http.StatusOK {
		return streamError(resp, addr)
	}
	lines := json.NewDecoder(awake{resp.Body, quiet})
	for {
		var e wire.LedgerEntry
		if err := lines.Decode(&e); err != nil {
			return err
		}
		if err := c.ended(ctx); err != nil { // the decoder may have buffered many entries
			return err
		}
		body := []byte(e.BodyBase64)
		if e.Body != nil {
			body = []byte(*e.Body)
		}
		quiet.Stop() // the caller may take its time
		if !take(Entry{Place{e.Index, e.Term, e.Pos}, body}) {
			return errEnough
		}
		quiet.Reset(quietTime)
	}
}

// awake restarts a timer whenever something is read.
type awake struct {
	io.Reader
	quiet *time.Timer
}

// Read implements io.Reader.
func (a awake) Read(b []byte) (int, error) {
	n, err := a.Reader.Read(b)
	a.quiet.Reset(quietTime)
	return n, err
}
