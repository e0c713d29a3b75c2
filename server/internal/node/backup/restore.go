package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// Target describes the new cluster that a backup is restored to. Its UUID must be new, so that
// servers of the old and the new cluster reject each other.
type Target struct {
	Cluster uuid.UUID
	Servers []raft.NodeID // all are voters
	Dirs    []string      // the data directory of each server, in the same order
	FS      store.FS      // holds the files in Dirs

	// Finish is called when all stores are written. The restore takes effect only if it succeeds.
	Finish func() error
	// Disown removes what Finish has written outside the directories, in this restore or an earlier
	// one. See unfinished.Transaction.
	Disown func(dir string, cluster uuid.UUID) error
}

// Restore creates the data directories of a new cluster that has every group in the plan. The
// directories must pass CheckDir. If Restore fails or ctx is cancelled, it removes everything that
// it has created. If the process dies, no server starts on what is left, and Restore can be
// repeated.
//
// The restore has succeeded if the error is an *unfinished.LeftoverError.
func (plan *Plan) Restore(ctx context.Context, t *Target) error {
	tx := &unfinished.Transaction{FS: t.FS, Disown: t.Disown}
	created, err := prepare(tx, t.Dirs)
	if err == nil {
		err = tx.Begin(t.Cluster, plan.Others())
	}
	if err == nil {
		err = plan.write(ctx, t)
	}
	if err == nil {
		err = tx.Commit()
	}
	if err == nil || errors.As(err, new(*unfinished.LeftoverError)) {
		return err
	}

	if cleanup := tx.RollBack(); cleanup != nil && cleanup.Error() != err.Error() {
		err = &CleanupError{Err: err, Cleanup: cleanup}
	}
	removeEmpty(created)
	return err
}

// CleanupError reports that a restore has failed, and could not remove all of its files.
type CleanupError struct{ Err, Cleanup error }

// Error implements error.
func (e *CleanupError) Error() string {
	return fmt.Sprintf("%v; removing the restore's files failed too: %v", e.Err, e.Cleanup)
}

// write writes all files of the new cluster.
func (plan *Plan) write(ctx context.Context, t *Target) error {
	// Several parts of the plan may come from the same backup. One restorer restores all of those
	// parts, so skip a backup that has already been restored.
	var done []*Checked
	for _, p := range plan.Parts {
		if slices.Contains(done, p.From) {
			continue
		}
		done = append(done, p.From)
		r := &restorer{ctx: ctx, plan: plan, target: t, from: p.From}
		if err := r.run(); err != nil {
			return err
		}
	}

	for _, dir := range t.Dirs {
		if err := plan.writeFoundings(dir, t); err != nil {
			return err
		}
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	return t.Finish()
}

// founding returns the initial configuration of a restored group, as JSON.
func (p *Part) founding(t *Target) []byte {
	text, _ := json.Marshal(catalog.Founding{Machine: p.Machine, Members: t.Servers}) // never fails
	return text
}

// writeFoundings writes the initial configuration file of each group. A server opens the additional
// groups for which it finds such a file.
func (plan *Plan) writeFoundings(dir string, t *Target) error {
	for _, p := range plan.Parts[1:] {
		path := catalog.Dir(dir, p.Name) + ".json"
		if err := metafile.Replace(t.FS, path, append(p.founding(t), '\n')); err != nil {
			return fmt.Errorf("writing %s: %w", path, err)
		}
	}
	first := founders.New(t.Servers, plan.Parts[0].Machine)
	return first.Write(t.FS, dir)
}

// listCommands returns the put commands that register the additional groups in the first group,
// under the new cluster's UUID. Without them, a server that joins later would not start those
// groups.
func (plan *Plan) listCommands(t *Target) (commands [][]byte) {
	for _, p := range plan.Parts[1:] {
		put := machine.Command{Op: machine.OpPut, Key: catalog.Key(t.Cluster, p.Name),
			Value: string(p.founding(t))}
		commands = append(commands, put.Encode())
	}
	return commands
}

// restorer is a Sink that restores the planned groups of one input, and skips its other groups.
type restorer struct {
	ctx    context.Context
	plan   *Plan
	target *Target
	from   *Checked

	headers int
	group   *groupWriter // nil while a group is skipped
}

func (r *restorer) run() error {
	err := r.from.Source(r)
	if err == nil {
		err = r.endGroup()
	}
	if err == nil && r.headers <= r.from.Groups[len(r.from.Groups)-1].ordinal {
		err = r.changedError()
	}
	if r.group != nil {
		err = errors.Join(err, r.group.close())
	}
	return err
}

func (r *restorer) changedError() error {
	return fmt.Errorf("%s was changed while it was being restored", r.from.Name)
}

// Begin implements Sink.
func (r *restorer) Begin(h *Header) error {
	if err := r.endGroup(); err != nil {
		return err
	}
	i := slices.IndexFunc(r.plan.Parts, func(p Part) bool {
		return p.From == r.from && p.ordinal == r.headers
	})
	r.headers++
	if i < 0 {
		return nil
	}
	p := &r.plan.Parts[i]
	if h.Cluster != p.Cluster || h.After != p.After || h.Last != p.Last {
		return r.changedError()
	}
	r.group = &groupWriter{ctx: r.ctx, part: p}
	if p.Name == wire.FirstGroup && p.HasKeys() {
		r.group.commands = r.plan.listCommands(r.target)
	}
	return r.group.open(r.target)
}

// State implements Sink.
func (r *restorer) State(piece []byte) error {
	if r.group == nil {
		return nil
	}
	return r.group.state(piece)
}

// Entries implements Sink.
func (r *restorer) Entries(es []raft.Entry) error {
	if r.group == nil {
		return nil
	}
	return r.group.entries(es)
}

func (r *restorer) endGroup() error {
	g := r.group
	if g == nil {
		return nil
	}
	r.group = nil
	return errors.Join(g.end(), g.close())
}
