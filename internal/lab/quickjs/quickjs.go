// Package quickjs runs untrusted JavaScript in QuickJS, which is compiled to WebAssembly.
//
// The package uses QuickJS's C API through a Host. Package wazerohost is the host of the command
// and the tests, and package browserhost that of the page. Both run the module that package
// confined builds. It has no imports, so a script can reach nothing outside its own memory: the
// clock always reads 0, and Math.random starts from a constant.
//
// The limits on steps, memory and stack are counters inside the module. A script therefore
// reaches a limit at the same instruction in every host and on every machine. It cannot catch the
// error, and its VM accepts no further calls.
package quickjs

// The limits of a VM.
const (
	// MaxSteps is the number of steps that one Call may take. A step is one loop iteration or call
	// in QuickJS's C code, so work inside built-in functions counts too. A bytecode instruction
	// takes one or a few steps.
	MaxSteps = 30_000_000
	// MaxLoadSteps is the number of steps that parsing and running one Script may take.
	MaxLoadSteps = 60_000_000
	// MaxMemory is the size in bytes to which the WebAssembly memory of a VM may grow.
	MaxMemory = 32 << 20
)

// Script is JavaScript source text that is evaluated as global code. Name appears in errors.
type Script struct{ Name, Source string }

// Engine loads scripts. It is safe for concurrent use.
type Engine interface {
	// Load evaluates the scripts once, in order. If a script fails, the error is an *Error.
	Load(scripts ...Script) (Image, error)
	// Close releases the engine. No call of its VMs may be in progress.
	Close() error
}

// Image is the memory of QuickJS after scripts were loaded. It is safe for concurrent use.
type Image interface {
	// Start returns a VM that starts from a copy of the image.
	Start() (VM, error)
	// StartMemoized is like Start, but as long as the VM repeats the calls of an earlier memoized
	// VM, it returns their results without running them. An engine retains the calls of two images.
	StartMemoized() (VM, error)
	// Close releases the image. VMs that were started from it keep working.
	Close()
}

// VM is one JavaScript realm with its own memory. It is not safe for concurrent use.
type VM interface {
	// Call calls a function of the global object with one string, converts its result to a string,
	// and then runs the pending promise jobs. If the script fails, the error is an *Error. The VM
	// stays usable after an Exception. After a limit, every later Call returns the same error.
	Call(function, argument string) (string, error)
	// Close releases the VM.
	Close()
}
