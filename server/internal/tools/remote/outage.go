package remote

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// OutageLog is an endpoint.Observer that reports when a stream loses and regains the cluster.
// Without it, an outage would look like data that does not change.
type OutageLog struct {
	Out io.Writer
	// Quiet is how long the stream may be interrupted before that is reported. It should be longer
	// than a failover.
	Quiet time.Duration

	mu       sync.Mutex
	timer    *time.Timer // runs during the first Quiet of an outage; nil if there is no outage
	since    time.Time   // when the outage began
	reason   string
	answered bool // reason is a server's own explanation, which says more than a network error
	reported bool
}

var _ endpoint.Observer = (*OutageLog)(nil)

// Interrupted implements endpoint.Observer.
func (o *OutageLog) Interrupted(addr string, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	first := o.timer == nil
	// The error that ended the stream, such as "the server is shutting down", is soon outdated.
	if refused, ok := errors.AsType[*client.RefusedError](err); ok && refused.Status != 0 {
		o.reason, o.answered = addr+": "+refused.Text, !first
	} else if first || !o.answered || strings.HasPrefix(o.reason, addr+": ") {
		causes := strings.Split(err.Error(), ": ")
		o.reason, o.answered = addr+": "+causes[len(causes)-1], false
	}
	if !first {
		return
	}
	var timer *time.Timer
	timer = time.AfterFunc(o.Quiet, func() {
		o.mu.Lock()
		defer o.mu.Unlock()
		if o.timer == timer {
			o.reported = true
			fmt.Fprintf(o.Out, "raftarium: lost the connection to the cluster (%s); trying again\n",
				o.reason)
		}
	})
	o.timer, o.since = timer, time.Now()
}

// Receiving implements endpoint.Observer.
func (o *OutageLog) Receiving(addr string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.reported {
		fmt.Fprintf(o.Out, "raftarium: reconnected to the cluster at %s after %v\n", addr,
			time.Since(o.since).Round(time.Second))
	}
	o.reset()
}

// Stop cancels a pending report. Call it when the stream has ended for good.
func (o *OutageLog) Stop() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.reset()
}

func (o *OutageLog) reset() {
	if o.timer != nil {
		o.timer.Stop()
	}
	o.timer, o.reported = nil, false
}
