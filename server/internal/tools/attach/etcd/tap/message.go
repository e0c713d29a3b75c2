package tap

import (
	"errors"
	"io"
)

// ID identifies an etcd member. Zero means unknown.
type ID uint64

// Type is a message type, with the same values as etcd's raftpb.MessageType.
type Type uint64

// The message types that members send to each other.
const (
	Prop           Type = 2
	App            Type = 3
	AppResp        Type = 4
	Vote           Type = 5
	VoteResp       Type = 6
	Snap           Type = 7
	Heartbeat      Type = 8
	HeartbeatResp  Type = 9
	TransferLeader Type = 13
	TimeoutNow     Type = 14
	ReadIndex      Type = 15
	ReadIndexResp  Type = 16
	PreVote        Type = 17
	PreVoteResp    Type = 18
)

// Message is etcd's raftpb.Message without the payloads of its entries and snapshot.
type Message struct {
	Type       Type
	From, To   ID
	Term       uint64
	LogTerm    uint64
	Index      uint64
	Commit     uint64
	Reject     bool
	RejectHint uint64
	Entries    []Entry
	Snapshot   Entry  // index and term of the last entry that the snapshot covers
	Context    []byte // truncated to maxContext bytes
	Size       uint64 // encoded size of the whole message in bytes
}

// Entry is a log entry without its payload.
type Entry struct {
	Term, Index uint64
	Type        uint64 // 0 for a normal entry, otherwise a configuration change
	Size        uint64 // payload size in bytes
}

// Limits on the memory that one parsed message may use.
const (
	maxEntries = 1 << 17
	maxContext = 64
)

// errFormat means that the input is not a valid etcd Raft message.
var errFormat = errors.New("this is not a message of etcd")

// source is the input of the message parser. Payloads are skipped with Discard and never buffered,
// so they may have any length.
type source interface {
	io.ByteReader
	Discard(n int) (int, error)
}

// fields iterates over the fields of one protobuf message of known length.
type fields struct {
	from source
	left uint64
}

// ReadByte implements io.ByteReader. It returns errFormat at the end of the message.
func (f *fields) ReadByte() (byte, error) {
	if f.left == 0 {
		return 0, errFormat
	}
	f.left--
	return f.from.ReadByte()
}

// number reads a varint.
func (f *fields) number() (n uint64, err error) {
	for shift := 0; shift < 64; shift += 7 {
		b, err := f.ReadByte()
		if err != nil {
			return n, err
		}
		n |= uint64(b&0x7f) << shift
		if b < 0x80 {
			return n, nil
		}
	}
	return n, errFormat
}

// field is the header of a protobuf field. For a varint, value holds the number itself. For a
// length-delimited field, value holds the length.
type field struct {
	number    uint64
	value     uint64
	delimited bool // whether the field is length-delimited
}

func (f *fields) next() (d field, err error) {
	key, err := f.number()
	if err != nil {
		return d, err
	}
	d.number = key >> 3
	switch key & 7 {
	case 0:
		d.value, err = f.number()
	case 1:
		err = f.skip(8)
	case 2:
		d.delimited = true
		if d.value, err = f.number(); err == nil && d.value > f.left {
			err = errFormat
		}
	case 5:
		err = f.skip(4)
	default:
		err = errFormat
	}
	return d, err
}

// skip discards the next n bytes of the message.
func (f *fields) skip(n uint64) error {
	if n > f.left {
		return errFormat
	}
	f.left -= n
	for n > 0 {
		part := min(n, 1<<20)
		if _, err := f.from.Discard(int(part)); err != nil {
			return err
		}
		n -= part
	}
	return nil
}

// inner returns an iterator over the embedded message in the next size bytes.
func (f *fields) inner(size uint64) fields {
	f.left -= size
	return fields{f.from, size}
}

// each calls visit for every field of the message. For a length-delimited field, visit may read the
// content from its second argument; any unread content is skipped.
func (f *fields) each(visit func(d field, in *fields) error) error {
	for f.left > 0 {
		d, err := f.next()
		if err != nil {
			return err
		}
		var in fields
		if d.delimited {
			in = f.inner(d.value)
		}
		if err := visit(d, &in); err != nil {
			return err
		}
		if err := in.skip(in.left); err != nil {
			return err
		}
	}
	return nil
}

// readMessage reads a raftpb.Message of a known length.
func readMessage(from source, size uint64) (m Message, err error) {
	m.Size = size
	f := fields{from, size}
	err = f.each(func(d field, in *fields) error {
		switch d.number {
		case 7:
			if len(m.Entries) >= maxEntries {
				return errFormat
			}
			e, err := readEntry(in)
			m.Entries = append(m.Entries, e)
			return err
		case 9:
			return m.readSnapshot(in)
		case 12:
			return m.readContext(in)
		}
		m.set(d)
		return nil
	})
	return m, err
}

// set stores the value of a varint field in m.
func (m *Message) set(d field) {
	switch d.number {
	case 1:
		m.Type = Type(d.value)
	case 2:
		m.To = ID(d.value)
	case 3:
		m.From = ID(d.value)
	case 4:
		m.Term = d.value
	case 5:
		m.LogTerm = d.value
	case 6:
		m.Index = d.value
	case 8:
		m.Commit = d.value
	case 10:
		m.Reject = d.value != 0
	case 11:
		m.RejectHint = d.value
	}
}

// readSnapshot reads the index and term from the metadata of a raftpb.Snapshot.
func (m *Message) readSnapshot(in *fields) error {
	return in.each(func(d field, in *fields) error {
		if d.number != 2 {
			return nil // skip the snapshot's payload
		}
		return in.each(func(d field, _ *fields) error {
			switch d.number {
			case 2:
				m.Snapshot.Index = d.value
			case 3:
				m.Snapshot.Term = d.value
			}
			return nil
		})
	})
}

func (m *Message) readContext(in *fields) error {
	for in.left > 0 && len(m.Context) < maxContext {
		b, err := in.ReadByte()
		if err != nil {
			return err
		}
		m.Context = append(m.Context, b)
	}
	return nil
}

// readEntry reads a raftpb.Entry.
func readEntry(in *fields) (e Entry, err error) {
	err = in.each(func(d field, _ *fields) error {
		switch d.number {
		case 1:
			e.Type = d.value
		case 2:
			e.Term = d.value
		case 3:
			e.Index = d.value
		case 4:
			e.Size = d.value
		}
		return nil
	})
	return e, err
}
