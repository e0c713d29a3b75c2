package server

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/store"
)

// A server cannot tell a first start from one whose data is gone: in both cases its store is empty.
// If the data is gone, the server has forgotten its vote and the entries that it acknowledged, and
// its vote could elect a leader without them. So it starts in doubt, unless Config.New says that it
// never ran: the first leader of a new cluster needs the votes of all founders, later ones need a
// majority.

// neverWritten reports whether a store holds nothing that its server could have promised.
func neverWritten(im *raft.Image) bool {
	return im.Term == 0 && im.Vote == 0 && im.Base.Index == 0 && im.Snapshot.Index == 0 &&
		len(im.Entries) == 0
}

// mayHaveForgotten reports whether the server may have run before on data that it no longer has.
func (g *group) mayHaveForgotten(im *raft.Image) bool {
	if g.cfg.Store == store.KindMemory {
		return g.cfg.Forgetful
	}
	return neverWritten(im) && !g.cfg.New
}

// beginsAlone reports whether the server is the only one that its cluster began with.
func (c *Config) beginsAlone() bool { return slices.Equal(c.Raft.Members, []raft.NodeID{c.ID}) }

// tellDoubt says why the server starts in doubt, and what ends that.
func (g *group) tellDoubt(st store.Store, im *raft.Image) {
	if g.cfg.Store == store.KindFile && neverWritten(im) {
		if g.name == FirstGroup {
			g.tellEmpty()
		}
		return // a new group is mostly just that
	}
	if f, ok := st.(*store.File); ok && f.Report().Copied {
		g.cfg.Log.Warn(fmt.Sprintf("%v has a data directory that was copied or restored from a "+
			"backup, so it may lack entries that %v acknowledged after that. Until it has caught "+
			"up with a leader, its vote counts only if every member grants its own. If the "+
			"directory was only moved, and no other copy of it is in use, stop %v and run: "+
			"raftarium doctor %s --moved", g.cfg.ID, g.cfg.ID, g.cfg.ID, g.cfg.Dir))
		return
	}
	if !im.Forgot {
		g.cfg.Log.Warn("the node is in doubt: the last write to its log is incomplete; until it "+
			"has caught up with a leader, its vote counts only for the former leader, or if "+
			"every member grants its own", "node", g.cfg.ID.String())
		return
	}
	g.cfg.Log.Warn("the node is in doubt: it may have lost its vote and entries that it "+
		"acknowledged; until it has caught up with a leader, it does not count towards commits, "+
		"and its vote counts only if every member grants its own", "node", g.cfg.ID.String())
}

// tellEmpty says what an empty data directory means for this server.
func (g *group) tellEmpty() {
	id, founders := g.cfg.ID, slices.Clone(g.cfg.Raft.Members)
	lost := fmt.Sprintf("If %v has run before, its data is missing: is the volume mounted?", id)
	var now string
	switch {
	case g.cfg.beginsAlone():
		now = fmt.Sprintf("%v starts a new cluster, unless another server has data of this one", id)
	case slices.Contains(founders, id):
		now = fmt.Sprintf("%v waits until it reaches all of %s, or a leader that they have "+
			"elected; this is normal at the first start of a cluster", id, names(founders))
	default:
		now = fmt.Sprintf("%v waits for a leader; this is normal for a server that joins a cluster",
			id)
	}
	g.cfg.Log.Warn(fmt.Sprintf("%v has an empty data directory. %s. %s", id, now, lost), "dir",
		g.cfg.Dir)
}

// names lists servers for people.
func names(ids []raft.NodeID) string {
	var list []string
	for _, id := range ids {
		list = append(list, id.String())
	}
	return strings.Join(list, ", ")
}

// newSecond waits until the next second begins and gives it, as the number of an incarnation that
// knows nothing of those before: each of them began in an earlier second, so it had a lower one.
func newSecond(ctx context.Context, clock func() raft.Time) (uint32, error) {
	next := clock()/raft.Second + 1
	for left := next*raft.Second - clock(); left > 0; left = next*raft.Second - clock() {
		wsconn.Sleep(ctx, time.Duration(left)*time.Microsecond)
		if err := ctx.Err(); err != nil {
			return 0, fmt.Errorf("waiting for the next second: %w", err)
		}
	}
	return uint32(next), nil
}
