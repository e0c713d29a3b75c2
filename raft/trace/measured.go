package trace

import "github.com/raftarium/raftarium/raft"

// Measured reports properties of a server that are not part of Raft, such as its version, database
// size and alarms. Each Fact replaces the previous one with the same name, and a Fact with an empty
// value removes it.
type Measured struct {
	Node  raft.NodeID
	Facts []Fact
}

// Fact is a human-readable property of a server.
type Fact struct {
	Name  string
	Value string
	Bad   bool // the condition prevents the server from accepting writes
}

// The names of the facts that have a special meaning for the page. Other facts are only listed in a
// table.
const (
	FactName     = "Name"      // the server's name in its own cluster
	FactNoAnswer = "No answer" // the reason why the server does not respond
	FactMessages = "Messages"  // set if some of the server's messages cannot be decoded

	// FactNotVisible is set while the observer cannot reach a server, and holds the reason. It says
	// nothing about the server's health.
	FactNotVisible = "Not visible from here"
	// FactRemedy tells the user how to make an unreachable server visible to the observer.
	FactRemedy = "To see it"
	// FactReported holds the leader's view of a server that the observer cannot reach.
	FactReported = "Reported by the leader"
	// FactAnswers is set for a server whose events do not arrive, while it still answers the
	// observer's own requests. It shows that the server is running.
	FactAnswers = "Answers the observer"
	// FactSuffrage is set only if the cluster does not report whether the server is a voter.
	FactSuffrage = "Suffrage"
	// FactUnsavedSnapshot is the index of a snapshot that a simulated server with a faulty store
	// believes to be durable, although it is not.
	FactUnsavedSnapshot = "Unsaved snapshot"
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
