package machinetest

import (
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// checkCrashes crashes a machine.Resumer during batches, restores and resets. It must be the last
// check of a run, because its use of random numbers depends on timing.
func (r *run) checkCrashes() {
	if !implements[machine.Resumer](r.reference) {
		return
	}
	r.total.resumes = true
	r.crashDuring(48, func(*replica) {})
	r.crashDuring(32, func(p *replica) {
		at := r.nextState(1 + raft.Index(r.rand.IntN(int(r.last()/2))))
		p.restore(at, r.log[at].state.snapshot)
	})
	r.crashDuring(16, func(p *replica) { p.reset(machine.ResetOutdated) })
}

// crashDuring alternates between a batch and an operation while it takes up to count crash images.
// It then resumes from each image, which by that time is also an older copy of the database.
func (r *run) crashDuring(count int, operation func(*replica)) {
	if !r.clean() {
		return
	}
	defer r.closeFrom(len(r.opened))

	p := r.newReplica("a replica")
	work := func() {
		if p.index == r.last() {
			p.reset(machine.ResetOutdated)
		}
		if r.clean() {
			// Use small batches. If the machine saves its position in a separate transaction, about
			// half of the crashes then fall between the two commits.
			p.stepBatch(1+r.rand.IntN(6), dependsOnBatch)
			operation(p)
		}
	}

	start := time.Now()
	work()
	period := time.Since(start)

	images := make(chan []crashImage, 1)
	go func() { images <- r.takeImages(p.dir, count, period) }()
	for len(images) == 0 && r.clean() {
		work()
	}

	for _, image := range <-images {
		if r.clean() {
			r.checkImage(image)
		}
	}
}

func (r *run) checkImage(image crashImage) {
	defer r.closeFrom(len(r.opened))
	p := &replica{run: r, name: "a replica", index: image.during.index}
	p.note("crashed during %s at entry %d, and was opened again", image.during.method, p.index)
	p.openCopy(image.files)
	p.loadPosition()
	p.resume(separateTransaction)
	r.total.crashes++
}
