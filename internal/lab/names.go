package lab

import (
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/raft"
)

// names returns the names that the program has for the servers of a cluster: S0, S1 and so on after
// the variable "me" in the MIT lab, S1, S2 and so on for package jsraft, and Maelstrom's node IDs
// otherwise.
func (l *Lab) names(servers int) servernames.Names {
	if l.hasHandlers() {
		names := make(servernames.Names, servers)
		for i := range names {
			names[i].ID = raft.NodeID(i + 1)
			names[i].Name = names[i].ID.String()
		}
		return names
	}
	if l.isCourse() {
		return servernames.FromZero("S", servers)
	}
	return servernames.FromZero("n", servers)
}

// relabel puts the program's own server names into the verdict for f. Until then, all texts of the
// lab use the names that raft.NodeID prints. It must be the last change to the verdict's texts.
func (l *Lab) relabel(v *verdict.Verdict, f *judge.Finding) {
	names := l.names(v.Servers)
	for _, m := range names {
		v.Names = append(v.Names, m.Name)
	}
	v.Title = names.Relabel(v.Title, f.Verbatim...)
	for i := range v.Story {
		v.Story[i].Text = names.Relabel(v.Story[i].Text, f.Verbatim...)
	}
}
