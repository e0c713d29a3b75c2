// Package raft implements one Raft server as a deterministic state machine.
//
// The package has no clock, goroutine, disk or network, and its randomness comes from a seed. The
// caller, called the host, passes the current time and a batch of inputs to [Node.Step], and
// carries out the [Output]. The same code therefore runs in a simulation, in a browser and in a
// real server.
//
//	[]Input                                Output
//	  messages from peers                    Save     what to persist, as one write
//	  proposals and reads       +------+     Send     messages that may be sent now
//	  membership changes    --> | Step | --> Apply    committed entries
//	  leadership transfers      +------+     Answers  one for each request
//	  completed disk writes                  Notes    each decision, with its reason
//	  the applied index                      Install  a snapshot to load
//	  snapshot data                          Fetch    snapshot data to read
//	                                         Wake     when the next timer expires
//
// A message that depends on a disk write is held inside the Node, and appears in Output.Send only
// after the host has reported the write with [Saved]. The host never has to order writes and sends.
// The package has no logger: each decision produces a [Note] instead.
//
// "Section 5.2" and "Figure 2" refer to "In Search of an Understandable Consensus Algorithm
// (Extended Version)" by Ongaro and Ousterhout, 2014. "Thesis 9.6" refers to Ongaro's dissertation.
//
// # Reading order
//
// With Figure 2 beside you, read the files in this order:
//
//  1. State: types.go, then the Node struct in node.go. currentTerm, votedFor, log, commitIndex and
//     lastApplied are the fields term, vote, log, commit and applied. nextIndex and matchIndex are
//     next and match in progress.go.
//  2. The RPCs: message.go. A reply is a separate message.
//  3. The interface to the host: Step in node.go, with input.go and output.go.
//  4. Standard in rules.go. Most conditions of Figure 2 are small functions in that table, which
//     the other files call as n.rules.Name. The indirection lets tests inject historical bugs.
//  5. Rules for all servers: receive.go compares terms and dispatches each message, and timers.go
//     fires the timeouts.
//  6. Candidates and RequestVote: election.go.
//  7. Leaders: replication.go sends AppendEntries and handles the replies.
//  8. The receiver of AppendEntries: appendReceived in following.go. Its steps 2 to 5 are the calls
//     of rules.Matches, takeEntries and commitAsFollower.
//  9. Committing and applying: commit.go.
//  10. "Updated on stable storage before responding to RPCs": save.go.
//
// On a first reading, skip every branch that mentions doubt, forgot, a reminder, room, lazy,
// latency or quiescence. They belong to the extensions below.
//
// The remaining parts of the paper and the thesis are:
//
//   - Membership changes (section 6, thesis 4): membership.go has the Configuration type,
//     configs.go tracks the configurations in the log, and change.go is the leader's procedure.
//   - Snapshots (section 7): snapshot.go.
//   - Linearizable reads, with ReadIndex or leases (section 8, thesis 6.4): read.go.
//   - Leadership transfer (thesis 3.10): transfer.go.
//   - Pre-vote (thesis 9.6): election.go. Check-quorum (thesis 6.2): checkquorum.go.
//
// The supporting files are config.go (settings), log.go and run.go (the log in memory), image.go
// (the persistent state), status.go and availability.go (introspection), note.go and reason.go
// (decision notes), and broken.go and invariants.go (assertions).
//
// # Extensions
//
// Neither the paper nor the thesis specifies these mechanisms, although the thesis suggests moving
// leadership to a more suitable server (3.10) and replicating to a bare majority (11.7.2). A name
// in parentheses is the field of [Config] that enables the mechanism.
//
// Recovery from lost data. Raft assumes that a disk never loses what it has synced. These rules
// handle disks that do. They affect safety, and RECOVERY.md has the argument for them.
// Their settings are on unless they are turned off (fixes.go).
//
//   - Damage classification, damage.go: maps what a store finds at startup to the next two states.
//   - Doubt, doubt.go: a server that may have lost acknowledged entries, for example in a torn
//     write, is doubtful until it has caught up. It serves no reads, and its vote counts only in an
//     election in which all members, including learners, vote for the same candidate. A learner
//     whose log is ahead of such a candidate's campaigns itself, and so does one after StandIn.
//   - Limited campaigns (LimitCampaigns), doubt.go: so does a removed server, but it stops when
//     the candidates stop asking for its vote.
//   - Forgot, forgot.go: a server that may also have lost its term and vote stays out of elections
//     for two timeouts. It counts towards commits only after an entry that was created since its
//     restart has been committed without it, or saved by all members.
//   - Rollback detection, forgot.go: a leader remembers what each follower has acknowledged, and
//     notifies one that restarts from an older copy of its disk. StrictRollback closes gaps in the
//     original form of this check.
//   - Stale rejections (SkipStaleRejections), replication.go: a re-elected leader learns nothing
//     about a follower from the rejection of a request of its earlier term. It could otherwise
//     count a follower towards a commit before that follower has recovered.
//   - Re-election (Reelect), reelect.go: a doubtful vote does count for the former leader, whose
//     log cannot be behind the entries that were lost.
//   - Caution (Caution), caution.go: a server whose stored membership may be obsolete waits before
//     it campaigns, so that the current members can reach it first.
//   - Joining, join.go: a server that knows of an existing cluster does not campaign until it has
//     caught up with a leader.
//
// Availability. These change only when messages are sent or refused, and who campaigns when.
//
//   - Full disks, room.go: a follower with a full disk rejects new commands. A leader with a full
//     disk transfers leadership, and a leader rejects proposals that no quorum could store.
//     Commands that free space (Frees) are accepted for longer.
//   - Repair without hints (Rules.UsesHints), hint.go: in a simulation, a leader can lower
//     nextIndex by only one entry per rejection.
//   - Space, space.go: entries and snapshots wait until a budget grants them disk space.
//   - Waiting for space, space_wait.go: while a quorum waits for disk space, a leader holds back
//     ordinary commands, so that renewals do not queue behind them in the log.
//   - Deleted logs, deleted_log.go: a server whose files were deleted keeps replicating, but does
//     not count towards the quorum that a reply to a client needs.
//   - Stuck disks (CheckQuorum), checkquorum.go and timeouts.go: a leader steps down if its own
//     disk makes no progress.
//   - Prompt heartbeats (PromptBeats), prompt.go: a leader also sends heartbeats at a follower's
//     match index, which the follower can answer without waiting for an fsync.
//   - Changing timers (Node.SetTimers), settimers.go: a simulation can change the timeouts of a
//     running node, and keep its election timer from starting a campaign.
//   - Adaptive timeouts (Adaptive), timeouts.go and latency.go: timeouts grow with the measured
//     round-trip and fsync times, back off after failed elections, and are delayed after a stall of
//     the process. A server that grants a pre-vote postpones its own campaign, to avoid split
//     votes. Leases depend only on configured timeouts.
//   - Transfers after data loss (AwaitRecovery), transfer.go: a leader sends TimeoutNow to a
//     server that started with an empty or older disk only once that server has recovered.
//   - Transfers under load (AwaitProposals), transfer.go: a leader waits for its pending proposals
//     before it sends TimeoutNow.
//   - Preferred leaders (Preferred), preferred.go: a leader transfers leadership to a preferred
//     server that has caught up, by an ordinary leadership transfer.
//   - Slow leaders (StableLeader), slowleader.go: if a quorum of other voters has disks that are
//     several times faster than the leader's, the leader transfers leadership to one of them.
//   - Transfer backoff (StableLeader), backoff.go: a server that has failed as leader is chosen for
//     these two kinds of transfer only after it has been healthy for a while.
//   - Slow state machines (TrackMachines), slowmachine.go: a leader whose machine is stuck
//     transfers leadership to a voter whose machine is further ahead. No transfer goes to a voter
//     whose machine is behind if there is a better one.
//   - Retention for snapshots (CatchUpBytes), retain.go: a leader does not compact the entries that
//     a member will need after it has installed a snapshot.
//   - Graceful shutdown, node.go and transfer.go: after [StepDown] a leader transfers leadership,
//     and the server no longer campaigns. A leader whose disk fails also names a successor.
//   - Unreadable snapshots, snapshot.go: a follower rejects a snapshot that its state machine
//     cannot load, and accepts it again only after a backoff.
//
// Efficiency. These do not change the rules for votes or commits.
//
//   - Lazy replication (LazyInterval), lazy.go: followers that the last commit did not need receive
//     their entries in batches. With three voters, a follower that rejects the pre-vote of a server
//     with a shorter log also campaigns early, but never before ElectionMin.
//   - Quiescence (QuiesceAfter), quiesce.go: an idle group stops its heartbeats and election
//     timers.
//   - Slower idle heartbeats (RestBeat), replication.go: an older alternative to quiescence.
//   - Bodies on disk (KeepBytes), memory.go and bare.go: the bodies of old applied entries are
//     evicted from memory, and the host reads them from the store when they must be sent.
//   - Batched allocation, bodies.go: the most frequent messages are allocated in groups.
//
// Log metadata. Each log prefix has a rolling digest, digest.go, with which checkers compare logs.
// Each entry has a byte position in the log, which Config.Patch can write into the entry's body. A
// follower ignores an append whose positions do not fit its log.
//
// # Differences from the paper
//
// The core differs from Figures 2 and 13 in these details, many of which come from the text of the
// paper or the thesis:
//
//   - Every message carries its sender's boot number (Config.Boot), and a leader's messages also
//     carry the receiver's. A server can therefore recognise messages from before a restart.
//   - Pre-vote and check-quorum are on by default. They only prevent elections and make leaders
//     step down, so they cannot affect safety.
//   - A server that has heard from a leader within the minimum election timeout rejects votes as
//     well as pre-votes (section 6, thesis 4.2.3), except during a leadership transfer. Rejecting a
//     vote is always safe.
//   - A pre-vote request never changes a term: the proposed term is in the message body. A
//     rejection carries the voter's own term, so that a stale pre-candidate learns it.
//   - A rejected append includes an index and a term as a hint for where the leader should probe
//     next (end of section 5.3). A follower truncates its log only at an actual conflict.
//   - Every leader appends a no-op at the start of its term (section 8, thesis 6.4).
//   - A follower ignores a snapshot that is not ahead of its commit index, and accepts chunks only
//     in order. It loads every snapshot that it installs into its state machine, also if it keeps
//     its log, where Figure 13 replies without loading.
//   - A server applies an entry only when the entry is both committed and on its own disk, which is
//     later than the paper requires.
//   - A configuration takes effect when it is appended, also for single-server changes (thesis
//     4.1). Every change waits until the leader has committed an entry of its own term, which
//     single-server changes need for safety (Ongaro, raft-dev, July 2015).
//   - A new server joins as a learner, and the leader promotes it when it has caught up (thesis
//     4.2.1).
//   - A leader rejects a membership change if too few of the new voters have responded recently to
//     commit it, because the change could not be undone.
//   - A server accepts requests from servers outside its configuration, which may be outdated
//     (thesis 4.1). It counts replies only from members.
//   - Reads do not go through the log (section 8, thesis 6.4). A lease is shorter than the minimum
//     election timeout, to allow for clock drift, and voters honour it across a restart. A
//     leadership transfer ends the lease until a later entry is committed.
//
// # Embedding
//
// Package host implements the loop around a Node that the simulator and the server share, and the
// examples show a minimal one. If you write your own:
//
//   - Make Output.Save durable before you pass [Saved]. [Image.Save] defines what a store must do
//     with a write, and [New] restarts a Node from the resulting [Image].
//   - The host takes the snapshots of its own state machine. Write the snapshot, set
//     Image.Snapshot, and only then pass [Snapshotted]. The Node then compacts its log, so New
//     rejects an image that does not refer to the snapshot.
//   - Encode messages with AppendMessage and DecodeMessage from package trace.
//   - [Output.Placed] returns the index of a proposal as soon as it is in the leader's log.
//
// # Ownership
//
// The core does not copy payloads. The bytes of a proposal, of a received message and of the
// [Image] passed to [New] become part of the log, and outputs refer to the same memory. Never
// modify them afterwards, even after the entry was applied, and treat everything in an [Output] as
// read-only. Package server makes the copies for programs that embed it.
package raft
