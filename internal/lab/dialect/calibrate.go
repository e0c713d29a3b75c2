package dialect

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// Phase is a part of the trial run, the short fixed scenario from which the lab learns a program's
// message format (its Dialect).
type Phase uint8

// The phases of the trial run, in order.
const (
	// Healthy covers the first election and a few writes. It ends when the cluster is idle.
	Healthy Phase = iota
	// Campaign isolates one up-to-date follower, which then times out and requests votes.
	Campaign
	// Disturbed adds more writes and elects a new leader, which must bring the isolated follower up
	// to date.
	Disturbed
)

// Sample is a message between two servers that was captured during the trial run.
type Sample struct {
	*Raw
	Phase Phase
	// RequestType is the type of the request that this message answers, or "" if the message is not
	// a reply. Request is the request itself, if it could be identified.
	RequestType string
	Request     *Sample
}

// calibration holds the working state of Calibrate.
type calibration struct {
	*Dialect
	requests  map[string][]*Sample // by message type
	replies   map[string][]*Sample // by the type of the request that they answer
	overrides Mapping
	written   []int64
	lastRaw   int64 // highest log index seen in phase Healthy, in the program's numbering
}

// Calibrate derives a program's dialect from the messages of its trial run and the values that
// clients wrote during that run. The shapes in overrides, which may be nil, take precedence over
// the shapes that Calibrate recognises.
func Calibrate(samples []*Sample, written []int64, overrides Mapping) *Dialect {
	c := calibration{Dialect: &Dialect{Mapping: Mapping{}, guards: map[string][]guard{}},
		overrides: overrides, written: written,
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
	c.HidesLeader = len(c.typesOf(Append)) == 0 &&
		slices.ContainsFunc(c.typesOf(Other), func(name string) bool { return !isClientType(name) })
	return c.Dialect
}

func rawMessages(samples []*Sample) []*Raw {
	var all []*Raw
	for _, s := range samples {
		if s.Type() != "error" {
			all = append(all, s.Raw)
		}
	}
	return all
}

func (c *calibration) recognize() {
	for name, shape := range c.overrides {
		s := *shape
		c.Mapping[name] = &s
	}

	unnamedVote := c.unnamedVote()
	for _, name := range slices.Sorted(maps.Keys(c.requests)) {
		if c.overrides[name] != nil {
			continue
		}

		s := recognizeRequest(name, rawMessages(c.requests[name]))
		if name == unnamedVote {
			s = recognizeAs(Vote, name, fieldsOf(rawMessages(c.requests[name])))
		}
		c.Mapping[name] = s

		if replies := c.replies[name]; s.Is != Other && len(replies) > 0 {
			s.Reply = recognizeReply(rawMessages(replies))
			if replies[0].InReplyTo() == "" {
				s.Reply.Type = replies[0].Type()
			}
		}

		f := fieldsOf(rawMessages(c.requests[name]))
		if s.Is == Other && !isClientType(name) && firstField[float64](f, termStems.match) != "" {
			c.warn("The purpose of %s is not clear from its name.", name)
		}
	}
}

// unnamedVote returns the type that has the fields of a vote request although its name does not say
// so, or "". A pre-vote has the same fields, so the type must be the only possible vote request.
func (c *calibration) unnamedVote() string {
	var candidates []string
	for name, requests := range c.requests {
		examples := rawMessages(requests)
		s := cmp.Or(c.overrides[name], recognizeRequest(name, examples))
		if s.Is == Vote {
			return ""
		}
		if s.Is == Other && c.overrides[name] == nil && kindByName(name) == Other &&
			hasVoteFields(fieldsOf(examples)) {
			candidates = append(candidates, name)
		}
	}
	if len(candidates) != 1 {
		return ""
	}
	return candidates[0]
}

func (c *calibration) warn(format string, args ...any) {
	c.Unsure = append(c.Unsure, fmt.Sprintf(format, args...))
}

// typesOf returns the names of the request types in the trial run that are of the given kinds.
func (c *calibration) typesOf(kinds ...Kind) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.requests)), func(name string) bool {
		return !slices.Contains(kinds, c.Mapping[name].Is)
	})
}

// calibrateTerms measures the offset of the program's term numbers, and verifies that pre-vote
// requests can be distinguished from vote requests.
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
		if flag := c.varyingFlag(name); flag != "" && s.Pre == "" && c.overrides[name] == nil {
			c.warn("It is not clear whether %s in %s marks a pre-vote.", flag, name)
			*s = Shape{Is: Other}
			c.Votes = false
			return
		}
	}
	if c.Votes && lowest < 1 {
		c.termOffset = lowest - 1
	}
}

// varyingFlag returns the path of a field that may mark some requests of the named type as
// pre-votes, or "". That is a boolean, or a field named like a mode, whose value varies.
func (c *calibration) varyingFlag(name string) string {
	all := c.requests[name]
	f := fieldsOf(rawMessages(all))
	for _, p := range f.paths() {
		_, isFlag := f[p].(bool)
		isMode := isScalar(f[p]) && !isTerm(p) && !indexStems.match(p) &&
			stems{"prevot", "type", "kind", "mode", "phase", "stage", "flag"}.match(p)
		if (isFlag || isMode) && slices.ContainsFunc(all, func(m *Sample) bool {
			return !sameValue(lookup(m.Body, p), lookup(all[0].Body, p))
		}) {
			return p
		}
	}
	return ""
}
