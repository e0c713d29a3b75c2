package export

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft/trace"
)

// writeTest writes the source of a Go test: it opens the run by its link, lets it go on as far as
// it was recorded and compares hash and violations.
func writeTest(w io.Writer, r *Recording) error {
	if _, _, err := r.again(); err != nil {
		return err
	}
	end, err := r.judged()
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, fmt.Sprintf(testText, titleOf(&r.header, &end),
		literal(r.address()), end.events, trace.HashText(end.hash), list(end.broken)))
	return err
}

// judged tallies the recording as it is served: with all violations.
func (r *Recording) judged() (t tally, err error) {
	src := r.Source().(*source)
	for err == nil && src.look() {
		t.take(&src.ahead)
		src.has = false
	}
	return t, nil // that it can be read was seen before
}

// literal writes a text as an expression of Go, in short lines.
func literal(text string) string {
	const width = 80
	var b strings.Builder
	for len(text) > width {
		b.WriteString(strconv.Quote(text[:width]) + " +\n\t")
		text = text[width:]
	}
	return b.String() + strconv.Quote(text)
}

// list writes texts as the elements of a list of Go, each once.
func list(texts []string) string {
	var quoted []string
	seen := map[string]bool{}
	for _, t := range texts {
		if !seen[t] {
			seen[t] = true
			quoted = append(quoted, strconv.Quote(t))
		}
	}
	return strings.Join(quoted, ", ")
}

const testText = `// Package recorded runs again what was recorded.
package recorded

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/trace"
)

// %s. Its address opens it in the page, too.
const address = %s

// TestRecordedRun runs it as far as it was recorded: the same events, and what they break.
func TestRecordedRun(t *testing.T) {
	const wantEvents, wantHash = %d, 0x%s
	wantBroken := []string{%s}
	run, err := branch.OpenIn(address, mutant.Break)
	if err != nil {
		t.Fatal(err)
	}
	var events, hash uint64
	var broken []string
	for room := make([]trace.Event, 0, 1); ; {
		got, _, err := run.Next(1<<50, room)
		if err != nil {
			t.Fatalf("behind %%d events: %%v", events, err)
		}
		if len(got) == 0 {
			break
		}
		if got[0].Body.Kind().InRun() {
			if events == wantEvents { // what the last one breaks has been told
				break
			}
			events++
			hash = trace.HashEvent(hash, &got[0])
		}
		if v, ok := got[0].Body.(trace.Violation); ok && !slices.Contains(broken, v.Check) {
			broken = append(broken, v.Check)
			t.Logf("%%s is broken: %%s", v.Check, v.Text)
		}
	}
	if events != wantEvents {
		t.Fatalf("the run ends behind %%d events of %%d", events, wantEvents)
	}
	if hash != wantHash {
		t.Errorf("the hash of %%d events is %%016x and not %%016x", events, hash, uint64(wantHash))
	}
	if !slices.Equal(broken, wantBroken) {
		t.Errorf("broken are %%v, and not %%v", broken, wantBroken)
	}
}
`
