package mit

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
)

// sourceOf returns the text of a recorded line without its indentation.
func sourceOf(program step.Program, line step.Line) string {
	text, ok := program.Info().Source(line.File)
	if !ok {
		return "no file"
	}
	return strings.TrimSpace(strings.Split(text, "\n")[line.Number-1])
}

func TestTraceNamesTheLinesThatChangeSaveAndSend(t *testing.T) {
	testenv.Slow(t)
	inBothLayouts(t, func(t *testing.T, open func() (step.Program, error)) {
		a := startServer(t, open, step.Boot{Trace: true})
		b := startServer(t, open, step.Boot{Node: 1, Trace: true})
		program, _ := open()
		// expect checks that each text starts the description of a line, in the same order.
		expect := func(s *server, want ...string) {
			t.Helper()
			var have []string
			for _, line := range s.last.Trace.Lines {
				for _, c := range line.Changes {
					have = append(have,
						fmt.Sprintf("%s %s>%s by %s", c.Name, c.Old, c.New, sourceOf(program, line)))
				}
				if strings.HasPrefix(sourceOf(program, line), "return len(rf.log), len(") != line.Probe &&
					(!line.Probe || len(line.Changes) > 0) {
					t.Errorf("only the lines of GetState are the lab's own, but have %+v", line)
				}
				if line.Saved {
					have = append(have, "saved")
				}
			}
			for i, at := range s.last.Trace.SentBy {
				if kind, _, _ := strings.Cut(envelope.ReplaceAllString(
					string(s.last.Messages[i]), ""), ","); at >= 0 {
					have = append(have, kind+" by "+sourceOf(program, s.last.Trace.Lines[at]))
				}
			}
			rest := have
			for _, text := range want {
				i := slices.IndexFunc(rest, func(h string) bool { return strings.HasPrefix(h, text) })
				if i < 0 {
					t.Fatalf("want %q in\n%s", text, strings.Join(have, "\n"))
				}
				rest = rest[i+1:]
			}
		}
		expect(a, "me >0 by rf := &Raft{", "log >0 by rf := &Raft{")
		expect(a.step(start(100)), "log 0>1 by rf.log = append(", "log[0].Command >100 by rf.log =",
			"saved", "started by return len(rf.log), 1, true", "applied by rf.applyCh <- m")
		expect(a.step(start(1)), "Copy by ok := rf.peers[peer].Call(")
		request, _ := a.request()
		expect(b.step(request), "log[0].Term >1 by rf.log = args.Entries", "saved",
			"CopyReply by reply.Count, reply.Hidden =")
		expect(startServer(t, open, step.Boot{Trace: true, Disk: b.disk}),
			"log >0 by rf := &Raft{", "log 0>1 by labgob.NewDecoder(")
	})
}
