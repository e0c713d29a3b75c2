package unitcheck

// This file finds out how a program writes its messages, where the API leaves a choice. A server
// needs to understand only the messages that its own program can send.

import (
	"bytes"
	"encoding/json"
	"math"

	"github.com/raftarium/raftarium/raft"
)

// style describes the requests of a program.
type style struct {
	noLastTerm, noPreviousTerm int       // lastLogTerm and prevLogTerm for index 0: 0 or -1
	maxBatch                   int       // the largest number of entries in one request
	privateFields              bool      // they have fields that an example cannot fill in
	heartbeat                  raft.Time // the interval of heartbeats, or 0 if it is unknown
}

// findStyle watches the program's servers talk to each other. If they fail to, the style is that of
// the paper, and an example will show the mistake.
func findStyle(w world) style {
	found := style{maxBatch: math.MaxInt}
	for _, watch := range []func(*world){found.watchVote, found.watchHeartbeats,
		found.watchAppends} {
		w.attempt(watch)
	}
	return found
}

func (s *style) watchVote(w *world) {
	r, voter := w.start(1, 3).campaign()[0], w.start(2, 3)
	s.watchFields(r)
	voter.pause()
	if voter.receive(1, requestVote, r.Payload).VoteGranted {
		s.noLastTerm = min(r.message().LastLogTerm, 0)
	}
}

func (s *style) watchHeartbeats(w *world) {
	first, peer := w.start(1, 3), w.start(2, 3)
	try(first.elect) // before level 2, a server leads without an election
	var sentAt [2]raft.Time
	for i := range sentAt {
		first.appends = nil
		first.deliver(first.exchange(peer))
		sentAt[i] = first.Now
	}
	s.heartbeat = sentAt[1] - sentAt[0]
}

func (s *style) watchAppends(w *world) {
	const commands = 5
	first, peer := w.start(1, 3), w.start(2, 3)
	last := 0
	batch := 0
	first.elect()

	exchange := func() int {
		x := first.exchange(peer)
		m := x.request.message()
		s.watchFields(x.request)
		batch = max(batch, len(m.Entries))
		if x.confirmed >= 0 {
			s.noPreviousTerm = min(s.noPreviousTerm, m.PrevLogTerm)
		}
		first.deliver(x)
		return x.confirmed
	}

	exchange()
	for i := range commands {
		last = first.command(firstCommand + i)
	}

	for range maxExchanges {
		if exchange() >= last {
			if batch > 0 && batch < commands-1 {
				s.maxBatch = batch
			}
			return
		}
	}
}

func (s *style) watchFields(r *request) {
	decoder := json.NewDecoder(bytes.NewReader(r.Payload))
	decoder.DisallowUnknownFields()
	s.privateFields = s.privateFields || decoder.Decode(&message{}) != nil
}
