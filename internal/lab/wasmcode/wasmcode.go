// Package wasmcode reads and writes the parts of the WebAssembly binary format that are needed to
// add resource limits to a compiled module.
package wasmcode

import "encoding/binary"

// Opcodes and types of the WebAssembly binary format.
const (
	OpUnreachable  = 0x00
	OpNop          = 0x01
	OpBlock        = 0x02
	OpLoop         = 0x03
	OpIf           = 0x04
	OpElse         = 0x05
	OpEnd          = 0x0b
	OpBr           = 0x0c
	OpBrIf         = 0x0d
	OpBrTable      = 0x0e
	OpReturn       = 0x0f
	OpCall         = 0x10
	OpCallIndirect = 0x11
	OpDrop         = 0x1a
	OpSelect       = 0x1b
	OpLocalGet     = 0x20
	OpLocalSet     = 0x21
	OpLocalTee     = 0x22
	OpGlobalGet    = 0x23
	OpGlobalSet    = 0x24
	OpFirstLoad    = 0x28
	OpI32Store     = 0x36
	OpI64Store     = 0x37
	OpLastStore    = 0x3e
	OpMemorySize   = 0x3f
	OpMemoryGrow   = 0x40
	OpI32Const     = 0x41
	OpI64Const     = 0x42
	OpF32Const     = 0x43
	OpF64Const     = 0x44
	OpFirstNumeric = 0x45
	OpI32LtS       = 0x48
	OpI32GtU       = 0x4b
	OpI64LtS       = 0x53
	OpI32Add       = 0x6a
	OpI32Sub       = 0x6b
	OpI32Shl       = 0x74
	OpI32ShrU      = 0x76
	OpI64Sub       = 0x7d
	OpI64ExtendU   = 0xad
	OpLastNumeric  = 0xc4
	OpPrefixed     = 0xfc
	OpMemoryCopy   = 10 // after OpPrefixed
	OpMemoryFill   = 11 // after OpPrefixed

	TypeNone = 0x40
	TypeI64  = 0x7e
	TypeI32  = 0x7f
)

// HeaderSize is the size of the magic number and the version, which precede the sections.
const HeaderSize = 8

// The IDs of a module's sections.
const (
	SectionCustom   = 0
	SectionType     = 1
	SectionImport   = 2
	SectionFunction = 3
	SectionMemory   = 5
	SectionGlobal   = 6
	SectionExport   = 7
	SectionCode     = 10
	SectionData     = 11
)

// Instruction is one decoded instruction.
type Instruction struct {
	Op    byte
	Value uint64 // the first immediate; meaningless for a negative constant
	Code  []byte // the whole encoding; empty if the instruction was removed
}

// Reader decodes the binary format. After an error it sets Failed and returns zero values.
type Reader struct {
	Data   []byte
	Failed bool
}

// More reports whether there is input left and no error has occurred.
func (r *Reader) More() bool { return len(r.Data) > 0 && !r.Failed }

// Bytes reads n bytes.
func (r *Reader) Bytes(n uint64) []byte {
	if n > uint64(len(r.Data)) {
		r.Failed = true
		return nil
	}
	taken := r.Data[:n:n]
	r.Data = r.Data[n:]
	return taken
}

// Byte reads one byte.
func (r *Reader) Byte() byte {
	if b := r.Bytes(1); b != nil {
		return b[0]
	}
	return 0
}

// Unsigned reads a number in LEB128. It can also be used to skip a signed number.
func (r *Reader) Unsigned() (value uint64) {
	for shift := 0; ; shift += 7 {
		b := r.Byte()
		value |= uint64(b&0x7f) << shift
		if b < 0x80 {
			return value
		}
	}
}

// Vector reads a length, and that many bytes.
func (r *Reader) Vector() []byte { return r.Bytes(r.Unsigned()) }

// Locals returns the encoded declarations at the start of a function body.
func (r *Reader) Locals() []byte {
	start := r.Data
	for n := r.Unsigned(); n > 0 && r.More(); n-- {
		r.Unsigned()
		r.Byte()
	}
	return start[:len(start)-len(r.Data)]
}

// Instructions appends the remaining instructions to list. An unknown opcode sets Failed, because
// the length of its immediates is unknown, and so is the start of the next instruction.
func (r *Reader) Instructions(list []Instruction) []Instruction {
	for r.More() {
		start := r.Data
		in := Instruction{Op: r.Byte()}
		switch op := in.Op; {
		case op >= OpBlock && op <= OpIf, op == OpBr, op == OpBrIf, op == OpCall,
			op >= OpLocalGet && op <= OpGlobalSet, op >= OpMemorySize && op <= OpI64Const:
			in.Value = r.Unsigned()
		case op == OpCallIndirect, op >= OpFirstLoad && op <= OpLastStore:
			in.Value = r.Unsigned()
			r.Unsigned()
		case op == OpBrTable:
			in.Value = r.Unsigned()
			for i := uint64(0); i <= in.Value && r.More(); i++ {
				r.Unsigned()
			}
		case op == OpF32Const:
			r.Bytes(4)
		case op == OpF64Const:
			r.Bytes(8)
		case op == OpPrefixed:
			in.Value = r.Unsigned()
			switch {
			case in.Value == OpMemoryCopy:
				r.Bytes(2)
			case in.Value == OpMemoryFill:
				r.Bytes(1)
			case in.Value > 7: // 0 to 7 are conversions without immediates
				r.Failed = true
			}
		case op == OpUnreachable, op == OpNop, op == OpElse, op == OpEnd, op == OpReturn,
			op == OpDrop, op == OpSelect, op >= OpFirstNumeric && op <= OpLastNumeric:
			// These have no immediates.
		default:
			r.Failed = true
		}

		in.Code = start[:len(start)-len(r.Data)]
		list = append(list, in)
	}
	return list
}

// AppendOp appends an instruction with one unsigned immediate.
func AppendOp(out []byte, op byte, immediate uint64) []byte {
	return binary.AppendUvarint(append(out, op), immediate)
}

// AppendVector appends the length of data, and data.
func AppendVector(out, data []byte) []byte {
	return append(binary.AppendUvarint(out, uint64(len(data))), data...)
}

// AppendI32 appends an i32.const instruction.
func AppendI32(out []byte, value int32) []byte {
	out = append(out, OpI32Const)
	for ; value < -0x40 || value >= 0x40; value >>= 7 {
		out = append(out, byte(value)|0x80)
	}
	return append(out, byte(value)&0x7f)
}

// Extend returns the encoded vector in r with count encoded elements appended.
func Extend(r *Reader, count uint64, elements []byte) []byte {
	out := binary.AppendUvarint(nil, r.Unsigned()+count)
	return append(append(out, r.Data...), elements...)
}
