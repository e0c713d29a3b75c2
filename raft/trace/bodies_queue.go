package trace

import "github.com/raftarium/raftarium/raft"

// bodyQueue is a first-in, first-out queue of entries that can also be searched by key. A busy
// cluster replaces its contents constantly, so it reuses its memory instead of allocating more.
type bodyQueue struct {
	// Entries are numbered in the order of their arrival. Those from head up to tail are in the
	// queue, each in the slot of ring that its number selects.
	ring       []raft.Entry
	head, tail uint64
	// numbers maps keys to entry numbers. It also has the keys of entries that have left the queue,
	// because a Go map keeps growing if its keys are deleted and replaced one by one.
	numbers map[bodyKey]uint64
}

func (q *bodyQueue) len() int { return int(q.tail - q.head) }

// slot returns the slot for an entry number. The length of the ring is a power of two.
func (q *bodyQueue) slot(number uint64) *raft.Entry {
	return &q.ring[number&uint64(len(q.ring)-1)]
}

// at returns the entry at an offset from the oldest one.
func (q *bodyQueue) at(offset int) *raft.Entry { return q.slot(q.head + uint64(offset)) }

// find returns the entry with a key, and whether it is in the queue.
func (q *bodyQueue) find(key bodyKey) (raft.Entry, bool) {
	number, ok := q.numbers[key]
	if !ok || number < q.head {
		return raft.Entry{}, false
	}
	return *q.slot(number), true
}

// push appends an entry whose key is not in the queue.
func (q *bodyQueue) push(e raft.Entry) {
	if q.len() == len(q.ring) {
		q.grow()
	}
	if len(q.numbers) > 2*q.len() {
		q.dropStaleKeys()
	}

	*q.slot(q.tail) = e
	q.numbers[keyOf(&e)] = q.tail
	q.tail++
}

// pop removes the oldest entry and returns it. The queue must not be empty.
func (q *bodyQueue) pop() raft.Entry {
	oldest := q.slot(q.head)
	e := *oldest
	*oldest = raft.Entry{} // its data can now be garbage collected
	q.head++
	return e
}

// grow doubles the ring.
func (q *bodyQueue) grow() {
	old := *q
	q.ring = make([]raft.Entry, max(2*len(old.ring), 16))
	for number := q.head; number < q.tail; number++ {
		*q.slot(number) = *old.slot(number)
	}
	if q.numbers == nil {
		q.numbers = map[bodyKey]uint64{}
	}
}

// dropStaleKeys rebuilds the map, in its own memory, from the entries that are in the queue.
func (q *bodyQueue) dropStaleKeys() {
	clear(q.numbers)
	for number := q.head; number < q.tail; number++ {
		q.numbers[keyOf(q.slot(number))] = number
	}
}
