package observation

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/raft"
)

// AddInferred adds a finding of an observer that polls a cluster to a server's report. For a link,
// it amends the element of r.Links, or appends one.
func (r *Report) AddInferred(f *Finding) {
	lasted, took := age(f.Age, 0), steady(0, f.Took)
	switch f.Kind {
	case condition.DiskStuck:
		r.StuckFor = lasted
	case condition.DiskSlow:
		r.Fsync = Slow{Took: took, For: lasted}
	case condition.LinkDown:
		l := r.AddLink(f.Peer)
		l.Why, l.DownFor = f.Why, lasted
	case condition.LinkSlow:
		r.AddLink(f.Peer).RoundTrip = Slow{Took: took, For: lasted}
	case condition.Restarting:
		r.Restarts, r.RestartsWithin = f.Count, window(f.Age, 0)
	default:
		r.Problems = append(r.Problems, Problem{Kind: f.Kind, Why: f.Why, For: lasted, Took: took})
	}
}

// AddLink returns the report's link to a peer, and appends it first if it is missing. A link that
// is listed without a reason counts as working.
func (r *Report) AddLink(peer raft.NodeID) *Link {
	if !slices.ContainsFunc(r.Links, func(l Link) bool { return l.Peer == peer }) {
		r.Links = append(r.Links, Link{Peer: peer})
	}
	return r.Link(peer)
}
