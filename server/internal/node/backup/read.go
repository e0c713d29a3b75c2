package backup

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
)

// DamageError reports that a backup is truncated, corrupt or not a backup at all.
type DamageError struct {
	At   int64 // byte offset at which the damage was detected
	What string
}

// Error implements error.
func (e *DamageError) Error() string { return e.What }

// reader reads a backup block by block.
type reader struct {
	from *bufio.Reader
	at   int64 // bytes read so far
	sum  uint32
	buf  []byte
	to   Sink
	head Header    // header of the current group
	last raft.Mark // last log position read in the current group
}

// Read reads a backup, which may be gzipped, and sends it to a sink. It returns a *DamageError if
// the backup is truncated or corrupt, and a *WrappedError if another program must unpack it first.
// Errors from the sink and the reader are returned unchanged.
func Read(from io.Reader, to Sink) error {
	plain, err := decompress(from)
	if err != nil {
		return err
	}
	r := &reader{from: plain, to: to}
	magic, err := r.magic()
	switch {
	case err != nil:
	case magic == magicOne:
		err = r.group(nil)
	default:
		err = r.groups()
	}
	if err != nil {
		return err
	}
	extra, err := io.Copy(io.Discard, r.from)
	if err == nil && extra > 0 {
		err = r.damaged(fmt.Sprintf("%d bytes follow after its end", extra))
	}
	return err
}

const outOfOrder = "its blocks are not in order"

// groups reads the blocks of format 2.
func (r *reader) groups() error {
	kind, payload, err := r.block()
	if err != nil {
		return err
	}
	if kind != kindContents {
		return r.damaged(outOfOrder)
	}
	var c contents
	if json.Unmarshal(payload, &c) != nil || len(c.Groups) == 0 {
		return r.damaged("its list of groups cannot be read")
	}
	for i, name := range c.Groups {
		if slices.Contains(c.Groups[:i], name) {
			return r.damaged(fmt.Sprintf("it lists the group %q twice", name))
		}
		if err := r.group(&Header{Cluster: catalog.ID(c.Cluster, name), Group: name}); err != nil {
			return err
		}
	}
	return nil
}

// group reads the blocks of one group, up to its end. If want is not nil, the header must have the
// same UUID and name.
func (r *reader) group(want *Header) error {
	for previous := byte(kindRestart); ; {
		kind, payload, err := r.block()
		switch {
		case err != nil:
			return err
		case (previous == kindRestart) != (kind == kindHeader), kind == kindContents,
			kind == kindState && (previous == kindEntries || r.head.After.Index == 0):
			return r.damaged(outOfOrder)
		case kind == kindHeader:
			err = r.header(payload, want)
		case kind == kindState:
			err = r.to.State(payload)
		case kind == kindEntries:
			err = r.entries(payload)
		case kind == kindRestart:
			want = &Header{Cluster: r.head.Cluster, Group: r.head.Group}
		case kind == kindFailure:
			err = r.damaged("it is not complete: " + string(payload))
		case kind == kindEnd:
			return r.end()
		default:
			err = r.damaged(fmt.Sprintf("it has a block of the unknown kind %d", kind))
		}
		if err != nil {
			return err
		}
		previous = kind
	}
}

func (r *reader) damaged(what string) error { return &DamageError{At: r.at, What: what} }

// fill reads exactly len(b) bytes. It reports an early EOF as a truncated backup.
func (r *reader) fill(b []byte) error {
	n, err := io.ReadFull(r.from, b)
	r.at += int64(n)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return r.damaged(fmt.Sprintf("it was cut short: it ends after %d bytes, before its end "+
			"mark", r.at))
	}
	return err
}

// magic reads and validates the magic string, which identifies the format.
func (r *reader) magic() (string, error) {
	b := make([]byte, len(magicOne))
	err := r.fill(b)
	begun := min(int(r.at), len(magicName)) // bytes of magicName that were read
	var short *DamageError
	switch {
	case errors.As(err, &short) && r.at == 0:
		return "", r.damaged("it is empty")
	case err != nil && !errors.As(err, &short):
		return "", err
	case string(b[:begun]) != magicName[:begun]:
		return "", r.damaged("it is not a backup of Raftarium")
	case err != nil:
		return "", err
	case string(b) != magicOne && string(b) != magicMany:
		return "", r.damaged(fmt.Sprintf("it has format %q, but this version reads formats 1 and "+
			"2; use the version that made it, or a later one", b[len(magicName):]))
	}
	r.sum = crc32.Checksum(b, castagnoli)
	return string(b), nil
}

// block reads the next block. The payload is valid until the next call.
func (r *reader) block() (kind byte, payload []byte, err error) {
	begun := r.at
	var head [headSize]byte
	if err := r.fill(head[:]); err != nil {
		return 0, nil, err
	}
	size := int(binary.LittleEndian.Uint32(head[1:]))
	broken := &DamageError{At: begun, What: fmt.Sprintf("it was changed or damaged: the block at "+
		"byte %d has a wrong checksum", begun)}
	if size > maxBlock {
		return 0, nil, broken
	}
	if size+4 > cap(r.buf) {
		r.buf = make([]byte, size+4)
	}
	b := r.buf[:size+4]
	if err := r.fill(b); err != nil {
		return 0, nil, err
	}
	r.sum = crc32.Update(crc32.Update(r.sum, castagnoli, head[:]), castagnoli, b[:size])
	if r.sum != binary.LittleEndian.Uint32(b[size:]) {
		return 0, nil, broken
	}
	return head[0], b[:size:size], nil
}

func (r *reader) header(payload []byte, want *Header) error {
	var h Header
	if err := json.Unmarshal(payload, &h); err != nil {
		return r.damaged("its header cannot be read: " + err.Error())
	}
	// Validate the group's name, because a restore uses it as a directory name.
	if err := catalog.CheckName(h.Group); h.Group != "" && err != nil {
		return r.damaged("its header cannot be read: " + err.Error())
	}
	if want != nil && (h.Cluster != want.Cluster || h.Group != want.Group) {
		return r.damaged(fmt.Sprintf("it has the data of another group or cluster in the place of "+
			"the group %q", want.Group))
	}
	r.head, r.last = h, h.After.mark()
	return r.to.Begin(&h)
}

// entries reads a block of entries.
func (r *reader) entries(b []byte) error {
	var es []raft.Entry
	for len(b) > 0 {
		term, n := binary.Uvarint(b)
		size, k := binary.Uvarint(b[max(n, 0):])
		at := n + k
		if n <= 0 || k <= 0 || at == len(b) || size > uint64(len(b)-at-1) {
			return r.damaged("it has a malformed entry")
		}
		kind := raft.EntryKind(b[at])
		b = b[at+1:]
		e := raft.Entry{Index: r.last.Index + 1, Term: raft.Term(term), Kind: kind, Pos: r.last.Pos,
			Data: b[:size:size]}
		b = b[size:]
		r.last = raft.Mark{Index: e.Index, Term: e.Term, Pos: e.Pos + size}
		es = append(es, e)
	}
	return r.to.Entries(es)
}

// end checks that all entries of a group were read.
func (r *reader) end() error {
	if r.last.Index != r.head.Last {
		return r.damaged(fmt.Sprintf("it holds the log up to index %d, but should do so up to %d",
			r.last.Index, r.head.Last))
	}
	return nil
}
