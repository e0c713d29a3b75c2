package hub

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Why a member of another program's cluster is not visible, and what would help.
const (
	reasonNotYet    = "it has not answered yet"
	reasonNoStream  = "the connection fails"
	reasonNoProgram = "its program was not found at the URLs in the command"
	remedyProgram   = "add the URL of its program to the command"
)

// introduce marks a new member of a polled cluster as not visible, until whoever polls it says
// otherwise. Without this, it would count as failed while the first request is under way.
func (h *Hub) introduce(m trace.Member) {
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

// updateVisibility marks the members of a program with an adapter as not visible while their state
// is not known, and removes the mark when it is.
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

// setNotVisible sends the reason for which a member is not visible, if that has changed. An empty
// reason means that it is visible.
func (h *Hub) setNotVisible(id raft.NodeID, reason, remedy string) {
	if h.state.Node(id).Fact(trace.FactNotVisible) != reason {
		h.tell(trace.Supervisor, trace.Measured{Node: id, Facts: []trace.Fact{
			{Name: trace.FactNotVisible, Value: reason}, {Name: trace.FactRemedy, Value: remedy}}})
	}
}
