//go:build js

package worker

import (
	"syscall/js"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// simulation is a source that the page can restore after a reload, such as a branch.Run.
type simulation interface {
	trace.Source
	trace.Forker
	Checkpoint() (string, error)
	RaftConfig() raft.Config
}

// tracked wraps a simulation, and records it in Worker.changed after each command or fork, so that
// a new checkpoint is sent to the page.
type tracked struct {
	simulation
	worker *Worker
}

// track wraps open so that the simulations it returns are checkpointed. It also posts the message
// {run: {settings}} to the page for each of them.
func (w *Worker) track(open func(string) (trace.Source, error)) func(string) (trace.Source, error) {
	return func(uri string) (trace.Source, error) {
		src, err := open(uri)
		s, ok := src.(simulation)
		if err != nil || !ok {
			return src, err
		}
		cfg := s.RaftConfig()
		postRun("settings", map[string]any{"preVote": cfg.PreVote,
			"checkQuorum": cfg.CheckQuorum, "leaseReads": cfg.LeaseReads})
		return tracked{s, w}, nil
	}
}

// Unwrap returns the wrapped simulation, so that framing.Session can detect its optional
// interfaces.
func (t tracked) Unwrap() trace.Source { return t.simulation }

// Do implements trace.Source.
func (t tracked) Do(c trace.Command) error {
	t.worker.changed = t.simulation
	return t.simulation.Do(c)
}

// Fork implements trace.Forker. The page shows a branch as soon as it exists.
func (t tracked) Fork(at trace.Position) (trace.Source, error) {
	src, err := t.simulation.Fork(at)
	s, ok := src.(simulation)
	if err != nil || !ok {
		return src, err
	}
	t.worker.changed = s
	return tracked{s, t.worker}, nil
}

// checkpoint posts the message {run: {link}} to the page, with a link that restores the most
// recently changed simulation. The link is null if the commands do not fit into a URL. checkpoint
// is called before the commands' events are sent, so after a reload the page can restore everything
// that it has shown.
func (w *Worker) checkpoint() {
	if w.changed == nil {
		return
	}
	if link, err := w.changed.Checkpoint(); err == nil {
		postRun("link", link)
	} else {
		postRun("link", nil)
	}
	w.changed = nil
}

func postRun(key string, value any) {
	js.Global().Call("postMessage", map[string]any{"run": map[string]any{key: value}})
}
