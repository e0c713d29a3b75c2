package attach

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
	"github.com/raftarium/raftarium/server/internal/foreign/probe"
)

// watch polls one URL in goroutines of its own, so that a URL that hangs delays no other. A
// response is attributed to the member that it names, whichever member was expected at the URL.
type watch struct {
	c    *Cluster
	at   string
	ctx  context.Context
	stop context.CancelFunc
	soon chan struct{} // is signalled when a message has just changed the member

	// detailed is set while the URL serves /debug/vars, which has more than the status.
	detailed atomic.Bool
	// several is set if more than one member has responded at the URL.
	several atomic.Bool
	// want is the number of members to search for behind the URL. The loop sets it.
	want atomic.Int64

	// These belong to the loop.
	polled  bool      // the first round has ended
	visible []etcd.ID // the members that respond
	err     error     // of the last round, if no member has responded
	foreign bool      // the last status was from another cluster
}

const (
	// After a message has changed a member, it is polled with a delay of soonAfter, but at most
	// once in soonRest.
	soonAfter = 10 * time.Millisecond
	soonRest  = 100 * time.Millisecond
	// detailEvery is the number of measurements between two attempts to read /debug/vars at a URL
	// that has not served it.
	detailEvery = 30
)

func (c *Cluster) watch(at string, want int) *watch {
	w := &watch{c: c, at: at, soon: make(chan struct{}, 1)}
	w.ctx, w.stop = context.WithCancel(c.ctx)
	w.detailed.Store(true)
	w.want.Store(int64(want))
	c.wait.Go(w.pollRaft)
	c.wait.Go(w.pollFacts)
	return w
}

// balanced reports whether the URL belongs to a load balancer. It is called by the loop.
func (w *watch) balanced() bool { return w.several.Load() || w.c.addresses.shared[w.at] }

// every calls f at once, then at an interval, and also when soon is signalled. A call that takes
// longer than the interval delays the next one.
func (w *watch) every(interval time.Duration, soon <-chan struct{}, f func()) {
	t := time.NewTicker(interval)
	defer t.Stop()
	for w.ctx.Err() == nil {
		began := time.Now()
		f()
		select {
		case <-t.C:
			continue
		case <-soon:
		case <-w.ctx.Done():
			return
		}
		select {
		case <-time.After(max(soonAfter, soonRest-time.Since(began))):
		case <-w.ctx.Done():
		}
	}
}

// report runs f in the loop, unless the watch has been stopped by then.
func (w *watch) report(f func()) {
	w.c.do(func() {
		if w.ctx.Err() == nil {
			f()
		}
	})
}

func (w *watch) newSampler() *sampler {
	return &sampler{client: w.c.etcd, timeout: w.c.cfg.pollTimeout(), missed: map[etcd.ID]int{}}
}

func (w *watch) readVars(ctx context.Context, client *etcd.Client) (sample, error) {
	r, err := client.Raft(ctx, w.at)
	return sample{raft: r}, err
}

func (w *watch) readStatus(ctx context.Context, client *etcd.Client) (sample, error) {
	s, err := client.Status(ctx, w.at)
	return sample{raft: s.Raft(), status: &s}, err
}

// pollRaft polls the Raft state: from /debug/vars where that is served, and otherwise the status.
func (w *watch) pollRaft() {
	s := w.newSampler()
	defer s.close()
	poll := func(f pollFunc) error {
		return s.poll(w.ctx, int(w.want.Load()), f, func(got sample) {
			w.several.Store(s.balanced())
			w.report(func() { w.c.takeSample(w, got) })
		})
	}
	hadVars := false
	w.every(lookEvery, w.soon, func() {
		var err error
		detailed := w.detailed.Load()
		if detailed {
			err = poll(w.readVars)
			hadVars = hadVars || err == nil
		}
		// If /debug/vars has worked and now times out, the status would only time out as well.
		if !detailed || err != nil && !(hadVars && probe.Away(err)) {
			if err = poll(w.readStatus); detailed && etcd.Responded(err) {
				w.detailed.Store(false)
			}
		}
		visible := s.visible()
		w.several.Store(s.balanced())
		w.report(func() {
			w.polled, w.visible, w.err = true, visible, err
			w.c.reconcile()
		})
	})
}

// pollFacts polls what pollRaft does not: the status while pollRaft reads /debug/vars, and
// otherwise whether /debug/vars has become available.
func (w *watch) pollFacts() {
	s := w.newSampler()
	defer s.close()
	without := 0 // consecutive measurements without /debug/vars
	w.every(measureEvery, nil, func() {
		if !w.detailed.Load() {
			if without++; without%detailEvery == 1 && w.servesVars() {
				w.detailed.Store(true)
			}
			return
		}
		without = 0
		want := 0
		if w.several.Load() {
			want = int(w.want.Load())
		}
		// pollRaft reports errors. A member whose status is denied is shown without these facts.
		_ = s.poll(w.ctx, want, w.readStatus, func(got sample) {
			w.report(func() { w.c.takeStatus(w, got.status) })
		})
	})
}

func (w *watch) servesVars() bool {
	ctx, cancel := context.WithTimeout(w.ctx, w.c.cfg.pollTimeout())
	defer cancel()
	_, err := w.c.etcd.Raft(ctx, w.at)
	return err == nil
}

// sees reports whether a member responds at the URL. It is called by the loop.
func (w *watch) sees(id etcd.ID) bool {
	return w.ctx.Err() == nil && !w.foreign && slices.Contains(w.visible, id)
}
