package board

// This file searches for a history that ends in a position.
//
// A server ignores messages of earlier terms, so the events of any run can be sorted by term
// without changing the resulting logs. A run is therefore one round per term: either nobody wins,
// or one server wins, appends zero or more entries, and sends each follower a prefix of its log.
//
// The search undoes rounds, from the last term to the first. Its state is, for each server, the set
// of logs from which that server can still reach its final log. Followers are independent once the
// leader's log is known, so the search never branches on what they receive.

import (
	"math/bits"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
)

// style restricts the histories that one search considers.
type style struct {
	mustAppend bool // every leader appends an entry, except perhaps the named one
	ownTerm    bool // a follower receives nothing, or at least one entry of the leader's term
	hidden     bool // a log may end in an entry that no final log shows
	share      int  // the search may use one in this many of the remaining steps
}

// styles starts with the histories that are the easiest to follow. That one hidden entry per log is
// always enough is not proven, so a search that fails is no proof of impossibility.
var styles = []style{
	{mustAppend: true, ownTerm: true, share: 16},
	{mustAppend: true, share: 16},
	{share: 3},
	{hidden: true, share: 1},
}

// The costs of the search, in steps.
const (
	visitCost  = 2
	choiceCost = 4
	expandCost = 20
)

// findHistory searches for a history of a position that disprove has accepted. It subtracts the
// steps that it takes from the budget.
func findHistory(p *Position, budget *int) ([]Round, bool) {
	for _, st := range styles {
		granted := *budget / st.share
		left := granted
		s := &search{universe: newUniverse(p.Logs, p.Term(), st.hidden, &left), style: st,
			servers: len(p.Logs), top: p.Term(), named: int(p.Leader) - 1, solved: map[node]bool{}}
		var final state
		for i, l := range p.Logs {
			final[i] = s.only[s.ids[l]]
		}
		found := s.solve(node{term: s.top, sets: final}, -1)
		*budget -= granted - left
		if found {
			return s.history(p.Logs), true
		}
	}
	return nil, false
}

// state has a set of logs for each server. A set is either pinned, which means that it has exactly
// one log, or free, which means that it includes the empty log.
type state [MaxServers]setID

// node asks whether the terms from 1 to term can leave every server with a log from its set.
type node struct {
	term raft.Term
	sets state
	// A relaxed node lets free servers have any log. There are far fewer of these nodes, and if one
	// fails, so does the exact node. The exact search therefore uses them for pruning.
	relaxed bool
}

// choice is a round of the history that was found.
type choice struct {
	node
	leader int
	log    logID // the leader's log at the end of the term
}

type search struct {
	*universe
	style
	servers int
	top     raft.Term
	named   int // the server that must win the top term, or -1
	solved  map[node]bool
	path    []choice // in the order of terms
}

func (s *search) free(set setID) bool { return s.contains(set, 0) }

// solve answers a node. The successor is the leader of the next round, or -1.
func (s *search) solve(n node, successor int) bool {
	*s.budget -= visitCost
	if slices.Contains(n.sets[:s.servers], emptySet) || *s.budget <= 0 {
		return false
	}
	if n.term == 0 {
		return true
	}
	for i, set := range n.sets[:s.servers] {
		if n.relaxed && s.free(set) {
			n.sets[i] = s.upTo(s.all, maxRank(n.term))
		}
	}
	key := n
	slices.Sort(key.sets[:s.servers]) // servers are interchangeable
	ok, seen := s.solved[key]
	if !seen {
		*s.budget -= expandCost + 2*int(n.term)
		ok = !s.blocked(n) && (n.relaxed || s.solve(node{n.term, n.sets, true}, -1)) &&
			s.undoTerm(n, successor)
		s.solved[key] = ok
	}
	return ok
}

// blocked reports whether the servers that have only one possible log rule out an election.
func (s *search) blocked(n node) bool {
	var pinned [MaxServers]Log
	for i, set := range n.sets[:s.servers] {
		pinned[i] = s.logs[s.first(set)]
	}
	c := candidaciesOf(pinned[:s.servers])
	_, found := c.findBlocked(pinned[:s.servers], n.term)
	return found
}

// undoTerm tries a term without a leader, and then each leader with each log that it may have.
func (s *search) undoTerm(n node, successor int) bool {
	named := n.term == s.top && s.named >= 0
	idle := s.undoTransfers(n, 0)
	if !named && s.solve(idle, successor) {
		return true
	}

	leaders := []int{s.named}
	if !named {
		leaders = s.leadersToTry(n, successor)
	}

	for _, leader := range leaders {
		*s.budget -= len(s.logs) / 32
		for i, l := range s.logs {
			if !s.contains(n.sets[leader], logID(i)) ||
				(s.mustAppend && !named && l.lastTerm() != n.term) {
				continue
			}

			*s.budget -= choiceCost
			previous := s.undoTransfers(n, logID(i))
			// A round is useless if it creates no entry and allows no follower another log.
			previous.sets[leader] = idle.sets[leader]
			isLikeIdleTerm := previous == idle && idle.sets[leader] != emptySet
			if !named && isLikeIdleTerm && (n.relaxed || l.lastTerm() != n.term) {
				continue
			}

			elected := l.before(n.term)
			previous.sets[leader] = s.only[s.ids[elected]]
			if s.undoElection(previous, leader, elected) {
				if !n.relaxed {
					s.path = append(s.path, choice{n, leader, logID(i)})
				}
				return true
			}
			if *s.budget <= 0 {
				return false
			}
		}
	}
	return false
}

// leadersToTry returns one server for each distinct set. Pinned servers come first, because they
// need no later transfer. The successor comes last, because it would have to crash between its two
// terms.
func (s *search) leadersToTry(n node, successor int) (leaders []int) {
	add := func(i int) {
		if !slices.ContainsFunc(leaders, func(k int) bool { return n.sets[k] == n.sets[i] }) {
			leaders = append(leaders, i)
		}
	}
	for _, free := range []bool{false, true} {
		for i, set := range n.sets[:s.servers] {
			if s.free(set) == free && i != successor {
				add(i)
			}
		}
	}
	if successor >= 0 {
		add(successor)
	}
	return leaders
}

// undoTransfers returns the logs that followers may have before a term whose leader ends with the
// given log.
func (s *search) undoTransfers(n node, log logID) node {
	for i, set := range n.sets[:s.servers] {
		n.sets[i] = s.upTo(s.orReplacedBy(set, s.sendable(set, n.term, log)), maxRank(n.term-1))
	}
	n.term--
	return n
}

// sendable returns the longest prefix of the leader's log that is in a set, or the empty log.
func (s *search) sendable(set setID, term raft.Term, log logID) logID {
	for ; log != 0 && (!s.ownTerm || s.logs[log].lastTerm() == term); log = s.parent[log] {
		if s.contains(set, log) {
			return log
		}
	}
	return 0
}

// undoElection tries each smallest group of voters for a candidate. A vote removes the newer logs
// from the voter's set, so servers that lose nothing by voting are counted first.
func (s *search) undoElection(n node, candidate int, log Log) bool {
	needed := facts.Majority(s.servers)
	var restricted []int
	for i, set := range n.sets[:s.servers] {
		switch voting := s.upTo(set, log.rank()); {
		case voting == emptySet:
		case voting == set || n.relaxed:
			needed--
		default:
			restricted = slices.Insert(restricted, 0, i) // leaves the first servers free to lead
		}
	}
	if needed > len(restricted) || !s.solve(node{n.term, n.sets, true}, -1) {
		return false
	}

	for group := range uint(1) << len(restricted) {
		if bits.OnesCount(group) != max(needed, 0) {
			continue
		}
		voted := n
		for k, i := range restricted {
			if group>>k&1 == 1 {
				voted.sets[i] = s.upTo(n.sets[i], log.rank())
			}
		}
		if s.solve(voted, candidate) {
			return true
		}
	}
	return false
}
