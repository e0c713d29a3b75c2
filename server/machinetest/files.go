package machinetest

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
)

// maxFileBytes limits the size of each file in a crash image, which is held in memory.
const maxFileBytes = 32 << 20

// file is a copy of a file or a directory.
type file struct {
	path          string // relative to the machine's directory
	isDir         bool
	modifiedNanos int64
	size          int64
	data          []byte // followed by zeros up to size
}

// readFiles returns everything in dir, with each directory before its contents.
func readFiles(dir string) (files []file, err error) {
	dir = filepath.Clean(dir)
	err = filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		f := file{path: strings.TrimPrefix(path, dir), isDir: info.IsDir(),
			modifiedNanos: info.ModTime().UnixNano(), size: info.Size()}
		if info.Mode().IsRegular() {
			f.data, err = readData(path, f.size)
		} else if !f.isDir {
			err = errors.ErrUnsupported
		}
		files = append(files, f)
		return err
	})
	return files, err
}

// readData reads a file. On Linux it omits a hole at the end, because databases such as bbolt
// extend their files by many megabytes, which would take too long to read during one call.
func readData(path string, size int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if runtime.GOOS == "linux" {
		const seekData, seekHole = 3, 4
		// After an error, hole is 0, and the second call checks whether the file has any data.
		hole, _ := f.Seek(0, seekHole)
		if _, err := f.Seek(hole, seekData); errors.Is(err, syscall.ENXIO) {
			size = hole
		}
	}
	if size > maxFileBytes {
		return nil, errors.ErrUnsupported
	}
	data := make([]byte, size)
	_, err = f.ReadAt(data, 0)
	return data, err
}

func (f file) writeTo(dir string) error {
	path := filepath.Join(dir, f.path)
	if f.isDir {
		return os.MkdirAll(path, 0o700)
	}
	if err := os.WriteFile(path, f.data, 0o600); err != nil {
		return err
	}
	return os.Truncate(path, f.size)
}
