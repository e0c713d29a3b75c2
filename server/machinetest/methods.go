package machinetest

import (
	"bytes"
	"fmt"
	"io"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
)

// checkMethods replays the log once for each rule that a cluster exercises rarely or never. Each
// check receives a replica that matches the reference, and a later index with a recorded state.
func (r *run) checkMethods() {
	for _, check := range []func(*replica, raft.Index){checkRestart, checkInstall, checkClone,
		checkFailedRestore, checkBackgroundSnapshots, checkPrepare, checkCommandMethods} {
		if !r.clean() {
			return
		}
		p := r.newReplica("a replica")
		// The first stop is usually entry 1, where the state is still empty.
		for at := r.nextState(1); at != 0 && r.clean(); at = r.nextState(p.index + 1) {
			p.advance(at, unexplained)
			if to := r.nextState(at + 1 + raft.Index(r.rand.IntN(12))); to != 0 && r.clean() {
				opened := len(r.opened)
				check(p, to)
				r.closeFrom(opened)
				p.advance(to, unexplained)
			}
		}
	}
}

// nextState returns the first index at or after from with a recorded state, or 0 if there is none.
func (r *run) nextState(from raft.Index) raft.Index {
	for i := from; i <= r.last(); i++ {
		if r.log[i].state != nil {
			return i
		}
	}
	return 0
}

// checkRestart restores each snapshot into a new machine, and continues from it.
func checkRestart(p *replica, to raft.Index) {
	r := p.run
	for at := p.index; at < to && r.clean(); at = r.nextState(at + 1) {
		restarted := r.newReplica("a new replica")
		restarted.restore(at, r.log[at].state.snapshot)
		restarted.advance(to, unexplained)
	}
}

// checkInstall restores a snapshot over an older state.
func checkInstall(p *replica, to raft.Index) { p.restore(to, p.run.log[to].state.snapshot) }

// checkClone checks that a clone equals its original, and that neither affects the other.
func checkClone(p *replica, to raft.Index) {
	r := p.run
	trial := p.clone()
	follower := p.clone()
	fork := p.clone()
	follower.compare(cloneDiffers)
	trial.restore(to, r.log[to].state.snapshot)
	p.note("was cloned after entry %d, and the clone restored a snapshot", p.index)
	p.compare(cloneShares)
	p.advance(to, cloneShares)
	follower.note("waited while the original applied entries up to %d", to)
	follower.compare(cloneShares)
	follower.advance(to, unexplained)
	// Only a different command reveals two slices that append to the same array.
	e := r.log[fork.index+1].entry
	e.Kind, e.Data = raft.EntryCommand, r.newCommand()
	fork.note("applied the command %s instead of entry %d", quote(e.Data, 0), e.Index)
	fork.apply(e)
	p.note("waited while its clones applied entries")
	p.compare(cloneShares)
	p.releaseClones(trial, follower, fork)
}

// checkFailedRestore checks that the state is unchanged if a damaged snapshot is rejected. The
// machine may also accept it or panic, because servers verify the checksums of snapshots.
func checkFailedRestore(p *replica, to raft.Index) {
	r := p.run
	data := r.log[to].state.snapshot
	if len(data) == 0 {
		return
	}
	for _, size := range []int{len(data) - 1, r.rand.IntN(len(data))} {
		c := p.clone()
		method, load := c.loader()
		c.note("received the first %d of the %d bytes of a snapshot in %s", size, len(data), method)
		var err error
		c.call(method, func() {
			defer func() { _ = recover() }()
			err = load(data[:size])
		})
		if err != nil {
			c.note("returned the error %q", err)
			cause := problem{method + " returned an error, but changed the state",
				hintFailedRestore}
			c.compare(cause)
			c.advance(to, cause)
		}
		p.releaseClones(c)
	}
}

// checkBackgroundSnapshots checks that View and Stream capture the state at the time of the call.
// Several snapshots can be pending at once, as during a backup.
func checkBackgroundSnapshots(p *replica, to raft.Index) {
	r := p.run
	first := p.beginSnapshot()
	p.advance(r.nextState(p.index+1), unexplained)
	second := p.beginSnapshot()
	first()
	if p.index < to && r.rand.IntN(4) == 0 {
		checkInstall(p, to)
	}
	p.advance(to, unexplained)
	second()
}

// beginSnapshot calls View or Stream if the machine has one. It returns a function that completes
// the snapshot and checks its bytes.
func (p *replica) beginSnapshot() (finish func()) {
	var method string
	var write func(io.Writer) error
	var release func()

	views := implements[machine.Viewer](p) || implements[machine.ReleasingViewer](p)
	streams := implements[machine.Streamer](p) || implements[machine.ReleasingStreamer](p)
	if streams && (!views || p.run.rand.IntN(2) == 0) {
		method = "Stream"
		p.call(method, func() { write, release = host.TakeStream(p.machine) })
	} else if views {
		method = "View"
		p.call(method, func() {
			var view func() []byte
			view, release = host.TakeView(p.machine)
			if view != nil {
				write = func(to io.Writer) error { _, err := to.Write(view()); return err }
			}
		})
	}
	if write == nil {
		return func() {}
	}

	at, function := p.index, "the function from "+method
	p.note("began a snapshot with %s after entry %d", method, at)
	return func() {
		defer p.release("a result of "+method, release)

		var got bytes.Buffer
		var err error
		p.call(function, func() { err = write(&got) })
		if want := p.run.log[at].state.snapshot; err != nil {
			p.fail(problem{title: fmt.Sprintf("%s failed: %v", function, err)}, "")
		} else if !bytes.Equal(got.Bytes(), want) {
			title := fmt.Sprintf("%s did not produce the snapshot of entry %d", function, at)
			p.fail(problem{title, fmt.Sprintf(hintBackground, method)},
				difference("snapshot bytes", method, got.Bytes(), "Snapshot", want))
		}
	}
}

// checkPrepare checks that Prepare has no effect until its function is called, if it ever is.
func checkPrepare(p *replica, to raft.Index) {
	if !p.prepares() {
		return
	}
	data := p.run.log[to].state.snapshot
	from := &shortReader{data}
	var finish, release func()
	var err error
	p.note("prepared the snapshot of entry %d after entry %d", to, p.index)
	p.call("Prepare", func() { finish, release, err = host.PrepareRestore(p.machine, from) })
	if err != nil {
		p.fail(problem{"Prepare rejected a valid snapshot: " + err.Error(), hintShortReads}, "")
	} else if finish == nil && len(from.rest) < len(data) {
		p.fail(problem{title: "Prepare read from the snapshot, but returned a nil function"}, "")
	}
	p.compare(prepareChanges)
	p.advance((p.index+to)/2, prepareChanges)
	if finish != nil && p.run.rand.IntN(4) != 0 {
		p.restoreWith("Prepare", to, func() error { finish(); return nil })
	}
	p.release("a result of Prepare", release)
}

// checkCommandMethods checks that Name, Frees and Describe do not depend on the state.
func checkCommandMethods(p *replica, _ raft.Index) {
	command := p.run.newCommand()
	empty := p.run.newReplica("an empty machine")
	compare := func(method string, f func(machine.StateMachine) string) {
		var got, want string
		empty.call(method, func() { want = f(empty.machine) })
		p.call(method, func() { got = f(p.machine) })
		if got != want {
			p.fail(problem{title: method + " must return the same in every state"},
				difference(method, p.name, []byte(got), empty.name, []byte(want)))
		}
		p.compare(problem{title: method + " changed the state"})
	}
	compare("Name", machine.StateMachine.Name)
	if _, ok := p.machine.(machine.Freer); ok {
		compare("Frees("+quote(command, 0)+")", func(m machine.StateMachine) string {
			return fmt.Sprint(m.(machine.Freer).Frees(bytes.Clone(command)))
		})
	}
	if _, ok := p.machine.(machine.Describer); ok {
		compare("Describe("+quote(command, 0)+")", func(m machine.StateMachine) string {
			return m.(machine.Describer).Describe(bytes.Clone(command))
		})
	}
}
