package main

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

var sum int

type entry struct {
	Term    int8
	Command any
}

type node struct {
	sync.Mutex
	timer  *time.Timer
	self   *node
	term   uint64
	vote   *string
	dead   atomic.Int32
	log    []entry
	match  map[string]int
	large  map[int]*entry
	holder fmt.Stringer
}

func (e entry) String() string { return "" }

func (n *node) smaller(a, b uint64) uint64 {
	if a < b {
		return a
	}
	return b
}

func (n *node) change() {
	name := "n1"
	n.self, n.vote = n, &name
	n.term = n.smaller(8, 7)
	n.dead.Store(1)
	n.log = append(n.log, entry{-1, 1.5}, entry{2, &name})
	n.log = n.log[:1]
	n.match = map[string]int{"n2": 4}
	delete(n.match, "n2")
	n.holder = entry{Term: 3}
	for ; n.term < 8; n.term++ {
		n.log[0].Command = true
	}
	large := map[int]*entry{}
	for i := 0; i < 105; i++ { // before Go 1.24, a map of this size is in the middle of growing
		large[i] = &entry{}
	}
	n.large = large
	done := make(chan uint64)
	go func() {
		done <- 9
		n.match["n3"] = 1
	}()
	n.term = <-done
}

func depth(n int) int {
	if n == 0 {
		return 0
	}
	return depth(n-1) + 1
}
