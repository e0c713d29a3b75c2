package tap

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
)

// mostFrame is the longest message that etcd takes of a stream, in bytes.
const mostFrame = 512 << 20

// readStream reads the messages of a stream of the kind message: each has its length before it.
func readStream(from *bufio.Reader, tell func(*Message)) error {
	for {
		m, err := readSized(from)
		if err != nil {
			return err
		}
		if m.From != 0 || m.To != 0 { // others only show that the connection lives
			tell(&m)
		}
	}
}

// readSized reads a message that has its length before it.
func readSized(from *bufio.Reader) (m Message, err error) {
	size, err := readNumber(from)
	if err != nil {
		return m, err
	}
	if size > mostFrame {
		return m, fmt.Errorf("%w: it has %d bytes", errFormat, size)
	}
	return readMessage(from, size)
}

func readNumber(from io.Reader) (uint64, error) {
	var b [8]byte
	_, err := io.ReadFull(from, b[:])
	return binary.BigEndian.Uint64(b[:]), err
}

// The frames of a stream of the kind msgapp.
const (
	frameAlive   = 0 // the connection lives
	frameEntries = 1 // entries that follow those before, in the same term
	frameMessage = 2 // a whole message
)

// appends reads a stream of the kind msgapp, which carries what a leader appends. Most of its
// frames do not repeat what follows from the frame before.
type appends struct {
	from        *bufio.Reader
	sender, to  ID
	term, index uint64
}

func (a *appends) read(tell func(*Message)) error {
	for {
		kind, err := a.from.ReadByte()
		if err != nil {
			return err
		}
		var m Message
		switch kind {
		case frameAlive:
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
		tell(&m)
	}
}

// entries reads a frame with entries alone.
func (a *appends) entries() (m Message, err error) {
	m = Message{Type: App, From: a.sender, To: a.to, Term: a.term, LogTerm: a.term, Index: a.index}
	count, err := readNumber(a.from)
	if err != nil {
		return m, err
	}
	if count > mostEntries {
		return m, fmt.Errorf("%w: it has %d entries", errFormat, count)
	}
	for range count {
		size, err := readNumber(a.from)
		if err != nil {
			return m, err
		}
		if size > mostFrame {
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
