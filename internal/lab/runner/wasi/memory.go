package wasi

import (
	"encoding/binary"
	"sync"

	"github.com/tetratelabs/wazero/experimental"
)

const (
	// pooledSize is the capacity of a new linear memory. Few programs outgrow it.
	pooledSize = 16 << 20
	maxPooled  = 32
)

// memoryPool reuses the memory of closed processes, which saves the page faults of new memory.
type memoryPool struct {
	mu   sync.Mutex
	free [][]byte // each buffer has length 0, and is zeroed up to its capacity
}

func (p *memoryPool) get() []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.free) == 0 {
		return make([]byte, 0, pooledSize)
	}
	last := len(p.free) - 1
	data := p.free[last]
	p.free[last], p.free = nil, p.free[:last]
	return data
}

func (p *memoryPool) put(data []byte) {
	if cap(data) != pooledSize {
		return
	}
	clear(data)
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.free) < maxPooled {
		p.free = append(p.free, data[:0])
	}
}

func (p *memoryPool) drain() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.free = nil
}

// memory is the linear memory of a process. An access outside it panics, which wazero turns into
// an error of the running module.
type memory struct{ data []byte }

var _ experimental.LinearMemory = (*memory)(nil)

func (m *memory) Allocate(_, _ uint64) experimental.LinearMemory { return m }

func (m *memory) Reallocate(size uint64) []byte {
	if size > uint64(cap(m.data)) {
		m.data = append(make([]byte, 0, max(size, 2*uint64(cap(m.data)))), m.data...)
	}
	m.data = m.data[:size]
	return m.data
}

// Free does nothing, because the process returns its memory to the pool when it is closed.
func (m *memory) Free() {}

// slice returns a range of the linear memory. It uses only the low 32 bits of address and size,
// because the high bits of a host function's i32 arguments are undefined.
func (m *memory) slice(address, size uint64) []byte {
	return m.data[uint32(address):len(m.data):len(m.data)][:uint32(size)]
}

func (m *memory) uint32(address uint64) uint64 {
	return uint64(binary.LittleEndian.Uint32(m.slice(address, 4)))
}

func (m *memory) uint64(address uint64) uint64 {
	return binary.LittleEndian.Uint64(m.slice(address, 8))
}

func (m *memory) setUint32(address uint64, value int) {
	binary.LittleEndian.PutUint32(m.slice(address, 4), uint32(value))
}

// goSlice returns the contents of the []byte whose header is at address.
func (m *memory) goSlice(address uint64) []byte {
	return m.slice(m.uint64(address), m.uint64(address+8))
}
