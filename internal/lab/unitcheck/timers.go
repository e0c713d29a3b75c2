package unitcheck

// This file has the examples about the election timer: those of level 1, and two of level 3.

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

const timedOutAfterHeartbeat = "Your server timed out right after it heard from the leader"

func heartbeatExamples() (list []Example) {
	for _, l := range []log{{}, {1}} {
		for _, known := range []bool{false, true} {
			prepare := func(s *server) {
				if known {
					s.receiveAppend(1, nil, 0, 0)
				}
			}
			list = append(list, Example{1, len(l), func(w *world) {
				w.checkTimerReset(timedOutAfterHeartbeat, prepare,
					func(s *server) { s.receiveAppend(1, l, 0, 0) })
			}})
		}
		list = append(list, Example{1, len(l) - 1, func(w *world) {
			s := w.start(1, 3)
			s.receiveAppend(1, l, 0, 0)
			s.show()
			s.mustTimeOut()
		}})
	}
	return append(list, Example{1, 2, betweenHeartbeats})
}

// timesOut reports whether the server starts an election or a pre-vote within a duration.
func (s *server) timesOut(duration raft.Time) bool {
	term := s.Term()
	s.votes = nil
	return s.wait(duration, func() bool {
		return len(s.votes) > 0 || s.Term() > term || s.Role() != follower
	})
}

// mustTimeOut returns the time after which a follower times out.
func (s *server) mustTimeOut() raft.Time {
	began := s.Now
	if !s.timesOut(maxWait) {
		s.failToCampaign()
	}
	return s.Now - began
}

func (s *server) failToCampaign() {
	w, broken := s.world, timerRuns
	if s.Role() == candidate {
		broken = campaigns
	}
	if s.last.Handler == "onElectionTimeout" || len(w.shown) == 0 {
		s.show()
	}
	w.addRows(row{Label: "Then", Note: "No more messages arrive."})
	actual := withNote(s.state(), "It waits forever.")
	if s.Due() == step.Never {
		actual.Note = "Its election timer is not running, so it waits forever."
	} else if s.Due() > s.Now+maxWait {
		actual.Note = fmt.Sprintf("It waits for more than %d seconds.", maxWait/raft.Second)
	}
	w.fail(broken, "Your server never starts the next election",
		note("It starts an election after its timeout."), actual)
}

// checkTimerReset checks that an event just before the election timeout restarts that timeout. A
// twin with the same random numbers shows when the timeout is due.
func (w *world) checkTimerReset(title string, prepare, event func(*server)) {
	twin, s := w.start(1, 3), w.start(1, 3)
	prepare(twin)
	prepare(s)
	timeout := twin.mustTimeOut()
	skipIf(s.timesOut(timeout - raft.Millisecond))
	w.addRows(withLabel("It was", withNote(s.state(), "Its election timeout ends in 1 ms.")))
	event(s)
	s.show()
	if s.timesOut(raft.Millisecond) {
		w.fail(timerRuns, title, note("It waits for a whole new election timeout."),
			note("It times out 1 ms later."))
	}
}

// betweenHeartbeats fails if the election timeout is never as long as the heartbeat interval.
func betweenHeartbeats(w *world) {
	const tries = 20
	skipIf(w.style.heartbeat == 0)
	s := w.start(1, 3)
	var heard raft.Time
	var heartbeat *call
	for range tries {
		s.receiveAppend(s.Term()+1, nil, 0, 0)
		skipIf(s.Role() != follower)
		heard, heartbeat = s.Now, s.last
		if !s.timesOut(w.style.heartbeat) {
			return
		}
	}
	w.show(heartbeat)
	w.fail(timerRuns, "Your server times out before the next heartbeat can arrive",
		note(fmt.Sprintf("It waits longer than the %d ms between two heartbeats.",
			w.style.heartbeat/raft.Millisecond)),
		note(fmt.Sprintf("It times out %d ms later.", (s.Now-heard)/raft.Millisecond)))
}

func voteBeforeTimeout(w *world) {
	w.checkTimerReset("Your server timed out right after it granted a vote", func(*server) {},
		func(s *server) { skipIf(!s.receiveVoteRequest(2, 1, nil).VoteGranted) })
}

func repeatedRefusals(w *world) {
	twin, s := w.start(1, 3), w.start(1, 3)
	skipIf(!twin.receiveVoteRequest(2, 1, nil).VoteGranted)
	twin.show()
	timeout := twin.mustTimeOut()
	s.receiveVoteRequest(2, 1, nil)
	var refusal *call
	for range 40 {
		skipIf(s.receiveVoteRequest(3, 1, nil).VoteGranted)
		refusal = s.last
		if s.timesOut(timeout / 4) {
			return
		}
	}
	w.given[0].Note, w.shown = "It grants the vote.", nil
	w.show(refusal)
	w.given[1].Note = "It refuses. The request arrives again and again."
	w.fail(timerRuns, "Your server puts off its election when it refuses a vote",
		note("It starts an election after its timeout."),
		note("It does not time out while the requests keep arriving."))
}
