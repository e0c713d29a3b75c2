package machinetest

import (
	"math/rand/v2"
	"reflect"
	"runtime"
	"sync"
	"time"
)

// crashImage is what a machine's directory would contain if the process were killed during a call.
type crashImage struct {
	files  []file
	during *activity
}

// maxImageTime limits one call of takeImages.
const maxImageTime = 2 * time.Second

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
	var previous []file
	for len(images) < count && time.Now().Before(deadline) {
		runtime.GOMAXPROCS(max(procs, 2))
		time.Sleep(rand.N(min(period, tick) + time.Millisecond))
		runtime.GOMAXPROCS(1)
		image, ok := r.takeImage(dir)
		// A machine that buffers its writes leaves the same files for many calls.
		if ok && !reflect.DeepEqual(image.files, previous) {
			images, previous = append(images, image), image.files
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
	first, err := readFiles(dir)
	if err != nil {
		return image, false // for example, the machine has renamed a file
	}
	second, err := readFiles(dir)
	ok = err == nil && r.watchdog.current.Load() == during && reflect.DeepEqual(first, second)
	return crashImage{first, during}, ok
}
