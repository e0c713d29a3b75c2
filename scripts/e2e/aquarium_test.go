package e2e

import (
	"bufio"
	"errors"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
)

// aquarium is a "raftarium run" for a test: the page, and a cluster of real processes.
type aquarium struct {
	url string // http://127.0.0.1:PORT, or https://
	dir string
	cmd *exec.Cmd

	// The fragments of the printed URLs, as "#key=...". They are empty if there is no such key.
	ownerKey, viewerKey string
}

const program = "../../bin/raftarium"

// start runs the program until the test ends. From here on the test runs beside others: it mostly
// waits.
func start(t testing.TB, args ...string) *aquarium {
	t.Helper()
	return startBinary(t, program, args...)
}

// startBinary is like start, but runs the given build of the program.
func startBinary(t testing.TB, binary string, args ...string) *aquarium {
	t.Helper()
	beside(t)
	a, err := begin(binary, filepath.Join(t.TempDir(), "data"), args...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
	return a
}

// pages is the one program that serves all tests which look at nothing but the page.
var pages = sync.OnceValues(func() (*aquarium, error) {
	dir, err := os.MkdirTemp("", "raftarium")
	if err != nil {
		return nil, err
	}
	a, err := begin(program, dir, "--nodes", "1")
	if err == nil {
		atEnd(func() { _, _ = a.end(), os.RemoveAll(dir) })
	}
	return a, err
})

// served gives a server of the page for tests that leave its processes alone.
func served(t *testing.T) *aquarium {
	t.Helper()
	beside(t)
	a, err := pages()
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// pageProxy returns a handler that forwards requests to the server of served.
func pageProxy(t *testing.T) http.Handler {
	t.Helper()
	target, err := url.Parse(served(t).url)
	if err != nil {
		t.Fatal(err)
	}
	return httputil.NewSingleHostReverseProxy(target)
}

func beside(t testing.TB) {
	t.Helper()
	if testenv.Chromium() == "" {
		testenv.Missing(t, "Chromium")
	}
	if _, err := exec.LookPath(program); err != nil {
		t.Skip("bin/raftarium is missing: make build")
	}
	if t, ok := t.(*testing.T); ok {
		t.Parallel()
	}
}

// begin runs the program and waits until it says its address.
func begin(binary, dir string, args ...string) (*aquarium, error) {
	a := &aquarium{dir: dir}
	a.cmd = exec.Command(binary, append([]string{"run", "--listen", "127.0.0.1:0", "--data", a.dir},
		args...)...)
	a.cmd.Stderr = os.Stderr
	out, err := a.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := a.cmd.Start(); err != nil {
		return nil, err
	}
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		if a.read(lines.Text()) {
			go func() {
				for lines.Scan() {
				}
			}()
			return a, nil
		}
	}
	return nil, errors.Join(fmt.Errorf("raftarium run said no address: %w", lines.Err()), a.end())
}

var printedURL = regexp.MustCompile(`(https?://[^\s/]+)[^\s#]*(#key=\w+)?`)

// read takes the URL in a line of the program's output, and reports whether that was the last one.
func (a *aquarium) read(line string) bool {
	match := printedURL.FindStringSubmatch(line)
	switch {
	case match == nil:
		return strings.Contains(line, "need the token in") // it follows the URLs
	case a.url == "":
		a.url, a.ownerKey = match[1], match[2]
		return a.ownerKey == ""
	}
	a.viewerKey = match[2]
	return true
}

// end asks the program to end, and waits for it.
func (a *aquarium) end() error {
	_ = a.cmd.Process.Signal(syscall.SIGTERM)
	done := make(chan struct{})
	go func() { _ = a.cmd.Wait(); close(done) }()
	select {
	case <-done:
		return nil
	case <-time.After(15 * time.Second):
		_ = a.cmd.Process.Kill()
		return errors.New("raftarium run did not end within 15 s of SIGTERM")
	}
}

// host gives the address without its scheme.
func (a *aquarium) host() string { return strings.TrimPrefix(a.url, "http://") }
