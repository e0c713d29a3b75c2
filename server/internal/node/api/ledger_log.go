package api

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/store"
)

// ledger is a view of the log entries that are both committed and durable on this server. These
// entries are immutable, so they can be read from the store without going through the node loop.
type ledger struct {
	store *loop.Node
	base  raft.Mark  // the last compacted entry
	last  raft.Index // the last readable entry
}

func (s *Service) ledger(st *raft.Status) ledger {
	return ledger{s.Node, st.Base, min(st.Commit, st.Saved)}
}

// maxReadEntries is the maximum number of entries in one read from the store.
const maxReadEntries = 1024

// entry returns the entry at index i, or a store error such as store.ErrGone.
func (l *ledger) entry(i raft.Index) (raft.Entry, error) {
	es, err := l.read(i, 0)
	if err != nil {
		return raft.Entry{}, err
	}
	return es[0], nil
}

// read returns entries starting at index i, with up to size bytes of payload. On success it returns
// at least one entry.
func (l *ledger) read(i raft.Index, size int) ([]raft.Entry, error) {
	switch {
	case i <= l.base.Index:
		return nil, store.ErrGone
	case i > l.last:
		return nil, store.ErrNotYet
	}
	return l.store.Entries(i, min(l.last, i+maxReadEntries-1), size)
}

// bytes returns up to size contiguous bytes of ledger data, starting at byte offset pos.
// Configuration entries also occupy byte offsets, but are not ledger data. If pos is inside a
// configuration entry, the result starts after that entry. The result ends early at the next
// configuration entry.
func (l *ledger) bytes(pos uint64, size int) (at Place, data []byte, err error) {
	if pos < l.base.Pos {
		return at, nil, store.ErrGone
	}

	i, err := l.store.Find(pos)
	for err == nil && len(data) < size {
		var es []raft.Entry
		es, err = l.read(i, size-len(data))
		for _, e := range es {
			switch {
			case e.Kind != raft.EntryCommand && len(e.Data) > 0 && len(data) > 0:
				return at, data, nil
			case e.Kind != raft.EntryCommand || len(e.Data) == 0:
				continue
			case len(data) == 0:
				at = Place{Index: e.Index, Term: e.Term, Pos: max(pos, e.Pos)}
				e.Data = e.Data[at.Pos-e.Pos:]
			}
			data = append(data, e.Data[:min(len(e.Data), size-len(data))]...)
		}
		i += raft.Index(len(es))
	}

	if len(data) > 0 {
		return at, data, nil // any error recurs on the client's next read
	}
	return at, nil, err
}

// ledgerEnd returns the position at which this server's readable ledger ends. It excludes entries
// that are committed but not yet persisted here, so that a client that continues from this position
// does not skip them.
func ledgerEnd(core *raft.Node) Place {
	st := core.Status()
	m, _ := core.MarkAt(min(st.Commit, st.Saved))
	return Place{Index: m.Index, Term: st.Term, Pos: m.Pos}
}
