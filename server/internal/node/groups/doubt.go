package groups

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// A server with an empty store cannot know whether it is new or has lost its data. If it has lost
// its data, it has forgotten its vote and the entries that it acknowledged, and its vote could
// elect a leader that lacks committed entries. Unless Config.New is set, such a server therefore
// starts "in doubt": its vote counts only in a unanimous election. As a result, the first leader of
// a new cluster needs the votes of all initial members. Later leaders need a majority.

// isEmpty reports whether a store holds no term, vote, snapshot or log entry.
func isEmpty(im *raft.Image) bool {
	return im.Term == 0 && im.Vote == 0 && im.Base.Index == 0 && im.Snapshot.Index == 0 &&
		len(im.Entries) == 0
}

// mayHaveLostData reports whether this server may have run before and lost its entire store.
func (g *group) mayHaveLostData(im *raft.Image) bool {
	return isEmpty(im) && !g.cfg.New
}

// logDoubt logs that the node may have lost data, and explains how that restricts its vote. It is a
// warning unless the server may be new.
func (g *group) logDoubt(st store.Store, im *raft.Image) {
	log, id := g.cfg.Node.Log, g.cfg.Node.Raft.ID
	if isEmpty(im) {
		// An additional group is usually empty because it was just created, so it logs nothing.
		if g.name == wire.FirstGroup {
			g.logEmptyStart()
		}
		return
	}

	if f, ok := st.(*store.File); ok && f.Report().Copied && g.cfg.CustomStore == nil {
		log.Warn(fmt.Sprintf("%v has a data directory that was copied or restored from a "+
			"backup, so it may lack entries that %v acknowledged after that. Until it has caught "+
			"up with a leader, its vote counts only if every member grants its own. If the "+
			"directory was only moved, and no other copy of it is in use, stop %v and run: "+
			"raftarium doctor %s --moved", id, id, id, humanize.Shell(g.cfg.Node.Dir)))
		return
	}

	if !im.Forgot {
		log.Warn("the node is in doubt: the last write to its log is incomplete; until it "+
			"has caught up with a leader, its vote counts only for the former leader, or if "+
			"every member grants its own", "node", id.String())
		return
	}

	log.Warn("the node is in doubt: it may have lost its vote and entries that it acknowledged; "+
		"until it has caught up with a leader, it does not count towards commits, and its vote "+
		"counts only if every member grants its own", "node", id.String())
}

// logEmptyStart logs what a server with an empty store will wait for. Without a data marker, that
// is usually a first start. The node loop warns later if the cluster proves to be older.
func (g *group) logEmptyStart() {
	n := &g.cfg.Node
	id, voters := n.Raft.ID, n.Raft.Members
	if g.marker != "" {
		n.Log.Warn(founders.DescribeMissingData(id, n.Dir, g.marker))
		return
	}

	var next string
	switch {
	case g.cfg.soleFounder():
		next = "It starts a new cluster, unless another server has data of this one"
	case slices.Contains(voters, id):
		next = "It waits until it reaches all of " + humanize.List(voters) + ", or a leader that " +
			"they have elected; this is normal at the first start of a cluster"
	default:
		next = "It waits for a leader; this is normal for a server that joins a cluster"
	}

	switch {
	case g.cfg.Store == store.KindMemory:
		n.Log.Info(fmt.Sprintf("%v has an empty memory store, so it is in doubt. %s", id, next))
	case g.cfg.CustomStore != nil:
		n.Log.Info(fmt.Sprintf("%v has an empty custom store. %s", id, next), "dir", n.Dir)
	default:
		n.Log.Info(fmt.Sprintf("%v has an empty data directory. %s", id, next), "dir", n.Dir)
	}
}

// awaitNextSecond sleeps until the clock reaches the next full second, and returns that Unix time.
// A server needs a boot number that is greater than those of its earlier runs. If it has no
// reliable record of them, it uses this time. The sleep ensures that no earlier run started in the
// same second. It sleeps only once, because a clock that a test supplies may stand still.
//
// The number is still too low if the clock was set back, or if the server has just restarted more
// than once per second with its data, because each restart increments it. A leader then learns of
// the lost data from the flag Forgot in the server's responses.
func awaitNextSecond(ctx context.Context, clock func() raft.Time) (uint32, error) {
	now := clock()
	next := now/raft.Second + 1
	if !timeutil.Sleep(ctx, time.Duration(next*raft.Second-now)*time.Microsecond) {
		return 0, fmt.Errorf("waiting for the next second: %w", ctx.Err())
	}
	return uint32(next), nil
}
