package client

import (
	"bufio"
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

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/wire"
)

// followTimeout is how long Follow waits for data before it tries another server. A server that
// knows the leader sends an empty line every 2 s as a keepalive.
const followTimeout = 7 * time.Second

// Entry is a committed ledger entry: its position and its body.
type Entry struct {
	Place
	Body []byte
}

// AppendAll appends one ledger entry per body, in order, with a single request. It returns the
// positions of the entries. After a *RefusedError no entry was appended; after an *UnknownError
// some may have been. A call is limited to machine.MaxBatch bodies and to 4 MiB of JSON.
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
		// The request succeeded, but its response is malformed. Return an UnknownError, because
		// the records may be in the ledger, and a caller that retries could append them twice.
		return nil, &UnknownError{fmt.Errorf("reading the answer: %w", err)}
	}

	places := make([]Place, len(bodies))
	for i, e := range all.Entries {
		places[i] = Place{e.Index, e.Term, e.Pos}
	}
	return places, nil
}

// Follow iterates over the ledger's entries, starting at index from, and waits for new entries
// until ctx is cancelled. If from is 0, it starts at the oldest retained entry. If a server fails,
// Follow continues on another.
//
// The iteration always ends with an error, which is either ctx.Err() or a *RefusedError. The
// *RefusedError has status 410 if no server retains the next entry, and wraps a *ClusterError if
// the cluster was replaced, for example by a restore.
func (c *Client) Follow(ctx context.Context, from raft.Index) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		ctx, cancel := c.bind(ctx)
		defer cancel()
		c.pool.AwaitLeader(ctx)

		var rejected rejections
		for misses, pause := 0, pauseFirst; c.doneErr(ctx) == nil; pause = min(2*pause, pauseMost) {
			addr, _ := c.pool.Target(true)
			begun := from
			err := c.streamLedger(ctx, addr, from, func(e Entry) bool {
				from = e.Index + 1
				return yield(e, nil)
			})
			if errors.Is(err, errStopped) {
				return
			}

			if from > begun {
				misses, pause, rejected = 0, pauseFirst, rejections{}
			}

			err = rejected.failOver(ctx, c, addr, err)
			var refused *RefusedError
			if isFinal(err) && errors.As(err, &refused) {
				// Status 410 means that this server has discarded the next entry. Try the other
				// servers before giving up, because they may retain older entries.
				misses++
				if refused.Status != http.StatusGone || misses >= len(c.pool.Addresses()) {
					yield(Entry{}, err)
					return
				}
			}

			endpoint.ObserverOf(ctx).Interrupted(addr, err)
			timeutil.Sleep(ctx, pause)
		}

		yield(Entry{}, c.doneErr(ctx))
	}
}

// errStopped reports that the caller has broken out of the iteration.
var errStopped = errors.New("the caller wants no more entries")

// streamLedger reads ledger entries from one server and passes them to yield. It always returns an
// error.
func (c *Client) streamLedger(ctx context.Context, addr string, from raft.Index,
	yield func(Entry) bool) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	idle := time.AfterFunc(followTimeout, func() { cancel(errWatchTimeout) })
	defer idle.Stop()

	resp, err := c.openStream(ctx, addr, "/v1/ledger/from/"+strconv.FormatUint(uint64(from), 10))
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }() // a close error does not affect the result
	if resp.StatusCode != http.StatusOK {
		return streamError(resp, addr)
	}

	// A server without a leader accepts the request but sends nothing, so wait for the first byte.
	body := bufio.NewReader(idleReader{resp.Body, idle})
	if _, err := body.Peek(1); err != nil {
		return err
	}
	endpoint.ObserverOf(ctx).Receiving(addr)

	lines := json.NewDecoder(body)
	for {
		var e wire.LedgerEntry
		if err := lines.Decode(&e); err != nil {
			return err
		}
		if err := c.doneErr(ctx); err != nil { // the decoder may have buffered many entries
			return err
		}

		body := []byte(e.BodyBase64)
		if e.Body != nil {
			body = []byte(*e.Body)
		}

		idle.Stop() // time spent in yield does not count towards the timeout
		if !yield(Entry{Place{e.Index, e.Term, e.Pos}, body}) {
			return errStopped
		}
		idle.Reset(followTimeout)
	}
}

// idleReader resets an idle timer after each read.
type idleReader struct {
	io.Reader
	idle *time.Timer
}

// Read implements io.Reader.
func (r idleReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.idle.Reset(followTimeout)
	return n, err
}
