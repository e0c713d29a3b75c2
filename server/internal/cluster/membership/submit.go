package membership

// This file sends a request, and retries it while it is certain that it had no effect.

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/wire"
)

// Cluster is a connection to the cluster that is changed.
type Cluster interface {
	survey.Cluster
	// Submit posts an administrative request at most once. s is a current survey, and what names
	// the action. If a server has refused the request, the error is an *endpoint.StatusError
	// itself. Any other error, also one that wraps such a response, is final.
	Submit(ctx context.Context, s *survey.Survey, what, path string, body []byte) error
}

// retryTimeout is how long a request is retried while there is no leader or another membership
// change is in progress.
const retryTimeout = 10 * time.Second

// contactTimeout is how long a request is retried while the leader has not heard from a server that
// the request needs. The leader treats a new server as unreachable until its first responses
// arrive, and a running server after a stall of about one election timeout.
const contactTimeout = 2 * time.Second

// retryWindow returns how long to retry a request that a server has refused with the error r. It
// returns 0 if the refusal is final.
func retryWindow(request any, r *endpoint.StatusError) time.Duration {
	_, isTransfer := request.(wire.TransferRequest)
	targetIsUnreachable := isTransfer && r.Why == raft.WhyUnreachable.Name()
	wouldLoseQuorum := r.Why == raft.WhyWouldStall.Name()

	switch {
	case r.Status == http.StatusServiceUnavailable:
		return retryTimeout
	case targetIsUnreachable || wouldLoseQuorum:
		return contactTimeout
	}
	return 0
}

// submit posts a membership change or a leadership transfer, and retries temporary rejections.
// Before each attempt it calls check, and returns its error if there is one.
func submit(ctx context.Context, c Cluster, what, path string, request any,
	check func(*survey.Survey) error) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	for begun := time.Now(); ; {
		s, err := survey.Take(ctx, c)
		if err == nil {
			err = check(s)
		}
		if err != nil {
			return err
		}
		err = c.Submit(ctx, s, what, path, body)
		r, refused := err.(*endpoint.StatusError)
		if !refused {
			return err
		}

		isFinal := time.Since(begun) > retryWindow(request, r)
		if isFinal || !timeutil.Sleep(ctx, 200*time.Millisecond) {
			if r.Status == http.StatusServiceUnavailable && !exit.Interrupted(ctx) {
				err = explainedRefusal{survey.ExplainStall(c, err), r}
			}
			return fmt.Errorf("%s: %w", what, err)
		}
	}
}

// explainedRefusal is a refusal whose text has been replaced by a diagnosis.
type explainedRefusal struct {
	error
	refusal *endpoint.StatusError
}

// Unwrap returns the refusal.
func (e explainedRefusal) Unwrap() error { return e.refusal }
