package machinetest

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/positions"
)

// replica is one instance of the user's machine. Like a real server, it copies every slice that it
// passes to the machine or receives from it.
type replica struct {
	run     *run
	name    string
	machine machine.StateMachine
	index   raft.Index // of the last applied entry
	matched raft.Index // where its state was last seen to equal the reference's
	history []string   // what happened to it, other than applying entries
	hint    string     // what to check if it differs, given its history

	dir    string    // for Config.Open
	closer io.Closer // nil unless the machine must still be closed
	// usesApply is set if the replica gets Apply although the reference gets ApplyBatch. The
	// replica then has no position. Snapshots may contain the position, so they are not compared.
	usesApply bool

	isClone   bool
	positions *positions.Tracker // nil until the first batch after Config.Open, Reset or a restore
}

func (r *run) newReplica(name string) *replica {
	p := &replica{run: r, name: name, hint: hintDeterminism}
	p.note("started empty")
	if r.cfg.Open != nil {
		p.openCopy(nil)
		return p
	}
	p.call("Config.New", func() { p.machine = r.cfg.New() })
	if p.machine == nil {
		p.fail(problem{title: "Config.New returned nil"}, "")
	}
	return p
}

func (p *replica) note(format string, args ...any) {
	p.history = append(p.history, fmt.Sprintf(format, args...))
}

// call runs the user's code, unless the run has already failed.
func (p *replica) call(method string, f func()) {
	if p.run.failure == nil {
		p.callAlways(method, f)
	}
}

// try is like call, and fails the run if f returns an error.
func (p *replica) try(method string, f func() error) {
	p.call(method, func() {
		if err := f(); err != nil {
			p.fail(problem{title: method + " failed: " + err.Error()}, "")
		}
	})
}

// callAlways runs the user's code under the watchdog, and turns a panic into a failure.
func (p *replica) callAlways(method string, f func()) {
	r := p.run
	r.watchdog.current.Store(&activity{method, p.name, p.index, p.history})
	defer func() {
		r.watchdog.current.Store(nil)
		if value := recover(); value != nil {
			p.fail(problem{title: fmt.Sprintf("%s panicked: %v", method, value)}, panicStack())
			if method == p.applyMethod() && p == r.reference &&
				r.log[p.index].entry.Kind != raft.EntryCommand {
				r.failure.hint = fmt.Sprintf(hintKind, method)
			} else if method == "Apply" && p.usesApply {
				r.failure.hint = applyDiffers.hint
			}
		}
	}()
	f()
}

// applyMethod returns the name of the method that receives the replica's entries.
func (p *replica) applyMethod() string {
	if implements[machine.BatchApplier](p) && !p.usesApply {
		return "ApplyBatch"
	}
	return "Apply"
}

func (p *replica) apply(e raft.Entry) (result []byte) {
	if p.applyMethod() == "ApplyBatch" {
		return p.applyBatch(e)[0]
	}
	p.index, e.Data = e.Index, bytes.Clone(e.Data)
	p.call("Apply", func() { result = bytes.Clone(p.machine.Apply(e)) })
	return result
}

func (p *replica) read(query []byte) (answer []byte) {
	p.call("Read", func() { answer = bytes.Clone(p.machine.Read(bytes.Clone(query))) })
	return answer
}

func (p *replica) snapshot() (data []byte) {
	p.call("Snapshot", func() { data = bytes.Clone(p.machine.Snapshot()) })
	return data
}

func (p *replica) clone() *replica {
	c := *p
	c.isClone, c.positions = true, nil
	c.name, c.history, c.hint = "the clone", slices.Clone(p.history), hintClone
	c.note("was cloned from %s after entry %d", p.name, p.index)
	p.call("Clone", func() { c.machine = p.machine.Clone() })
	if c.machine == nil {
		p.fail(problem{"Clone returned nil", hintClone}, "")
	}
	c.usesApply = implements[machine.BatchApplier](p) && !implements[machine.BatchApplier](&c)
	return &c
}

// release calls a release function of the machine, unless it is nil, and checks that the state of p
// is unchanged.
func (p *replica) release(what string, release func()) {
	if release != nil {
		p.note("released %s", what)
		p.call("the release of "+what, release)
		p.compare(releaseChanges)
	}
}

// releaseClones releases results of p.clone.
func (p *replica) releaseClones(clones ...*replica) {
	for _, c := range clones {
		if m, ok := c.machine.(machine.CloneReleaser); ok {
			p.release("a clone", m.ReleaseClone)
		}
	}
}

// prepares reports whether the machine has Prepare or PrepareWithRelease.
func (p *replica) prepares() bool {
	return implements[machine.Preparer](p) || implements[machine.ReleasingPreparer](p)
}

func implements[T any](p *replica) bool {
	_, ok := p.machine.(T)
	return ok
}

// restoreMethods is the number of methods that restore a snapshot: RestoreFrom, Prepare and
// Restore.
const restoreMethods = 3

// loader chooses one of the machine's methods for restoring a snapshot.
func (p *replica) loader() (method string, load func(data []byte) error) {
	return p.loaderFor(p.run.rand.IntN(restoreMethods))
}

func (p *replica) loaderFor(choice int) (method string, load func(data []byte) error) {
	restore := func(data []byte) error { return p.machine.Restore(bytes.Clone(data)) }
	if m, ok := p.machine.(machine.Streamer); ok && choice == 0 {
		return "RestoreFrom", func(data []byte) error { return m.RestoreFrom(&shortReader{data}) }
	}
	if p.prepares() && choice == 1 {
		return "Prepare", func(data []byte) error {
			finish, release, err := host.PrepareRestore(p.machine, &shortReader{data})
			if release != nil {
				defer release()
			}
			switch {
			case err != nil:
				return err
			case finish == nil:
				return restore(data)
			}
			finish()
			return nil
		}
	}
	return "Restore", restore
}

// restore loads a valid snapshot, and compares the resulting state with the reference's.
func (p *replica) restore(index raft.Index, data []byte) {
	method, load := p.loader()
	p.restoreWith(method, index, func() error { return load(data) })
}

func (p *replica) restoreWith(method string, index raft.Index, load func() error) {
	if p.index == 0 {
		p.note("restored the snapshot of entry %d with %s", index, method)
		p.hint = fmt.Sprintf(hintRestore, method)
	} else {
		p.note("restored the snapshot of entry %d with %s, over its state at entry %d",
			index, method, p.index)
		p.hint = fmt.Sprintf(hintReplace+" "+hintRestore, method)
	}
	if method != "Restore" {
		p.hint += " " + hintShortReads
	}
	p.index, p.matched, p.positions = index, 0, nil
	p.call(method, func() {
		if err := load(); err != nil {
			p.fail(problem{method + " rejected a valid snapshot: " + err.Error(), p.hint}, "")
		}
	})
	p.compare(unexplained)
}

// shortReader returns fewer bytes than it has, as any io.Reader may.
type shortReader struct{ rest []byte }

// Read implements io.Reader.
func (s *shortReader) Read(to []byte) (int, error) {
	if len(s.rest) == 0 && len(to) > 0 {
		return 0, io.EOF
	}
	n := copy(to, s.rest[:(len(s.rest)+1)/2])
	s.rest = s.rest[n:]
	return n, nil
}
