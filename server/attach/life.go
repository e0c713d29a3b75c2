package attach

import (
	"context"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd/tap"
)

// Host runs the processes of the members, and does to them what a viewer asks for.
type Host interface {
	// Act kills, restarts, pauses or resumes a member, named as etcd knows it. The error is a
	// sentence for people.
	Act(ctx context.Context, member string, what trace.CommandKind) error
	// Life tells what becomes of the processes, whoever did it. What Act has done is there when it
	// returns.
	Life() <-chan Life
}

// Life is a change in the life of a member's process.
type Life struct {
	Member string
	// What has happened: kill for an end of the process, or restart, pause or resume.
	What trace.CommandKind
	// Why a process has ended: killed or died. Stays says that it stays down until it is restarted
	// by hand.
	Why   string
	Stays bool
}

// String says in a few words what has happened.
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

// live takes what has become of a member's process.
func (p *picture) live(id raft.NodeID, l *Life) []trace.Event {
	var body trace.Body
	fate := tap.Passed
	switch l.What {
	case trace.CommandKill:
		body, fate = trace.Crashed{Node: id, Why: l.Why, Stays: l.Stays}, tap.Down
	case trace.CommandPause:
		body = trace.Paused{Node: id}
	case trace.CommandResume:
		body = trace.Resumed{Node: id}
	default: // it is told when it answers; its messages are those of another incarnation
		last := p.nextID(id)
		p.told[id] = trace.EventID{Node: id, Boot: last.Boot + 1}
		return nil
	}
	p.paused[id] = l.What == trace.CommandPause
	events := []trace.Event{{ID: trace.EventID{Node: trace.Supervisor}, Body: body}}
	if d := p.drawn[id]; d != nil {
		world.Apply(&d.state, nil, &events[0])
	}
	return append(events, p.release(id, fate)...)
}

// down reports whether the process of a member is known to be paused or to have ended.
func (p *picture) down(id raft.NodeID) bool {
	d := p.drawn[id]
	return d != nil && (d.state.Nodes[0].Paused || !d.state.Nodes[0].Alive)
}

// restart tells that a member which was down answers again, with what it was found to have.
func (p *picture) restart(d *drawn, found *trace.NodeState) trace.Event {
	return p.event(d, trace.Started{Restart: true, Term: found.Term, Vote: found.Vote,
		Base: found.Log.Base, Runs: found.Log.Runs})
}
