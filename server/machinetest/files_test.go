package machinetest

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestCopiesOfSparseFilesAreExact(t *testing.T) {
	for _, offsets := range [][]int64{nil, {0}, {1 << 19}, {0, 1 << 19}} {
		from, to := t.TempDir(), t.TempDir()
		check := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		check(os.Mkdir(filepath.Join(from, "sub"), 0o700))
		f, err := os.Create(filepath.Join(from, "sub", "db"))
		check(err)
		want := make([]byte, 1<<20)
		for _, offset := range offsets {
			want[offset] = 1
			_, err := f.WriteAt([]byte{1}, offset)
			check(err)
		}
		check(errors.Join(f.Truncate(1<<20), f.Close()))
		files, err := readFiles(from)
		check(err)
		for _, file := range files {
			check(file.writeTo(to))
		}
		got, err := os.ReadFile(filepath.Join(to, "sub", "db"))
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("with data at %v, the copy differs: %d bytes, %v", offsets, len(got), err)
		}
	}
}
