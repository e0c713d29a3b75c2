package quickjs

import (
	"encoding/binary"
	"errors"
	"math"
)

// A JSValue has its tag in the high 32 bits, and a pointer or an integer in the low 32 bits.
const (
	tagObject    = math.MaxUint32
	tagUndefined = 3
	tagException = 6
)

// evalCompileOnly is JS_EVAL_FLAG_COMPILE_ONLY.
const evalCompileOnly = 1 << 5

// scratchSize is the size of a buffer in the VM's memory for the arguments of C functions. Its
// first slotSize bytes hold one JSValue or one output parameter.
const (
	scratchSize = 8 << 10
	slotSize    = 8
)

var errOutOfBounds = errors.New("an address is outside the memory")

// realm holds the addresses of QuickJS's objects, which are the same in all copies of an image.
type realm struct {
	runtime, context, scratch uint64
	global                    uint64   // a JSValue
	files                     []string // the names of the scripts
}

// vm calls QuickJS's C API. After a trap its methods do nothing and return zero values, so that a
// sequence of calls needs only one check, which is finish.
type vm struct {
	realm
	engine   *engine
	instance Instance // nil after Close
	trap     error    // the host's error
	failure  error    // the explanation of trap; set by finish, or to ErrClosed
	args     [5]uint64
	buffer   []byte
}

func (v *vm) createRealm() {
	v.call(Refuel, MaxLoadSteps)
	v.call(initialize)
	v.scratch = v.call32(malloc, scratchSize)
	v.runtime = v.call32(newRuntime)
	v.context = v.call32(newContext, v.runtime)
	v.global = v.call(getGlobalObject, v.context)
}

func (v *vm) evaluate(script Script) error {
	v.files = append(v.files, script.Name)
	v.call(Refuel, MaxLoadSteps)
	size := uint64(len(script.Source))
	source := v.putStrings(script.Source, script.Name)
	code := v.call(eval, v.context, source, size, source+size+1, evalCompileOnly)
	v.freeStrings(source)
	if code>>32 == tagException {
		return v.finish(v.exception(Syntax))
	}
	result := v.call(evalFunction, v.context, code)
	if result>>32 == tagException {
		return v.finish(v.exception(Exception))
	}
	v.call(freeValue, v.context, result)
	return v.finish(v.runJobs())
}

func (v *vm) Call(function, argument string) (string, error) {
	if v.failure != nil {
		return "", v.failure
	}
	v.call(Refuel, MaxSteps)
	name := v.putStrings(function, argument)
	input := v.call(newString, v.context, name+uint64(len(function))+1, uint64(len(argument)))
	callee := v.call(getProperty, v.context, v.global, name)
	v.freeStrings(name)
	v.buffer = binary.LittleEndian.AppendUint64(v.buffer[:0], input)
	v.write(v.scratch, v.buffer)
	result := callee
	if callee>>32 != tagException {
		result = v.call(call, v.context, callee, tagUndefined<<32, 1, v.scratch)
	}
	v.call(freeValue, v.context, callee)
	v.call(freeValue, v.context, input)
	output, ok := v.takeString(result)
	if !ok {
		return "", v.finish(v.exception(Exception))
	}
	if err := v.finish(v.runJobs()); err != nil {
		return "", err
	}
	return output, nil
}

func (v *vm) Close() {
	if v.instance == nil {
		return
	}
	pages := v.call32(Grow, 0)
	v.engine.release(v.instance, v.trap == nil && pages <= maxIdlePages)
	v.instance, v.failure = nil, ErrClosed
}

// runJobs runs promise jobs until none is left.
func (v *vm) runJobs() error {
	for {
		switch status := int32(v.call(executePendingJob, v.runtime, v.scratch)); {
		case status == 0:
			return nil
		case status < 0:
			return v.exception(Exception)
		}
	}
}

// takeString converts a JSValue to a string, and frees the value. It reports false if the value
// is an exception or the conversion throws one.
func (v *vm) takeString(value uint64) (string, bool) {
	if value>>32 == tagException {
		return "", false
	}
	address := v.call32(toCString, v.context, v.scratch, value, 0)
	v.call(freeValue, v.context, value)
	if address == 0 {
		return "", false
	}
	size := binary.LittleEndian.Uint32(v.read(v.scratch, 4))
	text := string(v.read(address, uint64(min(size, MaxMemory))))
	v.call(freeCString, v.context, address)
	return text, true
}

// putStrings copies C strings to consecutive addresses, and returns the first. The caller must
// pass it to freeStrings before it calls putStrings again.
func (v *vm) putStrings(texts ...string) uint64 {
	v.buffer = v.buffer[:0]
	for _, text := range texts {
		v.buffer = append(append(v.buffer, text...), 0)
	}
	address := v.scratch + slotSize
	if len(v.buffer) > scratchSize-slotSize {
		address = v.call32(malloc, uint64(min(len(v.buffer), MaxMemory)))
	}
	v.write(address, v.buffer)
	return address
}

func (v *vm) freeStrings(address uint64) {
	if address != v.scratch+slotSize {
		v.call(free, address)
	}
}

func (v *vm) call(f Function, args ...uint64) (result uint64) {
	if v.trap == nil {
		result, v.trap = v.instance.Call(f, append(v.args[:0], args...))
	}
	if v.trap != nil {
		return 0
	}
	return result
}

// call32 calls a function whose result is an unsigned i32.
func (v *vm) call32(f Function, args ...uint64) uint64 { return uint64(uint32(v.call(f, args...))) }

// read returns a copy of a range of the memory, which is valid until v.buffer is used again.
func (v *vm) read(address, size uint64) []byte {
	v.buffer = append(v.buffer[:0], make([]byte, size)...)
	if v.trap == nil && !v.instance.Read(uint32(address), v.buffer) {
		v.trap = errOutOfBounds
	}
	return v.buffer
}

func (v *vm) write(address uint64, data []byte) {
	if v.trap == nil && !v.instance.Write(uint32(address), data) {
		v.trap = errOutOfBounds
	}
}
