package inspect

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Selection identifies a server, an entry or an event. At most one of them is set.
type Selection struct {
	Server raft.NodeID
	Entry  facts.Entry
	Event  trace.EventID // a message is selected by its Sent event
	Copy   uint32        // which duplicate of the message; 0 for the original
}

// Key returns the selection as it is written in an address: S2 for a server, e2@3 for the entry
// with index 2 and term 3, and m1.1.57 for the message or event with that server, boot and number.
// A fourth number selects a duplicate. Event IDs, unlike ordinals, are the same in every replay.
func (s Selection) Key() string {
	switch id := s.Event; {
	case s.Server != 0:
		return s.Server.String()
	case s.Entry.Index != 0:
		return fmt.Sprintf("e%d@%d", s.Entry.Index, s.Entry.Term)
	case id.None():
		return ""
	case s.Copy > 0:
		return fmt.Sprintf("m%d.%d.%d.%d", uint32(id.Node), id.Boot, id.N, s.Copy)
	default:
		return fmt.Sprintf("m%d.%d.%d", uint32(id.Node), id.Boot, id.N)
	}
}

// ParseKey is the inverse of Key. It ignores letter case and surrounding spaces.
func ParseKey(key string) (s Selection, ok bool) {
	key = strings.ToLower(strings.TrimSpace(key))
	if key == "" {
		return s, false
	}

	separator := "."
	if key[0] == 'e' {
		separator = "@"
	}
	var n []uint64
	for part := range strings.SplitSeq(key[1:], separator) {
		number, err := strconv.ParseUint(part, 10, 63)
		if err != nil {
			return s, false
		}
		n = append(n, number)
	}

	switch {
	case key[0] == 's' && len(n) == 1:
		s.Server = raft.NodeID(n[0])
	case key[0] == 'e' && len(n) == 2:
		s.Entry = facts.Entry{Index: raft.Index(n[0]), Term: raft.Term(n[1])}
	case key[0] == 'm' && (len(n) == 3 || len(n) == 4):
		s.Event = trace.EventID{Node: raft.NodeID(n[0]), Boot: uint32(n[1]), N: n[2]}
		s.Copy = uint32(append(n, 0)[3])
	}

	// The comparison rejects zeros, and numbers that overflow their field.
	return s, strings.EqualFold(s.Key(), key)
}
