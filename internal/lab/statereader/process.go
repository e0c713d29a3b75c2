package statereader

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/variables"
	"github.com/raftarium/raftarium/raft"
)

// process follows the confirmed variables of one process, and compares them with its messages.
type process struct {
	fields    *Fields
	servers   int
	boot      uint32
	variables variables.Set

	term, vote, commit reading
	log                log
	logState           state
	heldEntries        map[mark]bool // every entry that the log has contained
	longest            raft.Index    // the highest index that the log has reached
	highestBase        raft.Index
	electionDue        raft.Time // see Overlay.SetElectionTimer
}

// state says whether a variable can be shown.
type state uint8

const (
	unreadable   state = iota // it is not confirmed, or does not exist at the moment
	readable                  // its value is known
	contradicted              // a message has claimed a value that it never had
)

// reading is the value of a variable that holds a number.
type reading struct {
	value int64
	state state
	// held contains all its values so far. A message may be sent long after it was built, so it
	// contradicts the variable only if it claims none of them.
	held map[int64]bool
}

func (r *reading) set(value int64, ok bool) {
	if r.state == contradicted {
		return
	}
	r.value, r.state = value, unreadable
	if ok {
		if r.held == nil {
			r.held = map[int64]bool{}
		}
		r.state, r.held[value] = readable, true
	}
}

func (r *reading) check(claimed int64) {
	if !r.held[claimed] {
		r.state, r.held = contradicted, nil
	}
}

// execute applies the changes of one step.
func (p *process) execute(t *step.Trace) {
	f := p.fields
	for i := range t.Lines {
		changes := t.Lines[i].Changes
		if len(changes) == 0 {
			continue
		}
		p.variables.Apply(changes)
		p.term.set(f.term.read(&p.variables))
		p.commit.set(f.commit.read(&p.variables))
		vote, ok := f.vote.readServer(&p.variables, p.servers)
		p.vote.set(int64(vote), ok)
		if p.logState != contradicted && slices.ContainsFunc(changes, f.log.isChangedBy) {
			p.readLog()
		}
	}
}

func (l *logLayout) isChangedBy(c step.Change) bool {
	if l.name == "" {
		return false
	}
	if c.Name == l.start || c.Name == l.name {
		return true
	}
	return strings.HasPrefix(c.Name, l.name) && c.Name[len(l.name)] == '['
}

func (p *process) readLog() {
	var ok bool
	p.logState = unreadable
	if p.log, ok = p.fields.log.read(&p.variables); !ok {
		return
	}
	p.logState = readable
	p.longest, p.highestBase = max(p.longest, p.log.last()), max(p.highestBase, p.log.base)
	for i, e := range p.log.entries {
		p.heldEntries[mark{p.log.base + raft.Index(i+1), e.term}] = true
	}
}

// check stops trusting the variables that a message of the process contradicts.
func (p *process) check(c claim) {
	if c.term != 0 {
		p.term.check(int64(c.term))
	}
	if c.vote != 0 {
		p.vote.check(int64(c.vote))
	}
	if c.commit != 0 {
		p.commit.check(int64(c.commit))
	}
	for _, m := range c.marks() {
		if m.index > p.longest || (m.index > p.highestBase && m.term != 0 && !p.heldEntries[m]) {
			p.logState = contradicted
		}
	}
}
