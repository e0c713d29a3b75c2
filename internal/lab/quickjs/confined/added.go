package confined

import (
	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/wasmcode"
)

const (
	pageShift = 16
	maxPages  = quickjs.MaxMemory / quickjs.PageSize
	// reservedPages of the memory are available only after quickjs.Rescue.
	reservedPages = 4

	// stackPages is the size of the C stack, which holds the variables of JavaScript functions.
	stackPages = 6
	// reservedStack bytes at the end of the C stack are available only after quickjs.Rescue.
	reservedStack = 16 << 10
	// redZone is more than a C function without calls may use below the stack pointer.
	redZone = 1 << 10
	// stackPointer is the index of the global in which LLVM keeps the pointer of the C stack.
	stackPointer = 0

	addedFunctions = int(quickjs.Rescue) + 1
)

// global is a global variable of type i32 that is added to the module.
type global int

const (
	stepsLeft    global = iota
	depthLeft           // what the function that is being called may use of maxDepth
	stackFloor          // the lowest valid value of the stack pointer
	pages               // the size of the memory, as the C code sees it
	pageLimit           // the maximum of pages
	reachedLimit        // the quickjs.ErrorKind that caused a trap

	addedGlobals = iota
)

func (w *rewriter) initialGlobals() [addedGlobals]int32 {
	return [...]int32{
		stackFloor:   w.stackPage*quickjs.PageSize + reservedStack,
		pages:        w.stackPage + stackPages,
		pageLimit:    maxPages - reservedPages,
		reachedLimit: 0,
	}
}

// added returns the index of an added function, or of the entry point of a C function.
func (w *rewriter) added(f quickjs.Function) uint64 { return uint64(len(w.types) + int(f)) }

// addedBodies returns the code of the added functions, which package quickjs documents.
func (w *rewriter) addedBodies() [addedFunctions][]byte {
	const argument = 0
	stackEnd := w.stackPage * quickjs.PageSize

	refuel := w.function().get(stepsLeft) // the result
	refuel.local(argument).set(stepsLeft)

	resize := w.function().get(pages) // the result
	resize.local(argument).get(pageLimit).op(wasmcode.OpI32GtU).trapIf(quickjs.Memory)
	resize.local(argument).op(wasmcode.OpMemorySize, 0, wasmcode.OpI32GtU)
	resize.op(wasmcode.OpIf, wasmcode.TypeNone)
	resize.local(argument).op(wasmcode.OpMemorySize, 0, wasmcode.OpI32Sub, wasmcode.OpMemoryGrow, 0)
	// If the host is out of memory, the trap is not the script's fault, and names no limit.
	resize.constant(0).op(wasmcode.OpI32LtS).trapIf(0).op(wasmcode.OpEnd)
	resize.local(argument).set(pages)

	grow := w.function().get(pages) // the result
	grow.get(pages).local(argument).op(wasmcode.OpI32Add)
	grow.indexed(wasmcode.OpCall, w.added(quickjs.Resize)).constant(pageShift).op(wasmcode.OpI32Shl)
	grow.constant(0).local(argument).constant(pageShift).op(wasmcode.OpI32Shl)
	grow.op(wasmcode.OpPrefixed, wasmcode.OpMemoryFill, 0)

	rescue := w.function().get(reachedLimit) // the result
	rescue.constant(maxPages).set(pageLimit).constant(stackEnd + redZone).set(stackFloor)
	rescue.constant(stackEnd+reservedStack-redZone).indexed(wasmcode.OpGlobalSet, stackPointer)

	return [...][]byte{quickjs.Refuel: refuel.end(), quickjs.Resize: resize.end(),
		quickjs.Grow: grow.end(), quickjs.Rescue: rescue.end()}
}

// entryBody returns the code through which the host calls a C function. It resets the call depth.
func (w *rewriter) entryBody(function uint64) []byte {
	a := w.function().constant(maxDepth).set(depthLeft)
	for param := range w.params[w.types[function]] {
		a.local(param)
	}
	return a.indexed(wasmcode.OpCall, function).end()
}

// stub returns the code that replaces a WASI function. The clock reads 0, the environment is
// empty, and there are no files.
func (w *rewriter) stub(name string) []byte {
	const success, badFileDescriptor = 0, 8
	a := w.function()
	switch name {
	case "clock_time_get":
		a.local(2).op(wasmcode.OpI64Const, 0, wasmcode.OpI64Store, 0, 0).constant(success)
	case "environ_sizes_get":
		a.local(0).constant(0).op(wasmcode.OpI32Store, 0, 0)
		a.local(1).constant(0).op(wasmcode.OpI32Store, 0, 0).constant(success)
	case "proc_exit":
		a.op(wasmcode.OpUnreachable)
	default:
		a.constant(badFileDescriptor)
	}
	return a.end()
}
