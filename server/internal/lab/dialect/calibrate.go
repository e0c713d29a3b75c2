package dialect

import (
	"fmt"
	"maps"
	"slices"
)

// Phase is a part of the trial run.
type Phase uint8

// The phases, in their order.
const (
	// Healthy has the first election and some writes, and ends when the cluster is idle.
	Healthy Phase = iota
	// Campaign cuts off one follower, which has the whole log and asks for votes.
	Campaign
	// Disturbed has more writes, and a new leader that must bring that follower up to date.
	Disturbed
)

// Sample is a message of the trial run.
type Sample struct {
	*Raw
	Phase Phase
	// RequestType is set for a reply, and Request too if it is known which request it answers.
	RequestType string
	Request     *Sample
}

// calibration is the state of Calibrate.
type calibration struct {
	*Dialect
	requests map[string][]*Sample // by type
	replies  map[string][]*Sample // by the type of their requests
	given    Mapping
	written  []int64
	lastRaw  int64 // the highest index in the healthy phase, as the program numbers it
}

// Calibrate returns the dialect of a program, given the messages of a trial run and the values
// that were written in it. The shapes in given, which may be nil, replace the recognised ones.
func Calibrate(samples []*Sample, written []int64, given Mapping) *Dialect {
	c := calibration{Dialect: &Dialect{Mapping: Mapping{}}, given: given, written: written,
		requests: map[string][]*Sample{}, replies: map[string][]*Sample{}}
	for _, s := range samples {
		if s.RequestType != "" {
			c.replies[s.RequestType] = append(c.replies[s.RequestType], s)
		} else {
			c.requests[s.Type()] = append(c.requests[s.Type()], s)
		}
	}
	c.recognize()
	c.calibrateTerms()
	c.calibrateLog()
	for _, name := range c.typesOf(Vote, Append) {
		c.calibrateReply(name)
	}
	return c.Dialect
}

func raws(samples []*Sample) []*Raw {
	var all []*Raw
	for _, s := range samples {
		if s.Type() != "error" {
			all = append(all, s.Raw)
		}
	}
	return all
}

func (c *calibration) recognize() {
	for name, shape := range c.given {
		s := *shape
		c.Mapping[name] = &s
	}
	for _, name := range slices.Sorted(maps.Keys(c.requests)) {
		if c.given[name] != nil {
			continue
		}
		s := recognizeRequest(name, raws(c.requests[name]))
		c.Mapping[name] = s
		if replies := c.replies[name]; s.Is != Other && len(replies) > 0 {
			if s.Reply = recognizeReply(raws(replies)); replies[0].InReplyTo() == "" {
				s.Reply.Type = replies[0].Type()
			}
		}
		f := fieldsOf(raws(c.requests[name]))
		if s.Is == Other && !isClientType(name) && first[float64](f, termStems.in) != "" {
			c.doubt("The purpose of %s is not clear from its name.", name)
		}
	}
}

func (c *calibration) doubt(format string, args ...any) {
	c.Unsure = append(c.Unsure, fmt.Sprintf(format, args...))
}

// typesOf returns the types of the given kinds that occur in the trial run.
func (c *calibration) typesOf(kinds ...Kind) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.requests)), func(name string) bool {
		return !slices.Contains(kinds, c.Mapping[name].Is)
	})
}

// calibrateTerms finds the first term, and verifies that pre-votes can be told from votes.
func (c *calibration) calibrateTerms() {
	lowest := int64(maxNumber)
	for _, name := range c.typesOf(Vote) {
		s := c.Mapping[name]
		c.Votes = true
		for _, m := range c.requests[name] {
			if lookup(m.Body, s.Pre) != true {
				lowest = min(lowest, number(m.Body, s.Term))
			}
		}
		if flag := c.varyingFlag(name); flag != "" && s.Pre == "" && c.given[name] == nil {
			c.doubt("It is not clear whether %s in %s marks a pre-vote.", flag, name)
			*s = Shape{Is: Other}
			c.Votes = false
			return
		}
	}
	if c.Votes && lowest < 1 {
		c.termOffset = lowest - 1
	}
}

// varyingFlag returns a boolean field that has both values in the requests of a type.
func (c *calibration) varyingFlag(name string) string {
	all := c.requests[name]
	return first[bool](fieldsOf(raws(all)), func(p string) bool {
		return slices.ContainsFunc(all, func(m *Sample) bool {
			return (lookup(m.Body, p) == true) != (lookup(all[0].Body, p) == true)
		})
	})
}

// calibrateReply finds the field of a reply that says yes, if its name did not show it, and the
// field that says how much is acknowledged.
func (c *calibration) calibrateReply(name string) {
	s := c.Mapping[name]
	accepted, refused := c.knownReplies(name)
	if len(accepted) == 0 {
		return
	}
	f := fieldsOf(raws(c.replies[name]))
	if s.Reply.OK != "" && !slices.ContainsFunc(accepted, func(m *Sample) bool {
		return s.Reply.accepts(m.Raw)
	}) {
		s.Reply.OK, s.Reply.Yes = "", nil
	}
	if s.Reply.OK == "" {
		s.Reply.OK, s.Reply.Yes = separating(f, accepted, refused)
	}
	if s.Reply.OK == "" && (s.Is == Vote || c.Logs && s.Entries != "") {
		c.doubt("It is not clear which field of the reply to %s means yes.", name)
	}
	if s.Is == Append && c.Logs {
		c.calibrateMatch(s, f, accepted)
	}
}

// knownReplies returns replies that must mean yes, and replies that must mean no.
func (c *calibration) knownReplies(name string) (accepted, refused []*Sample) {
	s := c.Mapping[name]
	lagging, repaired := c.laggingServer(), false
	for _, m := range c.replies[name] {
		if m.Request == nil {
			continue
		}
		req := m.Request.Body
		entries, _ := lookup(req, s.Entries).([]any)
		switch {
		case s.Is == Vote && m.Phase == Healthy && c.votedForWinner(m, s):
			accepted = append(accepted, m)
		case s.Is == Vote && m.Phase == Disturbed && m.Request.Src == lagging && c.Claims &&
			number(req, s.LastIndex)-c.lastOffset <= c.lastRaw-c.indexOffset:
			refused = append(refused, m)
		case s.Is != Append || !c.Logs:
		case m.Phase == Healthy && len(entries) > 0 && c.hasClientValue(s, entries):
			accepted = append(accepted, m)
		case m.Phase == Disturbed && m.Src == lagging && !repaired:
			if repaired = number(req, s.PrevIndex) <= c.lastRaw; !repaired && len(refused) == 0 {
				refused = append(refused, m)
			}
		}
	}
	return accepted, refused
}

// laggingServer returns the server that was cut off in the phase Campaign.
func (c *calibration) laggingServer() string {
	for _, name := range c.typesOf(Vote, PreVote) {
		for _, m := range c.requests[name] {
			if m.Phase == Campaign {
				return m.Src
			}
		}
	}
	return ""
}

// votedForWinner reports whether a reply went to a candidate that won that term, and comes from a
// server that was no candidate in it.
func (c *calibration) votedForWinner(m *Sample, vote *Shape) bool {
	term := number(m.Request.Body, vote.Term)
	sent := func(kind Kind, src string) bool {
		return slices.ContainsFunc(c.typesOf(kind), func(name string) bool {
			return slices.ContainsFunc(c.requests[name], func(r *Sample) bool {
				return r.Src == src && number(r.Body, c.Mapping[name].Term) == term
			})
		})
	}
	return sent(Append, m.Request.Src) && !sent(Vote, m.Src)
}

// separating returns a field that has one value in all accepting replies, and never has that value
// in a refusing one. Numbers qualify only if they are named like a status code.
func separating(f fields, accepted, refused []*Sample) (path string, yes any) {
	if len(refused) == 0 {
		return "", nil
	}
	codes := stems{"err", "status", "state", "code", "result", "flag", "type", "msg", "reason"}
	for _, p := range f.paths() {
		_, isFlag := f[p].(bool)
		r := ReplyShape{OK: p, Yes: lookup(accepted[0].Body, p)}
		if _, isList := r.Yes.([]any); isList || r.Yes == nil ||
			!isFlag && !codes.in(p) && !yesStems.in(p) {
			continue
		}
		says := func(m *Sample) bool { return r.accepts(m.Raw) }
		if !slices.ContainsFunc(accepted, func(m *Sample) bool { return !says(m) }) &&
			!slices.ContainsFunc(refused, says) {
			return p, r.Yes
		}
	}
	return "", nil
}

// calibrateMatch looks for a number in the replies that follows the last index of their appends.
func (c *calibration) calibrateMatch(s *Shape, f fields, accepted []*Sample) {
	offset := func(m *Sample, path string) int64 {
		entries, _ := lookup(m.Request.Body, s.Entries).([]any)
		return number(m.Body, path) - number(m.Request.Body, s.PrevIndex) - int64(len(entries))
	}
	s.match = first[float64](f, func(p string) bool {
		named := stems{"match", "ack", "next", "index", "idx"}.in(p) && !stems{"prev",
			"commit"}.in(p)
		differs := func(m *Sample) bool { return offset(m, p) != offset(accepted[0], p) }
		return named && len(accepted) > 2 && !slices.ContainsFunc(accepted, differs)
	})
	s.matchOffset = offset(accepted[0], s.match)
}
