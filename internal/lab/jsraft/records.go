package jsraft

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// record is one thing that a handler did. The prelude writes it as a line with the kind, the line
// number and further fields, separated by tabs. Values of the program are written as in JavaScript
// source code. After the last record come the work budget (fuel) that was used and the number of
// prints.
type record struct {
	kind   string
	line   int
	fields [7]string
	origin
}

func parseRecord(text string) (r record) {
	r.kind, text, _ = strings.Cut(text, "\t")
	line, text, _ := strings.Cut(text, "\t")
	r.line, _ = strconv.Atoi(line)
	for i := 0; i < len(r.fields) && text != ""; i++ {
		r.fields[i], text, _ = strings.Cut(text, "\t")
	}
	return r
}

// processRecords acts on the output of a call, up to the first mistake. origins has an element for
// each record, if there is a trace.
func (p *process) processRecords(c *call, output string, origins []origin) {
	for i := 0; ; i++ {
		text, rest, found := strings.Cut(output, "\n")
		output = rest
		if !found {
			p.chargeTotals(c, text)
			return
		}
		r := parseRecord(text)
		r.index = -1
		if i < len(origins) {
			r.origin = origins[i]
		}
		mistake := p.processRecord(c, &r)
		if mistake == nil {
			continue
		}
		mistake.line = cmp.Or(mistake.line, r.line)
		p.fail(c, mistake)
		if r.index >= 0 { // the handler went on, but the server ends here
			p.result.Trace.Lines = p.result.Trace.Lines[:r.index+1]
		}
		return
	}
}

func (p *process) processRecord(c *call, r *record) *problem {
	switch r.kind {
	case "send":
		return p.send(r)
	case "return":
		if c.request != nil {
			return p.reply(c, r)
		}
		return p.accept(c, r)
	case "timer":
		return p.setTimer(r.fields[0], r.fields[1])
	case "save":
		return p.save(r)
	case "apply":
		return p.apply(r)
	case "saveSnapshot":
		return p.saveSnapshot(r)
	case "applySnapshot":
		return p.applySnapshot(r)
	case "answerRead", "refuseRead":
		return p.finishRead(r)
	case "state":
		return p.setState(r)
	case "missing":
		line := cmp.Or(r.line, p.code.lineOfMethod(c.handler)) // parameters precede all statements
		return p.readMissing(newMissing(line, r.fields[:]))
	case "exception":
		return p.code.explainException(r)
	case "loop":
		return endlessLoop.limit(step.BusyLoop)
	case "busy":
		return tooMuchWork.limit(step.BusyLoop)
	case "sends":
		return tooManySends.limit(step.Output, maxSends)
	case "prints":
		return tooManyPrints.limit(step.Output)
	case "printed":
		return printTooLong.limit(step.Output, maxPrinted)
	case "noClass":
		return noClass.problem(codeOf("class Raft extends Server {"))
	case "notServer":
		return notServer.problem(codeOf("class Raft extends Server {"))
	case "noHandler":
		return noHandler.problem(codeOf(c.handler))
	}
	return unreadable.problem()
}

func (p *process) chargeTotals(c *call, totals string) {
	fuelText, printsText, _ := strings.Cut(totals, "\t")
	fuel, fuelOK := wholeNumber(fuelText, 0, maxFuel)
	prints, printsOK := wholeNumber(printsText, 0, maxPrints)
	switch {
	case !fuelOK || !printsOK:
		p.fail(c, unreadable.problem())
	case !p.fuel.spend(p.now, int(fuel)):
		p.fail(c, tooBusy.limit(step.BusyLoop))
	case !p.prints.spend(p.now, int(prints)):
		p.fail(c, tooManyPrints.limit(step.Output))
	}
}

// wholeNumber parses a value, and reports whether it is a whole number in a range.
func wholeNumber(value string, low, high int64) (int64, bool) {
	n, err := strconv.ParseInt(value, 10, 64)
	return n, err == nil && n >= low && n <= high
}

func (p *process) setTimer(name, value string) *problem {
	timer := slices.Index(timerNames[:], name)
	millis, err := strconv.ParseFloat(value, 64)
	switch {
	case timer < 0:
		return unreadable.problem()
	case value == "null" || math.IsInf(millis, 1):
		p.timers[timer] = step.Never
	case err != nil || math.IsNaN(millis):
		return badTimer.problem(codeOf("set"+name+"Timer"), codeOf(value))
	default:
		duration := min(max(millis*float64(raft.Millisecond), float64(minTimer)), float64(maxTimer))
		p.timers[timer] = p.now + raft.Time(duration)
	}
	return nil
}

func (p *process) save(r *record) *problem {
	text, lostKey, lostValue := r.fields[0], r.fields[1], r.fields[2]
	switch {
	case text == "":
		return saveNothing.problem(codeOf(lostValue))
	case lostValue != "":
		return lost(lostKey, lostValue)
	case len(text) > maxSavedBytes:
		return saveTooLarge.limit(step.Output, maxSavedBytes>>10)
	}
	p.disk.state = []byte(text)
	p.result.Disk = p.disk.encode()
	return nil
}

// isCommand reports whether a number can be the command of one of the lab's clients.
func isCommand(n int64) bool { return n >= engine.FirstValue && n <= math.MaxInt32 }

func (p *process) apply(r *record) *problem {
	index, isIndex := wholeNumber(r.fields[0], 0, maxIndex)
	command, _ := strconv.ParseInt(r.fields[1], 10, 64)
	switch {
	case !isIndex || (index == 0 && r.fields[1] != "null"): // a sentinel entry may be applied
		return badApplyIndex.problem(codeOf(r.fields[0]))
	case !isCommand(command) && r.fields[1] != "null":
		return badApplyCommand.problem(codeOf(r.fields[1]))
	}
	p.machine.applied = index
	p.tellLab(step.CourseBody{Type: step.CourseApplied, Index: index, Command: command}, r.index)
	return nil
}

// accept handles the result of onCommand. A server that is not the leader may also return nothing.
func (p *process) accept(c *call, r *record) *problem {
	value, isLeader := r.fields[0], p.role == "leader"
	index, isIndex := wholeNumber(value, 1, maxIndex)
	switch {
	case c.command == 0:
		return unreadable.problem()
	case value == "null" || (value == "undefined" && !isLeader):
		index = 0
	case !isLeader:
		return followerAccepts.problem(codeOf(value), codeOf(strconv.Quote(p.role)))
	case !isIndex:
		return badCommandResult.problem(codeOf(value))
	}

	// The lab must know the entry before it sees the messages that carry it.
	first := slices.IndexFunc(p.result.Messages, func(m []byte) bool {
		return strings.Contains(string(m), `"command":`+strconv.FormatInt(c.command, 10))
	})
	p.tellLab(step.CourseBody{Type: step.CourseStarted, Command: c.command, Index: index,
		Term: p.term, Leader: index != 0}, r.index)
	if first >= 0 {
		moveLastTo(p.result.Messages, first)
		if p.result.Trace != nil {
			moveLastTo(p.result.Trace.SentBy, first)
			moveLastTo(p.result.Trace.FieldLines, first)
		}
	}
	return nil
}

func moveLastTo[T any](list []T, i int) {
	last := list[len(list)-1]
	copy(list[i+1:], list[i:])
	list[i] = last
}

// setState handles a change of currentTerm or role. Fields 2 and 3 are the lines that set them.
func (p *process) setState(r *record) *problem {
	term, isTerm := wholeNumber(r.fields[0], 0, maxTerm)
	role, _ := strconv.Unquote(r.fields[1])
	var mistake *problem
	switch {
	case r.fields[0] == "undefined" && r.fields[2] == "0":
		mistake = noState.problem(codeOf("this.currentTerm"))
	case r.fields[1] == "undefined" && r.fields[3] == "0":
		mistake = noState.problem(codeOf("this.role"))
	case !isTerm:
		mistake = badTerm.problem(codeOf(r.fields[0]))
		mistake.line, _ = strconv.Atoi(r.fields[2])
	case !isRoleName(role):
		mistake = badRole.problem(codeOf(r.fields[1]))
		mistake.line, _ = strconv.Atoi(r.fields[3])
	default:
		p.term, p.role = term, role
		p.tellLab(step.CourseBody{Type: step.CourseState, Term: term, Leader: role == "leader",
			Candidate: role == "candidate"}, -1)
	}
	return mistake
}
