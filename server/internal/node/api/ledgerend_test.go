package api

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// TestTheLedgerEndsBeforeWhatIsNotSaved on a server whose disk is slower than those that commit: a
// client that is told where the ledger ends goes on from there.
func TestTheLedgerEndsBeforeWhatIsNotSaved(t *testing.T) {
	cfg := raft.DefaultConfig()
	cfg.ID, cfg.Boot, cfg.Members = 1, 1, []raft.NodeID{1, 2, 3}
	n, err := raft.New(cfg, raft.Image{})
	if err != nil {
		t.Fatal(err)
	}
	var out raft.Output
	n.Step(1, []raft.Input{raft.Receive(0, raft.Message{ID: 1, From: 2, FromBoot: 1, To: 1, Term: 1,
		Body: &raft.AppendEntries{Commit: 1, Last: 1,
			Entries: []raft.Entry{{Index: 1, Term: 1, Data: []byte("hello")}}}})}, &out)
	if end := ledgerEnd(n); n.Status().Commit != 1 || end.Pos != 0 || end.Index != 0 {
		t.Errorf("committed is up to %d, nothing is saved, and the end is %+v", n.Status().Commit, end)
	}
	n.Step(2, []raft.Input{raft.Saved(0, out.Save.ID)}, &out)
	if end := ledgerEnd(n); end.Pos != 5 || end.Index != 1 {
		t.Errorf("it is saved, and the end is %+v", end)
	}
}
