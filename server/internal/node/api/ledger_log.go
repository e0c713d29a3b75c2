package api

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

// ledger is the part of the log that may be read here: what is committed and durable. Nobody
// changes that any more, so it is read from the store, beside the node loop.
type ledger struct {
	store store.Store
	base  raft.Mark  // behind which it begins
	last  raft.Index // with which it ends
}

func (s *Service) ledger(st *raft.Status) ledger {
	return ledger{s.Node.Store, st.Base, min(st.Commit, st.Saved)}
}

// atOnce is how many entries are taken from the store with one read.
const atOnce = 1024

// entry reads an entry. Its errors are the store's.
func (l *ledger) entry(i raft.Index) (raft.Entry, error) {
	es, err := l.read(i, 0)
	if err != nil {
		return raft.Entry{}, err
	}
	return es[0], nil
}

// read reads entries from an index on, with up to size bytes of bodies, but at least one.
func (l *ledger) read(i raft.Index, size int) ([]raft.Entry, error) {
	switch {
	case i <= l.base.Index:
		return nil, store.ErrGone
	case i > l.last:
		return nil, store.ErrNotYet
	}
	return l.store.Entries(i, min(l.last, i+atOnce-1), size)
}

// bytes reads up to size bytes of the bodies from a position on. Configurations lie in the same log
// and have positions, too: what is read begins behind them, or ends before them.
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
		return at, data, nil // what follows is asked for again
	}
	return at, nil, err
}

// ledgerEnd gives the place behind all that may be read of the ledger here. What is committed and
// not saved yet lies behind it: who goes on from there must not miss that.
func ledgerEnd(core *raft.Node) Place {
	st := core.Status()
	m, _ := core.MarkAt(min(st.Commit, st.Saved))
	return Place{Index: m.Index, Term: st.Term, Pos: m.Pos}
}
