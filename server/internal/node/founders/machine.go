package founders

// This file checks at startup that the state machine fits the data.

import (
	"fmt"
	"path/filepath"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
	"github.com/raftarium/raftarium/server/wire"
)

// resolveMachine records the machine of the settings in f, unless f has one that applies. It
// returns an error if the machine could destroy the data.
func (s *Start) resolveMachine(f *File) (warnings []string, err error) {
	switch {
	case !s.HasData() || s.FromCatalog:
		f.Machine, f.HasMachine = s.Machine, true
	case !f.HasMachine:
		f.Machine = s.Machine
		f.HasMachine, err = s.fitsData()
	case mismatch.KindsDiffer(&wire.Record{Machine: f.Machine},
		&wire.Record{Machine: s.Machine, Wraps: s.Wraps}):
		err = fmt.Errorf("%s has data of %s, but the server was given %s. Start it with %s. %s",
			s.Dir, mismatch.Machine(f.Machine), mismatch.Machine(s.Machine),
			mismatch.MachineSetting(f.Machine), ChangeAdvice(s.Dir, s.Machine))
	case f.Machine != s.Machine:
		warnings = append(warnings, fmt.Sprintf("%s has data of %s, but the server runs %s. %s",
			s.Dir, mismatch.Machine(f.Machine), mismatch.Machine(s.Machine),
			ChangeAdvice(s.Dir, s.Machine)))
	}
	return warnings, err
}

// ChangeAdvice says how to record another state machine for a data directory.
func ChangeAdvice(dir, machine string) string {
	return fmt.Sprintf("If the change is intended, and the new state machine can read the "+
		"existing data, make %q the last line of %s", EncodeMachine(machine),
		filepath.Join(dir, FileName))
}

// maxForeignCommands is how many malformed commands fitsData reads before it stops.
const maxForeignCommands = 1000

// fitsData decides whether a directory without a recorded machine may record the one in the
// settings. If it returns false and no error, the server starts, and records no machine.
//
// Snapshots need no check here, because the server does not start if its machine cannot restore
// them. A ledger accepts any command, and nothing is known about those of a custom machine.
func (s *Start) fitsData() (bool, error) {
	if s.Machine != "kv" {
		return true, nil
	}

	valid, foreign, first := 0, 0, raft.Index(0)
	for _, e := range s.Image.Entries {
		if e.Kind != raft.EntryCommand || foreign >= maxForeignCommands {
			continue
		}

		e, err := s.Whole(e)
		switch {
		case err != nil:
			return false, fmt.Errorf("reading the log in %s: %w", s.Dir, err)
		case isKVCommand(e.Data):
			valid++
		default:
			foreign++
			if first == 0 {
				first = e.Index
			}
		}
	}

	// A program may have proposed some malformed commands to the key-value store.
	if foreign <= valid || s.Wrapped || s.Image.Snapshot.Index > 0 {
		return foreign == 0, nil
	}
	return false, fmt.Errorf("%s has commands that are not those of %s, for example entry %d. "+
		"Start the server with the machine that wrote them: --machine ledger, or a program that "+
		"calls RegisterStateMachine. %s", s.Dir, mismatch.Machine("kv"), first,
		ChangeAdvice(s.Dir, "kv"))
}

// isKVCommand reports whether the key-value machine can parse a command.
func isKVCommand(command []byte) bool {
	var err error
	switch machine.OpOf(command) {
	case machine.OpExpire:
	case machine.OpBatch:
		_, err = machine.DecodeBatch(command)
	default:
		_, err = machine.DecodeCommand(command)
	}
	return err == nil
}
