package confined

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/wasmcode"
)

const (
	// maxDepth bounds the use of the host's stack, which a module cannot measure. A call counts as
	// frameOverhead plus the number of the function's variables.
	maxDepth      = 30_000
	frameOverhead = 12
	// bulkShift makes copying or filling 32 bytes of memory count as one step.
	bulkShift = 5
)

// meter returns a function body with the checks of the limits.
func (w *rewriter) meter(body *wasmcode.Reader, params uint64) []byte {
	declarations := body.Locals()
	variables := params
	r := &wasmcode.Reader{Data: declarations}
	for n := r.Unsigned(); n > 0 && r.More(); n-- {
		variables += r.Unsigned()
		r.Byte() // the type
	}
	depth, size := variables, variables+1 // two added variables
	a := &assembler{rewriter: w,
		code: wasmcode.Extend(&wasmcode.Reader{Data: declarations}, 1, []byte{2, wasmcode.TypeI32})}

	instructions := body.Instructions(nil)
	if slices.ContainsFunc(instructions, isCall) {
		// A function keeps the remaining depth in a variable and passes it to each callee, so
		// nothing has to be undone when it returns.
		a.get(depthLeft).constant(int32(frameOverhead + variables)).op(wasmcode.OpI32Sub)
		a.indexed(wasmcode.OpLocalTee, depth)
		a.constant(0).op(wasmcode.OpI32LtS).trapIf(quickjs.Stack)
		a.countStep()
	}
	for _, in := range instructions {
		switch {
		case isCall(in):
			a.local(depth).set(depthLeft).op(in.Code...)
		case in.Op == wasmcode.OpLoop:
			a.op(in.Code...).countStep()
		case in.Op == wasmcode.OpPrefixed && in.Value >= wasmcode.OpMemoryCopy:
			// The number of bytes is on top of the operand stack. The next step checks the limit.
			a.indexed(wasmcode.OpLocalTee, size).get(stepsLeft).local(size).constant(bulkShift)
			a.op(wasmcode.OpI32ShrU, wasmcode.OpI32Sub).set(stepsLeft).op(in.Code...)
		case in.Op == wasmcode.OpGlobalSet && in.Value == stackPointer:
			// The comparison is signed, because a large alloca can make the pointer negative.
			a.op(in.Code...).indexed(wasmcode.OpGlobalGet, stackPointer).get(stackFloor)
			a.op(wasmcode.OpI32LtS).trapIf(quickjs.Stack)
		case in.Op == wasmcode.OpMemorySize:
			a.get(pages)
		case in.Op == wasmcode.OpMemoryGrow:
			a.indexed(wasmcode.OpCall, w.added(quickjs.Grow))
		default:
			a.op(in.Code...)
		}
	}
	return a.code
}

func isCall(in wasmcode.Instruction) bool {
	return in.Op == wasmcode.OpCall || in.Op == wasmcode.OpCallIndirect
}

func (a *assembler) countStep() {
	a.get(stepsLeft).constant(1).op(wasmcode.OpI32Sub).set(stepsLeft)
	a.get(stepsLeft).constant(0).op(wasmcode.OpI32LtS).trapIf(quickjs.Steps)
}
