package static

import (
	"io/fs"
	"net/http"
	"sync/atomic"
)

// swappableHandler is the handler that Handler returns. It serves the embedded page until Use
// replaces the files.
type swappableHandler struct {
	current atomic.Pointer[handler]
	notice  atomic.Pointer[func() string]
}

var page = newSwappableHandler(files)

func newSwappableHandler(files fs.FS) *swappableHandler {
	s := &swappableHandler{}
	s.current.Store(newHandler(files))
	return s
}

// Use replaces the embedded page with files that were built at run time. The files must have the
// layout of this package's directory, and must not change afterwards.
func Use(files fs.FS) { page.current.Store(newHandler(files)) }

// Notice sets a function that supplies the response body for / while the page is not built yet. The
// response has status 503 and makes browsers reload every two seconds.
func Notice(text func() string) { page.notice.Store(&text) }

// Serves reports whether the request's path matches a file of the page.
func (s *swappableHandler) Serves(r *http.Request) bool { return s.current.Load().serves(r) }

// ServeHTTP implements http.Handler.
func (s *swappableHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h, notice := s.current.Load(), s.notice.Load()
	if notice != nil && fileOf(r) == "index.html" && !h.built() {
		writeNotice(w, r, (*notice)())
		return
	}
	h.ServeHTTP(w, r)
}
