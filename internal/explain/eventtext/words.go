package eventtext

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// mostNames is how many servers a sentence names; more are counted.
const mostNames = 5

// namesOrCount lists a few servers and counts many.
func namesOrCount(ids []raft.NodeID) string {
	if len(ids) > mostNames {
		return fmt.Sprintf("%d servers", len(ids))
	}
	return wordlist.Servers(ids)
}

// entries names one entry, or several by where they begin and end.
func entries(from, to raft.Index) string {
	if from >= to {
		return fmt.Sprintf("entry %d", to)
	}
	return fmt.Sprintf("entries %d to %d", from, to)
}

// termsOf names the terms that entries of a log really have, in the order of the log: of term 2, of
// terms 2 and 4. It is empty if the log does not hold them all.
func termsOf(l *trace.Log, from, to raft.Index) string {
	if from <= l.Base.Index || to > l.Last().Index {
		return ""
	}
	var terms []string
	for i := range l.Runs {
		if r := &l.Runs[i]; r.From <= to && from <= r.To {
			terms = append(terms, digits(r.Term))
		}
	}
	return ofTerms(terms)
}

// ofTerms names some terms, each a number.
func ofTerms(terms []string) string {
	switch len(terms) {
	case 0:
		return ""
	case 1:
		return "of term " + terms[0]
	}
	return "of terms " + wordlist.Join(terms)
}

// Moment gives a time as people read a clock: 4.991 s.
func Moment(t raft.Time) string {
	sign := ""
	if t < 0 {
		sign, t = "-", -t
	}
	millis := strconv.FormatInt(int64(t%raft.Second/raft.Millisecond+1000), 10)
	return fmt.Sprintf("%s%d.%s s", sign, int64(t/raft.Second), millis[1:])
}

// ago says how long ago something was.
func ago(t raft.Time) string {
	if t < raft.Millisecond {
		return "just now"
	}
	return status.Span(t) + " ago"
}

// count gives a number of things: 1 entry, 2 entries.
func count[T uint32 | uint64 | int](n T, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", uint64(n), many)
}

// LogText gives a log as runs of one term: 1-3@1 4@2; [8] stands for a compacted beginning up to 8.
func LogText(l *trace.Log) string {
	var parts []string
	if l.Base.Index > 0 {
		parts = append(parts, fmt.Sprintf("[%d@%d]", l.Base.Index, l.Base.Term))
	}
	for _, r := range l.Runs {
		if r.From == r.To {
			parts = append(parts, fmt.Sprintf("%d@%d", r.From, r.Term))
		} else {
			parts = append(parts, fmt.Sprintf("%d-%d@%d", r.From, r.To, r.Term))
		}
	}
	if len(parts) == 0 {
		return "empty"
	}
	return strings.Join(parts, " ")
}

func digits[N ~uint64](n N) string { return strconv.FormatUint(uint64(n), 10) }
