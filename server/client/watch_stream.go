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
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/watch"
)

const (
	// watchSilence is how long a server may send nothing before it counts as frozen. It sends a
	// line every second.
	watchSilence = 3 * time.Second
	// maxWatchLine bounds the changes of one log entry. JSON needs up to 6 bytes for each of
	// theirs.
	maxWatchLine = 8 * machine.MaxBatchBytes
)

// errSilent is the error of a stream from a server that is frozen or unreachable.
var errSilent = errors.New("the server sent nothing in time")

// stream yields the changes that one server sends, and always returns an error. Accepted reports
// whether the server has sent a line without an error. GiveUp limits the watch's first connection.
func (w *watcher) stream(ctx context.Context, addr string, giveUp time.Time) (accepted bool,
	err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timeout := watchSilence
	if !w.connected {
		timeout = min(timeout, time.Until(giveUp))
	}
	silence := time.AfterFunc(timeout, func() { cancel(errSilent) })
	defer silence.Stop()
	body, err := w.open(ctx, addr)
	if err != nil {
		return false, err
	}
	defer func() { _ = body.Close() }() // the stream has no end that could be missed
	lines := bufio.NewScanner(timedReader{body, silence})
	lines.Buffer(make([]byte, 32<<10), maxWatchLine)
	var line watch.Line
	for lines.Scan() && ctx.Err() == nil {
		if err := line.Decode(lines.Bytes()); err != nil { // also if it was cut short
			return accepted, fmt.Errorf("%s sent a malformed line: %w", addr, err)
		}
		if line.Index+1 < w.opt.From {
			return accepted, fmt.Errorf("%s went back to index %d", addr, line.Index)
		}
		if line.Error == "" {
			accepted, w.connected, w.unable, w.compacted = true, true, nil, nil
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
	defer func() { _ = resp.Body.Close() }() // it has been read, or is given up
	err = cmp.Or(streamError(resp, addr), fmt.Errorf("%s answered %s", addr, resp.Status))
	switch status := resp.StatusCode; {
	case status == http.StatusGone:
		return nil, &CompactedError{From: w.opt.From, First: placeIn(resp.Header).Index}
	case status == http.StatusUpgradeRequired, // an older server has only its websocket here
		status == http.StatusNotFound && strings.Contains(err.Error(), "no such path"):
		return nil, errOldServer
	}
	return nil, err
}

// deliver yields the changes of a line and advances the position. A line has all changes of its
// index, so a connection that breaks cannot split them.
func (w *watcher) deliver(line *watch.Line) error {
	w.opt.From = line.Index + 1
	if w.yield == nil {
		return errEnough
	}
	for i, c := range line.Changes {
		if !w.yield(Change{c.Index, c.Kind, string(c.Key), c.Value, i+1 < len(line.Changes)}, nil) {
			return errEnough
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

// timedReader runs a timer only while a read is waiting, so that the time which the caller spends
// on a change does not count as the server's silence.
type timedReader struct {
	reader io.Reader
	timer  *time.Timer
}

// Read implements io.Reader.
func (t timedReader) Read(b []byte) (int, error) {
	t.timer.Reset(watchSilence)
	defer t.timer.Stop()
	return t.reader.Read(b)
}
