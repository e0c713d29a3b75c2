package opsearch

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// Start is a cluster from which the search begins.
type Start struct {
	Name     string
	Founders int  // the founders are S1 up to this server
	Catalog  bool // groups are added to the catalog, and not to each server's settings
	Embedded bool // the servers are Go programs, and not 'raftarium serve'
	Markers  bool // the servers have a folder for their data markers, as after 'init'
	Setup    []Move
}

const (
	startOne   = "start S1 list=founders, write"
	startThree = "start S1 list=founders, start S2 list=founders, start S3 list=founders, write"
	growToTwo  = ", start S2 list=members, add S2"
	grow       = ", start S2 list=founders, add S2, start S3 list=founders, add S3"
)

// Starts are the clusters from which the search begins.
var Starts = []*Start{
	{Name: "empty", Founders: 3, Embedded: true},
	{Name: "one", Founders: 1, Setup: ParseMoves(startOne)},
	{Name: "two", Founders: 1, Setup: ParseMoves(startOne + growToTwo)},
	{Name: "three", Founders: 3, Catalog: true, Setup: ParseMoves(startThree)},
	{Name: "grown", Founders: 1, Catalog: true,
		Setup: ParseMoves(startOne + ", add-group" + grow)},
	{Name: "replaced", Founders: 3,
		Setup: ParseMoves(startThree + ", start S4 list=founders, replace S2 S4, stop S2")},
	{Name: "shrunk", Founders: 3, Setup: ParseMoves(startThree +
		", remove S2, stop S2, upgrade-from-0.6, start S4 list=members")},
	{Name: "upgraded", Founders: 1, Embedded: true,
		Setup: ParseMoves(startOne + ", snapshot S1, upgrade-from-0.6")},
	{Name: "grouped", Founders: 1,
		Setup: ParseMoves(startOne + ", add-group" + grow)},
	{Name: "moved", Founders: 1, Setup: ParseMoves(startOne +
		", add-group, write, omit-group S2, start S2 list=founders, replace S1 S2, stop S1" +
		", upgrade-from-0.8")},
	{Name: "previous", Founders: 1, Catalog: true, Setup: ParseMoves(startOne +
		", add-group, write, start S2 list=founders, upgrade-from-0.8")},
	{Name: "init", Founders: 3, Catalog: true, Markers: true},
	{Name: "init-three", Founders: 3, Catalog: true, Markers: true,
		Setup: ParseMoves(startThree + ", add-group")},
	{Name: "init-learner", Founders: 1, Markers: true,
		Setup: ParseMoves(startOne + ", start S2 list=founders, add-learner S2")},
	{Name: "init-grown", Founders: 1, Catalog: true, Markers: true,
		Setup: ParseMoves(startOne + grow)},
}

// ParseMoves reads moves that are separated by commas. It panics on an unknown argument.
func ParseMoves(text string) (moves []Move) {
	for part := range strings.SplitSeq(text, ",") {
		words := strings.Fields(part)
		m := Move{Verb: words[0]}
		for _, word := range words[1:] {
			name, value, _ := strings.Cut(word, "=")
			id, err := strconv.Atoi(strings.TrimPrefix(word, "S"))
			switch {
			case name == "list":
				m.List, err = value, nil
			case name == "new":
				m.New, err = true, nil
			case name == "after":
				m.After, err = strconv.Atoi(value)
			case m.Server == 0:
				m.Server = raft.NodeID(id)
			default:
				m.Other = raft.NodeID(id)
			}
			if err != nil {
				panic(fmt.Sprintf("the move %q has the invalid argument %q", part, word))
			}
		}
		moves = append(moves, m)
	}
	return moves
}

// Sequence determines a run.
type Sequence struct {
	Start *Start
	Seed  uint64 // of the election timeouts and the connection delays
	Moves []Move // those that are impossible at their turn are skipped
}

// String returns the start, the seed and the moves.
func (s Sequence) String() string {
	var moves []string
	for _, m := range s.Moves {
		moves = append(moves, m.String())
	}
	return fmt.Sprintf("%s %d: %s", s.Start.Name, s.Seed, strings.Join(moves, ", "))
}

// Result is the outcome of a run.
type Result struct {
	Property, Failure string // the property that does not hold, and how; "" if all hold
	Excluded          string // the entry of the failure model that has ended the run, or ""
	Remedies          int    // how often the search has followed the advice of a message
}

func (r *Result) ended() bool { return r.Property != "" || r.Excluded != "" }

// play makes the moves of the start and of the sequence.
func (s Sequence) play(log io.Writer) *cluster {
	c := newCluster(&s, log)
	moves := slices.Concat(s.Start.Setup, s.Moves, []Move{{}})
	for i, m := range moves[:len(moves)-1] {
		c.move(m, moves[i+1].After)
	}
	return c
}

// move makes a move if it is possible. Unless writes is 0, it stops after so many disk writes.
func (c *cluster) move(m Move, writes int) {
	if c.result.ended() || !c.possible(m) {
		return
	}
	if writes > 0 {
		c.writesLeft = writes
	}
	c.apply(m)
	c.writesLeft = -1
	c.checkLosses()
	c.checkStatus()
}

// Run runs the sequence and checks the properties. It describes the run in log, which may be nil.
func (s Sequence) Run(log io.Writer) Result { return s.play(log).conclude() }

// conclude finishes a run whose moves have been made.
func (c *cluster) conclude() Result {
	if !c.result.ended() {
		c.finish()
	}
	if c.log != nil {
		for r := range c.replicas {
			c.logf("END %v group %d: %v in term %d, last %d, doubtful %v, %v, %q %v", r.server.id,
				r.group, r.status.Role, r.status.Term, r.status.Last.Index, r.status.Doubtful,
				r.config, r.dir.founders, r.gate.mismatches())
		}
	}
	return c.result
}
