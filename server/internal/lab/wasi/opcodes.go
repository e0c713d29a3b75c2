package wasi

import "encoding/binary"

// Opcodes and types of the WebAssembly binary format.
const (
	opUnreachable  = 0x00
	opBlock        = 0x02
	opLoop         = 0x03
	opIf           = 0x04
	opEnd          = 0x0b
	opBr           = 0x0c
	opBrIf         = 0x0d
	opBrTable      = 0x0e
	opCall         = 0x10
	opCallIndirect = 0x11
	opLocalGet     = 0x20
	opLocalSet     = 0x21
	opGlobalGet    = 0x23
	opGlobalSet    = 0x24
	opFirstLoad    = 0x28
	opLastStore    = 0x3e
	opMemorySize   = 0x3f
	opI32Const     = 0x41
	opI64Const     = 0x42
	opF32Const     = 0x43
	opF64Const     = 0x44
	opI64LtS       = 0x53
	opI32ShrU      = 0x76
	opI64Sub       = 0x7d
	opI64ExtendU   = 0xad
	opLastNumeric  = 0xc4
	opPrefixed     = 0xfc
	opMemoryCopy   = 10 // after opPrefixed
	opMemoryFill   = 11 // after opPrefixed

	typeNone = 0x40
	typeI64  = 0x7e
	typeI32  = 0x7f
)

// instruction is one decoded instruction.
type instruction struct {
	op    byte
	value uint64 // the first immediate; meaningless for a negative constant
	code  []byte // the whole encoding; empty if the instruction was removed
}

// reader decodes the binary format. After an error it sets failed and returns zero values.
type reader struct {
	data   []byte
	failed bool
}

func (r *reader) more() bool { return len(r.data) > 0 && !r.failed }

func (r *reader) bytes(n uint64) []byte {
	if n > uint64(len(r.data)) {
		r.failed = true
		return nil
	}
	taken := r.data[:n:n]
	r.data = r.data[n:]
	return taken
}

func (r *reader) byte() byte {
	if b := r.bytes(1); b != nil {
		return b[0]
	}
	return 0
}

// unsigned reads a number in LEB128. It can also be used to skip a signed number.
func (r *reader) unsigned() (value uint64) {
	for shift := 0; ; shift += 7 {
		b := r.byte()
		value |= uint64(b&0x7f) << shift
		if b < 0x80 {
			return value
		}
	}
}

func (r *reader) vector() []byte { return r.bytes(r.unsigned()) }

// locals returns the encoded declarations at the start of a function body.
func (r *reader) locals() []byte {
	start := r.data
	for n := r.unsigned(); n > 0 && r.more(); n-- {
		r.unsigned()
		r.byte()
	}
	return start[:len(start)-len(r.data)]
}

// instructions appends the remaining instructions to list.
func (r *reader) instructions(list []instruction) []instruction {
	for r.more() {
		start := r.data
		in := instruction{op: r.byte()}
		switch op := in.op; {
		case op >= opBlock && op <= opIf, op == opBr, op == opBrIf, op == opCall,
			op >= opLocalGet && op <= opGlobalSet, op >= opMemorySize && op <= opI64Const:
			in.value = r.unsigned()
		case op == opCallIndirect, op >= opFirstLoad && op <= opLastStore:
			in.value = r.unsigned()
			r.unsigned()
		case op == opBrTable:
			in.value = r.unsigned()
			for i := uint64(0); i <= in.value && r.more(); i++ {
				r.unsigned()
			}
		case op == opF32Const:
			r.bytes(4)
		case op == opF64Const:
			r.bytes(8)
		case op == opPrefixed:
			switch in.value = r.unsigned(); {
			case in.value == opMemoryCopy:
				r.bytes(2)
			case in.value == opMemoryFill:
				r.bytes(1)
			case in.value > 7: // 0 to 7 are conversions without immediates
				r.failed = true
			}
		case op > opLastNumeric:
			r.failed = true
		}
		in.code = start[:len(start)-len(r.data)]
		list = append(list, in)
	}
	return list
}

func appendOp(out []byte, op byte, immediate uint64) []byte {
	return binary.AppendUvarint(append(out, op), immediate)
}

func appendVector(out, data []byte) []byte {
	return append(binary.AppendUvarint(out, uint64(len(data))), data...)
}
