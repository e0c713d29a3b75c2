package machinetest

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"reflect"
	"runtime"
	"sync"
	"testing/fstest"
	"time"
)

// crashImage is what a machine's directory would contain if the process were killed during a call.
type crashImage struct {
	files  fstest.MapFS
	during *activity
}

const (
	maxImageTime      = 3 * time.Second // for one call of takeImages
	maxImageFileBytes = 32 << 20        // some databases preallocate huge files
)

// maxProcsMutex keeps parallel tests from changing GOMAXPROCS at the same time.
var maxProcsMutex sync.Mutex

// takeImages returns up to count images of a directory that another goroutine's machine is writing.
// period is the approximate time in which that goroutine repeats its calls.
//
// Without fsync, two transactions are microseconds apart, which is too short to read a directory.
// Setting GOMAXPROCS to 1 preempts the machine wherever it is, and leaves the only processor to
// this goroutine. That pause is not guaranteed, so takeImage verifies each image.
func (r *run) takeImages(dir string, count int, period time.Duration) (images []crashImage) {
	maxProcsMutex.Lock()
	defer maxProcsMutex.Unlock()
	procs := runtime.GOMAXPROCS(0)
	defer runtime.GOMAXPROCS(procs)
	deadline := time.Now().Add(maxImageTime)
	for len(images) < count && time.Now().Before(deadline) {
		runtime.GOMAXPROCS(max(procs, 2))
		time.Sleep(rand.N(min(period, tick) + time.Millisecond))
		runtime.GOMAXPROCS(1)
		if image, ok := r.takeImage(dir); ok {
			images = append(images, image)
		}
	}
	return images
}

// takeImage reads a directory twice during one call to the machine. If all names, modification
// times and contents are equal, the directory had that state at the instant between the reads.
func (r *run) takeImage(dir string) (image crashImage, ok bool) {
	during := r.watchdog.current.Load()
	if during == nil || during.method == "Read" || during.method == "Snapshot" {
		return image, false
	}
	first, err := readFiles(os.DirFS(dir))
	if err != nil {
		return image, false // for example, the machine has renamed a file
	}
	second, err := readFiles(os.DirFS(dir))
	ok = err == nil && r.watchdog.current.Load() == during && reflect.DeepEqual(first, second)
	return crashImage{first, during}, ok
}

func readFiles(dir fs.FS) (fstest.MapFS, error) {
	files := fstest.MapFS{}
	err := fs.WalkDir(dir, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		file := &fstest.MapFile{Mode: info.Mode(), ModTime: info.ModTime()}
		files[name] = file
		switch {
		case info.IsDir():
		case info.Mode().IsRegular() && info.Size() <= maxImageFileBytes:
			file.Data, err = fs.ReadFile(dir, name)
		default:
			err = errors.ErrUnsupported
		}
		return err
	})
	return files, err
}
