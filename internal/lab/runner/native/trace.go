package native

import (
	"strings"
	"sync"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// scriptTrace is the trace of one step as a shim reports it. A shim cannot fill in SentBy, because
// only the lab decides which lines of output are messages.
type scriptTrace struct {
	Lines   []step.Line `json:"lines"`
	Omitted int         `json:"omitted"`
	// WrittenBy has an index in Lines, or -1, for each line of standard output that the step ended.
	WrittenBy []int `json:"writtenBy"`
	// Sources holds the text of each file that the process names for the first time.
	Sources map[string]string `json:"sources"`

	sentBy map[int]int // from an index in step.Result.Messages to an index in Lines
}

// write passes a piece of standard output to o, and notes the statement that sent each message.
func (t *scriptTrace) write(o *output, text string) {
	if t.sentBy == nil {
		t.sentBy = map[int]int{}
	}
	for line := range strings.Lines(text) {
		count := o.messageCount()
		o.write(stdout, []byte(line))
		if !strings.HasSuffix(line, "\n") || len(t.WrittenBy) == 0 {
			continue
		}
		if o.messageCount() > count {
			t.sentBy[count] = t.WrittenBy[0]
		}
		t.WrittenBy = t.WrittenBy[1:]
	}
}

// takeTrace returns the trace of a step that sent the given number of messages. The reply is nil if
// the process has ended without one, and the trace then has no lines.
func (s *steppedProcess) takeTrace(r *reply, messages int) *step.Trace {
	t := &scriptTrace{}
	if r != nil && r.Trace != nil {
		t = r.Trace
	}
	s.program.sources.add(t.Sources)
	trace := &step.Trace{Lines: t.Lines[:min(len(t.Lines), step.MaxLines)], Omitted: t.Omitted}
	for i := range messages {
		line, known := t.sentBy[i]
		if !known || line < 0 || line >= len(trace.Lines) {
			line = -1
		}
		trace.SentBy = append(trace.SentBy, line)
	}
	return trace
}

// sourceFiles holds the text of the files that traces have named. It is safe for concurrent use.
type sourceFiles struct {
	texts sync.Map // from name to text
}

func (f *sourceFiles) add(texts map[string]string) {
	for name, text := range texts {
		f.texts.Store(name, text)
	}
}

// text implements step.Info.Source.
func (f *sourceFiles) text(name string) (string, bool) {
	stored, _ := f.texts.Load(name)
	text, ok := stored.(string)
	return text, ok
}
