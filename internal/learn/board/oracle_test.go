package board

// The oracle explores small clusters exhaustively and forward, one term after the other. It shares
// no logic with the search. Servers are interchangeable, so the logs of a tuple are sorted.

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// tuple holds indexes into oracle.logs.
type tuple [MaxServers]uint16

type oracle struct {
	servers  int
	logs     []Log // all logs within the bounds whose terms do not decrease
	number   map[Log]uint16
	received map[[2]uint16][]uint16
}

func newOracle(servers, length int, terms raft.Term) *oracle {
	o := &oracle{servers, []Log{""}, map[Log]uint16{}, map[[2]uint16][]uint16{}}
	for i := 0; i < len(o.logs); i++ {
		l := o.logs[i]
		o.number[l] = uint16(i)
		for term := max(1, l.lastTerm()); term <= terms && len(l) < length; term++ {
			o.logs = append(o.logs, l.Append(term))
		}
	}
	return o
}

// upToDate is rule 2 of RequestVote.
func upToDate(candidate, voter Log) bool {
	if candidate == "" || voter == "" {
		return voter == ""
	}
	c, v := candidate[len(candidate)-1], voter[len(voter)-1]
	return c > v || c == v && len(candidate) >= len(voter)
}

func wins(logs []Log, candidate Log) bool {
	votes := 0
	for _, l := range logs {
		if upToDate(candidate, l) {
			votes++
		}
	}
	return 2*votes > len(logs)
}

// appendEntries is rules 2 to 4 of AppendEntries, for the leader's entries after prev up to end.
func appendEntries(own, leader Log, prev, end int) Log {
	if prev > len(own) || prev > 0 && own[prev-1] != leader[prev-1] {
		return own
	}
	for i := prev; i < end; i++ {
		if i == len(own) || own[i] != leader[i] {
			own = own[:i] + leader[i:i+1]
		}
	}
	return own
}

// receive returns every other log that one AppendEntries request can leave on a follower.
func (o *oracle) receive(own, leader uint16) []uint16 {
	all, ok := o.received[[2]uint16{own, leader}]
	if !ok {
		for end := range len(o.logs[leader]) + 1 {
			for prev := range end {
				result := o.number[appendEntries(o.logs[own], o.logs[leader], prev, end)]
				if result != own && !slices.Contains(all, result) {
					all = append(all, result)
				}
			}
		}
		o.received[[2]uint16{own, leader}] = all
	}
	return all
}

func (o *oracle) logsOf(t tuple) (logs []Log) {
	for _, n := range t[:o.servers] {
		logs = append(logs, o.logs[n])
	}
	return logs
}

// lead returns the tuples that a term with a leader can produce. Their first log is the leader's.
func (o *oracle) lead(before map[tuple]bool, term raft.Term) map[tuple]bool {
	seen := map[tuple]bool{}
	var stack []tuple
	add := func(t tuple) {
		if slices.Sort(t[1:o.servers]); !seen[t] {
			seen[t], stack = true, append(stack, t)
		}
	}
	for t := range before {
		logs := o.logsOf(t)
		for i, l := range logs {
			if elected := t; wins(logs, l) {
				elected[0], elected[i] = t[i], t[0]
				add(elected)
			}
		}
	}
	for len(stack) > 0 {
		t := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		if longer, ok := o.number[o.logs[t[0]].Append(term)]; ok {
			next := t
			next[0] = longer
			add(next)
		}
		for i := 1; i < o.servers; i++ {
			for _, l := range o.receive(t[i], t[0]) {
				next := t
				next[i] = l
				add(next)
			}
		}
	}
	return seen
}

func (o *oracle) addSorted(reached, more map[tuple]bool) {
	for t := range more {
		slices.Sort(t[:o.servers])
		reached[t] = true
	}
}

// neverLost counts the entries that stay in some log, whatever happens in the next three terms.
func neverLost(p *Position, length int) int {
	o := newOracle(len(p.Logs), length, p.Term()+3)
	var start tuple
	survivors := map[Log]bool{}
	for i, l := range p.Logs {
		for start[i] = o.number[l]; l != ""; l = l[:len(l)-1] {
			survivors[l] = true
		}
	}
	reached := map[tuple]bool{start: true}
	for term := p.Term() + 1; term <= p.Term()+3; term++ {
		o.addSorted(reached, o.lead(reached, term))
	}
	for t := range reached {
		for entry := range survivors {
			if !anyHasPrefix(o.logsOf(t), entry) {
				delete(survivors, entry)
			}
		}
	}
	return len(survivors)
}

// eachTuple calls visit with all tuples that are sorted from the given server on.
func (o *oracle) eachTuple(t tuple, server, sortedFrom int, visit func(tuple)) {
	if server == o.servers {
		visit(t)
		return
	}
	if t[server] = 0; server > sortedFrom {
		t[server] = t[server-1]
	}
	for ; int(t[server]) < len(o.logs); t[server]++ {
		o.eachTuple(t, server+1, sortedFrom, visit)
	}
}

// followsRules reports whether a history obeys Figure 2 and ends in the position.
func followsRules(p *Position, history []Round) bool {
	logs, last := make([]Log, len(p.Logs)), Round{}
	for _, r := range history {
		own := logs[r.Leader-1]
		if r.Term <= last.Term || r.Term > p.Term() || !wins(logs, own) {
			return false
		}
		for len(own) < len(r.Logs[r.Leader-1]) {
			own = own.Append(r.Term)
		}
		for i, l := range r.Logs {
			if l != logs[i] && (len(l) > len(own) || appendEntries(logs[i], own, 0, len(l)) != l) {
				return false
			}
		}
		logs, last = r.Logs, r
	}
	return slices.Equal(logs, p.Logs) &&
		(p.Leader == 0 || last.Leader == p.Leader && last.Term == p.Term())
}

func TestAllSmallPositionsAgreeWithTheOracle(t *testing.T) {
	testenv.Slow(t)
	counts := map[Verdict]int{}
	compare := func(p *Position, possible bool) {
		verdict, budget := Undecided, mainBudget
		if disprove(p) != nil {
			verdict = Impossible
		} else if history, found := findHistory(p, &budget); found {
			if verdict = Possible; !followsRules(p, history) {
				t.Fatalf("%#v: the history %#v breaks the rules", *p, history)
			}
		}
		if counts[verdict]++; possible != (verdict == Possible) {
			t.Fatalf("%#v is %s, but the oracle says %v", *p, verdict, possible)
		}
	}
	for _, size := range []struct{ servers, length, terms int }{
		{1, 3, 3}, {2, 3, 4}, {3, 3, 4}, {4, 2, 4}, {5, 2, 4},
	} {
		o := newOracle(size.servers, size.length, raft.Term(size.terms))
		reached := map[tuple]bool{{}: true}
		for term := raft.Term(1); int(term) <= size.terms; term++ {
			led := o.lead(reached, term)
			o.addSorted(reached, led)
			o.eachTuple(tuple{}, 0, 0, func(tu tuple) {
				compare(&Position{Logs: o.logsOf(tu), NamedTerm: term}, reached[tu])
			})
			o.eachTuple(tuple{}, 0, 1, func(tu tuple) {
				compare(&Position{Logs: o.logsOf(tu), NamedTerm: term, Leader: 1}, led[tu])
			})
		}
	}
	if counts[Possible] < 5000 || counts[Undecided]*100 > counts[Impossible] {
		t.Errorf("too few positions are possible, or too many have no proof: %v", counts)
	}
}

func TestSafeEntriesAgreeWithTheOracle(t *testing.T) {
	positions := []*Position{
		// Every winner has entry 1, but it can be lost in two elections.
		{Logs: []Log{"\x02", "\x01\x01", "\x01\x04", "\x01\x01\x05", "\x01\x01\x05"}},
	}
	o := newOracle(3, 2, 4)
	o.eachTuple(tuple{}, 0, 0, func(tu tuple) {
		positions = append(positions, &Position{Logs: o.logsOf(tu)})
	})
	withSafeEntries := 0
	for _, p := range positions {
		if a := Analyse(p); a.Verdict == Possible {
			if a.Safe > 0 {
				withSafeEntries++
			}
			if want := neverLost(p, 3); a.Safe != want {
				t.Errorf("%q has %d safe entries, but the oracle says %d", p.Logs, a.Safe, want)
			}
		}
	}
	if withSafeEntries == 0 {
		t.Fatal("no possible position has a safe entry")
	}
}
