package machine

import "encoding/binary"

// Feature levels. A server skips a command that its version does not know, and its state would then
// diverge. Each kind of command therefore has a level, which a server needs to apply it. The level
// of a KV is the highest level of any command that it has applied, so it only rises. Package host
// decides when it may rise, and which members may receive the log.
//
// A snapshot with a table of TTLs implies LevelExpiry. Any other snapshot can record the level as
// redundant bytes in the varint that holds its number of sessions, one byte for each level:
//
//	05           five sessions, level 0 or not recorded
//	85 80 80 00  five sessions, level 3
//
// All releases decode both forms to the same number, so recording the level does not prevent a
// downgrade.

// The feature levels of commands. All other commands have level 0.
const (
	levelBatch  = 1 // OpCreate and OpBatch
	LevelExpiry = 3 // writes with a TTL or a Guard, renewals and expiries

	MaxLevel = LevelExpiry // the highest level of any command
)

// LevelOf returns the feature level that a server needs to apply an encoded command.
func LevelOf(command []byte) uint32 {
	if len(command) == 0 {
		return 0
	}
	switch Op(command[0]) {
	case OpCreate, OpBatch:
		return levelBatch
	case OpGuard, OpTTL, OpRenew, OpExpire:
		return LevelExpiry
	}
	return 0
}

// Level returns the highest feature level of the commands and snapshots that the machine has
// applied.
func (kv *KV) Level() uint32 { return kv.level }

// RecordLevel sets whether all snapshots record the machine's Level. By default they do not, and
// only a snapshot in which some key has a TTL preserves it.
func (kv *KV) RecordLevel(on bool) { kv.recordsLevel = on }

// paddedNumber writes v as a varint that is padding bytes longer than necessary.
func (p *snapshotWriter) paddedNumber(v uint64, padding uint32) {
	p.number(v)
	for range padding {
		p.buf[len(p.buf)-1] |= 0x80
		p.buf = append(p.buf, 0)
	}
}

// padding returns the number of redundant bytes in the next varint, without consuming it.
func (r *reader) padding() uint32 {
	r.fill(binary.MaxVarintLen64)
	v, n := binary.Uvarint(r.rest)
	var shortest [binary.MaxVarintLen64]byte
	return uint32(max(n-binary.PutUvarint(shortest[:], v), 0))
}
