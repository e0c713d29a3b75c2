package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// A Mover returns these errors to make a Watcher reconnect without reporting its current server as
// lost.
var (
	// ErrMove continues the stream at the server that now has the highest rank; see Ranks.
	ErrMove = errors.New("another server reaches more members")
	// ErrKeyFrame does the same, and makes the hub start with a gap and a key frame.
	ErrKeyFrame = errors.New("the viewer needs a key frame")
)

func isMove(err error) bool { return errors.Is(err, ErrMove) || errors.Is(err, ErrKeyFrame) }

// farAhead is so far ahead of any hub's clock that the hub does not resume the stream there, and
// sends a key frame instead. The protocol has no other way to request one.
const farAhead = 60 * 60 * raft.Second

// Follow receives events on behalf of another viewer, which has already seen those up to from. It
// differs from Run in two ways. It moves when Consume returns the decision of the caller's Mover.
// And it returns an error as soon as no server delivers the stream, so that the viewer learns of
// the outage. It calls lost if the server that it was reading from is unavailable.
func (w *Watcher) Follow(ctx context.Context, from framing.Place, lost func(raft.NodeID)) error {
	p, err := w.Pool()
	if err != nil {
		return err
	}
	w.Stream = framing.NewRemote(1, func(frame []byte) {
		if w.Stream.Edge() < 0 { // after the first events, Stream knows its own position
			frame = editHello(frame, func(h *framing.Hello) {
				h.Since, h.Seen, h.Epoch, h.Made = from.Since, from.Seen, from.Epoch, from.Made
			})
		}
		w.send(ctx, frame)
	})
	for server := raft.NodeID(0); ; {
		begun := time.Now()
		if server, err = w.followAny(ctx, p, server, lost); err != nil {
			return err
		}
		if !timeutil.Sleep(ctx, redialPause-time.Since(begun)) {
			return ctx.Err()
		}
	}
}

// send writes a frame of Stream to the current connection.
func (w *Watcher) send(ctx context.Context, frame []byte) {
	if w.needsKeyFrame {
		frame = editHello(frame, func(h *framing.Hello) { h.Since += farAhead })
	}
	_ = w.conn.Write(ctx, websocket.MessageBinary, frame) // a failed write also fails the next read
}

// editHello applies edit to a Hello frame. It returns other frames unchanged.
func editHello(frame []byte, edit func(*framing.Hello)) []byte {
	stream, body, _ := framing.Decode(frame) // Stream has just encoded it
	hello, ok := body.(framing.Hello)
	if !ok {
		return frame
	}
	edit(&hello)
	return framing.Append(nil, stream, hello)
}

// followAny streams from the best member that accepts, and returns its ID when that connection
// ends, or 0 if Consume has asked to reconnect. previous is the result of the last call.
func (w *Watcher) followAny(ctx context.Context, p *endpoint.Pool, previous raft.NodeID,
	lost func(raft.NodeID)) (raft.NodeID, error) {
	var rejected, unreachable error
	views := p.ProbeAll(ctx, p.Addresses(), w.Round(probeGrace))
	Rank(p, views).sort(views)

	isPrevious := func(v endpoint.View) bool { return v.Err == nil && v.ID == previous }
	for i, view := range views {
		// Report the previous server as lost if its probe failed, or if this loop has already tried
		// it without success. The hub of the next server may never have heard from the previous
		// server, so the viewer could otherwise keep showing that server as healthy.
		if previous != 0 && !slices.ContainsFunc(views[i:], isPrevious) {
			lost(previous)
			previous = 0
		}

		status, _ := errors.AsType[*endpoint.StatusError](view.Err)
		switch {
		case view.Err == nil && !p.Belongs(view.Address, &view.Metadata):
			rejected = cmp.Or(rejected, fmt.Errorf("%s has the data of another cluster with the "+
				"same UUID", view.Address))
		case view.Err == nil:
			w.connected, w.Server = false, view.ID
			err := w.watch(ctx, p, view.Address)
			if ctx.Err() != nil || errors.As(err, new(OutputError)) {
				return 0, err
			}
			if w.connected {
				w.needsKeyFrame = errors.Is(err, ErrKeyFrame)
				if isMove(err) {
					return 0, nil
				}
				if errors.Is(err, errFrozen) && w.Hung != nil {
					w.Hung(view.ID)
				}
				return view.ID, nil
			}
			rejected = cmp.Or(rejected, w.explainWatch(ctx, p, view.Address, err))
		case view.Err == endpoint.ErrForeign:
			rejected = cmp.Or(rejected, fmt.Errorf("%s belongs to cluster %s, not to cluster %s",
				view.Address, view.Cluster, p.Cluster()))
		case status == nil:
			unreachable = cmp.Or(unreachable, fmt.Errorf("no server of the cluster responds "+
				"(%s: %w)", view.Address, Reason(view.Err)))
		case status.Status == http.StatusUnauthorized:
			rejected = cmp.Or(rejected, w.TokenRequired("watching "+view.Address))
		default:
			rejected = cmp.Or(rejected, fmt.Errorf("watching %s: %w", view.Address, status))
		}
	}

	return 0, cmp.Or(rejected, unreachable)
}

// explainWatch explains why a running server did not deliver the stream.
func (w *Watcher) explainWatch(ctx context.Context, p *endpoint.Pool, address string,
	cause error) error {
	if errors.Is(cause, errDenied) {
		return w.explainDenial(address)
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	resp, err := p.Send(ctx, address, &endpoint.Request{Method: http.MethodGet, Path: "/v1/watch"})
	if err == nil {
		_ = resp.Body.Close() // only the status is needed
		// A hub asks for an upgrade, so a success or a redirect comes from a catch-all route.
		if resp.StatusCode == http.StatusNotFound || resp.StatusCode < http.StatusBadRequest {
			return fmt.Errorf("%s is a Raftarium server, but does not serve /v1/watch: its "+
				"program must call hub.Mount(s) before s.Start, from the package "+
				"github.com/raftarium/raftarium/server/hub", address)
		}
	}
	return fmt.Errorf("watching %s: %w", address, Reason(cause))
}
