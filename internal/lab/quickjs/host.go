package quickjs

import "errors"

// Host creates instances of the module that package confined builds. It must be safe for
// concurrent use.
type Host interface {
	Instantiate() (Instance, error)
	Close() error
}

// Instance is one instance of the module.
type Instance interface {
	// Call calls an exported function. It returns an error if the function traps. Only the low 32
	// bits of an i32 result are defined.
	Call(f Function, args []uint64) (uint64, error)
	// Read fills data from the instance's memory. It reports whether the range exists.
	Read(address uint32, data []byte) bool
	// Write copies data to the instance's memory. It reports whether the range exists.
	Write(address uint32, data []byte) bool
	Close()
}

// ErrClosed is returned by an Engine, Image or VM that has been closed.
var ErrClosed = errors.New("the JavaScript runtime is closed")

// Function is an index into Exports.
type Function int

// The functions that package confined adds to QuickJS. Each takes and returns one i32.
const (
	// Refuel sets the number of steps that remain, and returns the previous number.
	Refuel Function = iota
	// Resize sets the size of the memory, in pages. It does not clear the memory.
	Resize
	// Grow adds zeroed pages to the memory, and returns the previous number of pages.
	Grow
	// Rescue returns the ErrorKind of the limit that caused a trap, or 0 if no limit did. It also
	// releases a reserve of memory and stack, so that a backtrace can be built.
	Rescue

	initialize
	malloc
	free
	newRuntime
	newContext
	setGCThreshold
	getGlobalObject
	eval
	evalFunction
	call
	executePendingJob
	getException
	newError
	getProperty
	newString
	toCString
	freeCString
	freeValue
)

// Export describes a function that the module exports.
type Export struct {
	Name string
	// Params has one letter for each parameter: i for i32, and v for a JSValue, which is an i64.
	Params string
}

// Exports lists all functions that the module exports.
var Exports = [...]Export{
	Refuel:            {"refuel", "i"},
	Resize:            {"resize", "i"},
	Grow:              {"grow", "i"},
	Rescue:            {"rescue", "i"},
	initialize:        {"_initialize", ""},
	malloc:            {"malloc", "i"},
	free:              {"free", "i"},
	newRuntime:        {"JS_NewRuntime", ""},
	newContext:        {"JS_NewContext", "i"},
	setGCThreshold:    {"JS_SetGCThreshold", "ii"},
	getGlobalObject:   {"JS_GetGlobalObject", "i"},
	eval:              {"JS_Eval", "iiiii"},
	evalFunction:      {"JS_EvalFunction", "iv"},
	call:              {"JS_Call", "ivvii"},
	executePendingJob: {"JS_ExecutePendingJob", "ii"},
	getException:      {"JS_GetException", "i"},
	newError:          {"JS_NewError", "i"},
	getProperty:       {"JS_GetPropertyStr", "ivi"},
	newString:         {"JS_NewStringLen", "iii"},
	toCString:         {"JS_ToCStringLen2", "iivi"},
	freeCString:       {"JS_FreeCString", "ii"},
	freeValue:         {"JS_FreeValue", "iv"},
}

// PageSize is the size of a page of WebAssembly memory.
const PageSize = 64 << 10
