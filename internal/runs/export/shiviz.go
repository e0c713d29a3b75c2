package export

import (
	"io"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// shivizHead is what ShiViz reads first: how an event is written, and then, in a line that is empty
// here, what stands between several runs.
const shivizHead = `(?<host>\S+) (?<clock>\{.*\})\n(?<event>.*)` + "\n\n"

// writeShiViz writes the run as a log with vector clocks. A host is a server, a client, or who
// stands outside of both; an event is what was sent, taken and dropped, what clients asked and were
// told, faults, and what the list of events has a sign for.
func writeShiViz(w io.Writer, r *Recording) error {
	s := shiviz{out: sink{w: w}, sent: map[trace.EventID]*stamp{}, names: servernames.Of(&r.header),
		bug: assessment.DisabledRule(&r.header)}
	s.out.text(shivizHead)
	err := r.each(func(ev *trace.Event) error {
		switch b, copied := ev.Body.(trace.Duplicated); {
		case copied && s.sent[b.Msg] != nil:
			s.sent[b.Msg].copies++
		case tells(ev, &s.state):
			s.write(ev)
		}
		world.Apply(&s.state, nil, ev)
		return nil
	})
	if err != nil {
		return err
	}
	return s.out.flush()
}

// tells reports whether an event stands in the log.
func tells(ev *trace.Event, before *trace.State) bool {
	switch ev.Body.(type) {
	case trace.Sent, trace.Delivered, trace.Dropped, trace.Invoked, trace.Requested,
		trace.Answered, trace.Returned, trace.DiskSet, trace.ClockSet, trace.LinkSet,
		trace.SettingChanged,
		trace.Printed:
		return true
	case trace.Duplicated, trace.Rescheduled, trace.Flow:
		return false
	}
	return eventtext.IconIn(ev, before) != ""
}

// shiviz is a log in the making.
type shiviz struct {
	out   sink
	names servernames.Names
	bug   string // with which the cluster ran; "" for none
	hosts []string
	now   [][]uint64 // the clock of each host
	state trace.State
	sent  map[trace.EventID]*stamp // events that others may follow from
}

// stamp is the clock of an event. A message is forgotten when all its copies have ended.
type stamp struct {
	clock  []uint64
	copies int
}

func (s *shiviz) write(ev *trace.Event) {
	k := s.host(s.names.Relabel(hostOf(ev)))
	for _, id := range causes(ev) {
		if from := s.sent[id]; from != nil {
			s.now[k] = merged(s.now[k], from.clock)
		}
	}
	for len(s.now[k]) <= k {
		s.now[k] = append(s.now[k], 0)
	}
	s.now[k][k]++
	s.keep(ev, s.now[k])
	text, _ := eventtext.Sentence(ev, &s.state, eventtext.Voice{Bug: s.bug})
	if id := eventtext.Subject(ev); id != 0 {
		text = id.String() + " " + text
	}
	text = strings.ReplaceAll(strings.ReplaceAll(s.names.Relabel(text), "\n", " "), "\r", " ")
	s.out.text(s.hosts[k] + " " + s.clock(k) + "\n" + eventtext.Moment(ev.At) + "  " + text + "\n")
}

// keep remembers the clock of what others follow from.
func (s *shiviz) keep(ev *trace.Event, clock []uint64) {
	switch b := ev.Body.(type) {
	case trace.Sent, trace.Invoked, trace.Answered:
		s.sent[ev.ID] = &stamp{append([]uint64(nil), clock...), 1}
	case trace.Delivered:
		s.ended(b.Msg)
	case trace.Dropped:
		s.ended(b.Msg)
	case trace.Returned:
		delete(s.sent, b.Request)
		delete(s.sent, ev.Cause)
	}
}

func (s *shiviz) ended(msg trace.EventID) {
	if m := s.sent[msg]; m != nil {
		if m.copies--; m.copies <= 0 {
			delete(s.sent, msg)
		}
	}
}

// causes lists what an event may follow from on another host.
func causes(ev *trace.Event) []trace.EventID {
	switch b := ev.Body.(type) {
	case trace.Delivered:
		return []trace.EventID{b.Msg}
	case trace.Dropped:
		return []trace.EventID{b.Msg}
	case trace.Requested:
		return []trace.EventID{b.Request, ev.Cause}
	}
	return []trace.EventID{ev.Cause}
}

// hostOf says on whose line an event stands.
func hostOf(ev *trace.Event) string {
	switch b := ev.Body.(type) {
	case trace.Invoked:
		return "client" + strconv.FormatUint(uint64(b.Client), 10)
	case trace.Returned:
		return "client" + strconv.FormatUint(uint64(b.Client), 10)
	case trace.Violation:
		return "checker"
	}
	if id := eventtext.Subject(ev); id != 0 {
		return id.String()
	}
	switch id := ev.ID.Node; {
	case id == trace.Network:
		return "network"
	case id == trace.Clients:
		return "clients"
	case id < raft.FirstOutsider:
		return id.String()
	}
	return "outside"
}

// host gives the number of a host.
func (s *shiviz) host(name string) int {
	for k, h := range s.hosts {
		if h == name {
			return k
		}
	}
	s.hosts = append(s.hosts, name)
	s.now = append(s.now, nil)
	return len(s.hosts) - 1
}

func merged(a, b []uint64) []uint64 {
	for len(a) < len(b) {
		a = append(a, 0)
	}
	for i, n := range b {
		a[i] = max(a[i], n)
	}
	return a
}

// clock writes a host's clock as JSON.
func (s *shiviz) clock(k int) string {
	var b strings.Builder
	for i, n := range s.now[k] {
		if n == 0 {
			continue
		}
		if b.Len() > 0 {
			b.WriteString(",")
		}
		b.WriteString(strconv.Quote(s.hosts[i]) + ":" + strconv.FormatUint(n, 10))
	}
	return "{" + b.String() + "}"
}
