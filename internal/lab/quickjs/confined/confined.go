// Package confined builds the WebAssembly module that package quickjs runs.
//
// It starts from QuickJS-NG's WASI build. That build has no stack check, and a host cannot install
// an interrupt handler in it, which would not interrupt most built-in functions anyway. So this
// package rewrites the module:
//
//   - Every import becomes a stub inside the module, and only quickjs.Exports are exported.
//   - Loops and calls count steps, and calls count the depth of the host's stack (meter.go).
//   - The C stack moves to a larger region, and is checked for overflow.
//   - The memory has a maximum. The size that the C code sees is a variable, so that an instance
//     whose memory has grown can be reused and still behaves like a new one (added.go).
//   - Debug information is removed.
//
// QuickJS's own memory limit is not enough, because a script can catch its error. The limit on
// depth allows about 450 nested JavaScript calls. Chromium's workers had the smallest stack of the
// three tested browsers: it held 1.7 times the limit, but not 2.5 times.
package confined

import (
	"encoding/binary"
	"errors"
	"slices"
	"sync"

	upstream "github.com/aperturerobotics/go-quickjs-wasi-reactor"

	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/wasmcode"
)

// The kinds of an import or export.
const (
	kindFunction = 0
	kindMemory   = 2
)

var errUnexpected = errors.New("rewriting QuickJS " + upstream.Version +
	": the module does not have the expected structure")

// Module returns the module. The caller must not change it.
var Module = sync.OnceValues(func() ([]byte, error) { return rewrite(upstream.QuickJSWASM) })

// rewriter holds what the sections that were already read say about the module.
type rewriter struct {
	params      []uint64 // the number of parameters, by type
	imports     []string // the names of the imported functions
	types       []uint64 // the type of each function of the original, starting with the imports
	exported    []uint64 // the functions of the original that are in quickjs.Exports
	stackPage   int32    // the first page of the new C stack
	firstGlobal uint64   // the index of the first added global
}

func rewrite(module []byte) ([]byte, error) {
	in := &wasmcode.Reader{Data: module}
	out := slices.Clone(in.Bytes(wasmcode.HeaderSize))
	w := &rewriter{}
	if !w.readExports(*in) {
		return nil, errUnexpected
	}

	for in.More() {
		id, data := in.Byte(), in.Vector()
		r := &wasmcode.Reader{Data: data}
		switch id {
		case wasmcode.SectionCustom:
			continue
		case wasmcode.SectionType:
			data = w.typeSection(r)
		case wasmcode.SectionImport:
			w.readImports(r)
			// The section is dropped, because each import becomes a stub inside the module.
			data = nil
		case wasmcode.SectionFunction:
			data = w.functionSection(r)
		case wasmcode.SectionMemory:
			data = w.memorySection(r)
		case wasmcode.SectionGlobal:
			data = w.globalSection(r)
		case wasmcode.SectionExport:
			data = w.exportSection()
		case wasmcode.SectionCode:
			data = w.codeSection(r)
		}

		if r.Failed || in.Failed {
			return nil, errUnexpected
		}
		if data != nil {
			out = wasmcode.AppendVector(append(out, id), data)
		}
	}
	return out, nil
}

// expect reads the given bytes, and fails if there are others.
func expect(r *wasmcode.Reader, want ...byte) {
	if !slices.Equal(r.Bytes(uint64(len(want))), want) {
		r.Failed = true
	}
}

// typeSection appends the type of the added functions.
func (w *rewriter) typeSection(r *wasmcode.Reader) []byte {
	const functionType = 0x60
	out := wasmcode.Extend(&wasmcode.Reader{Data: r.Data}, 1,
		[]byte{functionType, 1, wasmcode.TypeI32, 1, wasmcode.TypeI32})
	for n := r.Unsigned(); n > 0 && r.More(); n-- {
		expect(r, functionType)
		w.params = append(w.params, uint64(len(r.Vector())))
		r.Vector() // the results
	}
	return out
}

func (w *rewriter) readImports(r *wasmcode.Reader) {
	for n := r.Unsigned(); n > 0 && r.More(); n-- {
		r.Vector() // the name of the module
		w.imports = append(w.imports, string(r.Vector()))
		expect(r, kindFunction)
		w.types = append(w.types, r.Unsigned())
	}
}

// functionSection declares the stubs first, so that all functions keep their indexes. The added
// functions and the entry points come last.
func (w *rewriter) functionSection(r *wasmcode.Reader) []byte {
	for n := r.Unsigned(); n > 0 && r.More(); n-- {
		w.types = append(w.types, r.Unsigned())
	}
	out := binary.AppendUvarint(nil, uint64(len(w.types)+len(quickjs.Exports)))
	for _, index := range w.types {
		out = binary.AppendUvarint(out, index)
	}
	for range addedFunctions {
		out = binary.AppendUvarint(out, uint64(len(w.params)))
	}
	for _, function := range w.exported {
		out = binary.AppendUvarint(out, w.types[function])
	}
	return out
}

// memorySection adds the pages of the C stack after the initial memory, and sets the maximum.
func (w *rewriter) memorySection(r *wasmcode.Reader) []byte {
	const withoutMaximum, withMaximum = 0, 1
	expect(r, 1, withoutMaximum)
	w.stackPage = int32(r.Unsigned())
	out := binary.AppendUvarint([]byte{1, withMaximum}, uint64(w.stackPage+stackPages))
	return binary.AppendUvarint(out, maxPages)
}

// globalSection moves the stack pointer, and appends the added globals.
func (w *rewriter) globalSection(r *wasmcode.Reader) []byte {
	const mutable = 1
	appendGlobal := func(out []byte, value int32) []byte {
		out = wasmcode.AppendI32(append(out, wasmcode.TypeI32, mutable), value)
		return append(out, wasmcode.OpEnd)
	}
	w.firstGlobal = r.Unsigned()
	expect(r, wasmcode.TypeI32, mutable, wasmcode.OpI32Const)
	r.Unsigned()
	expect(r, wasmcode.OpEnd)
	out := binary.AppendUvarint(nil, w.firstGlobal+addedGlobals)
	out = append(appendGlobal(out, (w.stackPage+stackPages)*quickjs.PageSize), r.Data...)
	for _, value := range w.initialGlobals() {
		out = appendGlobal(out, value)
	}
	return out
}

// readExports looks ahead through the sections, and reports whether it found all C functions.
func (w *rewriter) readExports(in wasmcode.Reader) bool {
	functions := map[string]uint64{}
	for in.More() {
		id, r := in.Byte(), &wasmcode.Reader{Data: in.Vector()}
		if id != wasmcode.SectionExport {
			continue
		}
		for n := r.Unsigned(); n > 0 && r.More(); n-- {
			name := r.Vector()
			kind := r.Byte()
			index := r.Unsigned()
			if kind == kindFunction {
				functions[string(name)] = index
			}
		}
	}

	for _, export := range quickjs.Exports[addedFunctions:] {
		index, ok := functions[export.Name]
		if !ok {
			return false
		}
		w.exported = append(w.exported, index)
	}
	return true
}

func (w *rewriter) exportSection() []byte {
	out := binary.AppendUvarint(nil, uint64(len(quickjs.Exports)+1))
	for f, export := range quickjs.Exports {
		out = append(wasmcode.AppendVector(out, []byte(export.Name)), kindFunction)
		out = binary.AppendUvarint(out, w.added(quickjs.Function(f)))
	}
	return append(wasmcode.AppendVector(out, []byte("memory")), kindMemory, 0)
}

func (w *rewriter) codeSection(r *wasmcode.Reader) []byte {
	out := binary.AppendUvarint(nil, uint64(len(w.types)+len(quickjs.Exports)))
	for _, name := range w.imports {
		out = wasmcode.AppendVector(out, w.stub(name))
	}
	r.Unsigned() // the number of bodies
	for _, index := range w.types[len(w.imports):] {
		body := &wasmcode.Reader{Data: r.Vector()}
		out = wasmcode.AppendVector(out, w.meter(body, w.params[index]))
		r.Failed = r.Failed || body.Failed
	}
	for _, body := range w.addedBodies() {
		out = wasmcode.AppendVector(out, body)
	}
	for _, function := range w.exported {
		out = wasmcode.AppendVector(out, w.entryBody(function))
	}
	return out
}
