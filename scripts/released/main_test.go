package released

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// currentBinary is the path of the raftarium binary that is built from this checkout.
var currentBinary string

func TestMain(m *testing.M) {
	if testenv.LeftToCheck("upgrades") {
		return
	}
	dir, err := os.MkdirTemp("", "released")
	if err == nil {
		currentBinary = filepath.Join(dir, "raftarium")
		err = harness.Build(context.Background(), "../..", currentBinary, harness.Raftarium)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	status := m.Run()
	_ = os.RemoveAll(dir)
	os.Exit(status)
}

// run runs raftarium and returns its output. It fails the test if the exit status is not 0.
func run(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command(currentBinary, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("raftarium %q: %v\n%s", args, err, out)
	}
	return string(out)
}

// unpack extracts the release's sample files into a temporary directory, and returns its path.
func (r *release) unpack(t *testing.T) string {
	t.Helper()
	archive := r.version + ".tar.gz"
	f, err := os.Open(filepath.Join("testdata", archive))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for files := tar.NewReader(z); ; {
		h, err := files.Next()
		if errors.Is(err, io.EOF) {
			return dir
		}
		if err == nil {
			err = extract(filepath.Join(dir, h.Name), h, files)
		}
		if err != nil {
			t.Fatalf("unpacking %s: %v", archive, err)
		}
	}
}

// extract writes one file or directory from a tar archive.
func extract(path string, h *tar.Header, body io.Reader) error {
	if h.Typeflag == tar.TypeDir {
		return os.MkdirAll(path, 0o750)
	}
	b, err := io.ReadAll(body)
	if err != nil {
		return err
	}
	return os.WriteFile(path, b, 0o640)
}
