package client

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/watch"
)

const (
	// watchTimeout is how long a watch waits for data before it considers the server hung. A
	// healthy server sends a line every second.
	watchTimeout = 3 * time.Second
	// maxWatchLine limits the size of a line, which holds the changes of one log entry. JSON
	// escaping can turn each byte of a key or value into 6 bytes.
	maxWatchLine = 8 * machine.MaxBatchBytes
)

// errWatchTimeout reports that a server has sent nothing for watchTimeout.
var errWatchTimeout = errors.New("the server sent nothing in time")

// stream yields the changes that one server sends, and always returns an error. accepted reports
// whether the server sent at least one line that was not an error. deadline applies only until the
// watch has connected for the first time.
func (w *watcher) stream(ctx context.Context, addr string, deadline time.Time) (accepted bool,
	err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	timeout := watchTimeout
	if !w.connected {
		timeout = min(timeout, time.Until(deadline))
	}
	idle := time.AfterFunc(timeout, func() { cancel(errWatchTimeout) })
	defer idle.Stop()

	body, err := w.open(ctx, addr)
	if err != nil {
		return false, err
	}
	defer func() { _ = body.Close() }() // a close error does not affect the result

	lines := bufio.NewScanner(timedReader{body, idle})
	lines.Buffer(make([]byte, 32<<10), maxWatchLine)
	var line watch.Line
	for lines.Scan() && ctx.Err() == nil {
		if err := line.Decode(lines.Bytes()); err != nil { // also detects a truncated line
			return accepted, fmt.Errorf("%s sent a malformed line: %w", addr, err)
		}
		// w.opt.From is the next index that the watcher needs. A progress line may report the index
		// just before w.opt.From, so only a still lower index is an error.
		if line.Index+1 < w.opt.From {
			return accepted, fmt.Errorf("%s went back to index %d", addr, line.Index)
		}

		if line.Error == "" && !accepted {
			endpoint.ObserverOf(ctx).Receiving(addr)
			accepted, w.connected, w.discarded, w.compacted = true, true, nil, nil
		}
		if err := w.deliver(&line); err != nil {
			return accepted, err
		}
	}

	return accepted, fmt.Errorf("watching at %s: %w", addr,
		cmp.Or(context.Cause(ctx), lines.Err(), io.EOF))
}

// open requests the changes from the watcher's position on, and returns the response's body.
func (w *watcher) open(ctx context.Context, addr string) (io.ReadCloser, error) {
	query := url.Values{"prefix": {w.opt.Prefix}}
	if w.opt.Key != "" {
		query = url.Values{"key": {w.opt.Key}}
	}
	if w.opt.From != 0 {
		query.Set("from", strconv.FormatUint(uint64(w.opt.From), 10))
	}

	resp, err := w.client.openStream(ctx, addr, "/v1/watch?"+query.Encode())
	if err != nil {
		return nil, err
	}
	if resp.StatusCode == http.StatusOK {
		return resp.Body, nil
	}

	defer func() { _ = resp.Body.Close() }() // a close error does not affect the result
	if resp.StatusCode == http.StatusGone {
		return nil, &CompactedError{From: w.opt.From, First: parsePlace(resp.Header).Index}
	}
	return nil, cmp.Or(streamError(resp, addr), fmt.Errorf("%s answered %s", addr, resp.Status))
}

// deliver yields the changes in a line and advances opt.From. One line holds all changes of a log
// entry, so a broken connection never delivers only some of them.
func (w *watcher) deliver(line *watch.Line) error {
	w.opt.From = line.Index + 1
	if w.yield == nil {
		return errStopped
	}
	for i, c := range line.Changes {
		if !w.yield(Change{c.Index, c.Kind, string(c.Key), c.Value, i+1 < len(line.Changes)}, nil) {
			return errStopped
		}
	}
	switch {
	case line.Status == http.StatusGone:
		return &CompactedError{From: w.opt.From, First: line.FirstIndex}
	case line.Error != "":
		return &RefusedError{Status: line.Status, Text: line.Error}
	}
	return nil
}

// timedReader runs a timer only while Read is blocked, so that the time that the caller spends
// processing a change does not count towards watchTimeout.
type timedReader struct {
	reader io.Reader
	timer  *time.Timer
}

// Read implements io.Reader.
func (t timedReader) Read(b []byte) (int, error) {
	t.timer.Reset(watchTimeout)
	defer t.timer.Stop()
	return t.reader.Read(b)
}
