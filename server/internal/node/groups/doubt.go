package groups

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/mismatch"
	"github.com/raftarium/raftarium/server/internal/timeutil"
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
	if g.cfg.Store == store.KindMemory {
		return g.cfg.Forgetful
	}
	return isEmpty(im) && !g.cfg.New
}

// logDoubt logs that the node may have lost data, and explains how that restricts its vote. It is a
// warning unless the cluster may be new. The node loop then warns if the cluster proves to be old.
func (g *group) logDoubt(st store.Store, im *raft.Image) {
	log, id := g.cfg.Node.Log, g.cfg.Node.Raft.ID
	report := log.Warn
	if isEmpty(im) && slices.Contains(g.cfg.Node.Raft.Members, id) {
		report = log.Info
	}

	if g.cfg.Store == store.KindFile && isEmpty(im) {
		// An additional group is usually empty because it was just created, so it logs nothing.
		if g.name == wire.FirstGroup {
			report(g.describeEmptyDir(), "dir", g.cfg.Node.Dir)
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

	cause := "it may have lost its vote and entries that it acknowledged"
	if isEmpty(im) {
		cause = "it has no data, and cannot tell a first start from a restart"
	}
	report("the node is in doubt: "+cause+"; until it has caught up with a leader, it does not "+
		"count towards commits, and its vote counts only if every member grants its own", "node",
		id.String())
}

// describeEmptyDir explains that the data directory is empty, and what the server will wait for.
func (g *group) describeEmptyDir() string {
	id, founders := g.cfg.Node.Raft.ID, g.cfg.Node.Raft.Members
	lost := fmt.Sprintf("If %v has run before, its data is missing. %s", id,
		mismatch.VolumeAdvice(id.String()))
	var next string
	switch {
	case g.cfg.soleFounder():
		next = fmt.Sprintf("%v starts a new cluster, unless another server has data of this one",
			id)
	case slices.Contains(founders, id):
		next = fmt.Sprintf("%v waits until it reaches all of %s, or a leader that they have "+
			"elected; this is normal at the first start of a cluster", id, humanize.List(founders))
	default:
		next = fmt.Sprintf("%v waits for a leader; this is normal for a server that joins a "+
			"cluster", id)
	}
	what := "data directory"
	if g.cfg.CustomStore != nil {
		what = "custom store"
	}
	return fmt.Sprintf("%v has an empty %s. %s. %s", id, what, next, lost)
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
