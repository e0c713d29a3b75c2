package trace

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// LabEngine is the Header.Engine of a run of 'raftarium lab', whose servers run a user's own
// program. Only the program's messages are observed. Its Decided events are Inferred from them, and
// the lab itself checks the run and reports Violation events.
const LabEngine = "lab"

// Printed is a line that a user's program wrote to its standard output or standard error. Like a
// Caption, it does not affect the event count or the hash of a run. Text is untrusted: see
// PlainText.
type Printed struct {
	Node raft.NodeID
	Text string
}

// Kind implements Body.
func (Printed) Kind() Kind { return KindPrinted }

// maxPlainRunes is the length at which PlainText truncates a line.
const maxPlainRunes = 500

// PlainText returns a line of untrusted output in a form that is safe to display in a terminal or
// a page. It removes ANSI control sequences such as colours, replaces tabs and line breaks with
// spaces and other unprintable characters with U+FFFD, and truncates long lines.
func PlainText(line string) string {
	var plain strings.Builder
	runes, skipTo := 0, 0
	for i, r := range line {
		if i < skipTo {
			continue
		}
		if n := controlSequenceLength(line[i:]); n > 0 {
			skipTo = i + n
			continue
		}
		runes++
		if runes > maxPlainRunes {
			return plain.String() + "..."
		}
		switch {
		case r == '\t' || r == '\n' || r == '\r':
			r = ' '
		case !strconv.IsGraphic(r):
			r = '\uFFFD'
		}
		plain.WriteRune(r)
	}
	return plain.String()
}

// controlSequenceLength returns the length of the ANSI control sequence (ECMA-48, section 5.4) at
// the start of s, or 0 if there is none.
func controlSequenceLength(s string) int {
	if !strings.HasPrefix(s, "\x1b[") {
		return 0
	}
	n := 2
	for n < len(s) && s[n] >= 0x20 && s[n] <= 0x3f {
		n++
	}
	if n < len(s) && s[n] >= 0x40 && s[n] <= 0x7e {
		return n + 1
	}
	return 0
}
