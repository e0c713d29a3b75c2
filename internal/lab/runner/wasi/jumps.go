package wasi

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/wasmcode"
)

// The Go compiler has no structured control flow for WebAssembly. It splits a function into
// segments, and every jump goes through a table at the top:
//
//	loop
//	  block ... block           one for each segment
//	    local.get 0, br_table   local 0 selects the segment
//	  end  segment 0
//	  end  segment 1
//	  ...                       a jump is: i32.const n, local.set 0, br to the loop
//	end
//
// The table also resumes a goroutine after the call in which it was suspended. A jump to a later
// segment does not need the table, because the block that ends before that segment is still open.

// dispatch is the jump table of a function.
type dispatch struct {
	at       int      // index of the br_table instruction
	segments int      // number of blocks that enclose the br_table
	targets  []uint64 // the segment for each value of local 0; the last is the default
}

// findDispatch parses the jump table at the start of a function body. ok is false if there is none.
func findDispatch(body []wasmcode.Instruction) (d dispatch, ok bool) {
	loop := slices.IndexFunc(body[:min(len(body), 4)],
		func(in wasmcode.Instruction) bool { return in.Op == wasmcode.OpLoop })
	if loop < 0 {
		return d, false
	}
	i := loop + 1
	for i < len(body) && body[i].Op == wasmcode.OpBlock {
		i++
	}
	if i+2 >= len(body) || body[i].Op != wasmcode.OpLocalGet || body[i].Value != 0 ||
		body[i+1].Op != wasmcode.OpBrTable || body[i+2].Op != wasmcode.OpEnd {
		return d, false
	}
	d = dispatch{at: i + 1, segments: i - loop - 1}
	r := &wasmcode.Reader{Data: body[d.at].Code[1:]}
	for range r.Unsigned() + 1 {
		d.targets = append(d.targets, r.Unsigned())
	}
	return d, slices.Max(d.targets) < uint64(d.segments)
}

// directJumps replaces forward jumps with direct branches. It then removes the jump table entries
// that are no longer needed, which simplifies register allocation.
func (w *rewriter) directJumps(name string, body []wasmcode.Instruction) []wasmcode.Instruction {
	d, ok := findDispatch(body)
	if !ok {
		return body
	}

	needed := make([]bool, d.segments+1)
	needed[0] = true
	loops := false
	segment, depth := 0, 0 // depth counts the blocks that were opened inside the segment
	for i := d.at + 2; i < len(body) && segment < d.segments; i++ {
		switch in := body[i]; in.Op {
		case wasmcode.OpBlock, wasmcode.OpLoop, wasmcode.OpIf:
			depth++
		case wasmcode.OpEnd:
			if depth > 0 {
				depth--
			} else {
				segment++
			}
		case wasmcode.OpCall, wasmcode.OpCallIndirect:
			// A goroutine resumes after a call. After a recovered panic it resumes before the
			// call of deferreturn.
			needed[segment+1] = needed[segment+1] || depth == 0
			if in.Op == wasmcode.OpCall && w.names[in.Value] == "runtime.deferreturn" {
				needed[segment] = true
			}
		case wasmcode.OpBr, wasmcode.OpBrIf:
			if in.Value != uint64(depth+d.segments-1-segment) {
				break
			}

			set, constant := body[i-1], body[i-2]
			if in.Op != wasmcode.OpBr || set.Op != wasmcode.OpLocalSet || set.Value != 0 ||
				constant.Op != wasmcode.OpI32Const {
				return body // an unknown kind of jump may need any entry of the table
			}

			target := int(d.targets[min(constant.Value, uint64(len(d.targets)-1))])
			if target <= segment {
				needed[target], loops = true, true
				break
			}
			branchDirectly(body, i, uint64(depth+target-segment-1))
		}
	}

	table := wasmcode.AppendOp(nil, wasmcode.OpBrTable, uint64(len(d.targets)-1))
	for _, target := range d.targets {
		if !needed[target] {
			target = 0
		}
		table = binary.AppendUvarint(table, target)
	}
	body[d.at].Code = table

	if !loops && !mayRecurse(name) {
		// Nothing branches back to the loop any more, so turn it into a block, which consumes no
		// fuel.
		body[d.at-d.segments-2] = wasmcode.Instruction{Op: wasmcode.OpBlock,
			Code: []byte{wasmcode.OpBlock, wasmcode.TypeNone}}
	}
	return body
}

// mayRecurse reports whether a function must consume fuel in case it recurses forever. It exempts
// the most frequently called standard packages, whose recursion always terminates.
func mayRecurse(function string) bool {
	return !slices.ContainsFunc([]string{"runtime.", "internal_", "reflect.", "sync.", "time."},
		func(prefix string) bool { return strings.HasPrefix(function, prefix) })
}

// branchDirectly replaces the jump that ends at body[i] with a branch to label. If the jump is the
// only content of an if block, the two are merged into one br_if.
func branchDirectly(body []wasmcode.Instruction, i int, label uint64) {
	body[i-2].Code, body[i-1].Code = nil, nil
	if body[i-3].Op == wasmcode.OpIf && body[i+1].Op == wasmcode.OpEnd {
		body[i-3].Code, body[i+1].Code = nil, nil
		body[i].Code = wasmcode.AppendOp(nil, wasmcode.OpBrIf, label-1)
		return
	}
	body[i].Code = wasmcode.AppendOp(nil, wasmcode.OpBr, label)
}
