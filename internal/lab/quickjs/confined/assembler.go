package confined

import (
	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/wasmcode"
)

// assembler encodes a function body. Its methods append instructions and return the receiver.
type assembler struct {
	*rewriter
	code []byte
}

// function starts a body that has no local variables other than its parameters.
func (w *rewriter) function() *assembler { return &assembler{rewriter: w, code: []byte{0}} }

func (a *assembler) op(code ...byte) *assembler {
	a.code = append(a.code, code...)
	return a
}

func (a *assembler) indexed(op byte, index uint64) *assembler {
	a.code = wasmcode.AppendOp(a.code, op, index)
	return a
}

func (a *assembler) constant(value int32) *assembler {
	a.code = wasmcode.AppendI32(a.code, value)
	return a
}

func (a *assembler) local(index uint64) *assembler { return a.indexed(wasmcode.OpLocalGet, index) }

func (a *assembler) get(g global) *assembler {
	return a.indexed(wasmcode.OpGlobalGet, a.firstGlobal+uint64(g))
}

func (a *assembler) set(g global) *assembler {
	return a.indexed(wasmcode.OpGlobalSet, a.firstGlobal+uint64(g))
}

// trapIf takes a condition from the operand stack. If it is true, the code records the limit and
// traps.
func (a *assembler) trapIf(limit quickjs.ErrorKind) *assembler {
	return a.op(wasmcode.OpIf, wasmcode.TypeNone).constant(int32(limit)).set(reachedLimit).
		op(wasmcode.OpUnreachable, wasmcode.OpEnd)
}

func (a *assembler) end() []byte { return a.op(wasmcode.OpEnd).code }
