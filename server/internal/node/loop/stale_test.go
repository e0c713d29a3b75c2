package loop

import (
	"bytes"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// The read runs after the state machine has applied a write, and before the core is told so.
func TestAStaleReadReportsTheIndexOfTheStateThatItReturns(t *testing.T) {
	s := newStill(t)
	put := machine.Command{Op: machine.OpPut, Key: "key", Value: "written"}
	s.mail.put(letter{kind: letterMessage, msg: raft.Message{ID: 1, From: 2, FromBoot: 1, To: 1,
		Term: 1, Body: &raft.AppendEntries{Commit: 1,
			Entries: []raft.Entry{{Index: 1, Term: 1, Kind: raft.EntryCommand, Data: put.Encode()}}}}})
	get := machine.Command{Op: machine.OpGet, Key: put.Key}
	for s.turn(nil); !bytes.Contains(s.kv.Read(get.Encode()), []byte(put.Value)); s.turn(nil) {
		<-s.mail.wake // wait for the store to save the entry
	}

	replied := s.ReadStale(get.Encode())
	s.turn(nil)
	if reply := <-replied; reply.Index != 1 || !bytes.Contains(reply.Result, []byte(put.Value)) {
		t.Errorf("the read returned %q at index %d, want the value %q at index 1", reply.Result,
			reply.Index, put.Value)
	}
}
