package branch

import (
	"fmt"

	"github.com/raftarium/raftarium/raft/sim"
)

// Revive is Open for a cluster that begins with the disks that an earlier run left: kept gives them
// for its configuration. Such a run is a function of them too, so no address holds it: what was
// done in another run cannot be done again here, and Link is the caller's to refuse.
func Revive(address string, kept func(*sim.Config) ([]sim.Disk, error)) (*Run, error) {
	return revive(address, kept, false)
}

// Resume is Revive for a caller that has the very disks with which the address's run began. The
// address may then be a Checkpoint of that run, whose commands are repeated.
func Resume(address string, kept func(*sim.Config) ([]sim.Disk, error)) (*Run, error) {
	return revive(address, kept, true)
}

func revive(address string, kept func(*sim.Config) ([]sim.Disk, error), redo bool) (*Run, error) {
	cfg, l, err := configured(address)
	if err != nil {
		return nil, err
	}
	redo = redo || len(l.initial) > 0 // these commands do not come from another run
	if len(l.redo.Actions) > 0 && !redo || l.bug != "" {
		return nil, fmt.Errorf("a cluster that is kept can neither begin with what was done in " +
			"another run nor have a bug: choose the file store for that")
	}
	disks, err := kept(&cfg)
	if err != nil {
		return nil, err
	}
	c, err := sim.Revive(cfg, disks)
	if err != nil {
		return nil, err
	}
	c.KeepActions()
	if redo {
		c.Redo(l.redo)
	}
	return watch(c, ""), nil
}

// Disks gives what each server's disk would hold if the power went now.
func (r *Run) Disks() []sim.Disk { return r.cluster.Disks() }
