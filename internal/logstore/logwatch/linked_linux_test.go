package logwatch

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// countedFile counts the calls of fstat.
type countedFile struct {
	*os.File
	stats int
}

func (f *countedFile) Stat() (fs.FileInfo, error) {
	f.stats++
	return f.File.Stat()
}

func TestCheckingAnIntactLogReadsNoTimestamps(t *testing.T) {
	path := filepath.Join(t.TempDir(), "segment")
	file, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	var watch Watch
	watch.active.Store(true)
	segment := &countedFile{File: file}
	watch.SetTail(path, segment)

	segment.stats = 0
	if deleted := watch.Deleted(); deleted || segment.stats != 0 {
		t.Errorf("an intact log: deleted is %v after %d calls of fstat, want false after 0",
			deleted, segment.stats)
	}

	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if !watch.Deleted() {
		t.Error("the deletion was not detected")
	}
}
