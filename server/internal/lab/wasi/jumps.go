package wasi

import (
	"encoding/binary"
	"slices"
	"strings"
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
func findDispatch(body []instruction) (d dispatch, ok bool) {
	loop := slices.IndexFunc(body[:min(len(body), 4)],
		func(in instruction) bool { return in.op == opLoop })
	if loop < 0 {
		return d, false
	}
	i := loop + 1
	for i < len(body) && body[i].op == opBlock {
		i++
	}
	if i+2 >= len(body) || body[i].op != opLocalGet || body[i].value != 0 ||
		body[i+1].op != opBrTable || body[i+2].op != opEnd {
		return d, false
	}
	d = dispatch{at: i + 1, segments: i - loop - 1}
	r := &reader{data: body[d.at].code[1:]}
	for range r.unsigned() + 1 {
		d.targets = append(d.targets, r.unsigned())
	}
	return d, slices.Max(d.targets) < uint64(d.segments)
}

// directJumps replaces forward jumps with direct branches. It then removes the jump table entries
// that are no longer needed, which simplifies register allocation.
func (w *rewriter) directJumps(name string, body []instruction) []instruction {
	d, ok := findDispatch(body)
	if !ok {
		return body
	}
	needed := make([]bool, d.segments+1)
	needed[0] = true
	loops := false
	segment, depth := 0, 0 // depth counts the blocks that were opened inside the segment
	for i := d.at + 2; i < len(body) && segment < d.segments; i++ {
		switch in := body[i]; in.op {
		case opBlock, opLoop, opIf:
			depth++
		case opEnd:
			if depth > 0 {
				depth--
			} else {
				segment++
			}
		case opCall, opCallIndirect:
			// A goroutine resumes after a call. After a recovered panic it resumes before the
			// call of deferreturn.
			needed[segment+1] = needed[segment+1] || depth == 0
			if in.op == opCall && w.names[in.value] == "runtime.deferreturn" {
				needed[segment] = true
			}
		case opBr, opBrIf:
			if in.value != uint64(depth+d.segments-1-segment) {
				break
			}
			set, constant := body[i-1], body[i-2]
			if in.op != opBr || set.op != opLocalSet || set.value != 0 ||
				constant.op != opI32Const {
				return body // an unknown kind of jump may need any entry of the table
			}
			target := int(d.targets[min(constant.value, uint64(len(d.targets)-1))])
			if target <= segment {
				needed[target], loops = true, true
				break
			}
			branchDirectly(body, i, uint64(depth+target-segment-1))
		}
	}
	table := appendOp(nil, opBrTable, uint64(len(d.targets)-1))
	for _, target := range d.targets {
		if !needed[target] {
			target = 0
		}
		table = binary.AppendUvarint(table, target)
	}
	body[d.at].code = table
	if !loops && !mayRecurse(name) {
		// Nothing branches back to the loop any more, so turn it into a block, which consumes no
		// fuel.
		body[d.at-d.segments-2] = instruction{op: opBlock, code: []byte{opBlock, typeNone}}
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
func branchDirectly(body []instruction, i int, label uint64) {
	body[i-2].code, body[i-1].code = nil, nil
	if body[i-3].op == opIf && body[i+1].op == opEnd {
		body[i-3].code, body[i+1].code = nil, nil
		body[i].code = appendOp(nil, opBrIf, label-1)
		return
	}
	body[i].code = appendOp(nil, opBr, label)
}
