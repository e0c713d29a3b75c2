package facts

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxConfigs bounds the size of a Configs.
const maxConfigs = 64

// Configs caches decoded configurations. The zero value is ready to use. Callers must not modify
// the results.
type Configs struct {
	decoded map[raft.Packed]raft.Configuration
}

// Of returns the configuration in force at a server.
func (c *Configs) Of(n *trace.NodeState) raft.Configuration {
	if n.Config == "" {
		return raft.Configuration{Voters: n.Members}
	}
	config, ok := c.decoded[n.Config]
	if !ok {
		if c.decoded == nil || len(c.decoded) >= maxConfigs {
			c.decoded = map[raft.Packed]raft.Configuration{}
		}
		config = n.Configuration()
		c.decoded[n.Config] = config
	}
	return config
}

// ConfigFor returns the configuration by which a server counts. If n is nil or has none, that is
// the newest one. If no server has one, all servers count as voters.
func ConfigFor(s *trace.State, n *trace.NodeState) (config raft.Configuration) {
	if n == nil || !Configured(n) {
		n = NewestConfigured(s)
	}
	if n != nil && n.Config == "" {
		return raft.Configuration{Voters: n.Members}
	} else if n != nil {
		return n.Configuration()
	}
	for i := range s.Nodes {
		config.Voters = append(config.Voters, s.Nodes[i].ID)
	}
	return config
}

// Voters returns the voters of both halves of a configuration, sorted. The caller must not modify
// the result.
func Voters(config raft.Configuration) []raft.NodeID {
	if !config.Joint() {
		return config.Voters
	}
	ids := slices.Concat(config.Voters, config.Outgoing)
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Configured reports whether a server's configuration is known.
func Configured(n *trace.NodeState) bool { return len(n.Members) > 0 || n.Config != "" }

// NewestConfigured returns the server whose configuration entry has the highest term and index, or
// nil if no server has a configuration.
func NewestConfigured(s *trace.State) (best *trace.NodeState) {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; Configured(n) && (best == nil || newerConfig(n, best)) {
			best = n
		}
	}
	return best
}

// newerConfig reports whether a server's configuration is newer than another's.
func newerConfig(n, than *trace.NodeState) bool {
	if n.Known != than.Known {
		return n.Known
	}
	if NotVisible(n) != NotVisible(than) { // its configuration may be stale
		return NotVisible(than)
	}
	if downUncommitted(n) != downUncommitted(than) {
		return downUncommitted(than)
	}
	if superseded(n, than) != superseded(than, n) {
		return superseded(than, n)
	}
	a, b := configTerm(n), configTerm(than)
	return a > b || (a == b && n.ConfigIndex > than.ConfigIndex)
}

// superseded reports whether another server has committed a different entry at the index of a
// server's configuration, which can then never be committed.
func superseded(n, by *trace.NodeState) bool {
	return n.Commit < n.ConfigIndex && n.ConfigIndex <= by.Commit &&
		Entry{n.ConfigIndex, configTerm(n)}.In(by) == Replaced
}

// downUncommitted reports whether a server is down with an uncommitted configuration. That
// configuration has no effect unless a running server has it too.
func downUncommitted(n *trace.NodeState) bool { return !n.Alive && n.ConfigIndex > n.Commit }

// configTerm returns the term of the entry that made a server's configuration. For a compacted
// entry it returns the term of the snapshot.
func configTerm(n *trace.NodeState) raft.Term {
	if t, ok := n.Log.TermAt(n.ConfigIndex); ok {
		return t
	}
	return n.Log.Base.Term
}
