package loop

import "sync"

// notifier broadcasts an event to any number of waiting goroutines by closing a channel.
type notifier struct {
	mu sync.Mutex
	ch chan struct{} // closed by the next notify; nil if there are no waiters
}

func (b *notifier) notify() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ch != nil {
		close(b.ch)
		b.ch = nil
	}
}

// StatusChanged returns a channel that is closed at the next change of the node's status, such as
// an advance of the commit index. To avoid missing a change, call it before reading Status.
func (n *Node) StatusChanged() <-chan struct{} {
	n.onStatus.mu.Lock()
	defer n.onStatus.mu.Unlock()
	if n.onStatus.ch == nil {
		n.onStatus.ch = make(chan struct{})
	}
	return n.onStatus.ch
}
