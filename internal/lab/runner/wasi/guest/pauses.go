//go:build wasip1 && go1.21

package raftariumhooks

import (
	"runtime"
	"unsafe"
)

// resumeRequest is the byte that the host sends on requestFD when pauses have ended. It must match
// the constant in wasi/pauses.go.
const resumeRequest = 1

//go:wasmimport raftarium watchPoints
func watchPoints(flag unsafe.Pointer)

// reachPoint returns the ID of the pause that the calling goroutine must begin, or 0.
//
//go:wasmimport raftarium reachPoint
func reachPoint(point int32) int32

// nextResumed returns the ID of a pause that has ended, or 0 if there are no more.
//
//go:wasmimport raftarium nextResumed
func nextResumed() int32

var (
	// pointsWatched is set by the host while it needs to know which points are reached. It saves a
	// call of the host for each lock at all other times.
	pointsWatched uint32
	paused        = map[int32]chan struct{}{} // by the ID of the pause
	// NoPauses prevents new pauses while it is true.
	NoPauses bool
)

func init() { watchPoints(unsafe.Pointer(&pointsWatched)) }

// Point is called before each statement that takes a lock or saves state. It blocks for as long as
// the host pauses the calling goroutine.
func Point(point int32) {
	if pointsWatched != 0 {
		reach(point)
	}
}

//go:noinline
func reach(point int32) {
	if NoPauses {
		return
	}
	if id := reachPoint(point); id != 0 {
		resumed := make(chan struct{})
		paused[id] = resumed
		<-resumed
	}
}

// Paused reports whether any goroutine is paused.
func Paused() bool { return len(paused) > 0 }

// resume continues the goroutines whose pauses have ended, one after the other.
func resume() {
	for id := nextResumed(); id != 0; id = nextResumed() {
		close(paused[id])
		delete(paused, id)
		runtime.Gosched()
	}
}
