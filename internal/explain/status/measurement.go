package status

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// measurement returns the value of a placeholder for the evidence of a condition, or "" for any
// other placeholder.
func (s *Statement) measurement(name string) string {
	switch name {
	case "took":
		return RoundSpan(s.Took)
	case "window":
		return RoundSpan(s.Window)
	case "age":
		return RoundSpan(s.Age)
	case "bytes":
		return Bytes(uint64(s.Bytes))
	}
	return ""
}

// RoundSpan is like Span, but omits a fraction that is 0, and uses minutes for long durations.
func RoundSpan(t raft.Time) string {
	const minute = 60 * raft.Second
	if t >= 2*minute {
		return fmt.Sprintf("%d min", int64(t/minute))
	}
	return strings.Replace(Span(t), ".0 s", " s", 1)
}

// Bytes returns a size such as 12 B, 3.4 KB or 5.6 MB.
func Bytes(n uint64) string {
	switch {
	case n < 1000:
		return fmt.Sprintf("%d B", n)
	case n < 1000*1000:
		return fmt.Sprintf("%d.%d KB", n/1000, n%1000/100)
	}
	return fmt.Sprintf("%d.%d MB", n/1000/1000, n/1000%1000/100)
}
