package receipts

// This file remembers why a request was refused. The last attempt does not show that, because a
// client retries within milliseconds.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Refusal is a server's refusal of an attempt. The zero Refusal means that there was none.
type Refusal struct {
	By  raft.NodeID
	Why raft.Reason
}

// Redirects reports whether the attempt was refused only because it did not reach a leader.
func (r Refusal) Redirects() bool { return r.Why == raft.WhyNotLeader || r.Why == raft.WhyNoLeader }

// recordRefusal updates r.Refusal after a server has responded to the last attempt.
func (r *Receipt) recordRefusal(s *trace.State) {
	latest := Refusal{r.Last.Node, r.Last.Why}
	switch {
	case r.Last.Outcome != raft.OutcomeRefused:
	case r.blocksItself(s):
		r.Refusal = Refusal{}
	case latest.Redirects() && (leads(s, r.Work.Leader) || r.refusalStands(s)):
		// The client is trying one server after the other, which adds no information.
	default:
		r.Refusal = latest
	}
}

// refusalStands reports whether the server of r.Refusal still has the role in which it refused.
func (r *Receipt) refusalStands(s *trace.State) bool {
	if r.Refusal.Redirects() {
		return r.Refusal.Why == r.Last.Why && !leads(s, r.Refusal.By)
	}
	return leads(s, r.Refusal.By)
}

func leads(s *trace.State, id raft.NodeID) bool {
	n := facts.Node(s, id)
	return n != nil && n.Alive && n.Role == raft.Leader
}

// blocksItself reports whether the last attempt of a membership change was refused because an
// earlier attempt is still in progress.
func (r *Receipt) blocksItself(s *trace.State) bool {
	n := facts.Node(s, r.Last.Node)
	if r.Op != "change" || r.Last.Why != raft.WhyChanging || !r.MayRepeat() || n == nil {
		return false
	}
	if r.Work.Leader == n.ID && r.Work.request != r.Last.Request {
		return true
	}
	// A new leader may have inherited the unfinished change with its log.
	config := new(facts.Configs).Of(n)
	if n.ConfigIndex <= n.Commit && !config.Joint() {
		return false
	}
	members := slices.Concat(config.Voters, config.Learners)
	return slices.ContainsFunc(strings.Fields(r.Value), func(word string) bool {
		named := func(id raft.NodeID) bool { return id.String() == word[1:] }
		switch word[0] {
		case '-':
			return !slices.ContainsFunc(members, named)
		case '~':
			return slices.ContainsFunc(config.Learners, named)
		}
		return slices.ContainsFunc(members, named)
	})
}
