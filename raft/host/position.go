package host

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// Programs store positions in their databases, so the format must stay readable:
//
//	p1:<UUID of the group>:<index>:<term>:<byte offset>:<digest of the log>
//
// The numbers are the fields of a raft.Mark, in decimal.
const positionFormat = "p1"

// PositionOf returns the position of an entry. cluster is the value of Options.Cluster.
func PositionOf(cluster string, at raft.Mark) machine.Position {
	b := append(make([]byte, 0, 128), positionFormat+":"...)
	b = append(b, cluster...)
	for _, n := range [...]uint64{uint64(at.Index), uint64(at.Term), at.Pos, uint64(at.Digest)} {
		b = strconv.AppendUint(append(b, ':'), n, 10)
	}
	return machine.Position(b)
}

// parsePosition is the inverse of PositionOf.
func parsePosition(p machine.Position) (cluster string, at raft.Mark, ok bool) {
	var numbers [4]uint64
	fields := strings.Split(string(p), ":")
	if len(fields) != 2+len(numbers) || fields[0] != positionFormat {
		return "", at, false
	}
	for i, field := range fields[2:] {
		n, err := strconv.ParseUint(field, 10, 64)
		if err != nil {
			return "", at, false
		}
		numbers[i] = n
	}
	at = raft.Mark{Index: raft.Index(numbers[0]), Term: raft.Term(numbers[1]), Pos: numbers[2],
		Digest: raft.Digest(numbers[3])}
	return fields[1], at, at.Index > 0
}

// positionAt returns the position of an entry that is in the log.
func (h *Host) positionAt(index raft.Index) machine.Position {
	at, _ := h.node.MarkAt(index)
	return PositionOf(h.opt.Cluster, at)
}
