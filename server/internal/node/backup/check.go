package backup

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
)

// Summary describes one group of a backup that passed Check.
type Summary struct {
	Header
	Term      raft.Term // term of the last entry
	StateSize uint64    // size of the snapshot in bytes
	// Keys, Expiring and Sessions count the keys, the keys with a TTL and the client sessions in
	// the snapshot of a key-value store.
	Keys, Expiring, Sessions uint64
	// Commands counts the command entries after the snapshot, and CommandBytes is their total size.
	// In a ledger, these entries are the user's data.
	Commands, CommandBytes uint64

	ordinal    int      // number of earlier headers in the same source
	listed     []string // other groups named in the first group's snapshot
	crc        uint32   // checksum of the snapshot
	hasConfig  bool     // the log has configuration entries of the old cluster
	stateStart []byte   // the first bytes of the snapshot, for renumbering it
	stateErr   error    // error from parsing the snapshot
}

// Check reads a whole backup in bounded memory and returns a summary of each group. It parses the
// snapshots of the built-in state machines, and returns a *DamageError if one would not load.
func Check(source Source) ([]*Summary, error) {
	c := &checker{}
	err := source(c)
	c.endState()
	if err != nil {
		return nil, err
	}
	for _, s := range c.groups {
		if s.stateErr == nil {
			continue
		}
		what := "its state"
		if s.Group != "" {
			what = "the state of its group " + s.Group
		}
		return nil, &DamageError{What: fmt.Sprintf("%s does not load: %v; if a later version made "+
			"the backup, use that version", what, s.stateErr)}
	}
	return c.groups, nil
}

// checker is the Sink of Check. State machines pull their snapshots from a reader, so a goroutine
// parses the current one from a pipe.
type checker struct {
	groups  []*Summary
	current *Summary
	headers int
	state   *io.PipeWriter // nil when no snapshot is being parsed
	parsed  chan struct{}  // closed when the goroutine has finished
}

// Begin implements Sink.
func (c *checker) Begin(h *Header) error {
	c.endState()
	if c.current != nil && c.current.Cluster == h.Cluster {
		c.groups = c.groups[:len(c.groups)-1] // the transfer was restarted
	}
	s := &Summary{Header: *h, Term: h.After.Term, ordinal: c.headers}
	c.groups, c.current = append(c.groups, s), s
	c.headers++
	if h.After.Index == 0 {
		return nil
	}
	from, to := io.Pipe()
	parsed := make(chan struct{})
	c.state, c.parsed = to, parsed
	go func() {
		defer close(parsed)
		s.stateErr = s.parse(from)
		_ = from.Close() // never fails
	}()
	return nil
}

// parse reads the snapshot of a built-in state machine.
func (s *Summary) parse(snapshot io.Reader) (err error) {
	switch s.Machine {
	case "kv":
		list := []byte(catalog.Key(s.Cluster, ""))
		s.Sessions, s.Expiring, err = machine.ScanKV(snapshot, func(key []byte) {
			name, listed := bytes.CutPrefix(key, list)
			switch {
			case listed && catalog.CheckName(string(name)) == nil:
				s.listed = append(s.listed, string(name))
			case !bytes.HasPrefix(key, []byte(catalog.KeyPrefix)):
				s.Keys++
			}
		})
	case "ledger":
		err = machine.NewLedger().RestoreFrom(snapshot)
	}
	return err
}

// endState waits until the current snapshot has been parsed.
func (c *checker) endState() {
	if c.state != nil {
		_ = c.state.Close() // never fails
		<-c.parsed
		c.state = nil
	}
}

// State implements Sink.
func (c *checker) State(piece []byte) error {
	missing := machine.SnapshotPrefixBytes - len(c.current.stateStart)
	c.current.stateStart = append(c.current.stateStart, piece[:min(missing, len(piece))]...)
	c.current.StateSize += uint64(len(piece))
	c.current.crc = crc32.Update(c.current.crc, castagnoli, piece)
	if c.state != nil {
		_, _ = c.state.Write(piece) // fails only after the parser has stopped and set stateErr
	}
	return nil
}

// Entries implements Sink.
func (c *checker) Entries(es []raft.Entry) error {
	s := c.current
	for i := range es {
		s.Term = es[i].Term
		s.hasConfig = s.hasConfig || es[i].Kind == raft.EntryConfig
		if es[i].Kind == raft.EntryCommand {
			s.Commands++
			s.CommandBytes += uint64(len(es[i].Data))
		}
	}
	return nil
}
