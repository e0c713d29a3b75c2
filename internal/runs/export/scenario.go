package export

import (
	"fmt"
	"io"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// scriptName is the name under which an exported script is parsed, to check it.
const scriptName = "script"

func writeScenario(w io.Writer, r *Recording) error {
	k, end, err := r.again()
	if err != nil {
		return err
	}
	k.Config.Store = scriptStore(k.Config.Store)
	k.End.At = max(k.End.At, raft.Microsecond) // a script needs a step

	text := k.Text(titleOf(&r.header, &end), "")
	played, err := play(text, &end)
	if err != nil {
		// The parser names a file, which does not exist here.
		why := strings.TrimPrefix(err.Error(), scriptName+".txt: ")
		return fmt.Errorf("the run does not fit into a script, so export it as a Go test: %s", why)
	}
	_, err = io.WriteString(w, comparison(&played, &end)+text)
	return err
}

func titleOf(h *trace.Header, end *tally) string {
	return fmt.Sprintf("A recorded run of %s, seed %d", eventtext.Moment(end.at), h.Seed)
}

// comparison returns a comment that says how a script's run relates to the recorded one.
func comparison(played, recorded *tally) string {
	switch {
	case played.hash == recorded.hash:
		return fmt.Sprintf(
			"# With version %d of the simulation its first %d events have the hash\n"+
				"# %s, as in the recording.\n", sim.Version, recorded.events,
			trace.HashText(recorded.hash))
	case played.scriptHash == recorded.scriptHash:
		return fmt.Sprintf("# With version %d of the simulation its first %d events are those of\n"+
			"# the recording, except that each random crash is a kill, and a browser store\n"+
			"# is a file store.\n", sim.Version, recorded.events)
	}
	return "# Some of it was done at moments at which several things happened at once. A\n" +
		"# text does not say between which of them: it gives another run than the\n" +
		"# recording.\n"
}

// play runs a script up to where a recording ends.
func play(text string, end *tally) (t tally, err error) {
	s, err := scenario.Parse(scriptName, text)
	if err != nil {
		return t, err
	}
	p, err := s.Play()
	if err != nil {
		return t, err
	}

	var events []trace.Event
	for reached := raft.Time(-1); reached < end.at; {
		if events, reached, err = p.Next(end.at, events[:0]); err != nil {
			return t, err
		}
		for i := 0; i < len(events) && t.events < end.events; i++ {
			t.take(&events[i])
		}
	}
	return t, nil
}
