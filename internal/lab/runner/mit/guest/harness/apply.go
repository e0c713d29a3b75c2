//go:build wasip1 && go1.21

package harness

import (
	"bytes"
	"reflect"

	"github.com/raftarium/raftarium/internal/lab/runner/mit/guest/adapt"
	hooks "github.com/raftarium/raftarium/internal/lab/runner/wasi/guest"
)

// Install says whether the service calls CondInstallSnapshot, if that method exists.
type Install int

// The values of Install.
const (
	// InstallNever is for a program that calls the method itself.
	InstallNever Install = iota
	// InstallAlways is for a checkout whose tester or services call the method.
	InstallAlways
	// InstallUnlessSaved is for a checkout whose tester loads snapshots without calling the method.
	// The method is then probably left over, unless Raft has not saved the snapshot yet.
	InstallUnlessSaved
	// InstallUnknown is for all other checkouts. The service calls the method, but ignores a
	// refusal if Raft has already saved the snapshot and so has discarded the entries.
	InstallUnknown
)

// apply reads the apply channel until the program closes it. Like the testers until 2020, it starts
// before Make returns, unless the checkout is known to be of a later year.
func (s *server) apply(applyCh reflect.Value) {
	if s.Install == InstallAlways || s.Install == InstallUnlessSaved {
		<-s.ready
	}
	deliver := s.deliver
	for {
		m, ok := applyCh.Recv()
		if !ok {
			return
		}
		hooks.Applied()
		s.format.Read(m, deliver)
	}
}

func (s *server) deliver(m adapt.Applied) {
	_, isNumber := m.Command.(int)
	switch {
	case m.SnapshotValid:
		s.install(m.SnapshotTerm, m.SnapshotIndex, m.Data[0])
	case m.IsCommand && isNumber:
		s.applyCommand(m.Index, m.Command)
	case s.installOwn(m.Data):
		if s.format.HasCourseSnapshots() {
			s.note("warning", "An ApplyMsg has a snapshot, but SnapshotValid is false. The lab "+
				"loads that snapshot, but the course's tester ignores it.")
		}
	case m.IsCommand:
		s.applyCommand(m.Index, m.Command)
	case isNumber && m.Command.(int) > 0 && m.Index > 0:
		s.note("warning", "An ApplyMsg has a command, but CommandValid is false, so the service "+
			"ignores it.")
	case !s.format.HasCourseSnapshots(): // the message may tell the service to read the persister
		s.installOwn([][]byte{s.currentSnapshot()})
	}
}

func (s *server) applyCommand(index int, value any) {
	if index > 0 && index <= s.overtaken {
		return
	}

	command, _ := value.(int)
	out := appendInt(s.begin(lab, "applied"), "index", int64(index))
	s.send(appendInt(out, "command", int64(max(command, 0))), true)

	// Do not grow s.commands for a wildly wrong index, which could exhaust memory. The lab reports
	// the wrong index as a violation.
	const maxGap = 1 << 16
	if index <= 0 || index > len(s.commands)+maxGap {
		return
	}
	for len(s.commands) <= index {
		s.commands = append(s.commands, nil)
	}
	if command != 0 {
		s.commands[index] = command
	}

	raft, ok := s.raft.(snapshotter)
	if !ok || s.snapshotEvery == 0 || index%s.snapshotEvery != 0 {
		return
	}

	snapshot := encodeSnapshot(index, s.commands[:index+1])
	s.knownSnapshot, s.knownIndex = bytes.Clone(snapshot), index
	s.send(appendInt(s.begin(lab, "snapshot"), "index", int64(index)), true)
	defer s.leave(s.enter("Snapshot"))
	raft.Snapshot(index, snapshot)
}

type snapshotter interface{ Snapshot(int, []byte) }

type installer interface {
	CondInstallSnapshot(term, index int, snapshot []byte) bool
}

// install handles a snapshot that was delivered with SnapshotValid.
func (s *server) install(term, index int, snapshot []byte) {
	if index <= 0 && len(snapshot) == 0 {
		return // some programs deliver their saved snapshot at the start, even if there is none
	}
	isSaved := func() bool { return bytes.Equal(s.currentSnapshot(), snapshot) }
	if raft, ok := s.raft.(installer); ok && s.Install != InstallNever &&
		(s.Install != InstallUnlessSaved || !isSaved()) {
		call := s.enter("CondInstallSnapshot")
		accepted := raft.CondInstallSnapshot(term, index, snapshot)
		s.leave(call)
		if !accepted && (s.Install != InstallUnknown || index < len(s.commands) || !isSaved()) {
			return
		}
	}
	holds := s.load(snapshot)
	if s.IgnoresOvertaken {
		s.overtaken = int(holds)
	}
	s.reportInstalled(index, holds)
}

// installOwn handles a message of the student's own design, and reports whether one of the
// candidates is a snapshot. It is not known what the student's service does with old snapshots and
// with the entries that a snapshot covers, so this service ignores both.
func (s *server) installOwn(candidates [][]byte) bool {
	for _, data := range candidates {
		if len(data) == 0 {
			continue
		}
		if index, _ := decodeSnapshot(data); index > 0 {
			if index >= len(s.commands) {
				s.reportInstalled(index, s.load(data))
			}
			s.overtaken = len(s.commands) - 1
			return true
		}
	}
	return false
}

func (s *server) reportInstalled(index int, holds int64) {
	out := appendInt(s.begin(lab, "installed"), "index", int64(index))
	s.send(appendInt(out, "holds", holds), true)
}
