package pageserver

// This file serves the user's source code, and the executed lines with the servers' variables.

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/raftarium/raftarium/internal/lab/linelog"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// viewer is one page's connection to a run. The page chooses its ID, and passes it in the viewer
// parameter of the websocket's URL.
type viewer struct {
	ctx context.Context // cancelled when the connection ends
	// tasks are run by the goroutine that serves the connection, which owns the sources.
	tasks    chan func()
	branches linelog.Branches
}

// register makes a viewer known under its ID, until the returned function is called.
func (s *Server) register(id string, v *viewer) (unregister func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if id == "" || s.viewers[id] != nil {
		return func() {}
	}
	s.viewers[id] = v
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.viewers, id)
	}
}

// maxQueryBytes limits the body of a request for a file or a line.
const maxQueryBytes = 16 << 10

// readQuery authorizes a request and decodes its body into query. If it returns false, it has
// written an error response.
func (s *Server) readQuery(w http.ResponseWriter, r *http.Request, query any) bool {
	switch s.detailFor(r, "") {
	case withOutput:
		respond.WriteProblem(w, &respond.Problem{Status: http.StatusForbidden,
			Text: "source code is served only to the lab's own page on this machine, and only if " +
				"--listen is a loopback address such as 127.0.0.1:0"})
		return false
	case verdictOnly:
		respond.WriteProblem(w, &respond.Problem{Status: http.StatusForbidden,
			Text: "source code is served only with the lab's token: open the whole address that " +
				"'raftarium lab' has printed"})
		return false
	}

	body := http.MaxBytesReader(w, r.Body, maxQueryBytes)
	if err := json.NewDecoder(body).Decode(query); err != nil {
		respond.WriteProblem(w, &respond.Problem{Status: http.StatusBadRequest,
			Text: "reading the query: " + err.Error()})
		return false
	}
	return true
}

// sourceFile is the request and the response of serveFile.
type sourceFile struct {
	File string `json:"file"`
	Text string `json:"text"`
}

// serveFile serves a source file of the current Show's program, as it was built.
func (s *Server) serveFile(w http.ResponseWriter, r *http.Request) {
	var file sourceFile
	if !s.readQuery(w, r, &file) {
		return
	}
	s.mu.Lock()
	current := s.current
	s.mu.Unlock()
	ok := current.id == r.PathValue("id") && current.source != nil
	if ok {
		file.Text, ok = current.source(file.File)
	}
	if !ok {
		respond.WriteProblem(w, &respond.Problem{Status: http.StatusNotFound,
			Text: "this run's program has no source file " + respond.Quote(file.File)})
		return
	}
	writePrivate(w, file)
}

// serveLines answers a linelog.Query about one branch of a viewer's run.
func (s *Server) serveLines(w http.ResponseWriter, r *http.Request) {
	var query struct {
		linelog.Query
		Viewer string `json:"viewer"`
		Branch int    `json:"branch"`
	}
	if !s.readQuery(w, r, &query) {
		return
	}
	s.mu.Lock()
	v := s.viewers[query.Viewer]
	if s.current.id != r.PathValue("id") {
		v = nil
	}
	s.mu.Unlock()
	answer, problem := v.lines(r.Context(), query.Branch, query.Query)
	if problem != nil {
		respond.WriteProblem(w, problem)
		return
	}
	writePrivate(w, answer)
}

// lines runs a query on the goroutine that owns the viewer's sources. The viewer may be nil.
func (v *viewer) lines(ctx context.Context, branch int, q linelog.Query) (answer linelog.Answer,
	problem *respond.Problem) {
	problem = &respond.Problem{Status: http.StatusNotFound,
		Text: "the lab no longer has this run; reload the page"}
	if v == nil {
		return answer, problem
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(v.ctx, cancel)()

	done := make(chan struct{})
	task := func() {
		defer close(done)
		var err error
		if answer, err = v.branches.Lines(ctx, branch, q); err == nil {
			problem = nil
		} else if !errors.Is(err, linelog.ErrNoBranch) {
			problem = &respond.Problem{Status: http.StatusInternalServerError,
				Text: "replaying the run to find the line: " + err.Error()}
		}
	}

	select {
	case v.tasks <- task:
		<-done
	case <-ctx.Done():
	}
	return answer, problem
}

// writePrivate writes a JSON response that browsers neither cache nor expose to other origins.
func writePrivate(w http.ResponseWriter, body any) {
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	_ = json.NewEncoder(w).Encode(body) // a write fails only if the page has disconnected
}
