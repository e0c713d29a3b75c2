//go:build wasip1 && go1.21

package raftariumhooks

import "unsafe"

// The functions in this file are the targets of the line markers (see package markers). The host
// does all the recording, and reads the program's variables from its memory. So a process that
// records allocates the same memory and grows the same stacks as one that does not, and its garbage
// collector, scheduler and random numbers behave identically.

// Events that do not belong to a statement. They must match the constants in wasi/recorder.go.
const (
	eventBeforeRoot = -1
	eventAfterRoot  = -2
	eventApplied    = -3
	eventBeginProbe = -4
	eventEndProbe   = -5
)

// shared is read and written by the host. Its layout must match wasi/recorder.go.
var shared struct {
	recording uint32
	executed  uint32   // the number of statements that have started
	roots     [256]any // pointers to the watched variables
}

// applyChannel is the channel on which a solution of the MIT lab applies its entries.
var applyChannel unsafe.Pointer

//go:wasmimport raftarium share
func share(address unsafe.Pointer)

//go:wasmimport raftarium mark
//go:nosplit
func mark(event int32)

func init() { share(unsafe.Pointer(&shared)) }

// Begin is called before each statement.
//
//go:noinline
//go:nosplit
func Begin(event int32) {
	shared.executed++
	if shared.recording != 0 {
		mark(event)
	}
}

// Note is called when an assignment has finished or a condition has been evaluated.
//
//go:noinline
//go:nosplit
func Note(event int32) {
	if shared.recording != 0 {
		mark(event)
	}
}

// Offer is called before a statement that sends on a channel.
func Offer(event int32, channel any) {
	if pointerIn(channel) == applyChannel {
		Note(event)
	}
}

// Watch makes the host watch the variables that are reachable from a pointer.
func Watch(root int, pointer any) { shared.roots[root] = pointer }

// WatchFirst is called on entry to a method. It watches the first receiver that is not nil.
func WatchFirst(root int, receiver any) {
	if shared.roots[root] == nil && pointerIn(receiver) != nil {
		Note(eventBeforeRoot)
		shared.roots[root] = receiver
		Note(eventAfterRoot)
	}
}

// SetApplyChannel identifies the channel whose sends the host matches with the calls of Applied.
func SetApplyChannel(channel unsafe.Pointer) { applyChannel = channel }

// Applied must be called after each receive from the apply channel. The calling goroutine's next
// messages are attributed to the statement that sent the received value.
func Applied() { Note(eventApplied) }

// BeginProbe is called before the harness calls the user's code only to observe it, as when it
// polls GetState. The lines that the goroutine runs until EndProbe have step.Line.Probe set.
func BeginProbe() { Note(eventBeginProbe) }

// EndProbe is called after such a call has returned.
func EndProbe() { Note(eventEndProbe) }

// pointerIn returns the pointer or channel that an interface value holds.
func pointerIn(value any) unsafe.Pointer { return (*[2]unsafe.Pointer)(unsafe.Pointer(&value))[1] }
