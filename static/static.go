// Package static holds the page: hand-written HTML, style sheets and modules, and the two
// WebAssembly programs that scripts/build-wasm puts into dist. It works, and says what is missing,
// before the page was built.
package static

import (
	"embed"
	"io/fs"
	"net/http"
)

//go:embed index.html app.js engine-worker.js service-worker.js licenses.txt
//go:embed addresses commands connection page panels stage start text
//go:embed features earlier styles all:dist
var files embed.FS

// Files gives the page's files as they are embedded, for those who serve them in another way.
// The pages in dist/ask are compressed, as index.html.gz. After 'make page', the WebAssembly
// programs in dist are there only as NAME.wasm.br and NAME.wasm.gz.
func Files() fs.FS { return files }

// Built reports whether the page's programs are there.
func Built() bool { return page.current.Load().built() }

// Serves reports whether Handler has a file for a request. These files are the same for everybody
// and hold no secret.
func Serves(r *http.Request) bool { return page.Serves(r) }

// Handler serves the page: / is index.html, /ask/ is dist/ask, and every other file is served at
// its path. Files whose name carries the hash of their content may be kept for ever, the others are
// asked for again and answered by their ETag. Brotli and gzip copies that scripts/build-wasm
// -release made are sent to those who take them. Each answer carries the security headers of the
// page. It serves GET and HEAD; before the page was built / says how to build it.
//
// The module that 'go get' fetches has no built page. Supply one with Use, or let
// 'raftarium attach' serve it.
func Handler() http.Handler { return page }
