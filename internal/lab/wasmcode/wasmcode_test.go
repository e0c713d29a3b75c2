package wasmcode

import (
	"bytes"
	"testing"
)

func TestAnUnknownOpcodeIsAnError(t *testing.T) {
	for name, code := range map[string][]byte{
		"try": {0x06, TypeNone}, "throw": {0x08, 0}, "return_call": {0x12, 0}, "call_ref": {0x14, 0},
		"typed select": {0x1c, 1, TypeI32}, "try_table": {0x1f, TypeNone, 0}, "table.get": {0x25, 0},
		"unassigned": {0x27}, "ref.func": {0xd2, 0}, "data.drop": {OpPrefixed, 9, 0},
		"i8x16.splat": {0xfd, 15},
	} {
		r := &Reader{Data: append(code, OpNop, OpEnd)}
		if r.Instructions(nil); !r.Failed {
			t.Errorf("%s was accepted", name)
		}
	}
}

func TestInstructionsIncludeTheirImmediates(t *testing.T) {
	want := [][]byte{{OpUnreachable}, {OpNop}, {OpIf, TypeNone}, {OpElse}, {OpEnd}, {OpReturn},
		{OpDrop}, {OpSelect}, {OpFirstNumeric}, {OpLastNumeric}, {OpCall, 0x80, 0x12},
		{OpBrTable, 1, 6, 7}, {OpI32Store, 2, 8}, {OpF32Const, 6, 7, 8, 9},
		{OpPrefixed, OpMemoryCopy, 0, 0}}
	r := &Reader{Data: bytes.Join(want, nil)}
	got := r.Instructions(nil)
	if r.Failed || len(got) != len(want) {
		t.Fatalf("got %v; failed: %v", got, r.Failed)
	}
	for i, in := range got {
		if !bytes.Equal(in.Code, want[i]) {
			t.Errorf("instruction %d is %x, want %x", i, in.Code, want[i])
		}
	}
}
