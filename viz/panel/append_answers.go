package panel

// This file writes the results of the user's requests: answers and branches.

import "github.com/raftarium/raftarium/internal/traces/framing/denial"

func writeAnswers(w *writer, as []Answer) {
	w.list("answers")
	for i := range as {
		w.open('{')
		numberAt(w, "ticket", as[i].Ticket)
		w.boolAt("accepted", as[i].Accepted)
		if !as[i].Accepted {
			w.textAt("why", as[i].Why)
		}
		if as[i].Interrupted {
			w.boolAt("interrupted", true)
		}
		if denial.Is(as[i].Why) {
			w.boolAt("denied", true)
		}
		if denial.NeedsKey(as[i].Why) {
			w.boolAt("needsKey", true)
		}
		if as[i].Link != "" {
			w.textAt("link", as[i].Link)
		}
		w.close('}')
	}
	w.close(']')
}

func writeBranches(w *writer, bs []Branch) {
	w.list("branches")
	for i := range bs {
		w.open('{')
		w.textAt("name", bs[i].Name)
		w.textAt("what", bs[i].What)
		if bs[i].Undone != "" {
			w.textAt("undone", bs[i].Undone)
		}
		numberAt(w, "at", bs[i].At)
		w.boolAt("on", bs[i].On)
		w.close('}')
	}
	w.close(']')
}
