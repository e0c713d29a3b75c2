package main

// This file tests 'make release' itself, and the Linux archive that it writes.

import (
	"bufio"
	"bytes"
	"debug/buildinfo"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/andybalholm/brotli"

	"github.com/raftarium/raftarium/internal/testenv"
)

// With empty caches, this test can exceed the default timeout of 'go test'. Pass -timeout 0.
func TestMakeReleaseBuildsAWorkingProgram(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the package is for Linux")
	}
	for _, name := range []string{"make", "git", "npm", "tar", "sha256sum"} {
		testenv.Program(t, name)
	}

	checkout := copyCheckout(t)
	t.Log(runIn(t, checkout, "make", "release"))
	dist := filepath.Join(checkout, out)
	runIn(t, dist, "sha256sum", "--check", "SHA256SUMS")

	folder := t.TempDir()
	archive := onlyMatch(t, dist, "raftarium-*-linux-"+runtime.GOARCH+".tar.gz")
	runIn(t, folder, "tar", "xf", archive)
	program := onlyMatch(t, folder, "raftarium-*/raftarium")
	checkGoVersion(t, program)

	url := startCluster(t, program)
	runIn(t, folder, program, "put", "--endpoints", url, "colour", "blue")
	got := runIn(t, folder, program, "get", "--endpoints", url, "colour")
	if strings.TrimSpace(got) != "blue" {
		t.Errorf("colour is %q, want blue", got)
	}
	checkWebUI(t, url)
	checkSize(t, program, url)
}

// copyCheckout commits the checkout's files, including uncommitted changes, to a new repository,
// and returns its path. A release in the checkout itself would replace dist and static/dist.
func copyCheckout(t *testing.T) string {
	t.Helper()
	const root = "../.."
	testenv.History(t, "HEAD")
	names := runIn(t, root, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")

	dir := t.TempDir()
	for name := range strings.SplitSeq(strings.TrimSuffix(names, "\x00"), "\x00") {
		body, err := os.ReadFile(filepath.Join(root, name))
		if os.IsNotExist(err) {
			continue // deleted since the last commit
		}
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, body, 0o644); err != nil {
			t.Fatal(err)
		}
	}

	runIn(t, dir, "git", "init", "--quiet")
	runIn(t, dir, "git", "add", "--all", "--force")
	runIn(t, dir, "git", "-c", "user.name=Test", "-c", "user.email=test@example.org",
		"commit", "--quiet", "--no-verify", "--no-gpg-sign", "--message", "Release")
	return dir
}

// runIn runs a program in dir, and returns its output.
func runIn(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	cmd := exec.Command(program, args...)
	cmd.Dir = dir
	return output(t, cmd)
}

// onlyMatch returns the path of the one file in dir that matches pattern.
func onlyMatch(t *testing.T, dir, pattern string) string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil || len(paths) != 1 {
		t.Fatalf("%s matches %q in %s, want one file; the error is %v", pattern, paths, dir, err)
	}
	return paths[0]
}

// checkGoVersion checks that a program was built with the Go that scripts/release.sh pins.
func checkGoVersion(t *testing.T, program string) {
	t.Helper()
	script, err := os.ReadFile("../release.sh")
	if err != nil {
		t.Fatal(err)
	}
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}

	// The part "downloads" of scripts/check.sh reads this line too.
	if !strings.Contains(string(script), "\nversion="+info.GoVersion+"\n") {
		t.Errorf("the program was built with %s, which scripts/release.sh does not pin",
			info.GoVersion)
	}
}

// startCluster runs 'raftarium run' until the test ends, and returns its URL. The program finds no
// Go on its PATH, so it cannot build a missing web UI.
func startCluster(t *testing.T, program string) (url string) {
	t.Helper()
	cmd := exec.Command(program, "run", "--listen", "127.0.0.1:0")
	cmd.Dir = t.TempDir()
	cmd.Env = []string{"HOME=" + cmd.Dir}
	cmd.Stderr = t.Output()
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // Wait reports an earlier exit
		if err := cmd.Wait(); err != nil {
			t.Errorf("raftarium run ended with %v", err)
		}
	})

	line, err := bufio.NewReader(stdout).ReadString('\n')
	url = regexp.MustCompile(`http://[\d.:]+`).FindString(line)
	if url == "" {
		t.Fatalf("raftarium run printed %q, want its URL; the error is %v", line, err)
	}
	return url
}

// checkWebUI checks that url serves the web UI, with every file that its manifest names.
func checkWebUI(t *testing.T, url string) {
	t.Helper()
	if page := download(t, url+"/"); !strings.Contains(string(page), `id="stage"`) {
		t.Errorf("the first page has no stage:\n%s", page)
	}

	for _, e := range manifestEntries(t, url) {
		if got := len(download(t, url+"/dist/"+e.File)); got != e.Bytes {
			t.Errorf("%s has %d bytes, want %d", e.File, got, e.Bytes)
		}
	}
}

// manifestEntry is a file in the manifest of the web UI.
type manifestEntry struct {
	File  string
	Bytes int
}

// manifestEntries returns the files in the manifest that url serves.
func manifestEntries(t *testing.T, url string) []manifestEntry {
	t.Helper()
	var m struct {
		Stage, Engine, Kit, Film, Etcd, QuickJS, Lab, Script, Diagrams, CodeMirror manifestEntry
	}
	if err := json.Unmarshal(download(t, url+"/dist/manifest.json"), &m); err != nil {
		t.Fatal(err)
	}
	entries := []manifestEntry{m.Stage, m.Engine, m.Kit, m.Film, m.Etcd, m.QuickJS, m.Lab, m.Script,
		m.Diagrams, m.CodeMirror}
	for _, e := range entries {
		if e.File == "" {
			t.Fatalf("the manifest lacks a file: %+v", m)
		}
	}
	return entries
}

// maxProgramBytes limits the size of the released program for Linux.
const maxProgramBytes = 90_000_000

// checkSize checks that the program, which serves url, is small enough and holds no uncompressed
// copy of a WebAssembly file.
func checkSize(t *testing.T, program, url string) {
	t.Helper()
	binary, err := os.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("the program has %d bytes", len(binary))
	if len(binary) >= maxProgramBytes {
		t.Errorf("the program has %d bytes, want less than %d", len(binary), maxProgramBytes)
	}

	for _, e := range manifestEntries(t, url) {
		if filepath.Ext(e.File) != ".wasm" {
			continue
		}
		if bytes.Contains(binary, download(t, url+"/dist/"+e.File)) {
			t.Errorf("the program holds an uncompressed copy of %s", e.File)
		}
	}
}

// download returns a file of the web UI, which must be sent with Brotli.
func download(t *testing.T, url string) []byte {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Accept-Encoding", "br")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()

	encoding := resp.Header.Get("Content-Encoding")
	if resp.StatusCode != http.StatusOK || encoding != "br" {
		t.Fatalf("GET %s: %s with the encoding %q, want 200 with br", url, resp.Status, encoding)
	}
	body, err := io.ReadAll(brotli.NewReader(resp.Body))
	if err != nil {
		t.Fatalf("GET %s: %v", url, err)
	}
	return body
}
