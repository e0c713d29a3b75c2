//go:build js

package worker

import (
	"syscall/js"

	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/internal/traces/livelinear"
)

var verdicts = [...]string{livelinear.Holds: "holds", livelinear.Broken: "broken",
	livelinear.Open: "open"}

// judge checks the responses that clients have received since the last call (livelinear.Batch), and
// sends the verdict to the page. Every worker program includes this check, so the page need not
// download another program for it.
func (w *Worker) judge(batch js.Value) {
	verbatim.SetEnabled(true)
	defer verbatim.SetEnabled(false) // this program may also write recordings and exports
	r, next, err := w.clients.Take(Bytes(batch))
	if err != nil {
		r.Verdict, r.Text = livelinear.Open, err.Error()
	}
	evidence := []any{}
	for _, e := range r.Evidence {
		evidence = append(evidence,
			map[string]any{"event": float64(e.Place), "at": float64(e.At), "text": e.Text})
	}
	js.Global().Call("postMessage", map[string]any{"told": map[string]any{
		"verdict": verdicts[r.Verdict], "operations": r.Operations, "text": r.Text,
		"evidence": evidence, "at": float64(w.clients.At), "next": float64(next),
		"more": w.clients.More}})
}
