package wasi

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/wasmcode"
)

// fuelExport is the name of the WebAssembly global that holds the remaining work budget (fuel) of a
// step. See maxFuel.
const fuelExport = "raftarium_fuel"

var errMalformed = errors.New("the Go linker wrote WebAssembly that this version cannot read: " +
	"update raftarium, or use an earlier release of Go")

type section struct {
	id   byte
	data []byte
}

// rewriter holds the module-level information that is needed to rewrite function bodies.
type rewriter struct {
	imports uint64            // the number of imported functions
	names   map[uint64]string // function names, by index
	fuel    uint64            // index of the fuel global; the next global is a scratch variable
	hooks   map[string]uint64 // the indexes of the functions in the hooks package, by name
}

// replacements maps functions of the standard library to the hooks that replace them.
var replacements = map[string]string{"syscall.Exit": "exit", "runtime.notetsleepg": "awaitNote"}

// rewrite changes a module that the Go linker wrote in five ways:
//
//   - Loops consume fuel, and trap when none is left.
//   - The functions in replacements call their hooks.
//   - New goroutines start in a random order (goroutines.go).
//   - Forward jumps become direct branches, which is faster (jumps.go).
//   - The data segments, of which there are tens of thousands, are merged.
func rewrite(module []byte) ([]byte, error) {
	in := &wasmcode.Reader{Data: module}
	out := slices.Clone(in.Bytes(wasmcode.HeaderSize))

	var sections []section
	w := &rewriter{names: map[uint64]string{}, hooks: map[string]uint64{}}
	for in.More() {
		s := section{id: in.Byte(), data: in.Vector()}
		sections = append(sections, s)
		w.inspect(s)
	}
	if in.Failed || len(w.names) == 0 {
		return nil, errMalformed
	}

	for _, s := range sections {
		r := &wasmcode.Reader{Data: s.data}
		switch s.id {
		case wasmcode.SectionGlobal:
			// Add two globals. The first holds the remaining fuel. The second is a temporary
			// variable for the byte count of a memory.copy or memory.fill instruction (see
			// appendBody).
			s.data = wasmcode.Extend(r, 2,
				[]byte{wasmcode.TypeI64, 1, wasmcode.OpI64Const, 0, wasmcode.OpEnd,
					wasmcode.TypeI32, 1, wasmcode.OpI32Const, 0, wasmcode.OpEnd})
		case wasmcode.SectionExport:
			const kindGlobal = 3
			export := func(name string, global uint64) []byte {
				return binary.AppendUvarint(append(wasmcode.AppendVector(nil, []byte(name)),
					kindGlobal),
					global)
			}
			s.data = wasmcode.Extend(r, 3, slices.Concat(export(fuelExport, w.fuel),
				export(stackExport, stackGlobal), export(goroutineExport, goroutineGlobal)))
		case wasmcode.SectionCode:
			s.data = w.code(r)
		case wasmcode.SectionData:
			s.data = mergeData(r)
		}

		if r.Failed {
			return nil, errMalformed
		}
		out = wasmcode.AppendVector(append(out, s.id), s.data)
	}
	return out, nil
}

func (w *rewriter) inspect(s section) {
	r := &wasmcode.Reader{Data: s.data}
	switch {
	case s.id == wasmcode.SectionImport:
		w.imports = r.Unsigned() // Go imports only functions
	case s.id == wasmcode.SectionGlobal:
		w.fuel = r.Unsigned()
	case s.id == wasmcode.SectionCustom && string(r.Vector()) == "name" && r.Byte() == 1:
		r = &wasmcode.Reader{Data: r.Vector()}
		for n := r.Unsigned(); n > 0 && r.More(); n-- {
			index, name := r.Unsigned(), string(r.Vector())
			w.names[index] = name
			if _, hook, ok := strings.Cut(name, hooksPackage+"."); ok {
				w.hooks[hook] = index
			}
		}
	}
}

func (w *rewriter) code(r *wasmcode.Reader) []byte {
	count := r.Unsigned()
	out := binary.AppendUvarint(make([]byte, 0, len(r.Data)*9/8), count)
	var instructions []wasmcode.Instruction
	var body []byte
	for i := uint64(0); i < count && r.More(); i++ {
		name, function := w.names[w.imports+i], &wasmcode.Reader{Data: r.Vector()}
		body = append(body[:0], function.Locals()...)
		instructions = function.Instructions(instructions[:0])
		r.Failed = r.Failed || function.Failed
		if hook, ok := w.hooks[replacements[name]]; ok {
			// Replace the body with a call of the hook. Both functions take their arguments
			// from the Go stack, so no argument has to be copied.
			body = append(wasmcode.AppendOp(append(body, wasmcode.OpLocalGet, 0), wasmcode.OpCall,
				hook), wasmcode.OpEnd)
		} else {
			w.redirectGoStatements(name, instructions)
			body = w.appendBody(body, name, w.directJumps(name, instructions))
		}
		out = wasmcode.AppendVector(out, body)
	}
	return out
}

// appendBody encodes the instructions of a function, and inserts the code that consumes fuel.
func (w *rewriter) appendBody(out []byte, name string, instructions []wasmcode.Instruction) []byte {
	copiesMemory := name == "runtime.memmove" || name == "runtime.memclrNoHeapPointers"
	for _, in := range instructions {
		if copiesMemory && in.Op == wasmcode.OpPrefixed && in.Value >= wasmcode.OpMemoryCopy {
			// Charge one unit of fuel per 128 bytes that the instruction copies or fills. The byte
			// count is on top of the operand stack.
			out = wasmcode.AppendOp(out, wasmcode.OpGlobalSet, w.fuel+1)
			out = wasmcode.AppendOp(wasmcode.AppendOp(out, wasmcode.OpGlobalGet, w.fuel),
				wasmcode.OpGlobalGet, w.fuel+1)
			out = append(out, wasmcode.OpI32Const, 7, wasmcode.OpI32ShrU, wasmcode.OpI64ExtendU,
				wasmcode.OpI64Sub)
			out = wasmcode.AppendOp(wasmcode.AppendOp(out, wasmcode.OpGlobalSet, w.fuel),
				wasmcode.OpGlobalGet, w.fuel+1)
		}
		out = append(out, in.Code...)
		if in.Op == wasmcode.OpLoop && !isMarker(name) {
			out = append(wasmcode.AppendOp(out, wasmcode.OpGlobalGet, w.fuel), wasmcode.OpI64Const,
				1, wasmcode.OpI64Sub)
			out = wasmcode.AppendOp(wasmcode.AppendOp(out, wasmcode.OpGlobalSet, w.fuel),
				wasmcode.OpGlobalGet, w.fuel)
			out = append(out, wasmcode.OpI64Const, 0, wasmcode.OpI64LtS, wasmcode.OpIf,
				wasmcode.TypeNone, wasmcode.OpUnreachable, wasmcode.OpEnd)
		}
	}
	return out
}

// mergeData merges the segments of the data section in r into a single segment.
func mergeData(r *wasmcode.Reader) []byte {
	var image []byte
	for n := r.Unsigned(); n > 0 && r.More(); n-- {
		active := bytes.Equal(r.Bytes(2), []byte{0, wasmcode.OpI32Const})
		offset := r.Unsigned() // the offset is signed, but a positive value decodes the same way
		if !active || r.Byte() != wasmcode.OpEnd || offset >= step.MaxMemory {
			r.Failed = true
			return nil
		}
		data := r.Vector()
		image = append(image, make([]byte, max(int(offset)+len(data)-len(image), 0))...)
		copy(image[offset:], data)
	}
	return wasmcode.AppendVector([]byte{1, 0, wasmcode.OpI32Const, 0, wasmcode.OpEnd}, image)
}
