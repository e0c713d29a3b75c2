package loop

import "sync"

// users counts the goroutines that are using something, so that its owner can wait for them before
// it closes that thing. The zero value is ready for use.
type users struct {
	mu     sync.Mutex
	count  int
	closed bool
	gone   notifier // notifies close that count has dropped to 0
}

// enter adds a user, which must later call leave. It returns false after close.
func (u *users) enter() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if !u.closed {
		u.count++
	}
	return !u.closed
}

func (u *users) leave() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.count--
	if u.count == 0 && u.closed {
		u.gone.notify()
	}
}

// any reports whether there is a user.
func (u *users) any() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.count > 0
}

// close refuses further users, and waits until the current ones have left.
func (u *users) close() {
	gone := u.gone.next()
	u.mu.Lock()
	u.closed = true
	u.mu.Unlock()
	if u.any() {
		<-gone
	}
}
