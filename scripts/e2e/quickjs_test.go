package e2e

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftarium/raftarium/internal/lab/quickjs/confined"
	"github.com/raftarium/raftarium/internal/lab/quickjs/limittest"
	"github.com/raftarium/raftarium/internal/lab/runner/wazerohost"
)

// limitsPage starts limitsWorker, and posts its results or its error to the test. It posts only the
// first message, because the worker also reports a normal exit, and requests can overtake each other.
const limitsPage = `<!doctype html><link rel="icon" href="data:,"><script>
	const worker = new Worker("worker.js");
	new Promise(first => worker.onmessage = worker.onerror = first)
		.then(e => fetch("results", {method: "POST", body: e.data ?? e.message}));
</script>`

const limitsWorker = `importScripts("wasm_exec.js");
(async () => {
	const { loadQuickJS } = await import("./quickjs-host.js");
	globalThis.raftariumQuickJS = await loadQuickJS("quickjs.wasm");
	const go = new Go();
	await go.run((await WebAssembly.instantiateStreaming(fetch("cases.wasm"), go.importObject)).instance);
	throw new Error("the program exited without results");
})().catch(error => postMessage(String(error)));`

// TestQuickJSStopsAtTheSameLinesInEveryBrowser also shows that QuickJS reaches its limit on the
// stack before the browser does, whose error would have no kind.
func TestQuickJSStopsAtTheSameLinesInEveryBrowser(t *testing.T) {
	beside(t)
	engine, err := wazerohost.New(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer engine.Close()
	var want []limittest.Result
	for _, c := range limittest.Cases {
		want = append(want, c.Run(engine))
	}
	files := http.FileServer(http.Dir(writeLimitsSite(t)))
	for name, visit := range map[string]func(t *testing.T, url string){
		"Chromium": func(t *testing.T, url string) { open(t, url, 400, 300) },
		"Firefox":  func(t *testing.T, url string) { startFirefox(t).navigate(url) },
		"WebKit":   func(t *testing.T, url string) { startWebKit(t).navigate(url) },
	} {
		t.Run(name, func(t *testing.T) {
			posted := make(chan []byte, 1)
			mux := http.NewServeMux()
			mux.Handle("/", files)
			mux.HandleFunc("POST /results", func(_ http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body) // a partial body fails to decode
				select {
				case posted <- body:
				default:
				}
			})
			server := httptest.NewServer(mux)
			t.Cleanup(server.Close)
			visit(t, server.URL)
			poll(t, "the worker posts its results", func() bool { return len(posted) > 0 })
			body := <-posted
			var have []limittest.Result
			if err := json.Unmarshal(body, &have); err != nil {
				t.Fatalf("the worker failed: %.500s", body)
			}
			if diff := cmp.Diff(want, have); diff != "" {
				t.Errorf("the results differ (-wazero +%s):\n%s", name, diff)
			}
		})
	}
}

// writeLimitsSite writes limitsPage and all that it loads into a new directory.
func writeLimitsSite(t *testing.T) string {
	dir := t.TempDir()
	build := exec.Command("go", "build", "-trimpath", "-o", filepath.Join(dir, "cases.wasm"),
		"./testdata/quickjs")
	build.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	must := func(content []byte, err error) []byte {
		if err != nil {
			t.Fatal(err)
		}
		return content
	}
	for name, content := range map[string][]byte{
		"index.html": []byte(limitsPage), "worker.js": []byte(limitsWorker),
		"quickjs.wasm":    must(confined.Module()),
		"wasm_exec.js":    must(os.ReadFile("../../static/dist/wasm_exec.js")),
		"quickjs-host.js": must(os.ReadFile("../../static/features/build/quickjs-host.js")),
	} {
		must(nil, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	return dir
}
