package groups

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/store"
)

// A server with a custom store also opens a file store in its data directory, whose log stays
// empty. That store locks the directory, checks the server's identity, assigns boot numbers and
// detects a copied directory. The file metafile.CustomStore marks such a directory.

const customStoreNote = "The log and the snapshots of this server are in its program's own store.\n"

// openCustomStore opens the data directory and returns Config.CustomStore. If it fails, it closes
// both.
func (g *group) openCustomStore(ctx context.Context) (_ store.Store, err error) {
	if g.identity, err = g.openFileStore(ctx); err == nil {
		err = g.adoptCustomStore()
	}
	if err != nil {
		return nil, errors.Join(err, g.closeStore(g.cfg.CustomStore))
	}
	return g.cfg.CustomStore, nil
}

// adoptCustomStore checks that the data directory has no log of its own, and marks it. A new or
// copied directory is no evidence that the custom store has all that this server acknowledged, so
// the server then starts in doubt.
func (g *group) adoptCustomStore() error {
	n := &g.cfg.Node
	own, err := g.identity.Load()
	if err != nil {
		return err
	}
	if !isEmpty(&own) {
		return fmt.Errorf("%s has the data of a file store, which CustomStore would ignore: "+
			"unset CustomStore, or use an empty Dir and let the server catch up", n.Dir)
	}
	if metafile.HasCustomStore(n.FS, n.Dir) && !own.Doubtful {
		return nil
	}
	// The doubt must be durable in the custom store before the directory stops showing its cause.
	if err := g.doubtCustomStore(); err != nil {
		return fmt.Errorf("CustomStore: %w", err)
	}
	if err := g.identity.Write([]raft.Write{{HardState: true}}); err != nil {
		return err
	}
	return metafile.Replace(n.FS, filepath.Join(n.Dir, metafile.CustomStore),
		[]byte(customStoreNote))
}

// doubtCustomStore records in the custom store that it may have lost data. It does nothing if the
// store is empty; mayHaveLostData handles that case.
func (g *group) doubtCustomStore() error {
	im, err := g.cfg.CustomStore.Load()
	if err != nil || isEmpty(&im) {
		return err
	}
	n := &g.cfg.Node
	n.Log.Warn("the custom store has data, but the data directory is new, copied or damaged",
		"node", n.Raft.ID.String(), "dir", n.Dir)
	return g.cfg.CustomStore.Write([]raft.Write{{HardState: true, Term: im.Term, Vote: im.Vote,
		Doubtful: true, Forgot: true}})
}

// closeStore closes the group's store, and then the data directory of a custom store.
func (g *group) closeStore(st store.Store) error {
	err := st.Close()
	if g.identity != nil {
		err = errors.Join(err, g.identity.Close())
	}
	return err
}

// checkCanAddGroups returns an error if this server cannot run additional groups.
func (c *Config) checkCanAddGroups() error {
	if c.CustomStore == nil {
		return nil
	}
	return &respond.Problem{Status: http.StatusConflict, Text: c.Node.Raft.ID.String() +
		" has a custom store, which holds only one group; further groups need a built-in store"}
}
