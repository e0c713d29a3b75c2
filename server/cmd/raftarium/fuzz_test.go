package main

import (
	"fmt"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
)

// FuzzPeers reads any list of servers from the command line: those that it names can be, and whom
// it cannot read it tells of.
func FuzzPeers(f *testing.F) {
	f.Add("1=127.0.0.1:1,S2=[::1]:2,3=", true, uint(1))
	f.Add("1=a:b:c", false, uint(1<<32-256))
	f.Add("=,==,1=x:1,1=x:1", false, ^uint(0))
	f.Fuzz(func(t *testing.T, text string, gone bool, number uint) {
		peers, err := cmdflag.ParsePeers("--peers", text, gone)
		if err == nil && len(peers) == 0 {
			t.Errorf("%q names nobody", text)
		}
		for id, addr := range peers {
			if id == 0 || id >= raft.FirstOutsider || addr == "" && !gone {
				t.Errorf("%q names %d at %q", text, id, addr)
			}
		}
		can := number > 0 && number < uint(raft.FirstOutsider)
		if id, err := cmdflag.ParseID(fmt.Sprint(" s", number)); (err == nil) != can || can &&
			uint(id) != number {
			t.Errorf("%d became %d: %v", number, id, err)
		}
	})
}
