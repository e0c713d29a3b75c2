package released

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// versions lists the releases. Each has its samples in testdata/VERSION.tar.gz.
var versions = []string{"0.1", "0.2", "0.3", "0.4", "0.5", "0.6", "0.7", "0.8", "0.9", "0.10", "0.11",
	"0.12"}

// The tests of package static open these samples, so they must stay as they were released.
func TestSamplesOfSavedWorkAreUnchanged(t *testing.T) {
	for _, name := range []string{"export-1.json", "link-1.txt", "storage-1.json"} {
		path := "static/testdata/work/" + name
		if releasedFile(t, path) != readFile(t, checkout+"/"+path) {
			t.Errorf("%s differs from the released sample", path)
		}
	}
}

// A browser test opens each link in this file.
func TestReleasedScriptLinksAreStillListed(t *testing.T) {
	const path = "internal/learn/script/testdata/links.txt"
	listed := "\n" + readFile(t, checkout+"/"+path)
	for line := range strings.Lines(releasedFile(t, path)) {
		if !strings.Contains(listed, "\n"+line) {
			t.Errorf("%s lacks the released link %q", path, strings.TrimSpace(line))
		}
	}
}

// unpack extracts a release's sample files into a temporary directory, and returns its path.
func unpack(t *testing.T, version string) string {
	t.Helper()
	archive := version + ".tar.gz"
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
