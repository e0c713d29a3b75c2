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
	"github.com/raftarium/raftarium/server/internal/node/catalog"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// Target describes the new cluster that a backup is restored to. Its UUID must be new, so that
// servers of the old and the new cluster reject each other.
type Target struct {
	Cluster uuid.UUID
	Servers []raft.NodeID // all are voters
	Dirs    []string      // the data directory of each server, in the same order
}

// Restore creates the data directories of a new cluster with all groups of the plan, and then calls
// finish for each directory. The directories must be empty or not exist. If Restore fails or ctx is
// cancelled, it removes everything that it has created.
func (plan *Plan) Restore(ctx context.Context, t *Target,
	finish func(dir string) error) (err error) {
	var before []folder
	defer func() {
		if err != nil {
			err = errors.Join(err, rollBack(before))
		}
	}()
	if before, err = prepare(t.Dirs); err != nil {
		return err
	}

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
		if err := finish(dir); err != nil {
			return err
		}
	}
	return nil
}

// founding returns the initial configuration of a restored group, as JSON.
func (p *Part) founding(t *Target) []byte {
	text, _ := json.Marshal(catalog.Founding{Machine: p.Machine, Members: t.Servers}) // never fails
	return text
}

// writeFoundings writes the initial configuration file of each additional group. A server opens the
// groups for which it finds such a file.
func (plan *Plan) writeFoundings(dir string, t *Target) error {
	for _, p := range plan.Parts[1:] {
		path := catalog.Dir(dir, p.Name) + ".json"
		if err := store.WriteWhole(path, append(p.founding(t), '\n'), 0o600); err != nil {
			return err
		}
	}
	return nil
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
