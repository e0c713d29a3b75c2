package attach

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
)

// facts returns what viewers are told of a member beside Raft.
func facts(s *etcd.Status) []trace.Fact {
	database := size(uint64(s.Size))
	if s.Quota > 0 {
		database += " of " + size(uint64(s.Quota))
	}
	alarm := alarmOf(s.Errors)
	return []trace.Fact{{Name: "Version", Value: s.Version}, {Name: "Database", Value: database},
		{Name: "Alarm", Value: alarm, Bad: alarm != ""}}
}

// alarmOf says what an active alarm means. No member takes writes while there is one, whichever has
// raised it.
func alarmOf(errors []string) string {
	for _, text := range errors {
		switch {
		case strings.Contains(text, "alarm:NOSPACE"):
			return "a database has reached its quota, so nothing can be written"
		case strings.Contains(text, "alarm:CORRUPT"):
			return "the data of the members differs, so nothing can be written"
		}
	}
	return ""
}

// size writes a size with the unit that fits.
func size(n uint64) string {
	unit, names := 1.0, []string{"bytes", "KB", "MB", "GB", "TB"}
	for float64(n) >= 1000*unit && len(names) > 1 {
		unit, names = unit*1000, names[1:]
	}
	digits := 0
	if v := float64(n) / unit; v < 10 && unit > 1 {
		digits = 1
	}
	return strings.TrimSuffix(strconv.FormatFloat(float64(n)/unit, 'f', digits, 64), ".0") + " " +
		names[0]
}

// measure takes facts of a member, and returns what is new in them.
func (p *picture) measure(id raft.NodeID, all []trace.Fact) []trace.Event {
	d := p.drawn[id]
	if d == nil {
		return nil // nothing is drawn of it yet; it will be asked again
	}
	m := trace.Measured{Node: id}
	for _, f := range all {
		if value := factOf(&d.state.Nodes[0], f.Name); value != f.Value {
			m.Facts = append(m.Facts, f)
		}
	}
	if len(m.Facts) == 0 {
		return nil
	}
	ev := trace.Event{ID: trace.EventID{Node: trace.Supervisor}, How: trace.Sampled, Body: m}
	world.Apply(&d.state, nil, &ev)
	return []trace.Event{ev}
}

func factOf(n *trace.NodeState, name string) string {
	for _, f := range n.Facts {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}
