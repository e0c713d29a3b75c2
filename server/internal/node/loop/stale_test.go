package loop

import (
	"bytes"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// The read runs after the state machine has applied a write, but before the core's applied index
// has advanced.
func TestAStaleReadReportsTheIndexOfTheStateThatItReturns(t *testing.T) {
	s := newStill(t)
	put := machine.Command{Op: machine.OpPut, Key: "key", Value: "written"}
	s.mail.put(letter{kind: letterMessage, msg: raft.Message{ID: 1, From: 2, FromBoot: 1, To: 1,
		Term: 1, Body: &raft.AppendEntries{Commit: 1,
			Entries: []raft.Entry{{Index: 1, Term: 1, Kind: raft.EntryCommand, Data: put.Encode()}}}}})
	for s.host.Applied() == 0 {
		<-s.mail.wake // the message arrives, and then the store reports that the entry is saved
		s.turn(nil)
	}

	get := machine.Command{Op: machine.OpGet, Key: put.Key}
	replied := s.ReadStale(get.Encode())
	s.turn(nil)
	if reply := <-replied; reply.Index != 1 || !bytes.Contains(reply.Result, []byte(put.Value)) {
		t.Errorf("the read returned %q at index %d, want the value %q at index 1", reply.Result,
			reply.Index, put.Value)
	}
}
