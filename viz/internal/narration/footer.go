package narration

import (
	"slices"

	"github.com/raftarium/raftarium/raft/trace"
)

// The names of the facts that a live server reports.
const (
	factProcess = "Process"
	factAddress = "Address"
)

// HasFacts reports whether a server is live, and so reports its process, port or name.
func HasFacts(n *trace.NodeState) bool {
	return n.Fact(factProcess) != "" || n.Fact(factAddress) != "" || n.Fact(trace.FactName) != ""
}

// ProcessTexts describes a live server in several forms, from the longest to the shortest. Some may
// be empty. They name the server's host only if the servers are not all on one host.
func (t *Narrator) ProcessTexts(n *trace.NodeState) (texts [6]string) {
	if !HasFacts(n) {
		return texts
	}

	var process, store string
	if pid := n.Fact(factProcess); pid != "" && n.Alive {
		process = t.Pair("pid", " ", Truncate(pid, 10))
	}
	if n.Store == "file" || n.Store == "memory" {
		store = t.Pair(n.Store, " ", "store")
	}
	name := t.Data(Truncate(n.Fact(trace.FactName), 24))
	first := t.Join(name, process)

	host, port := splitAddress(n.Fact(factAddress))
	if i := slices.Index(t.hosts.names, host); i >= 0 && len(t.hosts.names) > 1 {
		address := t.address(host, port)
		named := t.Join(name, address)
		return [...]string{t.Join(t.Join(first, address), store), t.Join(named, store), named,
			address, t.address(t.hosts.long[i], port), t.Data(t.hosts.short[i])}
	}

	if port != "" {
		port = t.Pair("port", " ", port)
	}
	full := t.Join(t.Join(first, port), store)
	if !HasDisk(n) { // that a crash loses its data matters most
		return [6]string{full, t.Join(first, store), store, first}
	}
	return [6]string{full, t.Join(first, port), first, port}
}

// address returns a text such as "db-1:7001" as Data. The port may be empty.
func (w *Words) address(host, port string) string {
	if port == "" {
		return w.Data(host)
	}
	return w.Data(w.Pair(host, ":", port))
}

// ValuesOf returns the values that a server has applied, or nil if they are unknown or hidden.
func (t *Narrator) ValuesOf(n *trace.NodeState) *Values {
	if t.hides(HideValues) {
		return nil
	}
	return t.appliedValues(n)
}

// appliedValues returns the values that a server has applied, or nil if they are unknown. Replaying
// the log cannot determine them if a faulty state machine may have been restored from a snapshot.
func (t *Narrator) appliedValues(n *trace.NodeState) *Values {
	rule := t.Assessment.Guarantees.Rule
	isMachineFaulty := rule == "sessions-not-in-snapshot" || rule == "entry-not-applied"
	if t.Bodies == nil || (n.Snapshot.Index > 0 && isMachineFaulty) {
		return nil
	}
	return t.replay.valuesOf(n, t.Bodies)
}
