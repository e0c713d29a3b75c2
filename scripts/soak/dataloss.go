package main

import (
	"os"
	"slices"
	"syscall"
)

// backUp copies the data directory of a stopped server, for later use by restoreCopy.
func (c *cluster) backUp(s *server) {
	to := c.path("copy-" + s.ID.String())
	_ = os.RemoveAll(to) // remove the previous copy
	if err := os.CopyFS(to, os.DirFS(s.Data)); err != nil {
		c.report.note("copying the directory of %v: %v", s.ID, err)
		return
	}
	s.backup = to
}

// loseDirectory restarts a server with an empty data directory and an unchanged command line, as
// after a disk replacement.
func (f *faults) loseDirectory(s *server) {
	f.loseData(s, func(data string) error { return os.Mkdir(data, 0o700) })
}

// restoreCopy restarts a server from an older copy of its data directory.
func (f *faults) restoreCopy(s *server) {
	f.loseData(s, func(data string) error { return os.CopyFS(data, os.DirFS(s.backup)) })
}

// loseData restarts s with a data directory created by fresh, so that s loses entries it has
// acknowledged.
//
// Half of the time it sets up the worst case. Some followers are killed first, so they miss the
// latest entries. Then s and the up-to-date servers are killed, and only s and the lagging
// followers are restarted. Together they form a quorum that lacks committed entries, so they must
// not elect a leader.
func (f *faults) loseData(s *server, fresh func(data string) error) {
	if !f.awaitHealthy() {
		return
	}

	alone := f.rand.IntN(2) == 0
	others := f.cluster.claimRemaining()
	defer f.releaseAll(others)
	f.rand.Shuffle(len(others), func(i, k int) { others[i], others[k] = others[k], others[i] })
	lagging, upToDate := others[:len(others)/2], others[len(others)/2:]
	if alone || len(others) != len(f.cluster.all())-1 {
		lagging, upToDate = nil, nil
	}

	kill := func(s *server) { f.cluster.stop(s, syscall.SIGKILL) }
	f.each(lagging, kill)
	if lagging != nil {
		f.sleepBetween(0.5, 2)
	}
	f.each(slices.Concat(upToDate, []*server{s}), kill)

	if err := f.replace(s, fresh); err != nil {
		f.report.violation("the soak itself", err.Error())
	}

	f.each(slices.Concat(lagging, []*server{s}), f.start)
	if upToDate != nil {
		f.sleepBetween(0.5, 3)
	}
	f.each(upToDate, f.start)
}

// replace replaces the data directory of s with one created by fresh. It restarts the event checks,
// which would otherwise report the lost entries as a violation.
func (f *faults) replace(s *server, fresh func(data string) error) error {
	if err := os.RemoveAll(s.Data); err != nil {
		return err
	}
	if err := fresh(s.Data); err != nil {
		return err
	}
	return f.cluster.observer.watch()
}
