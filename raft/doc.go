// Package raft is one Raft server as a pure function.
//
// A Node is a value with one method that matters:
//
//	           +--------------------------------------+
//	[]Input -> |  Node.Step(now, inputs, *Output)     | -> notes    why, in order
//	           |                                      |    save     what must become durable
//	   time    |  node.go        dispatch             |    send     what may leave at once
//	 messages  |  election.go    who leads            |    apply    what is committed, saved here
//	proposals  |  replication.go how logs grow equal  |    answers  one for each request
//	    reads  |  commit.go      what is safe         |    install  a snapshot for the machine
//	  changes  |  read.go        what may be read     |    fetch    snapshot bytes to send
//	transfers  |  configs.go     who takes part       |    wake     when time alone matters next
//	    saved  |  change.go      who joins and leaves |
//	  applied  |  transfer.go    who shall lead       |
//	           |  snapshot.go    what is cut          |
//	           |  doubt.go       what a disk lost     |
//	           +--------------------------------------+
//
// There is no clock, thread, chance, disk or network in it: time is an input and a deadline is an
// output, so that the same code runs in a deterministic simulation, in a page and in a process.
//
// The life of a step: every input at hand goes in together; the node decides, and each decision
// leaves one Note with its reason and the paper's section; messages to one peer are formed once, at
// the end; what must wait for the disk is held back by the node itself and appears in Output.Send
// only in the step that took the Saved which it needs. The host never orders anything.
//
// # Embedding
//
// Package host is a loop around a Node that package sim and package server share; the example shows
// a shorter one. Whoever writes another one needs to know:
//
//   - What Output.Save asks for is made durable before Saved is said; Image.Save says what a store
//     has to do, and a Node is started again from that Image.
//   - A snapshot of the host's own machine is the host's affair: it writes the file, sets
//     Image.Snapshot, and then says Snapshotted. If the image does not name the snapshot, New
//     refuses it at the next start, as the log before it is gone.
//   - Package trace has the codec of messages: AppendMessage and DecodeMessage.
//   - Output.Placed returns the index of a proposal as soon as it is in the leader's log.
//
// Sections are those of "In Search of an Understandable Consensus Algorithm (Extended Version)",
// Ongaro and Ousterhout 2014 ("section 5.2"), and of Ongaro's thesis ("thesis 9.6").
//
// # Divergences
//
// Where this core differs from the paper, and why that is safe:
//
//   - Pre-vote (thesis 9.6) and check-quorum (thesis 6.2) are on by default. They only prevent
//     elections and end leaderships; a vote is still needed to lead.
//   - A voter that heard a leader within the minimum election time-out refuses votes as well as
//     pre-votes (thesis 4.2.3 asks this for membership changes): refusing a vote is always safe.
//   - A pre-vote never changes a term; it carries the term it asks about in its body. Its refusal
//     carries the voter's own term, so that a stale pre-candidate learns of it.
//   - The rejection of an append carries a hint (index and term), and the leader probes from there
//     (section 5.3, last part). The leader proposes where to probe; only a proven conflict
//     truncates.
//   - A configuration is in force when it is appended, as in the paper, also where one voter
//     changes at a time (thesis 4.1). Any change waits for a commit of the leader's own term, which
//     single steps need to be safe (Ongaro, raft-dev, July 2015) and joint ones do not.
//   - A server that is new, or was a learner, gets its vote only when it has caught up (thesis
//     4.2.1); the leader that was asked sees to both steps.
//   - A change is refused that would leave too few voters who were heard of lately to commit it:
//     it could not be undone. To refuse a change is always safe.
//   - A request is taken from a server that this one's configuration does not name, as that may be
//     the older one (thesis 4.1); an answer counts only from a member.
//   - Reads need no entry in the log: they take the commit index, a round of heartbeats that the
//     leader counts itself, and the machine (thesis 6.4). A lease, where it is switched on, lasts
//     less than the shortest election time-out, as clocks may drift; voters keep its promise across
//     a restart; a transfer ends it until an entry made afterwards is committed.
//   - A vote that the leader itself asked for (leadership transfer, thesis 3.10) passes where a
//     leader was just heard: it hands over.
//   - A server that may have lost acknowledged entries (doubt.go) says so with its votes; they
//     count only in an election that every member granted. The paper has no such server. A learner
//     whose log is ahead of the voters' that ask it stands for election itself. A doubtful vote
//     does count for the former leader, whose log cannot be behind the lost one (reelect.go).
//   - A server that may also have lost its term and vote (forgot.go) counts towards commits only
//     after an entry that was created since its return has been committed without it, or saved by
//     all members. It stays out of elections for two timeouts, and may wait longer before it
//     campaigns (caution.go). docs/failure-model.md has the safety argument for these rules.
//   - A follower whose disk is full refuses new entries, and a leader refuses proposals that no
//     quorum could store, or transfers leadership (room.go). Both are equivalent to lost messages.
//   - With KeepBytes the bodies of applied entries are dropped from memory, and the host reads them
//     from the store when it sends them (memory.go). The log itself does not change.
//   - With LazyInterval, followers that the last commit did not need get their entries in batches,
//     which only delays messages. Among three voters, a follower that refuses a pre-vote because
//     the candidate's log is shorter also campaigns early, but never before ElectionMin (lazy.go).
//   - With PromptBeats the leader also sends heartbeats at a follower's match index, which the
//     follower can answer without waiting for its disk (prompt.go). They are ordinary appends.
//   - With Adaptive, timeouts follow the measured latency and back off, and pre-votes are used to
//     avoid split votes (timeouts.go). Leases rely on configured timeouts only.
//   - With QuiesceAfter an idle group stops its heartbeats and election timers (quiesce.go).
//   - With RestBeat an idle leader sends heartbeats less often. Safety does not depend on timing.
//   - A leader transfers leadership to a Preferred server that has caught up (transfer.go), by the
//     ordinary transfer of thesis 3.10.
//   - With CheckQuorum a leader also steps down when its own disk is stuck, which is always safe.
//   - Every leader appends a no-op at the start of its term (thesis 6.4).
//   - An entry is applied only where it is committed and saved, which is later than the paper asks.
package raft
