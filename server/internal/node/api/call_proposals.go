package api

import (
	"context"
	"net/http"
	"sync"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// proposalTracker determines whether a call of a handler may have changed the replicated state, in
// which case the call must not be reported as refused.
//
// A proposal belongs to the running call from whose context its own is derived. Any other proposal
// could still have been caused by a handler, through context.Background or a worker goroutine. It
// therefore counts for every call that is running when the proposal starts.
type proposalTracker struct {
	mu      sync.Mutex
	running map[*trackedCall]struct{}
}

// trackedCall is one call of a handler. The tracker's mutex guards its fields.
type trackedCall struct {
	tracker   *proposalTracker
	proposals int  // those that are in progress, are committed or have an unknown outcome
	refused   bool // the client was told that the call has no effect
}

// callKey is the context key of a *trackedCall.
type callKey struct{}

// beginCall returns the context for a handler. The caller must call end on the result.
func (t *proposalTracker) beginCall(ctx context.Context) (context.Context, *trackedCall) {
	c := &trackedCall{tracker: t}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.running == nil {
		t.running = map[*trackedCall]struct{}{}
	}
	t.running[c] = struct{}{}
	return context.WithValue(ctx, callKey{}, c), c
}

func (c *trackedCall) end() {
	c.tracker.mu.Lock()
	defer c.tracker.mu.Unlock()
	delete(c.tracker.running, c)
}

// mayHaveCommitted reports whether a proposal of the call has committed or still can. If not, and
// refuse is true, all later proposals with the call's context fail, so that the refusal stays true.
func (c *trackedCall) mayHaveCommitted(refuse bool) bool {
	c.tracker.mu.Lock()
	defer c.tracker.mu.Unlock()
	c.refused = refuse && c.proposals == 0
	return c.proposals > 0
}

// beginProposal counts a proposal, and returns the calls that may have caused it.
func (t *proposalTracker) beginProposal(ctx context.Context) (calls []*trackedCall, err error) {
	own, _ := ctx.Value(callKey{}).(*trackedCall)
	if own != nil {
		t = own.tracker // the handler may belong to another server in this process
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if own != nil && own.refused {
		return nil, &respond.Problem{Status: http.StatusConflict, Outcome: raft.OutcomeRefused,
			Text: "the command was not proposed, because its handler has already refused the " +
				"call; call Propose before the handler returns"}
	}
	if _, ok := t.running[own]; ok {
		own.proposals++
		return []*trackedCall{own}, nil
	}
	for c := range t.running {
		c.proposals++
		calls = append(calls, c)
	}
	return calls, nil
}

// discountProposal reverts beginProposal for a proposal that was refused.
func discountProposal(calls []*trackedCall) {
	for _, c := range calls {
		c.tracker.mu.Lock()
		c.proposals--
		c.tracker.mu.Unlock()
	}
}
