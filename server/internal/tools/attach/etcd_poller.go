package attach

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// poller polls one etcd URL in its own goroutines, so that a hanging URL does not delay other URLs.
// Each response is attributed to the member ID that it contains, regardless of which member was
// expected at the URL.
type poller struct {
	c    *Cluster
	at   string
	ctx  context.Context
	stop context.CancelFunc
	soon chan struct{} // signalled to request an early poll after a relayed message

	// The detailed flag is set while the URL serves /debug/vars, which has more detail than the
	// status call.
	detailed atomic.Bool
	// The several flag is set if more than one member has responded at the URL.
	several atomic.Bool
	// The want field is the number of members to search for behind the URL, in case the URL belongs
	// to a load balancer. Cluster.loop sets it.
	want atomic.Int64

	// The fields below are only accessed by the Cluster.loop goroutine.
	polled  bool      // whether the first round has finished
	visible []etcd.ID // the members that respond
	err     error     // the error of the last round, if no member responded
	foreign bool      // whether the last status came from another cluster
	unknown bool      // whether neither the last sample's sender nor its leader is a member
}

const (
	// When a relayed message may have changed a member's state, the member is polled after
	// earlyPollDelay, but no sooner than minPollInterval after the previous poll.
	earlyPollDelay  = 10 * time.Millisecond
	minPollInterval = 100 * time.Millisecond
	// varsRetryRounds is the number of pollFacts rounds between attempts to read /debug/vars from a
	// URL that did not serve it.
	varsRetryRounds = 30
)

func (c *Cluster) startPoller(at string, want int) *poller {
	w := &poller{c: c, at: at, soon: make(chan struct{}, 1)}
	w.ctx, w.stop = context.WithCancel(c.ctx)
	w.detailed.Store(true)
	w.want.Store(int64(want))
	c.wait.Go(w.pollRaft)
	c.wait.Go(w.pollFacts)
	return w
}

// balanced reports whether the URL belongs to a load balancer. It must be called on the
// Cluster.loop goroutine.
func (w *poller) balanced() bool { return w.several.Load() || w.c.addresses.shared[w.at] }

// report runs f on the Cluster.loop goroutine, unless the poller has been stopped by then.
func (w *poller) report(f func()) {
	w.c.do(func() {
		if w.ctx.Err() == nil {
			f()
		}
	})
}

func (w *poller) newSampler() *sampler {
	return &sampler{client: w.c.etcd, timeout: w.c.cfg.pollTimeout(), missed: map[etcd.ID]int{}}
}

func (w *poller) readVars(ctx context.Context, client *etcd.Client) (sample, error) {
	r, err := client.Raft(ctx, w.at)
	return sample{raft: r}, err
}

func (w *poller) readStatus(ctx context.Context, client *etcd.Client) (sample, error) {
	s, err := client.Status(ctx, w.at)
	return sample{raft: s.Raft(), status: &s}, err
}

// pollRaft polls the Raft state until the poller is stopped. It reads /debug/vars if the URL serves
// it, and uses etcd's status call otherwise.
func (w *poller) pollRaft() {
	s := w.newSampler()
	defer s.close()
	poll := func(f pollFunc) error {
		return s.poll(w.ctx, int(w.want.Load()), f, func(got sample) {
			w.several.Store(s.balanced())
			w.report(func() { w.c.handleSample(w, got) })
		})
	}

	hadVars := false
	every(w.ctx, pollInterval, w.soon, func() {
		var err error
		detailed := w.detailed.Load()
		if detailed {
			err = poll(w.readVars)
			hadVars = hadVars || err == nil
		}

		// If /debug/vars worked before and is now unreachable, skip the status call, which would
		// fail in the same way.
		becameUnreachable := hadVars && probe.Unreachable(err)
		if !detailed || (err != nil && !becameUnreachable) {
			if err = poll(w.readStatus); detailed && etcd.Responded(err) {
				w.detailed.Store(false)
			}
		}

		visible := s.visible()
		w.several.Store(s.balanced())
		w.report(func() {
			w.polled, w.visible, w.err = true, visible, err
			if hints.TimedOut(err) {
				w.c.handleTimeout(w)
			}
			w.c.reconcile()
		})
	})
}

// pollFacts complements pollRaft at a lower rate. While pollRaft reads /debug/vars, pollFacts reads
// the status for the database size and alarms. Otherwise it checks whether /debug/vars has become
// available.
func (w *poller) pollFacts() {
	s := w.newSampler()
	defer s.close()
	without := 0 // consecutive rounds without /debug/vars
	every(w.ctx, factsInterval, nil, func() {
		if !w.detailed.Load() {
			without++
			if without%varsRetryRounds == 1 && w.servesVars() {
				w.detailed.Store(true)
			}
			return
		}
		without = 0
		want := 0
		if w.several.Load() {
			want = int(w.want.Load())
		}
		// Errors are reported by pollRaft. If the status call is denied, the member is shown
		// without its database size and alarms.
		_ = s.poll(w.ctx, want, w.readStatus, func(got sample) {
			w.report(func() { w.c.handleStatus(w, got.status) })
		})
	})
}

func (w *poller) servesVars() bool {
	ctx, cancel := context.WithTimeout(w.ctx, w.c.cfg.pollTimeout())
	defer cancel()
	_, err := w.c.etcd.Raft(ctx, w.at)
	return err == nil
}

// sees reports whether a member responds at the poller's URL. It must be called on the Cluster.loop
// goroutine.
func (w *poller) sees(id etcd.ID) bool {
	return w.ctx.Err() == nil && !w.foreign && slices.Contains(w.visible, id)
}
