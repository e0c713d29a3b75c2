package logstore

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// recovery reads a log directory and changes nothing in it. What is to be changed (a file to be
// removed, a segment to be begun) is in its fields.
type recovery struct {
	fs  FS
	dir string
	id  Identity
	rep *Report

	segs []*segment // oldest first, linked without gaps
	dead []string   // files of no use
	top  uint64     // the highest id that a segment has or had

	state  hardState
	seq    uint64
	log    tail        // all that the segments hold, also below the base
	base   raft.Mark   // where the log begins
	config raft.Packed // of the last entry that had one, be it cut off since
	buf    []byte      // what was read of a segment, in the end of the newest one

	last  int64  // where the newest segment's last valid batch begins; 0 where there is none
	end   int64  // where its valid batches end
	size  int64  // how long it is
	chain uint32 // of its batches
	torn  bool   // something stands behind that
	anew  bool   // the log must begin anew at base, in a new segment

	damage  raft.Damage // what was found; classify adds it to state
	changed bool        // that has changed the state
}

// run reads the log.
func (r *recovery) run() error {
	if err := r.find(); err != nil {
		return err
	}
	for i, s := range r.segs {
		limit := int64(-1)
		if i+1 < len(r.segs) {
			limit = r.segs[i+1].prevLen
		}
		if err := r.replay(s, limit); err != nil {
			return err
		}
	}
	if at, ok := r.log.at(r.base.Index); len(r.segs) > 0 && (!ok || at != r.base) {
		return &DamageError{File: r.segs[0].path, Found: fmt.Sprintf(
			"the log has entries %d to %d, but should begin after %d; an earlier segment is "+
				"missing",
			r.log.base.Index+1, r.log.last().Index, r.base.Index)}
	}
	return nil
}

// find gives the segments that the newest good one is linked to.
func (r *recovery) find() error {
	names, err := r.fs.List(r.dir)
	if err != nil {
		return fmt.Errorf("listing %s: %w", r.dir, err)
	}
	all := map[uint64]string{}
	var ids []uint64
	for _, name := range names {
		if id, ok := segmentID(name); ok && all[id] == "" {
			all[id] = filepath.Join(r.dir, name)
			ids = append(ids, id)
			r.top = max(r.top, id)
		} else {
			r.rep.note("%s is not a segment of this log; it is ignored", filepath.Join(r.dir, name))
		}
	}
	slices.Sort(ids)
	next := uint64(0)
	for len(ids) > 0 && next == 0 {
		newest := ids[len(ids)-1]
		s, err := r.head(all[newest], newest)
		if err == nil {
			r.segs, next = []*segment{s}, s.prev
			break
		}
		if err := r.unborn(all[newest], err); err != nil {
			return err
		}
		ids = ids[:len(ids)-1]
	}
	return r.link(all, ids, next)
}

// link follows the segments back, as far as there are any.
func (r *recovery) link(all map[uint64]string, ids []uint64, next uint64) error {
	used := map[uint64]bool{}
	for len(r.segs) > 0 {
		s := r.segs[len(r.segs)-1]
		used[s.id] = true
		path, ok := all[next]
		if next >= s.id || !ok {
			break
		}
		p, err := r.head(path, next)
		if err != nil {
			return err
		}
		r.segs, next = append(r.segs, p), p.prev
	}
	slices.Reverse(r.segs)
	for _, id := range ids {
		if !used[id] {
			r.dead = append(r.dead, all[id])
			r.rep.note("segment %s is no longer needed; it is removed", all[id])
		}
	}
	return nil
}

// head reads the header of a segment.
func (r *recovery) head(path string, id uint64) (*segment, error) {
	b, err := readStart(r.fs, path, segmentHead)
	if err != nil {
		return nil, err
	}
	h, why := readHeader(b, r.id, id)
	if why != "" {
		return nil, &DamageError{File: path, Found: why}
	}
	if name := filepath.Join(r.dir, segmentName(&h)); name != path {
		return nil, &DamageError{File: path, Found: "the segment " + name}
	}
	return &segment{header: h, path: path}, nil
}

// unborn looks at a newest segment whose header is bad. If there is nothing in the file but that
// and filler, its making was cut short (power was lost, the disk was full), and it is of no use.
// Behind a header that was not durable nothing is written: then it is damaged, and with it may be a
// batch that counted.
func (r *recovery) unborn(path string, bad error) error {
	var damage *DamageError
	if !errors.As(bad, &damage) {
		return bad
	}
	b, err := readFile(r.fs, path, maxFile, nil)
	if err != nil {
		return err
	}
	b = b[min(segmentHead, len(b)):]
	if bytes.Count(b, []byte{filler})+bytes.Count(b, []byte{0}) < len(b) { // zeros are lost sectors
		return bad
	}
	r.dead = append(r.dead, path)
	r.rep.note("segment %s was created, but nothing was written to it; it is removed", path)
	return nil
}

// replay reads the batches of a segment. limit is where the next segment says that they end; -1
// in the newest.
func (r *recovery) replay(s *segment, limit int64) error {
	b, err := readFile(r.fs, s.path, maxFile, r.buf)
	if err != nil {
		return err
	}
	r.buf = b // the next one takes its place
	if err := r.seam(s); err != nil {
		return err
	}
	all := b
	if limit >= 0 && limit < int64(len(b)) {
		b = b[:limit]
	}
	d := newReader(r.id, s.id)
	at, last := segmentHead, 0
	for at < len(b) {
		end, size, bad := d.batch(b[at:])
		if bad.why != "" && limit >= 0 {
			return &DamageError{File: s.path, Offset: int64(at + bad.at), Found: bad.why}
		}
		if bad.why != "" {
			if err := r.stopped(s, d, all, at, bad); err != nil {
				return err
			}
			break
		}
		if err := r.batch(s, int64(at), d.records, end); err != nil {
			return &DamageError{File: s.path, Offset: int64(at), Found: err.Error()}
		}
		r.seq, last, at = end.seq, at, at+size
	}
	if limit >= 0 && int64(at) != limit {
		return &DamageError{File: s.path, Offset: int64(at),
			Found: fmt.Sprintf("the segment ends here, but according to the next one it ends at "+
				"byte %d", limit)}
	}
	if limit < 0 && at == len(all) {
		r.cut(s, int64(at), int64(at-last))
	}
	s.live, r.last, r.end = r.log.last().Index, int64(last), int64(at)
	r.size, r.chain = int64(len(all)), d.chain
	return nil
}

// unsure gives the bytes of the newest segment that may have been read though they are not on the
// disk, and where they begin. Whoever wrote them may have been killed, or told that a sync failed:
// then they can be read until the power goes, and no sync writes them. As nothing is written behind
// a batch before it is durable, these are the last one, or the header where there is none yet, and
// what is behind: filler, or a torn batch from which term and vote may have been saved.
func (r *recovery) unsure() (b []byte, at int64) {
	return r.buf[r.last:], r.last
}

// seam checks that a segment begins where the one before ended.
func (r *recovery) seam(s *segment) error {
	first := s == r.segs[0]
	if first || s.anew {
		r.log.reset(s.at)
		r.base = s.base
		r.seq, r.state = s.seq, s.state
		r.forget(0)
		return nil
	}
	if last := r.log.last(); last != s.at || r.seq != s.seq {
		return &DamageError{File: s.path, Found: fmt.Sprintf(
			"the segment follows entry %d (term %d) and batch %d, but the one before ends with "+
				"entry %d (term %d) and batch %d", s.at.Index, s.at.Term, s.seq, last.Index,
			last.Term, r.seq)}
	}
	r.state = s.state // it may have been saved from a torn batch
	return nil
}

// stopped judges a place in the newest segment where no batch can be read.
func (r *recovery) stopped(s *segment, d *reader, all []byte, at int, bad flaw) error {
	dead := all[at:]
	if pad, flaw := d.record(dead); flaw.why == "" && pad.kind == recordPad {
		return &DamageError{File: s.path, Offset: int64(at),
			Found: "the segment was completed and another one followed, but that one is missing"}
	}
	if changed := len(dead) - bytes.Count(dead, []byte{filler}); changed == 0 {
		return nil
	} else if changed <= fewChanged && len(dead) > 8*fewChanged {
		r.rep.note("%d bytes have changed after the end of the log, at byte %d of %s, where "+
			"nothing was ever written", changed, at, s.path)
		return nil
	}
	for dead[len(dead)-1] == filler {
		dead = dead[:len(dead)-1]
	}
	if later, found := d.later(dead, r.seq+1); found {
		return &DamageError{File: s.path, Offset: int64(at + bad.at),
			Found: fmt.Sprintf("%s, but a complete later batch follows at byte %d", bad.why,
				at+later)}
	}
	r.torn, r.rep.Doubtful = true, true
	r.rep.note("the last batch of the log, at byte %d of %s, is incomplete (at byte %d: %s); its "+
		"%d bytes are ignored", at, s.path, at+bad.at, bad.why, len(dead))
	last := d.lastState(dead)
	if last.term > r.state.term ||
		last.term == r.state.term && r.state.vote == 0 && last.vote != 0 {
		r.state.term, r.state.vote = last.term, last.vote
		r.rep.note("term %d and the vote for %v were recovered from it", last.term, last.vote)
	}
	if r.damage |= d.tailDamage(all, at, last.term != 0); last.forgot {
		r.damage |= raft.DamageUnknown
	}
	return nil
}

// cut looks at a newest segment that ends where its last batch does. Behind a small batch there is
// filler, unless the disk was full: so the file was made shorter, and what it held there is lost.
func (r *recovery) cut(s *segment, at, size int64) {
	if s.ahead == 0 || at >= s.full || size > s.ahead/4 || r.state.forgot {
		return
	}
	r.torn, r.rep.Doubtful, r.damage = true, true, r.damage|raft.DamageShortened
	r.rep.note("%s ends at byte %d, directly after a batch: the file was truncated, and entries "+
		"may be lost", s.path, at)
}

// batch carries out the records of a whole batch, which stands at a place in a segment.
func (r *recovery) batch(s *segment, at int64, rs []record, end batchEnd) error {
	if end.seq != r.seq+1 {
		return fmt.Errorf("batch %d, but batch %d was expected", end.seq, r.seq+1)
	}
	for _, rec := range rs {
		if err := r.record(s, at, rec); err != nil {
			return err
		}
		at += int64(rec.size)
	}
	if last := r.log.last().Index; last != end.last {
		return fmt.Errorf("the batch should end with entry %d, but the log then ends with %d",
			end.last, last)
	}
	return nil
}

func (r *recovery) record(s *segment, at int64, rec record) error {
	switch rec.kind {
	case recordEntries:
		return rec.eachEntry(func(e raft.Entry, body int) error {
			return r.entry(e, placeOf(s.id, at+int64(body), e.Kind))
		})
	case recordState:
		r.state = readState(rec.payload)
	case recordTruncate:
		return r.truncate(readMark(rec.payload))
	case recordReset:
		r.base = readMark(rec.payload)
		r.log.reset(r.base)
		r.forget(0)
	case recordCompact:
		r.base = readMark(rec.payload)
	}
	return nil
}

func (r *recovery) entry(e raft.Entry, p place) error {
	if err := r.log.append(e, p); err != nil {
		return err
	}
	if e.Kind == raft.EntryConfig {
		r.config = raft.Packed(e.Data)
	}
	return nil
}

// truncate cuts the log behind a mark. A mark below all that is here is one in a segment that was
// dropped since: the log goes on from there.
func (r *recovery) truncate(m raft.Mark) error {
	if m.Index < r.log.base.Index {
		r.log.reset(m)
	} else {
		if held, ok := r.log.at(m.Index); !ok || held != m {
			return fmt.Errorf("the log is cut after entry %d of term %d, but has term %d there",
				m.Index,
				m.Term, held.Term)
		}
		if err := r.log.truncate(m.Index + 1); err != nil {
			return err
		}
	}
	r.forget(m.Index)
	return nil
}

// forget says that no segment holds anything live above an index.
func (r *recovery) forget(above raft.Index) { lower(r.segs, above) }

// lower notes that what stood above an index is dead in all these segments.
func lower(segs []*segment, above raft.Index) {
	for _, s := range segs {
		s.live = min(s.live, above)
	}
}

// choose finds the newest snapshot that the log goes on from, and cuts image and log to it.
func (r *recovery) choose(all []found) (kept []raft.SnapshotRef, err error) {
	var usable []found
	for _, f := range all {
		if !f.own && f.ref.Index > r.base.Index {
			r.dead = append(r.dead, f.path)
			r.rep.note("snapshot %s was received, but the log does not begin after it; it is "+
				"removed",
				f.path)
			continue
		}
		if at, ok := r.log.at(f.ref.Index); ok && at != f.ref.Mark {
			return nil, &DamageError{File: f.path, Found: fmt.Sprintf(
				"the snapshot has term %d and digest %016x, but the log has term %d and %016x "+
					"there",
				f.ref.Term, uint64(f.ref.Digest), at.Term, uint64(at.Digest))}
		}
		usable = append(usable, f)
	}
	slices.SortFunc(usable, func(a, b found) int {
		if c := cmp.Compare(b.ref.Index, a.ref.Index); c != 0 || a.own == b.own {
			return c
		}
		if a.own {
			return 1 // of one index, what came in took the place of the own one
		}
		return -1
	})
	if err := r.begin(usable); err != nil {
		return nil, err
	}
	for _, f := range usable {
		if k := len(kept); k == keepSnapshots || k > 0 && kept[k-1].Index == f.ref.Index {
			r.dead = append(r.dead, f.path)
			r.rep.note("snapshot %s is no longer needed; it is removed", f.path)
			continue
		}
		kept = append(kept, f.ref)
	}
	slices.Reverse(kept)
	r.rep.Snapshots = len(kept)
	return kept, nil
}

// begin sets the base, and what follows it, by the newest snapshot.
func (r *recovery) begin(usable []found) error {
	var newest raft.SnapshotRef
	if len(usable) > 0 {
		newest = usable[0].ref
	}
	switch last := r.log.last().Index; {
	case newest.Index > last:
		if !r.torn || r.state.term < newest.Term { // a lost last batch does not explain it
			r.damage |= raft.DamageShortened
		}
		r.anew, r.rep.Doubtful = true, true
		r.rep.note("the log ends at %d, before this node's own snapshot %d; it begins again "+
			"after the snapshot",
			last, newest.Index)
		r.base = newest.Mark
		r.log.reset(r.base)
		r.forget(0)
		if r.state.term < newest.Term {
			r.state.term, r.state.vote = newest.Term, 0
		}
		return nil
	case newest.Index >= r.base.Index:
	case newest.Index >= r.log.base.Index:
		r.rep.note("the log begins after %d, but the newest good snapshot is %d; the log is used "+
			"from there", r.base.Index, newest.Index)
		r.base = newest.Mark
	default:
		return &DamageError{File: r.dir, Found: fmt.Sprintf("the log begins after %d, but there "+
			"is no good snapshot at or above that (the newest good one is %d)",
			r.log.base.Index, newest.Index)}
	}
	_, err := r.log.compact(r.base)
	return err
}
