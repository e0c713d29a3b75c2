package logstore

import (
	"fmt"
	"hash/crc32"

	"github.com/raftarium/raftarium/raft"
)

// record is one that was read and found good.
type record struct {
	kind, flags byte
	payload     []byte
	size        int // with head and padding
}

// flaw is what is wrong with bytes, and where in them; without words nothing is.
type flaw struct {
	why string
	at  int
}

// reader reads the batches of one segment.
type reader struct {
	seed    uint32
	segment uint64
	chain   uint32   // as in batch: of all that was read
	lost    bool     // the chain is that of the next batch, whatever it is
	records []record // of the last batch, its end included
}

func newReader(id Identity, segment uint64) *reader {
	seed := seedOf(id, segment)
	return &reader{seed: seed, segment: segment, chain: seed}
}

// record reads the record that data begins with, and says what is wrong with it.
func (d *reader) record(data []byte) (r record, bad flaw) {
	if len(data) < recordHead {
		return r, flaw{why: fmt.Sprintf("%d bytes, too few for the header of a record", len(data))}
	}
	n, kind := int64(le.Uint32(data)), data[4]
	if !d.validHead(data) {
		return r, flaw{why: "not the header of a record"}
	}
	size := recordHead + (n+7)/8*8
	if size > int64(len(data)) {
		return r, flaw{why: fmt.Sprintf("%s of %d bytes, but only %d are left", recordName(kind), n,
			len(data)-recordHead)}
	}
	r = record{kind: kind, flags: data[5], payload: data[recordHead : recordHead+n],
		size: int(size)}
	checked := r.checked()
	if checked < 0 {
		return r, flaw{why: fmt.Sprintf("%s with the impossible length of %d bytes",
			recordName(kind), n)}
	}
	if le.Uint32(data[8:]) != recordCheck(data[:recordHead+checked], d.seed) {
		return r, flaw{why: fmt.Sprintf("%s of %d bytes with a wrong checksum", recordName(kind),
			n)}
	}
	for i := recordHead + n; i < size; i++ {
		if data[i] != 0 {
			return r, flaw{"a byte that is not zero after " + recordName(kind), int(i)}
		}
	}
	if kind == recordEntries {
		bad = r.checkBodies(d.seed)
	}
	return r, bad
}

// validHead reports whether data starts with the head of a record of this segment.
func (d *reader) validHead(data []byte) bool {
	return le.Uint16(data[6:]) == headCheck(data, d.seed) &&
		le.Uint32(data[12:]) == uint32(d.segment)
}

// checked gives how much of the payload the record's own CRC covers; -1 if no record of that type
// is so long.
func (r *record) checked() int {
	n := len(r.payload)
	fits := false
	switch r.kind {
	case recordEntries:
		if n < runHead {
			return -1
		}
		rows := int64(le.Uint32(r.payload[24:]))
		if end := runHead + runRow*rows; rows > 0 && end <= int64(n) {
			return int(end)
		}
	case recordState:
		fits = n == stateSize
	case recordTruncate, recordReset, recordCompact:
		fits = n == markSize
	case recordPad:
		fits = n <= 2*sector
	case recordEnd:
		fits = n == endSize
	}
	if !fits {
		return -1
	}
	return n
}

// checkBodies checks the bodies of an entries record against their rows.
func (r *record) checkBodies(seed uint32) flaw {
	rows := int(le.Uint32(r.payload[24:]))
	at := runHead + runRow*rows
	for i := range rows {
		row := r.payload[runHead+runRow*i:]
		n := int(le.Uint32(row))
		if n > MaxEntry || n > len(r.payload)-at {
			return flaw{fmt.Sprintf("a body of %d bytes, but only %d are left", n,
				len(r.payload)-at),
				recordHead + runHead + runRow*i}
		}
		if bodyCheck(r.payload[at:at+n], seed) != le.Uint32(row[4:]) {
			return flaw{fmt.Sprintf("the body of entry %d (term %d), %d bytes, has a wrong "+
				"checksum",
				le.Uint64(r.payload)+uint64(i), le.Uint64(r.payload[8:]), n), recordHead + at}
		}
		at += n
	}
	if at != len(r.payload) {
		return flaw{fmt.Sprintf("%d extra bytes after the last body", len(r.payload)-at),
			recordHead + at}
	}
	return flaw{}
}

// eachEntry gives the entries of a record one after the other, and where in the record their bodies
// begin. These are parts of what was read.
func (r *record) eachEntry(take func(e raft.Entry, body int) error) error {
	p := r.payload
	e := raft.Entry{Index: raft.Index(le.Uint64(p)), Term: raft.Term(le.Uint64(p[8:])),
		Kind: raft.EntryKind(r.flags), Pos: le.Uint64(p[16:])}
	rows := int(le.Uint32(p[24:]))
	at := runHead + runRow*rows
	for i := range rows {
		n := int(le.Uint32(p[runHead+runRow*i:]))
		e.Data = p[at : at+n : at+n]
		if err := take(e, recordHead+at); err != nil {
			return err
		}
		e.Index, e.Pos, at = e.Index+1, e.Pos+uint64(n), at+n
	}
	return nil
}

var recordNames = [...]string{"a record of type 0", "an entries record", "a state record",
	"a truncate record", "a reset record", "a compact record", "a pad", "a batch end"}

// recordName names a type of record, with its article.
func recordName(kind byte) string {
	if int(kind) < len(recordNames) {
		return recordNames[kind]
	}
	return fmt.Sprintf("a record of type %d", kind)
}

// batchEnd is the last record of a batch.
type batchEnd struct {
	seq   uint64
	last  raft.Index
	bytes uint32 // of the batch before this record
	count uint32 // of the records before this one
	chain uint32
}

func readEnd(r record) batchEnd {
	p := r.payload
	return batchEnd{seq: le.Uint64(p), last: raft.Index(le.Uint64(p[8:])),
		bytes: le.Uint32(p[16:]), count: le.Uint32(p[20:]), chain: le.Uint32(p[24:])}
}

// batch reads the batch that data begins with, and gives its length. Its records are valid until
// the next one is read.
func (d *reader) batch(data []byte) (end batchEnd, size int, bad flaw) {
	d.records = d.records[:0]
	chain := d.chain
	for {
		r, bad := d.record(data[size:])
		if bad.why != "" {
			return end, 0, flaw{bad.why, size + bad.at}
		}
		d.records = append(d.records, r)
		if r.kind != recordEnd {
			chain = crc32.Update(chain, castagnoli, data[size:size+recordHead])
			size += r.size
			continue
		}
		end = readEnd(r)
		if d.lost {
			chain = unmask(end.chain)
		}
		if int(end.bytes) != size || int(end.count) != len(d.records)-1 ||
			end.chain != mask(chain) {
			return end, 0, flaw{"the end of a batch that does not match its records", size}
		}
		d.chain, d.lost = chain, false
		return end, size + r.size, flaw{}
	}
}

// later looks for a whole batch anywhere in data that is newer than seq. Batches are written only
// after the one before was synced, so such a one proves that all before it had been complete.
func (d *reader) later(data []byte, seq uint64) (place int, found bool) {
	for at := 0; at+recordHead <= len(data); at += 8 {
		if data[at+4] != recordEnd || le.Uint32(data[at:]) != endSize {
			continue
		}
		r, bad := d.record(data[at:])
		if bad.why != "" {
			continue
		}
		end := readEnd(r)
		if end.seq <= seq || int(end.bytes) > at {
			continue
		}
		if start := at - int(end.bytes); d.whole(data[start:at], end.count) {
			return start, true
		}
	}
	return 0, false
}

// whole reports whether data is so many good records.
func (d *reader) whole(data []byte, count uint32) bool {
	for ; count > 0; count-- {
		r, bad := d.record(data)
		if bad.why != "" || r.kind == recordEnd {
			return false
		}
		data = data[r.size:]
	}
	return len(data) == 0
}

// lastState looks for the newest good state record in the dead bytes of a tail.
func (d *reader) lastState(data []byte) (last hardState) {
	for at := 0; at+recordHead <= len(data); at += 8 {
		if data[at+4] != recordState || le.Uint32(data[at:]) != stateSize {
			continue
		}
		r, bad := d.record(data[at:])
		if bad.why != "" {
			continue
		}
		if s := readState(r.payload); s.term > last.term || s.term == last.term && s.vote != 0 {
			last = s
		}
	}
	return last
}
