package static

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftarium/raftarium/internal/testenv"
)

func tree() fstest.MapFS {
	wasm := []byte("\x00asm\x01\x00\x00\x00")
	style := []byte("body{}")
	return fstest.MapFS{
		"index.html":                             {Data: []byte("<!doctype html>")},
		"styles/page.css":                        {Data: style},
		"styles/other.css":                       {Data: []byte("p{}")},
		"dist/.keep":                             {},
		"dist/manifest.json":                     {Data: []byte("{}")},
		"dist/stage-" + Hash(wasm) + ".wasm":     {Data: wasm},
		"dist/stage-" + Hash(wasm) + ".wasm.br":  {Data: []byte("brotli wasm")},
		"dist/stage-" + Hash(wasm) + ".wasm.gz":  {Data: []byte("gzip wasm")},
		"dist/engine-0123456789abcdef.wasm":      {Data: wasm},
		Packed + "/" + Hash(style) + ".br":       {Data: []byte("brotli style")},
		Packed + "/" + Hash([]byte("x")) + ".br": {Data: []byte("of an older file")},
	}
}

func get(h http.Handler, path, accept string, more ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodGet, path, nil)
	r.Header.Set("Accept-Encoding", accept)
	for i := 0; i+1 < len(more); i += 2 {
		r.Header.Set(more[i], more[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

func TestFilesHaveTheirTypesEncodingsAndLives(t *testing.T) {
	h := newHandler(tree())
	stage := "/dist/stage-" + Hash([]byte("\x00asm\x01\x00\x00\x00")) + ".wasm"
	for _, c := range []struct {
		path, accept         string
		code                 int
		kind, encoding, body string
		immutable            bool
	}{
		{"/", "", 200, "text/html; charset=utf-8", "", "<!doctype html>", false},
		{"/index.html", "br", 200, "text/html; charset=utf-8", "", "<!doctype html>", false},
		{"/styles/page.css", "gzip, br", 200, "text/css; charset=utf-8", "br", "brotli style",
			false},
		{"/styles/page.css", "gzip", 200, "text/css; charset=utf-8", "", "body{}", false},
		{"/styles/other.css", "br", 200, "text/css; charset=utf-8", "", "p{}", false},
		{stage, "gzip, deflate, br", 200, "application/wasm", "br", "brotli wasm", true},
		{stage, "gzip, br;q=0", 200, "application/wasm", "gzip", "gzip wasm", true},
		{stage, "*", 200, "application/wasm", "br", "brotli wasm", true},
		{stage, "br;q=0, *", 200, "application/wasm", "gzip", "gzip wasm", true},
		{stage, "", 200, "application/wasm", "", "\x00asm\x01\x00\x00\x00", true},
		// The name promises another content.
		{"/dist/engine-0123456789abcdef.wasm", "br", 200, "application/wasm", "",
			"\x00asm\x01\x00\x00\x00", false},
		{"/styles", "", 404, "text/plain; charset=utf-8", "", "404 page not found\n", false},
		{"/dist/.keep", "", 404, "text/plain; charset=utf-8", "", "404 page not found\n", false},
		{"/../go.mod", "", 404, "text/plain; charset=utf-8", "", "404 page not found\n", false},
		{"/" + Packed + "/" + Hash([]byte("body{}")) + ".br", "", 404,
			"text/plain; charset=utf-8", "", "404 page not found\n", false},
	} {
		w := get(h, c.path, c.accept)
		head := w.Header()
		if w.Code != c.code || w.Body.String() != c.body || head.Get("Content-Type") != c.kind ||
			head.Get("Content-Encoding") != c.encoding {
			t.Errorf("%s, accepting %q: %d %s %q %q", c.path, c.accept, w.Code,
				head.Get("Content-Type"), head.Get("Content-Encoding"), w.Body)
		}
		if got := strings.Contains(head.Get("Cache-Control"), "immutable"); got != c.immutable {
			t.Errorf("%s: Cache-Control %q", c.path, head.Get("Cache-Control"))
		}
		if head.Get("Content-Security-Policy") != policy {
			t.Errorf("%s: no content security policy", c.path)
		}
	}
}

// After a release build, every client must get the response that it would get if the uncompressed
// program were there.
func TestAProgramIsServedFromItsCompressedCopies(t *testing.T) {
	wasm := bytes.Repeat([]byte("\x00asm, a program. "), 20)
	name := "dist/kit-" + Hash(wasm) + ".wasm"
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	_, _ = packer.Write(wasm)
	_ = packer.Close()
	released := fstest.MapFS{name + ".gz": {Data: packed.Bytes()}, name + ".br": {Data: []byte("brotli")}}
	complete := maps.Clone(released)
	complete[name] = &fstest.MapFile{Data: wasm}

	tag := strconv.Quote(Hash(wasm))
	for _, c := range []struct {
		method string
		header http.Header
		code   int
		body   string
	}{
		{"GET", http.Header{}, 200, string(wasm)},
		{"GET", http.Header{"Accept-Encoding": {"identity"}}, 200, string(wasm)},
		{"GET", http.Header{"Accept-Encoding": {"gzip, deflate"}}, 200, packed.String()},
		{"GET", http.Header{"Accept-Encoding": {"gzip, deflate, br, zstd"}}, 200, "brotli"},
		{"GET", http.Header{"Range": {"bytes=1-3"}}, 206, "asm"},
		{"GET", http.Header{"Range": {"bytes=1-3"}, "If-Range": {tag}}, 206, "asm"},
		{"GET", http.Header{"Range": {"bytes=1-3"}, "Accept-Encoding": {"br"}}, 206, "rot"},
		{"GET", http.Header{"If-None-Match": {tag}}, 304, ""},
		{"GET", http.Header{"If-None-Match": {tag}, "Accept-Encoding": {"br"}}, 200, "brotli"},
		{"HEAD", http.Header{}, 200, ""},
		{"HEAD", http.Header{"Accept-Encoding": {"gzip"}}, 200, ""},
	} {
		serve := func(files fs.FS) *httptest.ResponseRecorder {
			r := httptest.NewRequest(c.method, "/"+name, nil)
			r.Header = c.header
			w := httptest.NewRecorder()
			newHandler(files).ServeHTTP(w, r)
			return w
		}
		got, want := serve(released), serve(complete)
		if got.Code != c.code || got.Body.String() != c.body {
			t.Errorf("%s with %v: %d %q, want %d %q", c.method, c.header, got.Code, got.Body, c.code, c.body)
		}
		if !reflect.DeepEqual(got.Header(), want.Header()) {
			t.Errorf("%s with %v: the header is %v, want %v", c.method, c.header, got.Header(), want.Header())
		}
	}
}

// Decompressing would delay the first load. The damaged copy shows whether the handler tries.
func TestAProgramIsDecompressedOnlyForAClientThatNeedsIt(t *testing.T) {
	const name = "dist/kit-0123456789abcdef.wasm"
	h := newHandler(fstest.MapFS{name + ".gz": {Data: []byte("damaged")}})
	if w := get(h, "/"+name, "gzip"); w.Code != http.StatusOK {
		t.Errorf("with gzip, the status is %d, want 200", w.Code)
	}
	w := get(h, "/"+name, "")
	if w.Code != http.StatusInternalServerError || w.Header().Get("Cache-Control") != "" {
		t.Errorf("without gzip, the response is %d %v, want an uncached 500", w.Code, w.Header())
	}
	if w := get(h, "/dist/lab-0123456789abcdef.wasm", "gzip"); w.Code != http.StatusNotFound {
		t.Errorf("for a missing program, the status is %d, want 404", w.Code)
	}
}

func TestAnUnchangedFileIsNotSentAgain(t *testing.T) {
	h := newHandler(tree())
	tag := get(h, "/styles/page.css", "br").Header().Get("ETag")
	w := get(h, "/styles/page.css", "br", "If-None-Match", tag)
	if w.Code != http.StatusNotModified {
		t.Errorf("the same ETag %s: %d", tag, w.Code)
	}
	if w := get(h, "/styles/page.css", "", "If-None-Match", tag); w.Code != http.StatusOK {
		t.Errorf("the ETag of another encoding: %d", w.Code)
	}
}

// TestTheHandlerSaysWhatIsPublic is for package server, which asks a mounted handler for that.
func TestTheHandlerSaysWhatIsPublic(t *testing.T) {
	h, ok := Handler().(interface{ Serves(*http.Request) bool })
	if !ok {
		t.Fatal("it does not say so")
	}
	for path, want := range map[string]bool{"/": true, "/start/begin.js": true,
		"/service-worker.js": true, "/v1/status": false, "/handler.go": false, "/dist/.keep": false} {
		if got := h.Serves(httptest.NewRequest(http.MethodGet, path, nil)); got != want {
			t.Errorf("%s: %v", path, got)
		}
	}
}

func TestOnlyReadingIsServed(t *testing.T) {
	w := httptest.NewRecorder()
	newHandler(tree()).ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/", nil))
	if w.Code != http.StatusMethodNotAllowed || w.Header().Get("Allow") != "GET, HEAD" {
		t.Errorf("POST: %d", w.Code)
	}
}

func TestBeforeTheBuildThePageSaysHowToBuildIt(t *testing.T) {
	files := tree()
	delete(files, "dist/manifest.json")
	w := get(newHandler(files), "/", "")
	if w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), "build-wasm") {
		t.Errorf("%d %q", w.Code, w.Body)
	}
	if w := get(newHandler(files), "/styles/page.css", ""); w.Code != http.StatusOK {
		t.Errorf("a style sheet: %d", w.Code)
	}
}

// The content security policy forbids what these look for; a browser would drop it silently.
func TestThePageHasNothingInlineAndNoOtherHost(t *testing.T) {
	testenv.Slow(t)
	forbidden := regexp.MustCompile(`(?i)<script>|<style|\sstyle=|\son[a-z]+=["']|javascript:|` +
		`(?:src|href)=["']https?://`)
	linked := regexp.MustCompile(`rel="stylesheet" href="https?:`)
	err := fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.HasPrefix(name, "dist") {
			return err
		}
		body, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		if hit := forbidden.Find(body); hit != nil && name != "panels/help/help-sheet.js" {
			t.Errorf("%s: %q", name, hit)
		}
		if linked.Match(body) {
			t.Errorf("%s: a style sheet of another host", name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// What is fetched before the programs has to fit the poster's budget (DESIGN.md, 11).
func TestThePageWithoutItsProgramsIsSmall(t *testing.T) {
	poster := []string{"index.html"}
	for _, pattern := range []string{"styles/*.css", "panels/*/*.css"} {
		names, err := fs.Glob(files, pattern)
		if err != nil {
			t.Fatal(err)
		}
		poster = append(poster, names...)
	}
	total := 0
	for _, name := range poster {
		body, err := fs.ReadFile(files, name)
		if err != nil {
			t.Fatal(err)
		}
		total += len(body)
	}
	if total >= 100_000 {
		t.Errorf("the poster is %d bytes", total)
	}
}

// Every file that is named is there, and every module that is there is named. The style sheets are
// joined by scripts/build-wasm, which leaves none out.
func TestEveryNamedFileIsThere(t *testing.T) {
	named := map[string]bool{"engine-worker.js": true,
		"features/ask/offline-worker.js": true,
		"features/ask/front.js":          true, "features/ask/answer.js": true} // by the generated pages
	page, err := fs.ReadFile(files, "index.html")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(`(?:src|href)="([^"#:?]*[^"#:?/])"`).FindAllSubmatch(page, -1) {
		named[string(m[1])] = true
	}
	asked := regexp.MustCompile(`(?:fetched|summon)\("([a-z/-]+)"`)
	dynamic := regexp.MustCompile(`import\("(\.[^"]+\.js)"\)`)
	modules := modules(t)
	for name, body := range modules {
		for _, m := range append(imports.FindAllStringSubmatch(body, -1),
			dynamic.FindAllStringSubmatch(body, -1)...) {
			named[path.Join(path.Dir(name), m[1])] = true
		}
		for _, m := range asked.FindAllStringSubmatch(body, -1) {
			named["features/"+m[1]+".js"] = true
		}
	}
	for name := range named {
		if strings.HasPrefix(name, "dist/") && !Built() {
			continue
		}
		if _, err := fs.Stat(files, name); err != nil {
			t.Errorf("%s is named and missing", name)
		}
	}
	for name := range modules {
		if !named[name] && path.Dir(name) != "." {
			t.Errorf("nothing imports static/%s; import a permanent panel in static/app.js", name)
		}
	}
}

var imports = regexp.MustCompile(`(?:from |import |new URL\()"(\.[^"]+\.js)"`)

// modules returns the page's hand-written modules by name.
func modules(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	err := fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".js" || strings.HasPrefix(name, "dist/") {
			return err
		}
		body, err := fs.ReadFile(files, name)
		found[name] = string(body)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestAskIsServedAsFolders(t *testing.T) {
	files := tree()
	for _, name := range []string{"index.html", "pre-vote/index.html", "index.json"} {
		files["dist/ask/"+name] = &fstest.MapFile{Data: []byte(name)}
	}
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	_, _ = packer.Write([]byte("Begriffe"))
	_ = packer.Close()
	files["dist/ask/de/terms/index.html.gz"] = &fstest.MapFile{Data: packed.Bytes()}
	h := newHandler(files)
	if w := get(h, "/ask/de/terms/", "br, gzip"); w.Body.String() != packed.String() {
		t.Errorf("a client that accepts gzip receives %q, want the stored copy", w.Body)
	}
	for path, want := range map[string]string{
		"/ask/de/terms/":         "200 Begriffe",
		"/ask/de/split-brain/":   "302 ./../?q=split+brain",
		"/ask/":                  "200 index.html",
		"/ask/pre-vote/":         "200 pre-vote/index.html",
		"/ask/index.json":        "200 index.json",
		"/ask?q=x":               "301 ask/?q=x",
		"/ask/pre-vote?lang=de":  "301 pre-vote/?lang=de",
		"/ask/split-brain/":      "302 ./../?q=split+brain",
		"/ask/assets/missing.js": "404 404 page not found\n",
	} {
		w := get(h, path, "")
		if got := fmt.Sprint(w.Code, " ", w.Header().Get("Location"), w.Body); got != want {
			t.Errorf("%s: the response is %q, want %q", path, got, want)
		}
	}
}
