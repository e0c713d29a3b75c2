package hub

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// These texts explain in the web UI why a member of a third-party cluster cannot be observed, and
// how to fix that.
const (
	reasonNotYet    = "it has not answered yet"
	reasonNoStream  = "the connection fails"
	reasonNoProgram = "its program was not found at the URLs in the command"
	remedyProgram   = "add the URL of its program to the command"
)

// markPending marks a new member of a polled cluster as "not visible", which indicates that
// the member's state is unknown. The poller clears the mark. Without it, the member would be shown
// as failed while the first poll is in flight.
func (h *Hub) markPending(m trace.Member) {
	if h.streams() || h.cfg.Tapped {
		return
	}
	var facts []trace.Fact
	if m.EngineID != "" && m.EngineID != m.ID.String() {
		facts = append(facts, trace.Fact{Name: trace.FactName, Value: m.EngineID})
	}
	h.tell(trace.Supervisor, trace.Measured{Node: m.ID,
		Facts: append(facts, trace.Fact{Name: trace.FactNotVisible, Value: reasonNotYet})})
}

// updateVisibility marks each member as "not visible" while its state is unknown, and clears the
// mark otherwise. It applies only to clusters of third-party programs that stream their events
// through package adapter.
func (h *Hub) updateVisibility() {
	if !h.cfg.Streams {
		return
	}
	for _, m := range h.cfg.Members {
		switch n := h.state.Node(m.ID); {
		case n == nil:
		case n.Known && !n.Silent:
			h.setNotVisible(m.ID, "", "")
		case m.Address == "":
			h.setNotVisible(m.ID, reasonNoProgram, remedyProgram)
		case n.Silent:
			h.setNotVisible(m.ID, reasonNoStream, "")
		default:
			h.setNotVisible(m.ID, reasonNotYet, "")
		}
	}
}

// setNotVisible publishes the reason why a member is not visible, if the reason has changed. An
// empty reason marks the member as visible.
func (h *Hub) setNotVisible(id raft.NodeID, reason, remedy string) {
	if h.state.Node(id).Fact(trace.FactNotVisible) != reason {
		h.tell(trace.Supervisor, trace.Measured{Node: id, Facts: []trace.Fact{
			{Name: trace.FactNotVisible, Value: reason}, {Name: trace.FactRemedy, Value: remedy}}})
	}
}
