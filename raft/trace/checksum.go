package trace

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// FactChecksum is the name of the Fact that holds a StateChecksum. The checksum is not a field of
// Applied, because releases up to 0.4 skip an event that has an unknown field, and would then
// report that entries were not applied in order. As a fact, it is also part of every key frame, and
// not part of a run's hash.
const FactChecksum = "State checksum"

// StateChecksum describes a server's key-value state after it has applied the log up to Index.
// Servers that report the same Index and Log must report the same Sum.
type StateChecksum struct {
	Index raft.Index
	Log   raft.Digest // digest of the log up to Index
	Sum   uint64      // checksum of the keys, values and TTLs
}

// Fact encodes c as Index in decimal, and Log and Sum in hexadecimal, separated by spaces.
func (c StateChecksum) Fact() Fact {
	b := strconv.AppendUint(make([]byte, 0, 64), uint64(c.Index), 10)
	b = strconv.AppendUint(append(b, ' '), uint64(c.Log), 16)
	b = strconv.AppendUint(append(b, ' '), c.Sum, 16)
	return Fact{Name: FactChecksum, Value: string(b)}
}

// Checksum decodes a fact that StateChecksum.Fact returned. ok is false for any other fact.
func (f Fact) Checksum() (c StateChecksum, ok bool) {
	if f.Name != FactChecksum {
		return c, false
	}
	indexText, rest, _ := strings.Cut(f.Value, " ")
	logText, sumText, _ := strings.Cut(rest, " ")
	index, indexErr := strconv.ParseUint(indexText, 10, 64)
	log, logErr := strconv.ParseUint(logText, 16, 64)
	sum, sumErr := strconv.ParseUint(sumText, 16, 64)
	if indexErr != nil || logErr != nil || sumErr != nil {
		return c, false
	}
	return StateChecksum{Index: raft.Index(index), Log: raft.Digest(log), Sum: sum}, true
}
