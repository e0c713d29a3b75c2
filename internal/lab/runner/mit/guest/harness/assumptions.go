//go:build wasip1 && go1.21

package harness

import (
	"reflect"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/runner/mit/guest/adapt"
	hooks "github.com/raftarium/raftarium/internal/lab/runner/wasi/guest"
)

// This file verifies what the harness assumes about the student's types. It reports each assumption
// that does not hold to the lab, as one of the notes that step/notes.go defines.

// note sends a note to the lab, unless this process has already sent it.
func (s *server) note(kind, text string) {
	for _, sent := range s.notes {
		if sent == text {
			return
		}
	}
	s.notes = append(s.notes, text)
	out := append(append(s.begin(lab, "note"), `,"note":"`...), kind...)
	s.send(strconv.AppendQuote(append(out, `","text":`...), text), false)
}

// require reports err, unless it is nil, as the reason why the harness cannot drive the program. It
// then blocks forever.
func (s *server) require(err error) {
	if err != nil {
		s.note("unsupported", err.Error())
		select {}
	}
}

// callMake starts the service, and then calls the student's Make.
func (s *server) callMake(peers []*ClientEnd, me int) {
	function := reflect.ValueOf(s.Make)
	call, err := adapt.PrepareMake(function.Type(), peers, me, s.persister)
	s.require(err)
	if len(call.Guessed) > 0 {
		s.note("guessed", "Make has parameters that the course does not declare ("+
			strings.Join(call.Guessed, ", ")+"), for which the lab passes zero values")
	}
	s.format, err = adapt.NewApplyFormat(call.ApplyCh.Type().Elem())
	s.require(err)
	hooks.SetApplyChannel(call.ApplyCh.UnsafePointer())
	go s.apply(call.ApplyCh)

	entered := s.enter("Make")
	result := function.Call(call.Args)[0]
	s.leave(entered)
	s.methods, err = adapt.NewRaft(result)
	s.require(err)
	s.raft = result.Interface()
	hooks.Watch(0, s.raft)
	s.serviceName = reflect.Indirect(reflect.ValueOf(s.raft)).Type().Name()
	s.checkSnapshotAPI(len(call.Guessed) > 0)
}

// checkSnapshotAPI tells the lab if snapshots do not work as in the course since 2021.
func (s *server) checkSnapshotAPI(hasOtherParameters bool) {
	_, canSnapshot := s.raft.(snapshotter)
	_, canInstall := s.raft.(installer)
	needsInstall := s.Install != InstallNever &&
		reflect.ValueOf(s.raft).MethodByName("CondInstallSnapshot").IsValid()
	switch {
	case !canSnapshot:
		s.note("noSnapshots", "the server has no method Snapshot(int, []byte)")
	case needsInstall && (!canInstall || !s.format.HasCourseSnapshots()):
		s.snapshotEvery = 0
		s.note("noSnapshots", "CondInstallSnapshot or ApplyMsg differs from the course's")
	case !s.format.HasCourseSnapshots():
		s.note("ownSnapshots", "ApplyMsg does not have the course's snapshot fields")
	case hasOtherParameters:
		s.note("ownSnapshots", "Make has additional parameters")
	}
}
