package attach

import (
	"context"

	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/tap"
)

// Host controls the processes of the etcd members on behalf of the UI.
type Host interface {
	// Act kills, restarts, pauses or resumes the member with the given etcd name. The error is
	// shown to the user.
	Act(ctx context.Context, member string, what trace.CommandKind) error
	// Life returns a channel of process state changes, including those that Act did not cause. The
	// change from a call of Act is in the channel by the time Act returns.
	Life() <-chan Life
}

// Life is a state change of a member's process.
type Life struct {
	Member string
	// The What field holds the kind of change: kill (for any exit of the process), restart, pause
	// or resume.
	What trace.CommandKind
	// The Why field holds the cause of an exit: "killed" or "died". The Stays field is true if the
	// process will not be restarted automatically.
	Why   string
	Stays bool
}

// String returns a short description of the change for the terminal.
func (l *Life) String() string {
	switch l.What {
	case trace.CommandKill:
		return l.Why
	case trace.CommandPause:
		return "paused"
	case trace.CommandResume:
		return "continues"
	}
	return "started again"
}

// processEvents records a state change of a member's process and returns the resulting events.
func (p *model) processEvents(id raft.NodeID, l *Life) []trace.Event {
	var body trace.Body
	fate := tap.Passed
	switch l.What {
	case trace.CommandKill:
		body, fate = trace.Crashed{Node: id, Why: l.Why, Stays: l.Stays}, tap.Down
	case trace.CommandPause:
		body = trace.Paused{Node: id}
	case trace.CommandResume:
		body = trace.Resumed{Node: id}
	// The process was restarted. The restart event is published only when the member responds
	// again, but the process may send messages before that. Increment the boot number in the
	// member's event IDs now, so that those messages are attributed to the new process.
	default:
		p.nextBoot(id)
		return nil
	}
	p.paused[id] = l.What == trace.CommandPause
	events := []trace.Event{{ID: trace.EventID{Node: trace.Supervisor}, Body: body}}
	if d := p.views[id]; d != nil {
		world.Apply(&d.state, nil, &events[0])
	}
	return append(events, p.flushQueued(id, fate)...)
}

// down reports whether a member's process is known to be paused or to have exited.
func (p *model) down(id raft.NodeID) bool {
	d := p.views[id]
	return d != nil && (d.state.Nodes[0].Paused || !d.state.Nodes[0].Alive)
}

// restart returns the Started event for a member that was down and responds again. The found
// argument is the member's newly sampled state.
func (p *model) restart(d *memberView, found *trace.NodeState) trace.Event {
	return p.emit(d, trace.Started{Restart: true, Term: found.Term, Vote: found.Vote,
		Base: found.Log.Base, Runs: found.Log.Runs})
}
