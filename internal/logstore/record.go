package logstore

import (
	"encoding/binary"
	"hash/crc32"

	"github.com/raftarium/raftarium/raft"
)

// format is the number of the layout that doc.go describes, for the whole directory.
const format = 2

// Format is the version of the files that this package writes (see the package's documentation).
const Format = format

// recordHead is the length of a record's head; doc.go says what stands in it.
const recordHead = 16

// The types of record. Values are frozen.
const (
	recordEntries  = 1 // entries that follow each other, of one term and one kind
	recordState    = 2 // term, vote
	recordTruncate = 3 // the mark that the log ends in from here
	recordReset    = 4 // the mark that an empty log begins behind from here
	recordCompact  = 5 // the mark of the log's base from here
	recordPad      = 6 // zeros, so that the next record stands in another sector
	recordEnd      = 7 // all of the batch: sequence, last index, bytes, count, CRC-32C
)

// Sizes of payloads in bytes.
const (
	runHead   = 28 // of an entries record, before the row of each entry
	runRow    = 8
	stateSize = 16
	markSize  = 32
	endSize   = 28
)

const (
	// MaxEntry is the largest body of an entry in bytes, 16 MiB.
	MaxEntry = 16 << 20
	// maxFile is the largest segment that is read.
	maxFile = 1 << 30
	// maxBatch is the largest batch that is written.
	maxBatch = maxFile / 2
	// sector is the piece that a disk writes as one.
	sector = 512
)

var le = binary.LittleEndian

// mask changes a CRC so that one that is taken over bytes with CRCs in them is not weak.
func mask(crc uint32) uint32 { return (crc>>15 | crc<<17) + 0xa282ead8 }

func unmask(stored uint32) uint32 {
	stored -= 0xa282ead8
	return stored>>17 | stored<<15
}

// seedOf gives what the CRCs of a segment begin with: a client that does not know the directory's
// id cannot make a body that reads as a record.
func seedOf(id Identity, segment uint64) uint32 {
	var b [24]byte
	copy(b[:], id.Data[:])
	le.PutUint64(b[16:], segment)
	return crc32.Checksum(b[:], castagnoli)
}

// batch builds the bytes of a batch that will stand at a place in a segment.
type batch struct {
	seed    uint32
	segment uint64
	at      int64 // where it will stand
	buf     []byte
	count   uint32
	chain   uint32       // CRC of the heads of all records of the segment but for batch ends
	run     []raft.Entry // the entries that the next record will hold
	log     *tail        // where it is noted in which place each of them stands
}

// begin empties the batch for a place, behind a batch of some chain.
func (b *batch) begin(seed uint32, segment uint64, at int64, chain uint32) {
	*b = batch{seed: seed, segment: segment, at: at, chain: chain, buf: b.buf[:0], run: b.run,
		log: b.log}
}

// open begins a record and gives its place in the batch; the payload is appended to buf.
func (b *batch) open(kind, flags byte) int {
	b.flush()
	return b.head(kind, flags)
}

func (b *batch) head(kind, flags byte) int {
	at := len(b.buf)
	b.buf = append(b.buf, 0, 0, 0, 0, kind, flags, 0, 0, 0, 0, 0, 0)
	b.buf = le.AppendUint32(b.buf, uint32(b.segment))
	b.count++
	return at
}

// seal ends the record that began at a place. Its CRC covers it up to an end in buf; what stands
// behind that has CRCs of its own.
func (b *batch) seal(at, end int) {
	n := len(b.buf) - at - recordHead
	for len(b.buf)%8 != 0 {
		b.buf = append(b.buf, 0)
	}
	r := b.buf[at:]
	le.PutUint32(r, uint32(n))
	le.PutUint16(r[6:], headCheck(r, b.seed))
	le.PutUint32(r[8:], recordCheck(r[:end-at], b.seed))
	if r[4] != recordEnd {
		b.chain = crc32.Update(b.chain, castagnoli, r[:recordHead])
	}
}

// headCheck gives the check of a record's head.
func headCheck(r []byte, seed uint32) uint16 {
	var b [10]byte
	copy(b[:], r[:6])
	copy(b[6:], r[12:recordHead])
	return uint16(mask(crc32.Update(seed, castagnoli, b[:])) >> 8)
}

// recordCheck gives the CRC of a record, as far as it is given.
func recordCheck(r []byte, seed uint32) uint32 {
	c := crc32.Update(seed, castagnoli, r[:8])
	return mask(crc32.Update(c, castagnoli, r[12:]))
}

// bodyCheck gives the CRC of an entry's body.
func bodyCheck(body []byte, seed uint32) uint32 {
	return mask(crc32.Update(seed, castagnoli, body))
}

// entry adds an entry: to those before it if one record can hold them, else to another.
func (b *batch) entry(e *raft.Entry) {
	if k := len(b.run); k > 0 {
		last := &b.run[k-1]
		if e.Term != last.Term || e.Kind != last.Kind || e.Index != last.Index+1 ||
			e.Pos != last.Pos+uint64(len(last.Data)) {
			b.flush()
		}
	}
	b.run = append(b.run, *e)
}

// flush makes a record of the entries that wait for one.
func (b *batch) flush() {
	if len(b.run) == 0 {
		return
	}
	first := &b.run[0]
	at := b.head(recordEntries, byte(first.Kind))
	b.buf = le.AppendUint64(b.buf, uint64(first.Index))
	b.buf = le.AppendUint64(b.buf, uint64(first.Term))
	b.buf = le.AppendUint64(b.buf, first.Pos)
	b.buf = le.AppendUint32(b.buf, uint32(len(b.run)))
	for i := range b.run {
		data := b.run[i].Data
		b.buf = le.AppendUint32(b.buf, uint32(len(data)))
		b.buf = le.AppendUint32(b.buf, bodyCheck(data, b.seed))
	}
	end := len(b.buf)
	for i := range b.run {
		b.log.put(b.run[i].Index, placeOf(b.segment, b.at+int64(len(b.buf)), first.Kind))
		b.buf = append(b.buf, b.run[i].Data...)
	}
	b.seal(at, end)
	clear(b.run) // their bodies are not held any longer
	b.run = b.run[:0]
}

// hardState is what a node may not forget beside its log.
type hardState struct {
	term     raft.Term
	vote     raft.NodeID
	doubtful bool // it was doubtful and has not caught up since
	forgot   bool // the cause of the doubt is more than a torn last batch, or is not known
}

// stateOf returns the state that a write with HardState sets.
func stateOf(w *raft.Write) hardState {
	return hardState{w.Term, w.Vote, w.Doubtful || w.Forgot, w.Forgot}
}

// doubtBit stands in the word of the vote: a doubtful node's term and vote never lack it.
const doubtBit = 1 << 63

// tornBit is set beside doubtBit if the only cause of the doubt is a torn last batch. Earlier
// releases read only the low 32 bits as the vote, so they ignore it and never write it.
const tornBit = 1 << 62

func appendState(b []byte, s hardState) []byte {
	vote := uint64(s.vote)
	if s.doubtful {
		vote |= doubtBit
	}
	if s.doubtful && !s.forgot {
		vote |= tornBit
	}
	return le.AppendUint64(le.AppendUint64(b, uint64(s.term)), vote)
}

func readState(b []byte) hardState {
	vote := le.Uint64(b[8:])
	return hardState{term: raft.Term(le.Uint64(b)), vote: raft.NodeID(vote),
		doubtful: vote&doubtBit != 0, forgot: vote&(doubtBit|tornBit) == doubtBit}
}

// state adds term, vote and doubt.
func (b *batch) state(s hardState) {
	at := b.open(recordState, 0)
	b.buf = appendState(b.buf, s)
	b.seal(at, len(b.buf))
}

// mark adds a truncate, reset or compact record.
func (b *batch) mark(kind byte, m raft.Mark) {
	at := b.open(kind, 0)
	b.buf = appendMark(b.buf, m)
	b.seal(at, len(b.buf))
}

// padTo fills up to a place in the segment, so that what follows begins there or a little behind.
func (b *batch) padTo(place int64) {
	at := b.open(recordPad, 0)
	n := place - b.at - int64(len(b.buf))
	b.buf = append(b.buf, make([]byte, max(n, 0))...)
	b.seal(at, len(b.buf))
}

// end ends the batch: with this record it is whole, without it nothing of it counts.
func (b *batch) end(seq uint64, last raft.Index) {
	b.flush()
	n, count := len(b.buf), b.count
	at := b.head(recordEnd, 0)
	b.buf = le.AppendUint64(b.buf, seq)
	b.buf = le.AppendUint64(b.buf, uint64(last))
	b.buf = le.AppendUint32(b.buf, uint32(n))
	b.buf = le.AppendUint32(b.buf, count)
	b.buf = le.AppendUint32(b.buf, mask(b.chain))
	b.seal(at, len(b.buf))
}

func appendMark(b []byte, m raft.Mark) []byte {
	b = le.AppendUint64(b, uint64(m.Index))
	b = le.AppendUint64(b, uint64(m.Term))
	b = le.AppendUint64(b, m.Pos)
	return le.AppendUint64(b, uint64(m.Digest))
}

func readMark(b []byte) raft.Mark {
	return raft.Mark{Index: raft.Index(le.Uint64(b)), Term: raft.Term(le.Uint64(b[8:])),
		Pos: le.Uint64(b[16:]), Digest: raft.Digest(le.Uint64(b[24:]))}
}
