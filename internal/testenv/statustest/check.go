package statustest

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
)

// checks maps a kind to the condition under which its statements are true.
type checks map[*status.Kind]func(c claim) bool

// simulated has the checks of the kinds that a simulation can produce.
var simulated = merged(serverChecks, electionChecks, logChecks, harmChecks, requestChecks,
	clusterChecks, serviceChecks, storyChecks)

func merged[M ~map[*status.Kind]F, F any](parts ...M) M {
	all := M{}
	for _, part := range parts {
		maps.Copy(all, part)
	}
	return all
}

// claim is a statement at a moment.
type claim struct {
	*moment
	status.Statement
	s, peer *server // those that the statement names
}

// ErrNoCheck says that the oracle has no check for the kind of a statement.
var ErrNoCheck = errors.New("the oracle has no check for this kind")

// Check returns an error unless a statement is true now.
func (o *Oracle) Check(s status.Statement) error {
	check, ok := simulated[s.Kind]
	if !ok {
		return fmt.Errorf("%s: %w", s.Kind.Name(), ErrNoCheck)
	}
	if m := o.present(); !check(claim{m, s, m.server(s.Server), m.server(s.Peer)}) {
		return falseError(s)
	}
	return nil
}

func falseError(s status.Statement) error {
	return fmt.Errorf("%s is false of %v: %q", s.Kind.Name(), s.Server, s.Wording(nil))
}

// Unchecked returns the kinds that have no check, for simulations, blind runs or recordings.
func Unchecked() (kinds []*status.Kind) {
	for _, k := range status.Kinds() {
		hasCheck := simulated[k] != nil || recorded[k] != nil || blindChecks[k] != nil
		if !hasCheck && !slices.Contains(InferredKinds(), k) {
			kinds = append(kinds, k)
		}
	}
	return kinds
}

// counted reports whether the statement's count is that of the matching voters of its server.
func (c claim) counted(matches func(*server) bool) bool {
	return c.count(c.s.config, matches) == tallyOf(&c.Statement)
}

// countedByAny is like counted, for the configuration of any server.
func (c claim) countedByAny(matches func(*server) bool) bool {
	return c.some(func(s *server) bool {
		return c.count(s.config, matches) == tallyOf(&c.Statement)
	})
}

func (c claim) majority() bool { return enough(tallyOf(&c.Statement)) }

func (c claim) listed(s *server) bool { return slices.Contains(c.Servers.IDs(), s.ID) }

// lists reports whether the statement names some servers, and all of them match.
func (c claim) lists(matches func(*server) bool) bool {
	return c.Servers.Len > 0 && !c.some(func(s *server) bool { return c.listed(s) && !matches(s) })
}

// listsVoters reports whether the statement names exactly the matching voters of its server.
func (c claim) listsVoters(matches func(*server) bool) bool {
	return !c.some(func(s *server) bool { return c.listed(s) != (c.s.counts(s) && matches(s)) })
}

// inTerm reports whether the statement's server is in the statement's term.
func (c claim) inTerm() bool { return c.s.Term == c.Term }

// leading reports whether the statement's server is the running leader of the statement's term.
func (c claim) leading() bool { return c.s.leads() && c.inTerm() }

func (c claim) has(s *server) bool   { return s.mayHave(c.Entry.Index, c.Entry.Term) }
func (c claim) lacks(s *server) bool { return s.mayLack(c.Entry.Index, c.Entry.Term) }

// stopped reports whether the statement's text is the reason why its server is not running.
func (c claim) stopped() bool {
	return (c.Text == "down" && !c.s.alive) || (c.Text == "paused" && c.s.paused())
}

// happened reports whether a time is that of the statement's episode.
func (c claim) happened(at raft.Time) bool { return at == c.At }
