package saveddisks

import (
	"fmt"

	"github.com/raftarium/raftarium/raft/sim"
)

// leastTurn is the size from which on a file is given up for one that is much shorter.
const leastTurn = 64 << 10

// store is where the disks of a run are kept.
type store struct {
	files      Files
	tell       func(string)
	lost       bool // nothing is kept any more
	owner      *Run // who has written last
	was        []sim.Disk
	file       int // that is written
	generation uint64
	began, end int // how long the file was when it began, and is
}

// open reads what is kept. Nothing is written before there is something new.
func (s *store) open() ([]sim.Disk, error) {
	var best file
	var bad error
	for k := range 2 {
		f, err := read(s.files.Read(k))
		if err != nil {
			bad = err
		} else if f.generation > best.generation {
			best, s.file, s.generation = f, k, f.generation
		}
	}
	if best.generation == 0 && bad != nil {
		return nil, fmt.Errorf("what this browser keeps of this cluster cannot be read: %w. Wipe "+
			"it to begin anew", bad)
	}
	if best.cut {
		s.tell("The last data stored in this browser cannot be read. The servers start from a " +
			"slightly earlier state.")
	}
	return best.disks, nil
}

// save keeps what has changed.
func (s *store) save(r *Run, disks []sim.Disk) {
	if s.lost {
		return
	}
	var err error
	if s.owner != r || s.end > leastTurn && s.end > 4*s.began {
		err = s.turn(disks)
	} else if b := changes(s.was, disks); b != nil {
		err = s.files.Write(s.file, s.end, b)
		s.end += len(b)
	}
	s.owner, s.was = r, disks
	if err != nil {
		s.lost, s.was = true, nil
		s.tell(err.Error())
	}
}

// turn begins the other file. This one holds until that is written.
func (s *store) turn(disks []sim.Disk) error {
	b, other := whole(s.generation+1, disks), 1-s.file
	s.files.Empty(other)
	if err := s.files.Write(other, 0, b); err != nil {
		return err
	}
	s.files.Empty(s.file)
	s.file, s.began, s.end = other, len(b), len(b)
	s.generation++
	return nil
}
