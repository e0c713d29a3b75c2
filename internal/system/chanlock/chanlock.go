// Package chanlock provides a mutex that may be held across an fsync or a dial. In a
// testing/synctest bubble, a goroutine that waits for a sync.Mutex stops virtual time, so the
// holder's I/O would never finish. A goroutine that waits for a channel does not.
package chanlock

import "sync"

// Mutex is like sync.Mutex. Waiters acquire it in the order of their arrival.
type Mutex struct {
	once sync.Once
	held chan struct{} // has one element while the mutex is locked
}

func (m *Mutex) channel() chan struct{} {
	m.once.Do(func() { m.held = make(chan struct{}, 1) })
	return m.held
}

// Lock waits until m is free, and locks it.
func (m *Mutex) Lock() { m.channel() <- struct{}{} }

// Unlock unlocks m, which must be locked.
func (m *Mutex) Unlock() { <-m.held }

// TryLock locks m if it is free, and reports whether it did.
func (m *Mutex) TryLock() bool {
	select {
	case m.channel() <- struct{}{}:
		return true
	default:
		return false
	}
}
