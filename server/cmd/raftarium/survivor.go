package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/admin/backup"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/store"
)

// fromSurvivor makes a new cluster from what one server of an old one has saved.
func (r *restorer) fromSurvivor(ctx context.Context, out io.Writer, dirs []string) error {
	v, err := verify(r.fromNode)
	switch {
	case err != nil:
		return fmt.Errorf("--from-node %s: %w", r.fromNode, err)
	case v.InUse:
		return fmt.Errorf("%v is running on %s; stop it first", v.Node, r.fromNode)
	case v.Verdict == damaged:
		return v.err()
	case v.Last == 0:
		return fmt.Errorf("%s holds no data of %v yet; name the directory of another server",
			r.fromNode, v.Node)
	}
	running, err := r.others(ctx, v)
	if err != nil {
		return err
	}
	var inputs []*backup.Checked
	for _, dir := range append([]string{r.fromNode}, otherGroups(r.fromNode)...) {
		in, saved, err := r.checkSaved(v, dir)
		if err != nil && dir != r.fromNode {
			err = fmt.Errorf("%w; to restore the other groups without this one, move %s out of "+
				"the data directory", err, dir)
		}
		if errors.As(err, new(*store.DamageError)) || errors.As(err, new(*backup.DamageError)) {
			err = exitError{exitViolation, err}
		}
		if err != nil {
			return err
		}
		defer saved.Close() //nolint:errcheck // it was only read
		inputs = append(inputs, in)
	}
	plan, err := backup.NewPlan(inputs, nil)
	if err != nil {
		return err
	}
	c, err := r.make(ctx, plan, dirs)
	if err != nil {
		return err
	}
	if r.asJSON {
		return printJSON(out, c)
	}
	fmt.Fprintf(out, "%s with all that %v had saved, up to index %d (term %d).\n", made(dirs),
		v.Node, plan.Parts[0].Last, plan.Parts[0].Term)
	c.printGroups(out)
	v.tellLoss(out, running)
	c.printNext(out)
	return nil
}

// checkSaved opens and checks the store of one group of the survivor. The caller closes the store.
func (r *restorer) checkSaved(v *verdict, dir string) (*backup.Checked, *store.Saved, error) {
	began, err := readFounders(dir)
	if err != nil {
		return nil, nil, err
	}
	if began.machine == "" {
		return nil, nil, fmt.Errorf("%s does not say which state machine its cluster has: start "+
			"%v on it once, and stop it again", dir, v.Node)
	}
	group := server.FirstGroup
	if dir != r.fromNode {
		group = filepath.Base(dir)
	}
	r.now("checking %s", dir)
	saved, err := store.OpenSaved(dir, store.ReadOnly())
	if err != nil {
		return nil, nil, err
	}
	in := &backup.Checked{Name: dir}
	if in.Source, err = backup.Saved(saved, group, began.machine); err == nil {
		in.Groups, err = backup.Check(in.Source)
	}
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("%s: %w", dir, err), saved.Close())
	}
	return in, saved, nil
}

// tellLoss says what the new cluster may lack, and what it may have too much.
func (v *verdict) tellLoss(out io.Writer, running []raft.NodeID) {
	chapter(out, "What may be missing", "Writes that were acknowledged by others and had not "+
		"reached %v when it lost them. Nothing on this disk shows whether there are any.", v.Node)
	chapter(out, "What may be there", "The last writes that %v had received. Their clients may "+
		"have been told that the outcome is unknown.", v.Node)
	if v.Verdict == doubtful {
		chapter(out, "In doubt", "%v was in doubt: it may also lack writes that it had "+
			"acknowledged itself.", v.Node)
	}
	if len(running) > 0 {
		chapter(out, "Still running", "%s of the old cluster. If 'raftarium wal verify' shows a "+
			"log there that ends with a higher term, or with the same term and a higher index, "+
			"that server has newer data: make the new cluster from its directory.", names(running))
	}
}

// askTime is how long a server of the old cluster may take to accept a connection.
const askTime = 3 * time.Second

// others returns which other members of the old cluster can be reached. It is an error if the old
// cluster may still have a majority. Only addresses that the directory itself has are asked.
func (r *restorer) others(ctx context.Context, v *verdict) (running []raft.NodeID, err error) {
	known, err := address.Kept(store.ReadOnly(), serverOf(r.fromNode))
	if err != nil {
		return nil, err
	}
	members := slices.Concat(v.known.Voters, v.known.Outgoing, v.known.Learners)
	for _, id := range r.lost {
		if !slices.Contains(members, id) || id == v.Node {
			return nil, usagef("--lost: %v is not another member of the old cluster; the members "+
				"are %s", id, names(members))
		}
	}
	works, unknown := map[raft.NodeID]bool{v.Node: true}, nodeList{}
	var lock sync.Mutex
	var asking sync.WaitGroup
	for _, id := range slices.Compact(slices.Sorted(slices.Values(members))) {
		addr, has := known[id]
		switch {
		case id == v.Node, !has && slices.Contains(r.lost, id):
		case !has:
			unknown = append(unknown, id)
		default:
			asking.Go(func() {
				if reached(ctx, addr) {
					lock.Lock()
					defer lock.Unlock()
					works[id] = true
					running = append(running, id)
				}
			})
		}
	}
	asking.Wait()
	slices.Sort(running)
	if ctx.Err() != nil {
		return nil, errors.New("it was interrupted, and nothing was restored")
	}
	switch {
	case len(v.known.Voters) == 1 && works[v.known.Voters[0]]:
		return nil, fmt.Errorf("%v is the only voter of its cluster and works alone, so no "+
			"majority is lost: start it as usual", v.known.Voters[0])
	case mayCommit(&v.known, works):
		return nil, fmt.Errorf("the old cluster still has a majority: %s can be reached, so start "+
			"%v as usual; for a second cluster with the same data use 'raftarium backup'",
			names(running), v.Node)
	}
	for _, id := range unknown {
		works[id] = true
	}
	if mayCommit(&v.known, works) {
		return nil, fmt.Errorf("%s does not say where %s can be reached, so the old cluster may "+
			"still have a majority; if they are gone for good, say so with --lost %s", r.fromNode,
			names(unknown), unknown.String())
	}
	return running, nil
}

// mayCommit reports whether a majority of the voters works.
func mayCommit(c *raft.Configuration, works map[raft.NodeID]bool) bool {
	for _, voters := range [][]raft.NodeID{c.Voters, c.Outgoing} {
		n := 0
		for _, id := range voters {
			if works[id] {
				n++
			}
		}
		if len(voters) > 0 && n <= len(voters)/2 {
			return false
		}
	}
	return true
}

// reached reports whether something accepts connections at an address.
func reached(ctx context.Context, addr string) bool {
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return false
	}
	_ = conn.Close() // nothing was sent
	return true
}
