package remote

// This file chooses the servers from which a command, such as 'raftarium record', reads events.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// endpointPollInterval is the pause between two probes of endpoints that are down.
const endpointPollInterval = 100 * time.Millisecond

// Run receives events until ctx is done. When a connection is lost, or another server reaches more
// members, it reconnects to another server. It fails if the first connection cannot be established,
// if the cluster's UUID changes, or if Consume returns an OutputError. It returns a TokenError if
// an endpoint refuses the stream because of the token and no other server provides it.
//
// Consume must take the events with Next.
func (w *Watcher) Run(ctx context.Context) error {
	p, err := w.Pool()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	var polling sync.WaitGroup
	defer polling.Wait()
	defer cancel()

	var poll StatusPoll
	w.checkMove = func() error {
		if w.Server == 0 || w.State == nil || AllRunning(w.State) {
			w.mover.IgnoreEarlierRounds()
			return w.mover.Decide(w.Server, Ranking{})
		}
		return w.mover.Decide(w.Server, poll.Latest(ctx, p, &polling))
	}
	w.Stream = framing.NewRemote(1, func(frame []byte) { w.send(ctx, frame) })

	withMembers := false
	for {
		frames := w.frames.Load()
		err := w.round(ctx, p, withMembers)
		switch {
		case ctx.Err() != nil:
			return nil
		case isMove(err):
			withMembers = true
			continue
		case !w.Stream.Ready(), IsClusterError(err), isDenied(err),
			errors.As(err, new(OutputError)):
			return err
		case !timeutil.Sleep(ctx, redialPause):
			return nil
		}

		// The user may have chosen the endpoints for a reason, such as a proxy, so the other
		// members are tried only after those have failed. A round with the members has short
		// timeouts, and is therefore followed by one that gives the endpoints all of w.Timeout.
		failed := w.frames.Load() == frames || errors.Is(err, errFrozen)
		withMembers = failed && !withMembers
	}
}

// Next appends events that have been received to dst, up to its capacity.
func (w *Watcher) Next(dst []trace.Event) ([]trace.Event, error) {
	events, _, err := w.Stream.Next(math.MaxInt64, dst)
	w.mover.Observe(w.Server, events)
	w.Disconnected = w.Disconnected && len(events) == 0
	return events, err
}

// round probes the endpoints, and if withMembers is set also the other members. It then streams
// from each responsive server in the order of their ranks, moving on when the connection ends.
func (w *Watcher) round(ctx context.Context, p *endpoint.Pool, withMembers bool) error {
	var views []endpoint.View
	if withMembers {
		views = probeMembers(ctx, p)
	}
	if views == nil {
		views = w.probe(ctx, p)
	}
	endpoints := p.Seeds()
	unreachable := w.Check(p, views[:len(endpoints)])
	if IsClusterError(unreachable) {
		return unreachable
	}
	Rank(p, views).sort(views)

	var errs endpointErrors
	var denied error
	for i := range views {
		address := views[i].Address
		isEndpoint := slices.Contains(endpoints, address)
		if !mayStream(p, &views[i], isEndpoint) {
			continue
		}

		w.Server = views[i].ID
		err := w.watch(ctx, p, address)
		connected := w.connected
		w.connected = false
		if connected {
			w.needsKeyFrame = errors.Is(err, ErrKeyFrame)
			w.Disconnected = w.Disconnected || ctx.Err() == nil
		}

		switch {
		case ctx.Err() != nil, errors.As(err, new(OutputError)), errors.Is(err, ErrKeyFrame):
			return err
		case errors.Is(err, ErrMove):
			fmt.Fprintf(w.Log, "raftarium: leaving %s, because %v\n", address, err)
			return err
		case isEndpoint && IsClusterError(err):
			return w.explainConflict(err)
		case isEndpoint && errors.Is(err, errDenied):
			denied = w.explainDenial(address) // during a rotation, another server may accept it
		case connected:
			denied, unreachable = nil, nil
			fmt.Fprintf(w.Log, "raftarium: the connection to %s was lost: %v; trying again\n",
				address, Reason(err))
		}
		if isEndpoint { // the failure of any other member must not end Run
			errs.add(address, err)
		}
	}
	return cmp.Or(denied, unreachable, errs.err())
}

// probeMembers probes the endpoints and the other members. It omits the servers of 'raftarium run',
// which stop when their supervisor does.
//
// Members behind a firewall keep the round waiting until its timeout. If an endpoint that was down
// responds in the meantime, probeMembers returns nil at once, so that the caller can use it.
func probeMembers(ctx context.Context, p *endpoint.Pool) []endpoint.View {
	ctx, cancel := context.WithCancelCause(ctx)
	var polling sync.WaitGroup
	defer polling.Wait()
	defer cancel(nil)

	errEndpointIsBack := errors.New("an endpoint responds again")
	polling.Go(func() {
		for wasDown := false; ; wasDown = true {
			views := p.ProbeAll(ctx, p.Seeds(), StatusRound)
			if slices.ContainsFunc(views, func(v endpoint.View) bool { return v.Err == nil }) {
				if wasDown {
					cancel(errEndpointIsBack)
				}
				return
			}
			if !timeutil.Sleep(ctx, endpointPollInterval) {
				return
			}
		}
	})

	views := p.ProbeAll(ctx, p.AdminAddresses(), StatusRound)
	if context.Cause(ctx) == errEndpointIsBack {
		return nil
	}
	return views
}

// mayStream reports whether a server should be asked for the stream.
//
// An endpoint may also respond to the probe with an HTTP error, because 'raftarium attach' serves
// events but no /v1/status. An address from the list of members may lead anywhere from this
// machine, so its status must show that it belongs to the cluster.
func mayStream(p *endpoint.Pool, v *endpoint.View, isEndpoint bool) bool {
	if v.Err != nil {
		return isEndpoint && errors.As(v.Err, new(*endpoint.StatusError))
	}
	return isEndpoint || p.Belongs(v.Address, &v.Metadata)
}
