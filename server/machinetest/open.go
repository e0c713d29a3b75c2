package machinetest

import (
	"io"
	"os"

	"github.com/raftarium/raftarium/raft/machine"
)

// openCopy opens the machine in a new directory that contains the given files.
func (p *replica) openCopy(files []file) {
	r := p.run
	p.try("creating the machine's directory", func() (err error) {
		p.dir, err = os.MkdirTemp(r.dir, "")
		if err != nil {
			return err
		}
		r.opened = append(r.opened, p)
		for _, f := range files {
			if err := f.writeTo(p.dir); err != nil {
				return err
			}
		}
		return nil
	})
	p.open()
}

func (p *replica) open() {
	p.try("Config.Open", func() error {
		m, err := p.run.cfg.Open(p.dir)
		if err != nil {
			return err
		}
		if m == nil {
			p.fail(problem{title: "Config.Open returned nil"}, "")
		}
		p.machine, p.positions = m, nil
		p.closer, _ = m.(io.Closer)
		return nil
	})
}

// close closes the machine if it is open, even if the run has failed.
func (p *replica) close() {
	if p.closer == nil {
		return
	}
	p.callAlways("Close", func() {
		if err := p.closer.Close(); err != nil {
			p.fail(problem{title: "Close failed: " + err.Error()}, "")
		}
	})
	p.closer = nil
}

// closeFrom closes the replicas in r.opened[first:], and removes their directories.
func (r *run) closeFrom(first int) {
	for _, p := range r.opened[first:] {
		p.close()
		_ = os.RemoveAll(p.dir) // the cleanup of t.TempDir reports what remains
	}
	r.opened = r.opened[:first]
}

// checkInterface checks that the machine is either a machine.Resumer that can be reopened, or has
// none of that interface's own methods.
func (p *replica) checkInterface() {
	switch p.machine.(type) {
	case machine.Resumer:
		if p.run.cfg.Open == nil {
			p.fail(openMissing, "")
		}
	case interface {
		Position() (machine.Position, error)
	}, interface {
		Reset(machine.ResetReason) error
	}:
		p.fail(partialResumer, "")
	}
}

// checkStartsEmpty reopens a machine that is not a machine.Resumer. A server passes it the whole
// log again, so it must not have kept its state.
func (r *run) checkStartsEmpty() {
	if r.cfg.Open == nil || !r.clean() || implements[machine.Resumer](r.reference) {
		return
	}
	defer r.closeFrom(len(r.opened))
	p := r.newReplica("a replica")
	p.advance(r.last(), unexplained)
	p.note("was opened again after entry %d", p.index)
	p.close()
	// A wrapper that hides Position may also hide Close, so the files may still be locked.
	files, err := readFiles(p.dir)
	if err != nil {
		return // see the limits in the package comment
	}
	p.openCopy(files)
	p.index, p.matched = 0, 0
	p.compare(keptWithoutPosition)
}
