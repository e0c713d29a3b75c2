package unitcheck

// This file has the examples of levels 5, 7 and 10, in which S1 leads. Its peers run the same
// program, because a leader may rely on private fields in their replies.

import (
	"fmt"
	"slices"
)

// silent is the progress of a peer that never replies.
const silent = -1

// maxNoOps is the number of entries that a leader may add by itself before a command.
const maxNoOps = 12

// leaderCase is a leader whose peers confirm different parts of its log.
type leaderCase struct {
	level        int
	own, peerLog log // the logs before the election
	after        int // the leader's term is later than this one
	// padding is a number of commands that all peers get at once, and commands the number that
	// follow one by one.
	padding, commands int
	// progress has, for each peer, the number of the latter commands that it confirms, or silent.
	progress []int
	reversed bool // the peers' last replies arrive in reverse order
	stale    bool // a reply from an earlier term arrives too
}

func (c leaderCase) example() Example {
	size := 2*(len(c.own)+c.padding+c.commands) + len(c.progress)
	if c.stale {
		size += 20
	}
	return Example{c.level, size, c.run}
}

// progressCases returns c with each combination of values for the peers of a cluster. If there are
// many, it leaves out those that differ only in the order of the peers.
func (c leaderCase) progressCases(size int, values ...int) (list []Example) {
	combinations := tuples(size-1, values...)
	for _, c.progress = range combinations {
		if len(combinations) <= 16 || slices.IsSorted(c.progress) {
			list = append(list, c.example())
		}
	}
	return list
}

func sendExamples() (list []Example) {
	for _, own := range logs(2, 2) {
		for has := range len(own) + 1 {
			for n := 1; n <= 2; n++ {
				c := leaderCase{level: 5, own: own, peerLog: own[:has], commands: n}
				list = append(list, c.progressCases(3, n)...)
			}
		}
	}
	return slices.Concat(list, leaderCase{level: 5, commands: 2}.progressCases(5, silent, 2),
		leaderCase{level: 5, padding: 3, commands: 1}.progressCases(3, 1))
}

func commitExamples() (list []Example) {
	for _, size := range []int{3, 5} {
		values := []int{silent}
		for n := 1; n <= 4-size/2; n++ {
			values = append(values, n)
			c := leaderCase{level: 7, commands: n}
			list = append(list, c.progressCases(size, values...)...)
			c.reversed = true
			if n > 1 {
				list = append(list, c.progressCases(size, values...)...)
			}
		}
		c := leaderCase{level: 7, own: log{1}, peerLog: log{1}, commands: 1}
		list = append(list, c.progressCases(size, silent, 0, 1)...)
	}
	longerPeers := leaderCase{level: 7, own: log{1}, peerLog: log{1, 1, 1}, commands: 1,
		progress: []int{0, 0, silent, silent}}
	// Indexes 9 and 10 expose sorting numbers as strings.
	twoDigits := leaderCase{level: 7, padding: 8, commands: 2}
	return slices.Concat(list, twoDigits.progressCases(3, silent, 1, 2),
		twoDigits.progressCases(5, 1, 2), []Example{longerPeers.example()})
}

func figure8Examples() (list []Example) {
	for _, own := range logs(2, 2) {
		values := []int{silent}
		for n := range 3 {
			values = append(values, n)
			c := leaderCase{level: 10, own: own, peerLog: own, commands: n}
			if len(own)+n > 0 {
				list = append(list, c.progressCases(3, values...)...)
			}
		}
	}
	five := leaderCase{level: 10, own: log{1}, peerLog: log{1}, commands: 1}
	stale := leaderCase{level: 10, own: log{2}, commands: 1, stale: true,
		progress: []int{silent, 1, silent, silent}}
	return slices.Concat(list, five.progressCases(5, silent, 0, 1), []Example{stale.example()})
}

// leading is a leaderCase that is running.
type leading struct {
	leaderCase
	*server
	peers map[int]*server

	term      int
	log       []entry     // the leader's log, as far as it is known
	confirmed map[int]int // by peer, the last index in the successful replies that have arrived
	announced map[int]int // by peer, the highest leaderCommit that was sent
	lastReply *call
}

func (c leaderCase) run(w *world) {
	s := w.start(1, len(c.progress)+1)
	l := &leading{leaderCase: c, server: s, peers: map[int]*server{}, log: c.own.entries(),
		confirmed: map[int]int{}, announced: map[int]int{}}
	var held []exchange
	if c.stale {
		held = append(held, l.staleReply())
	}

	s.seedLog(c.own)
	s.enterTerm(c.after, c.own)
	if c.level == 10 && len(c.own) > 0 {
		s.campaign() // another server may have led this term, and may have other entries
	}
	w.addRows(c.own.row("Its log was"))

	s.elect()
	l.term, s.afterCall = s.Term(), l.check
	l.showProgress()
	l.check()

	for range c.padding {
		l.addCommand()
	}
	for n := range c.commands + 1 {
		if n > 0 {
			l.addCommand()
		}
		for i, progress := range c.progress {
			if progress == n {
				held = append(held, l.replicate(i+2))
			} else if progress > n && n > 0 {
				l.confirm(l.replicate(i + 2))
			}
		}
	}

	if c.reversed {
		slices.Reverse(held)
	}
	for _, x := range held {
		l.confirm(x)
	}

	l.checkProgress()
}

// staleReply lets S1 lead an earlier term, and returns a reply in which S2 confirms its entries.
func (l *leading) staleReply() exchange {
	l.elect()
	for i := range 3 {
		l.command(firstCommand + 50 + i)
	}
	skipIf(l.Term() >= l.own.lastTerm())
	return l.exchange(l.peer(2))
}

func (l *leading) peer(id int) *server {
	if l.peers[id] == nil {
		l.peers[id] = l.world.start(id, l.size)
		l.peers[id].seedLog(l.peerLog)
	}
	return l.peers[id]
}

// showProgress replaces the picture with the leader's log and what its peers have confirmed.
func (l *leading) showProgress() {
	w := l.world
	if !w.traced {
		return
	}
	w.given = []row{withLabel("Its log is", withNote(entryRow(0, l.log),
		fmt.Sprintf("It leads term %d in a cluster of %d servers.", l.term, l.size)))}
	for id := 2; id <= l.size; id++ {
		w.addRows(withLabel(nameOf(id)+" has confirmed", entryRow(0, l.log[:l.confirmed[id]])))
	}
}

func (l *leading) addCommand() {
	l.afterCall = nil // the call can be checked only when the index of its entry is known
	command := firstCommand + len(l.log)
	index := l.command(command)
	if index <= len(l.log) {
		l.show()
		l.world.require(describesLog, "Your leader gave a command an index that is already taken",
			fields("index", len(l.log)+1), fields("index", index))
	}
	skipIf(index > len(l.log)+1+maxNoOps)
	for len(l.log) < index-1 {
		l.log = append(l.log, entry{Term: l.term}) // a no-op that it has not yet sent
	}
	l.log, l.afterCall = append(l.log, entry{l.term, command}), l.check
	l.showProgress()
	l.check()
}

// replicate exchanges messages until a peer has the leader's log. It does not deliver the last
// reply, but returns it.
func (l *leading) replicate(id int) exchange {
	var first exchange
	repeats := 0
	for i, last := 0, len(l.log); ; i++ {
		x := l.exchange(l.peer(id))
		if x.confirmed >= last {
			return x
		}
		repeats++
		if i == 0 || string(x.request.Payload) != string(first.request.Payload) {
			first, repeats = x, 0 // the first of a series of equal requests
		}
		if i == maxExchanges {
			skipIf(l.world.large && repeats < maxExchanges/2) // it may send a long log in parts
			l.failToReplicate(first)
		}
		l.confirm(x)
	}
}

// confirm delivers a reply.
func (l *leading) confirm(x exchange) {
	if id := x.request.To; x.request.message().Term == l.term && x.confirmed >= 0 {
		l.confirmed[id] = max(l.confirmed[id], x.confirmed)
		l.showProgress()
	}
	l.deliver(x)
	l.lastReply = l.last
}
