package unitcheck

// This file drives one server through its handlers.

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

const (
	follower, candidate, leader = "follower", "candidate", "leader"
	requestVote, appendEntries  = "RequestVote", "AppendEntries"

	maxServers = 5

	// maxWait is how long a server may take to do what it must do eventually.
	maxWait = 2000 * raft.Second
	// maxTimeouts limits the timers that fire during one wait.
	maxTimeouts = 3000
)

// server is one server with a clock of its own.
type server struct {
	*jsraft.Probe
	world    *world
	id, size int

	votes, appends []*request        // the requests that it has sent
	applied        []step.CourseBody // without no-ops
	last           *call
	delivering     [maxServers + 1]*call // by peer, the call whose appends are being delivered
	electionTerm   int                   // the term of its latest election
	afterCall      func()                // may be nil
}

// request is a request that a server has sent.
type request struct {
	jsraft.Request
	call    *call
	decoded *message
	checked bool
}

func (r *request) message() *message {
	if r.decoded == nil {
		r.decoded = decode(r.Payload)
	}
	return r.decoded
}

// start starts a server with an empty disk, in a cluster of the given size.
func (w *world) start(id, size int) *server {
	s := &server{world: w, id: id, size: size}
	s.boot(nil, 0, func() row { return row{Label: "It starts"} })
	skipIf(s.Term() > 1 || s.Role() != follower)
	return s
}

// restart returns the server that results from a crash and a restart.
func (s *server) restart() *server {
	saved, disk := s.Disk()
	next := &server{world: s.world, id: s.id, size: s.size, electionTerm: s.electionTerm}
	next.boot(disk, s.Now, func() row {
		return withLabel("S1 crashes and restarts", fields("saved", formatValue(saved)))
	})
	return next
}

func (s *server) boot(disk []byte, now raft.Time, event func() row) {
	w := s.world
	probe, err := jsraft.NewProbe(w.program, step.Boot{Node: s.id - 1, Seed: uint64(s.id),
		Disk: disk, Trace: w.traced, Quiet: !w.traced})
	if err != nil {
		panic(outcome{err: err})
	}
	s.Probe, probe.Now, w.servers = probe, now, append(w.servers, s)
	s.record(s.Start(s.size), event)
}

// record takes note of what a handler did.
func (s *server) record(e jsraft.Effects, event func() row) {
	w := s.world
	if err := w.ctx.Err(); err != nil {
		panic(outcome{err: err})
	}

	w.calls++
	w.foreign = w.foreign || s.MissedField()
	s.last = (&call{Effects: e, event: event})
	if e.Failure != nil {
		skipIf(w.large && s.ExceededLimit())
		w.crash(s.last)
	}

	for _, r := range e.Requests {
		switch r.Kind {
		case requestVote:
			s.votes = append(s.votes, &request{Request: r, call: s.last})
		case appendEntries:
			s.appends = append(s.appends, &request{Request: r, call: s.last})
		}
	}
	for _, a := range e.Applied {
		if a.Command != 0 {
			s.applied = append(s.applied, a)
		}
	}

	if s.afterCall != nil {
		s.afterCall()
	}
}

// show adds the server's latest call to the picture.
func (s *server) show() { s.world.show(s.last) }

// state returns the server's role and term.
func (s *server) state() row { return fields("role", s.Role(), "currentTerm", s.Term()) }

// lastApplied returns the index of the last command that the server has applied, or 0.
func (s *server) lastApplied() int {
	if len(s.applied) == 0 {
		return 0
	}
	return int(s.applied[len(s.applied)-1].Index)
}

// wait fires the server's timers until done returns true or the duration has passed. It returns
// the last result of done.
func (s *server) wait(duration raft.Time, done func() bool) bool {
	end := s.Now + duration
	for fired := 0; !done(); fired++ {
		if s.Due() > end {
			s.Now = end
			return false
		}
		skipIf(fired == maxTimeouts)
		e := s.Fire()
		s.record(e, func() row {
			if e.Handler == "onElectionTimeout" {
				return row{Label: "Its election timer fires"}
			}
			return row{Label: "Its heartbeat timer fires"}
		})
	}
	return true
}

// pause advances the clock without firing a timer, as if the process had been suspended. A server
// that ignores candidates shortly after a heartbeat (section 6 of the paper) then listens again.
func (s *server) pause() { s.Now += 60 * raft.Second }

// receive delivers a request, and returns the reply.
func (s *server) receive(from int, kind string, payload []byte) *message {
	s.record(s.Receive(from, kind, payload), func() row {
		if kind == requestVote {
			return withLabel(nameOf(from)+" asks for a vote", decode(payload).voteRow())
		}
		return withLabel("The leader sends", decode(payload).appendRow())
	})
	return decode(s.last.Reply)
}

// receiveVoteRequest delivers the vote request of a candidate with the given log.
func (s *server) receiveVoteRequest(from, term int, l log) *message {
	lastTerm := l.lastTerm()
	if len(l) == 0 {
		lastTerm = s.world.style.noLastTerm
	}
	return s.receive(from, requestVote, fmt.Appendf(nil,
		`{"term":%d,"candidateId":%d,"lastLogIndex":%d,"lastLogTerm":%d}`,
		term, from, len(l), lastTerm))
}

// receiveAppend delivers the entries of l after the index previous, from the leader of a term.
func (s *server) receiveAppend(term int, l log, previous, commit int) *message {
	w, previousTerm := s.world, l[:previous].lastTerm()
	if previous == 0 {
		previousTerm = w.style.noPreviousTerm
	}
	w.foreign = w.foreign || len(l)-previous > w.style.maxBatch
	from := s.size
	if s.id == from {
		from--
	}
	entries, _ := json.Marshal(l.entriesAfter(previous))
	return s.receive(from, appendEntries, fmt.Appendf(nil, `{"term":%d,"leaderId":%d,`+
		`"prevLogIndex":%d,"prevLogTerm":%d,"entries":%s,"leaderCommit":%d}`,
		term, from, previous, previousTerm, entries, commit))
}

// seedLog replicates a log to the server, without committing it.
func (s *server) seedLog(l log) {
	skipIf(len(l) > 0 && s.Term() > l.lastTerm())
	skipIf(len(l)/s.world.style.maxBatch > maxExchanges)
	for stored := 0; stored < len(l); {
		end := stored + min(len(l)-stored, s.world.style.maxBatch)
		if !s.receiveAppend(l.lastTerm(), l[:end], stored, 0).Success {
			skipIf(s.world.large)
			s.show()
			s.failSuccess(true)
		}
		stored = end
	}
	// A server need not store more entries at once than its own leader would send.
	skipIf(s.world.large && len(l) > 0 && !s.endsLike(l))
}

// endsLike reports whether the server's replies to heartbeats show that its log ends where l does.
func (s *server) endsLike(l log) bool {
	term := l.lastTerm()
	return !s.receiveAppend(term, l.then(1, term), len(l)+1, 0).Success &&
		s.receiveAppend(term, l, len(l), 0).Success
}

// enterTerm makes a server with the log l a follower in a term, unless it has reached that term.
func (s *server) enterTerm(term int, l log) {
	if s.Term() < term {
		s.receiveAppend(term, l, len(l), 0)
		skipIf(s.Term() != term || s.Role() != follower)
	}
}

// deliverReply delivers the reply to a request.
func (s *server) deliverReply(r *request, reply []byte) {
	s.record(s.Answer(r.Request, reply), func() row {
		m := decode(reply)
		shown := fields("term", m.Term, "success", m.Success)
		if r.Kind == requestVote {
			shown = fields("term", m.Term, "voteGranted", m.VoteGranted)
		}
		shown.Message = true
		return withLabel(nameOf(r.To)+" replies", shown)
	})
}

// reply delivers a reply that has only the fields of Figure 2.
func (s *server) reply(r *request, term int, agrees bool) {
	name := "success"
	if r.Kind == requestVote {
		name = "voteGranted"
	}
	s.deliverReply(r, fmt.Appendf(nil, `{"term":%d,"%s":%t}`, term, name, agrees))
}

// command delivers a command to a leader, and returns the index of its entry.
func (s *server) command(command int) int {
	s.record(s.Command(command), func() row { return row{Label: "A client sends a command"} })
	skipIf(s.last.Index == 0) // a new leader may refuse commands for a while
	return s.last.Index
}

// latestTo returns the last of the requests that goes to a peer, or nil.
func latestTo(requests []*request, peer int) *request {
	for _, r := range slices.Backward(requests) {
		if r.To == peer {
			return r
		}
	}
	return nil
}
