package static

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"mime"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Packed is the folder below dist that holds compressed copies, each named by the first hex digits
// of the hash of what it is a copy of, so that a copy of an older file is never taken.
const Packed = "dist/packed"

// HashDigits is how many hex digits of a content's SHA-256 stand in names.
const HashDigits = 16

// NotBuilt is the answer to / when the program contains no page.
const NotBuilt = "The page is not built yet: run `make page` (or `go run ./scripts/build-wasm`) " +
	"in the repository and start again.\n"

// runAdvice follows NotBuilt, whose value is part of the API.
const runAdvice = "`make run` is faster: it builds the page and starts a local cluster.\n"

// embeddingAdvice comes last, for programs that have no checkout to build the page in.
const embeddingAdvice = "`go get` does not fetch a built page. In a program of your own, call " +
	"hub.Mount and run `raftarium attach HOST:PORT`, which serves the page. Or pass the static " +
	"directory of a built checkout to static.Use.\n"

// policy lets the page load nothing but its own files, and talk to any cluster by websocket.
const policy = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; worker-src 'self'; " +
	"connect-src 'self' ws: wss:; style-src 'self'; img-src 'self' data:; frame-src 'self'; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'self'"

var headers = [...][2]string{
	{"Content-Security-Policy", policy},
	{"X-Content-Type-Options", "nosniff"},
	{"Referrer-Policy", "no-referrer"},
	{"Cross-Origin-Opener-Policy", "same-origin-allow-popups"},
	{"Cross-Origin-Resource-Policy", "same-origin"},
}

// encodings are the compressed copies that may exist, the better one first.
var encodings = [...]struct{ name, suffix string }{{"br", ".br"}, {"gzip", ".gz"}}

// handler serves a tree of files that does not change.
type handler struct {
	files fs.FS

	mu    sync.Mutex
	known map[string]*file
}

// file is what is known of one file; made when it is first asked for.
type file struct {
	// body returns the content. It decompresses a program on the first call, if that is necessary.
	body      func() ([]byte, error)
	hash      string
	immutable bool
}

func newHandler(files fs.FS) *handler {
	return &handler{files: files, known: map[string]*file{}}
}

// ServeHTTP answers with the file at the request's path.
func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	for _, pair := range headers {
		w.Header().Set(pair[0], pair[1])
	}
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		w.Header().Set("Allow", "GET, HEAD")
		http.Error(w, "the page takes only GET and HEAD", http.StatusMethodNotAllowed)
		return
	}
	name := fileOf(r)
	if name == "index.html" && !h.built() {
		http.Error(w, NotBuilt+runAdvice+embeddingAdvice, http.StatusServiceUnavailable)
		return
	}
	if isAskPage(r) && h.file(name) == nil && h.file("dist/ask/index.html") != nil {
		h.searchForName(w, r)
		return
	}
	if !h.serves(r) {
		http.NotFound(w, r)
		return
	}
	if isAskPage(r) && !strings.HasSuffix(r.URL.Path, "/") {
		// The page's links are relative. So is this one, because a proxy may add a path.
		location := url.URL{Path: path.Base(r.URL.Path) + "/", RawQuery: r.URL.RawQuery}
		w.Header().Set("Location", location.String())
		w.WriteHeader(http.StatusMovedPermanently)
		return
	}
	h.send(w, r, name, h.file(name))
}

// searchForName redirects the address of an answer that does not exist to the search.
func (h *handler) searchForName(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimPrefix(r.URL.Path, "/ask/")
	language, rest, _ := strings.Cut(name, "/")
	if h.file("dist/ask/"+language+"/terms/index.html") != nil {
		name = rest // redirect to the search page in the same language
	}
	words := strings.Join(strings.FieldsFunc(name,
		func(c rune) bool { return c == '/' || c == '-' }), " ")
	w.Header().Set("Location",
		"./"+strings.Repeat("../", strings.Count(name, "/"))+"?q="+url.QueryEscape(words))
	w.WriteHeader(http.StatusFound)
}

// fileOf returns the name of the file that a request asks for.
func fileOf(r *http.Request) string {
	switch {
	case isAskPage(r):
		return "dist" + strings.TrimSuffix(r.URL.Path, "/") + "/index.html"
	case strings.HasPrefix(r.URL.Path, "/ask/"):
		return "dist" + r.URL.Path
	}
	return cmp.Or(strings.TrimPrefix(r.URL.Path, "/"), "index.html")
}

// isAskPage reports whether a request is for /ask/ or a folder in it, with or without the slash.
func isAskPage(r *http.Request) bool {
	return strings.HasPrefix(r.URL.Path+"/", "/ask/") && path.Ext(r.URL.Path) == ""
}

func (h *handler) serves(r *http.Request) bool {
	name := fileOf(r)
	return !hidden(name) && h.file(name) != nil
}

// hidden are the files that are there for us, not for browsers.
func hidden(name string) bool {
	return strings.HasPrefix(name, Packed+"/") || strings.HasPrefix(path.Base(name), ".")
}

func (h *handler) built() bool {
	_, err := fs.Stat(h.files, "dist/manifest.json")
	return err == nil
}

// file reads a file once; nil if there is none.
func (h *handler) file(name string) *file {
	h.mu.Lock()
	defer h.mu.Unlock()
	if f := h.known[name]; f != nil {
		return f
	}
	if !fs.ValidPath(name) {
		return nil
	}
	f := h.read(name)
	if f == nil {
		f = h.compressedProgram(name)
	}
	if f != nil {
		h.known[name] = f
	}
	return f
}

// read returns a file with its content, or nil if there is none.
func (h *handler) read(name string) *file {
	body, err := fs.ReadFile(h.files, name)
	if err != nil && isStoredCompressed(name) {
		body, err = readGzip(h.files, name+".gz")
	}
	if err != nil {
		return nil
	}
	f := &file{body: func() ([]byte, error) { return body, nil }, hash: Hash(body)}
	f.immutable = strings.Contains(path.Base(name), "-"+f.hash+".")
	return f
}

// compressedProgram returns a WebAssembly program of which a release build has kept only the
// compressed copies, or nil if there is none. The hash is taken from the name, so the program is
// decompressed only for a client that accepts none of the copies.
func (h *handler) compressedProgram(name string) *file {
	stem, isProgram := strings.CutSuffix(name, ".wasm")
	_, hash, _ := strings.CutLast(stem, "-")
	if !isProgram || len(hash) != HashDigits {
		return nil
	}
	if _, err := fs.Stat(h.files, name+".gz"); err != nil {
		return nil
	}
	body := sync.OnceValues(func() ([]byte, error) { return readGzip(h.files, name+".gz") })
	return &file{body: body, hash: hash, immutable: true}
}

// isStoredCompressed reports whether a file is a page of Ask, of which the build writes only a gzip
// copy.
func isStoredCompressed(name string) bool {
	return strings.HasPrefix(name, "dist/ask/") && path.Ext(name) == ".html"
}

func readGzip(files fs.FS, name string) ([]byte, error) {
	packed, err := fs.ReadFile(files, name)
	if err != nil {
		return nil, err
	}
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

// Hash is the hash of a content as it stands in names and ETags.
func Hash(body []byte) string {
	sum := sha256.Sum256(body)
	return hex.EncodeToString(sum[:])[:HashDigits]
}

func (h *handler) send(w http.ResponseWriter, r *http.Request, name string, f *file) {
	chosen, encoding := f, ""
	for _, e := range encodings {
		if !accepts(r.Header.Get("Accept-Encoding"), e.name) {
			continue
		}
		if packed := h.packed(name, f.hash, e.suffix); packed != nil {
			chosen, encoding = packed, e.name
			break
		}
	}
	body, err := chosen.body()
	if err != nil {
		http.Error(w, fmt.Sprintf("could not decompress %s.gz: %v; build the web UI again",
			name, err), http.StatusInternalServerError)
		return
	}

	head := w.Header()
	head.Set("Content-Type", mediaType(name))
	head.Add("Vary", "Accept-Encoding")
	head.Set("Cache-Control", "no-cache")
	if f.immutable {
		head.Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	tag := f.hash
	if encoding != "" {
		head.Set("Content-Encoding", encoding)
		tag += "-" + encoding
	}
	head.Set("ETag", strconv.Quote(tag))
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(body))
}

// packed returns a file's compressed copy from Packed. For content-hashed files and pages of Ask,
// it falls back to name+suffix, because that copy cannot be stale.
func (h *handler) packed(name, hash, suffix string) *file {
	if f := h.file(Packed + "/" + hash + suffix); f != nil {
		return f
	}
	if strings.Contains(path.Base(name), "-"+hash+".") || isStoredCompressed(name) {
		return h.file(name + suffix)
	}
	return nil
}

// accepts reports whether an Accept-Encoding header takes an encoding.
func accepts(header, encoding string) bool {
	taken := false
	for part := range strings.SplitSeq(header, ",") {
		name, rest, _ := strings.Cut(strings.TrimSpace(part), ";")
		name = strings.ToLower(strings.TrimSpace(name))
		if name != encoding && name != "*" {
			continue
		}
		q := strings.ReplaceAll(strings.ToLower(rest), " ", "")
		weight, err := strconv.ParseFloat(strings.TrimPrefix(q, "q="), 64)
		wanted := q == "" || err == nil && weight > 0
		if name == encoding {
			return wanted
		}
		taken = wanted
	}
	return taken
}

// types are written here because a machine's own table may differ.
var types = map[string]string{
	".html": "text/html; charset=utf-8",
	".css":  "text/css; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".json": "application/json",
	".wasm": "application/wasm",
	".svg":  "image/svg+xml",
	".txt":  "text/plain; charset=utf-8",
}

func mediaType(name string) string {
	ext := path.Ext(name)
	if t := types[ext]; t != "" {
		return t
	}
	if t := mime.TypeByExtension(ext); t != "" {
		return t
	}
	return "application/octet-stream"
}
