package tap

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
)

// maxFrame is etcd's limit on the size of a message in a stream, in bytes.
const maxFrame = 512 << 20

// readStream parses a /raft/stream/message stream, which consists of length-prefixed messages, and
// calls emit for each message.
func readStream(from *bufio.Reader, emit func(*Message)) error {
	for {
		m, err := readSized(from)
		if err != nil {
			return err
		}
		if m.From != 0 || m.To != 0 { // a message without sender and receiver is a keepalive
			emit(&m)
		}
	}
}

// readSized reads a message that is prefixed with its length.
func readSized(from *bufio.Reader) (m Message, err error) {
	size, err := readNumber(from)
	if err != nil {
		return m, err
	}
	if size > maxFrame {
		return m, fmt.Errorf("%w: it has %d bytes", errFormat, size)
	}
	return readMessage(from, size)
}

func readNumber(from io.Reader) (uint64, error) {
	var b [8]byte
	_, err := io.ReadFull(from, b[:])
	return binary.BigEndian.Uint64(b[:]), err
}

// The frame types of a /raft/stream/msgapp stream.
const (
	frameKeepalive = 0 // a keepalive
	frameEntries   = 1 // entries that continue the previous frame, in the same term
	frameMessage   = 2 // a complete message
)

// appendDecoder parses a /raft/stream/msgapp stream, which carries the leader's MsgApp messages.
// Most frames omit the term and the index, which follow from the previous frame.
type appendDecoder struct {
	from        *bufio.Reader
	sender, to  ID
	term, index uint64
}

func (a *appendDecoder) read(emit func(*Message)) error {
	for {
		kind, err := a.from.ReadByte()
		if err != nil {
			return err
		}

		var m Message
		switch kind {
		case frameKeepalive:
			continue
		case frameEntries:
			m, err = a.entries()
		case frameMessage:
			m, err = readSized(a.from)
			a.term, a.index = m.Term, m.Index
			if k := len(m.Entries); k > 0 {
				a.index = m.Entries[k-1].Index
			}
		default:
			err = fmt.Errorf("%w: a frame of the type %d", errFormat, kind)
		}
		if err != nil {
			return err
		}

		emit(&m)
	}
}

// entries reads a frameEntries frame and reconstructs the MsgApp that it represents.
func (a *appendDecoder) entries() (m Message, err error) {
	m = Message{Type: App, From: a.sender, To: a.to, Term: a.term, LogTerm: a.term, Index: a.index}
	count, err := readNumber(a.from)
	if err != nil {
		return m, err
	}
	if count > maxEntries {
		return m, fmt.Errorf("%w: it has %d entries", errFormat, count)
	}

	for range count {
		size, err := readNumber(a.from)
		if err != nil {
			return m, err
		}
		if size > maxFrame {
			return m, fmt.Errorf("%w: an entry has %d bytes", errFormat, size)
		}

		e, err := readEntry(&fields{a.from, size})
		if err != nil {
			return m, err
		}
		m.Entries = append(m.Entries, e)
		m.Size += size
		a.index++
	}

	m.Commit, err = readNumber(a.from)
	return m, err
}
