package logstore

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// DefaultMemory is how many bytes a store in memory holds unless it is told otherwise.
const DefaultMemory = 1 << 30

// entryCost is what an entry takes in memory beside its body, in bytes.
const entryCost = 96

// bound says how much a Memory may hold, and what it keeps of that for when it is full: like a File
// it still takes then what has been promised, and the node takes nothing new.
type bound struct {
	most    uint64 // bytes
	reserve uint64 // of these; 0 while none are kept
	full    bool   // something had to take the reserve, and there is none since
}

// Full reports whether a write needed the reserve, or there is no room for one.
func (m *Memory) Full() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.bound.full
}

// Reserve keeps size bytes for the time when the store is full. After it was full, twice as many
// must be free. If there is too little memory it returns ErrFull, and the store is Full.
func (m *Memory) Reserve(size int64) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	b := &m.bound
	if m.err != nil || b.reserve > 0 {
		return m.err
	}
	need := uint64(size)
	if b.full {
		need *= 2
	}
	if err := m.fits(need); err != nil {
		b.full = true
		return fmt.Errorf("store: reserving %d bytes: %w", size, err)
	}
	b.reserve, b.full = uint64(size), false
	return nil
}

// fits says that so many bytes more are too many, the reserve counted.
func (m *Memory) fits(more uint64) error {
	if used := m.used() + m.bound.reserve; used+more > m.bound.most {
		return fmt.Errorf("%w: %d more bytes do not fit; the store in memory holds %d of %d",
			ErrFull, more,
			used, m.bound.most)
	}
	return nil
}

// takes finds room for writes, in the reserve if need be.
func (m *Memory) takes(ws []raft.Write) error {
	more := uint64(0)
	for i := range ws {
		entries, bytes := SizeOf(&ws[i])
		more += uint64(bytes + entryCost*entries)
	}
	err := m.fits(more)
	if err != nil && m.bound.reserve > 0 {
		m.bound.reserve, m.bound.full = 0, true
		err = m.fits(more)
	}
	return err
}

// used gives how many bytes the store holds.
func (m *Memory) used() uint64 {
	n := m.log.last().Pos - m.log.base.Pos + entryCost*uint64(len(m.entries))
	for _, ref := range m.snaps {
		n += ref.Size
	}
	for i := range m.coming {
		n += m.coming[i].size
	}
	return n
}
