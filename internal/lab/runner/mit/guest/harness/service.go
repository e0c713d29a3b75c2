//go:build wasip1 && go1.21

package harness

import (
	"bytes"
	"encoding/gob"

	"github.com/raftarium/raftarium/internal/lab/runner/mit/guest/adapt"
	"github.com/raftarium/raftarium/internal/lab/runner/mit/guest/codec"
	hooks "github.com/raftarium/raftarium/internal/lab/runner/wasi/guest"
)

// lab is the name of the lab in messages.
const lab = "lab"

// service is the part of the server that starts and applies commands, and takes snapshots.
type service struct {
	snapshotEvery int
	commands      []any // by index

	format    *adapt.ApplyFormat
	overtaken int // commands up to this index are ignored, because a snapshot covers them

	// knownSnapshot is the latest snapshot that was encoded or decoded, and knownIndex its index.
	knownSnapshot []byte
	knownIndex    int

	stateWanted chan struct{}
	term        int
	leader      bool
}

// idle reports changes of the snapshot, term and role to the lab. It is called when all goroutines
// are blocked, at the end of a step in which the program sent, received or saved something.
func (s *server) idle() {
	if s.snapshot == nil {
		return
	}
	if !bytes.Equal(s.currentSnapshot(), s.savedSnapshot) {
		s.savedSnapshot = append(s.savedSnapshot[:0], *s.snapshot...)
		holds := s.knownIndex
		if len(s.savedSnapshot) == 0 {
			holds = 0
		} else if !bytes.Equal(s.savedSnapshot, s.knownSnapshot) {
			holds, _ = decodeSnapshot(s.savedSnapshot)
		}
		s.send(appendInt(s.begin(lab, "snapshotSaved"), "holds", int64(holds)), false)
	}
	s.wantState()
}

func (s *server) wantState() {
	select {
	case s.stateWanted <- struct{}{}:
	default:
	}
}

// reportState reports changes of term and role. It runs in its own goroutine, because GetState may
// block.
func (s *server) reportState() {
	for range s.stateWanted {
		if hooks.Paused() {
			continue // a GetState that takes no lock could see a half-finished change
		}
		call := s.enter("GetState")
		hooks.NoPauses = true
		hooks.BeginProbe()
		term, leader := s.methods.GetState()
		hooks.EndProbe()
		hooks.NoPauses = false
		s.leave(call)
		if term != s.term || leader != s.leader {
			s.term, s.leader = term, leader
			s.send(appendRole(s.begin(lab, "state"), term, leader), false)
		}
	}
}

func appendRole(out []byte, term int, leader bool) []byte {
	out = appendInt(out, "term", int64(term))
	if leader {
		out = append(out, `,"leader":true`...)
	}
	return out
}

func (s *server) startCommand(command int) {
	defer s.leave(s.enter("Start"))
	index, term, leader := s.methods.Start(command)
	out := appendInt(s.begin(lab, "started"), "command", int64(command))
	s.send(appendRole(appendInt(out, "index", int64(index)), term, leader), true)
}

// load replaces the state of the service, and returns the snapshot's index.
func (s *server) load(snapshot []byte) int64 {
	s.knownIndex, s.commands = decodeSnapshot(snapshot)
	s.knownSnapshot = bytes.Clone(snapshot)
	return int64(s.knownIndex)
}

// encodeSnapshot uses the same format as the course's tester, because some programs parse
// snapshots.
func encodeSnapshot(index int, commands []any) []byte {
	var out bytes.Buffer
	encoder := codec.NewGobEncoder(&out)
	if encoder.Encode(index) != nil || encoder.Encode(commands) != nil {
		panic("integers could not be encoded")
	}
	return out.Bytes()
}

// decodeSnapshot is the inverse of encodeSnapshot. It returns the index -1 for invalid data.
func decodeSnapshot(snapshot []byte) (index int, commands []any) {
	decoder := gob.NewDecoder(bytes.NewReader(snapshot))
	if decoder.Decode(&index) != nil || decoder.Decode(&commands) != nil {
		return -1, nil
	}
	return index, commands
}
