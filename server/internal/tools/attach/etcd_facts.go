package attach

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// facts returns the non-Raft details that the UI shows for an etcd member: version, database size
// and alarm.
func facts(s *etcd.Status) []trace.Fact {
	database := size(uint64(s.Size))
	if s.Quota > 0 {
		database += " of " + size(uint64(s.Quota))
	}
	alarm := alarmOf(s.Errors)
	return []trace.Fact{{Name: "Version", Value: s.Version}, {Name: "Database", Value: database},
		{Name: "Alarm", Value: alarm, Bad: alarm != ""}}
}

// alarmOf returns a description of the active alarm among a status's errors, or "" if there is
// none. An alarm on any member blocks writes in the whole cluster.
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

// size formats a byte count with a decimal unit, such as "1.5 MB".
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
