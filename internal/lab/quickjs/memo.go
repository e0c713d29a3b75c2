package quickjs

// A VM is deterministic, so the result of a call depends only on the calls before it. This file
// uses that to repeat earlier calls without running them.

import (
	"bytes"
	"slices"
	"sync"
)

const (
	// maxMemos allows for a program and for the copy of it that records values.
	maxMemos = 2
	// maxMemoBytes limits the size of a memo. Calls that do not fit are run every time.
	maxMemoBytes = 48 << 20
	// checkpointSteps is the work between two checkpoints. It bounds the time that a VM needs to
	// catch up at its first new call.
	checkpointSteps = MaxSteps / 4
	// blockSize is the unit in which checkpoints share memory.
	blockSize = 4 << 10
	// The approximate sizes of a memoCall and of a slice header.
	callBytes, sliceBytes = 128, 24
)

// memo is the tree of the calls that the memoized VMs of one image have made.
type memo struct {
	image *image
	root  memoCall // stands for the image itself

	mu   sync.Mutex // guards size and memoCall.next
	size int
}

// memoCall is a call that has succeeded after the calls of its ancestors.
type memoCall struct {
	function, argument, result string

	parent *memoCall
	next   []*memoCall
	// checkpoint is the memory after the call, in blocks. It is nil for most calls.
	checkpoint [][]byte
	steps      uint64 // since the last checkpoint
}

// StartMemoized implements Image.
func (i *image) StartMemoized() (VM, error) {
	memory := i.memory.Load()
	if memory == nil {
		return nil, ErrClosed
	}
	e := i.engine
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		return nil, ErrClosed
	}
	var m *memo
	if k := slices.IndexFunc(e.memos, func(m *memo) bool { return m.image == i }); k >= 0 {
		m = e.memos[k]
		e.memos = slices.Delete(e.memos, k, k+1)
	} else {
		m = &memo{image: i,
			root: memoCall{checkpoint: slices.Collect(slices.Chunk(*memory, blockSize))}}
	}
	e.memos = append(e.memos, m)
	if len(e.memos) > maxMemos {
		e.memos = slices.Delete(e.memos, 0, 1)
	}
	return &memoVM{memo: m, last: &m.root}, nil
}

// find returns the call that has followed last, or nil.
func (m *memo) find(last *memoCall, function, argument string) *memoCall {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, c := range last.next {
		if c.function == function && c.argument == argument {
			return c
		}
	}
	return nil
}

// add adds a call to the tree, and reports whether there was room for it and its checkpoint.
func (m *memo) add(c *memoCall, checkpointBytes int) bool {
	size := callBytes + len(c.argument) + len(c.result) + checkpointBytes
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.size+size > maxMemoBytes {
		return false
	}
	m.size, c.parent.next = m.size+size, append(c.parent.next, c)
	return true
}

// sinceCheckpoint returns the last checkpoint up to c, and the calls after it in their order.
func (c *memoCall) sinceCheckpoint() (checkpoint [][]byte, calls []*memoCall) {
	for ; c.checkpoint == nil; c = c.parent {
		calls = append(calls, c)
	}
	slices.Reverse(calls)
	return c.checkpoint, calls
}

// memoVM follows the memo until its first new call, and then extends the memo.
type memoVM struct {
	memo    *memo     // nil once a call has not been added to it
	last    *memoCall // likewise
	vm      *vm       // nil before the first new call
	failure error     // ErrClosed, or why vm could not be started
}

func (v *memoVM) Call(function, argument string) (string, error) {
	if v.vm == nil && v.failure == nil {
		if known := v.memo.find(v.last, function, argument); known != nil {
			v.last = known
			return known.result, nil
		}
		v.failure = v.catchUp()
	}
	if v.failure != nil {
		return "", v.failure
	}
	result, err := v.vm.Call(function, argument)
	if err != nil || (v.memo != nil && !v.remember(function, argument, result)) {
		v.memo, v.last = nil, nil
	}
	return result, err
}

// catchUp starts v.vm, and brings it to the state after v.last.
func (v *memoVM) catchUp() (err error) {
	checkpoint, calls := v.last.sinceCheckpoint()
	if v.vm, err = v.memo.image.startFrom(bytes.Join(checkpoint, nil)); err != nil {
		return err
	}
	for _, c := range calls {
		if _, err := v.vm.Call(c.function, c.argument); err != nil {
			return err
		}
	}
	return nil
}

// remember adds the call that has just returned to the memo, and reports whether it could.
func (v *memoVM) remember(function, argument, result string) bool {
	if known := v.memo.find(v.last, function, argument); known != nil {
		v.last = known // another VM was faster
		return true
	}
	c := &memoCall{function: function, argument: argument, result: result, parent: v.last,
		steps: v.last.steps + MaxSteps - v.vm.call32(Refuel, MaxSteps)}
	size := 0
	if c.steps >= checkpointSteps {
		previous, _ := v.last.sinceCheckpoint()
		c.checkpoint, size = v.vm.checkpoint(previous)
		c.steps = 0
	}
	v.last = c
	return v.vm.trap == nil && v.memo.add(c, size)
}

// checkpoint returns the memory in blocks, and the bytes that it does not share with previous.
func (v *vm) checkpoint(previous [][]byte) (blocks [][]byte, size int) {
	for page := range v.call32(Grow, 0) {
		for block := range slices.Chunk(v.read(page*PageSize, PageSize), blockSize) {
			if i := len(blocks); i < len(previous) && bytes.Equal(block, previous[i]) {
				blocks = append(blocks, previous[i])
			} else {
				blocks, size = append(blocks, bytes.Clone(block)), size+blockSize
			}
		}
	}
	return blocks, size + sliceBytes*len(blocks)
}

func (v *memoVM) Close() {
	if v.vm != nil {
		v.vm.Close()
	}
	*v = memoVM{failure: ErrClosed}
}
