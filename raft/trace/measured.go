package trace

import "github.com/raftarium/raftarium/raft"

// Measured says how Node stands beside Raft: its version, the size of its database, its alarms. A
// fact replaces the one of that name; one with an empty value removes it.
type Measured struct {
	Node  raft.NodeID
	Facts []Fact
}

// Fact is something that a server says of itself, for people.
type Fact struct {
	Name  string
	Value string
	Bad   bool // it keeps the server from taking writes
}

// The names of facts that are more than a line in a table.
const (
	FactName     = "Name"      // what a server is called where it comes from
	FactNoAnswer = "No answer" // why nothing is heard of a server
	FactMessages = "Messages"  // some of its messages cannot be read

	// FactNotVisible is set while the observer cannot reach a server, and holds the reason. It says
	// nothing about the server's health.
	FactNotVisible = "Not visible from here"
	// FactRemedy says what would make such a server visible.
	FactRemedy = "To see it"
	// FactReported is what the leader currently reports about a server that is not visible.
	FactReported = "Reported by the leader"
	// FactSuffrage is set only if the cluster does not report whether a server votes.
	FactSuffrage = "Suffrage"
)

// The values of FactReported.
const (
	ReportedActive   = "active"
	ReportedBehind   = "behind"
	ReportedInactive = "not responding"
)

// Fact returns the value of a node's fact, or an empty string if it has none of that name.
func (n *NodeState) Fact(name string) string {
	for i := range n.Facts {
		if n.Facts[i].Name == name {
			return n.Facts[i].Value
		}
	}
	return ""
}

// Kind implements Body.
func (Measured) Kind() Kind { return KindMeasured }

func (p *pass) fact(f *Fact) {
	p.text("name", &f.Name)
	p.text("value", &f.Value)
	p.bool("bad", &f.Bad)
}
