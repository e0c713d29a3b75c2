package opsearch

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// noGate models release 0.6, which announces no record and admits every message.
type noGate struct{}

func (noGate) record() *wire.Record                   { return nil }
func (noGate) meet(raft.NodeID, uint32, *wire.Record) {}
func (noGate) admit(*raft.Message) bool               { return true }
func (noGate) update()                                {}
func (noGate) mismatches() []wire.Mismatch            { return nil }

// open06 models the start of release 0.6, in which only 'raftarium serve' uses the founders file.
func open06(r *replica, cfg *raft.Config) gate {
	r.ran06 = true
	if !r.checksFlags() {
		return noGate{}
	}
	var voters []raft.NodeID
	machine := "kv"
	for word := range strings.FieldsSeq(r.dir.founders) {
		var id uint32
		if n, _ := fmt.Sscanf(word, "S%d", &id); n == 1 {
			voters = append(voters, raft.NodeID(id))
		} else {
			machine = word
		}
	}
	if machine != "kv" || (voters != nil && !slices.Equal(voters, cfg.Members)) {
		if r.dir.writer < min(r.Tested, Release08) {
			r.exclude(earlierRelease)
		}
		r.refuseFlags()
	}
	if voters == nil {
		r.dir.founders = voterLines(cfg.Members) + "kv\n"
	}
	return noGate{}
}

func voterLines(voters []raft.NodeID) (text string) {
	for _, id := range voters {
		text += id.String() + "\n"
	}
	return text
}
