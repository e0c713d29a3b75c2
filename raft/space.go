package raft

// Claiming disk space (Config.Space). A server asks its budget before it accepts entries or a
// snapshot. A claim that fails is backpressure, and is repeated: a leader's host holds the proposal
// back, and a follower ignores the message, which its leader then sends again. A disk that is
// really full is reported separately; see room.go. For renewals, see space_wait.go.

// SpaceBudget grants disk space. Sizes are in bytes. A claim reports whether the caller may
// write now, and must not block.
type SpaceBudget interface {
	// ClaimLog claims space for new entries.
	ClaimLog(size uint64, kind LogClaim) bool
	// Waiting reports whether the last such claim has failed, and would fail again.
	Waiting() bool
	// ClaimIncomingSnapshot claims space for a leader's snapshot, instead of any earlier one. It
	// is called again for each chunk.
	ClaimIncomingSnapshot(size uint64) bool
	// ClaimLocalSnapshot claims space for a snapshot of this server's machine. The host calls it.
	ClaimLocalSnapshot() bool
}

// LogClaim says which entries need space.
type LogClaim uint8

// The kinds of claim.
const (
	ClaimProposal LogClaim = iota // a client's command
	ClaimAppend                   // entries from the leader
	ClaimDelete                   // entries that even a full disk accepts; see Config.Frees
)

// storedEntryCost is how many bytes an entry claims in addition to its body.
const storedEntryCost = 64

const (
	// maxChunkBackoff limits the growth of chunkTimeout.
	maxChunkBackoff = 2 * Second
	// incomingTimeout is how long a follower keeps a partial snapshot that no leader is sending.
	incomingTimeout = 10 * Second
)

// ClaimProposal claims space for a command that the next step will propose. It returns WhyNone if
// the command may be proposed, WhyWaitsForDisk if the host must hold it back and ask again, and
// WhyDiskFull if the host must refuse it.
func (n *Node) ClaimProposal(command []byte) Reason {
	if n.cfg.Space == nil || n.role != Leader {
		return WhyNone
	}
	if !n.hasRoomFor(command) {
		if n.expectsSuccessor() {
			return WhyWaitsForDisk
		}
		return WhyDiskFull
	}
	// The uncommitted entries are limited, because followers must accept them even on a full disk
	// before a later delete or renewal can commit.
	uncommitted := n.log.tip.Pos - n.log.markAt(n.commit).Pos + n.claimed
	size := uint64(len(command)) + storedEntryCost
	granted := !n.full && uncommitted < uint64(n.cfg.MaxWindow) && !n.quorumWaitsForSpace() &&
		n.cfg.Space.ClaimLog(size, ClaimProposal)
	if !granted && !(n.frees(command) && n.cfg.Space.ClaimLog(size, ClaimDelete)) {
		return WhyWaitsForDisk
	}
	n.claimed += uint64(len(command))
	return WhyNone
}

// expectsSuccessor reports whether this leader is full, and is about to transfer its leadership.
// That requires a quorum of other voters with free space.
func (n *Node) expectsSuccessor() bool {
	voters, outgoing := n.tallyPeers((*progress).takesAll)
	voters.Yes-- // tallyPeers always counts the leader
	return n.full && n.preferWait == 0 && n.rules.Agree(voters, outgoing)
}

func (p *progress) takesAll() bool { return p.alive() && p.room == roomForAll }

// claimEntries claims space for the new commands of an append, and reports whether it succeeded.
func (n *Node) claimEntries(a *AppendEntries) bool {
	size := uint64(0)
	for i := range a.Entries {
		if e := &a.Entries[i]; n.isNewCommand(e) {
			size += uint64(len(e.Data)) + storedEntryCost
		}
	}
	if n.full { // lacksRoom has rejected all other entries
		return size == 0 || n.cfg.Space.ClaimLog(size, ClaimDelete)
	}
	// A probe waits too, because its acknowledgement would make the leader send everything again.
	if (size == 0 && !n.cfg.Space.Waiting()) ||
		(size > 0 && n.cfg.Space.ClaimLog(size, ClaimAppend)) {
		n.spaceWait = spaceWait{}
		return true
	}
	return n.cfg.Frees != nil && n.claimWhileWaiting(a, size)
}

// postponeEntries handles an append whose claim has failed. The reply acknowledges no entry. It
// only confirms the leader, and unlike a rejection causes no immediate retry.
func (n *Node) postponeEntries(m *Message, a *AppendEntries) {
	n.ignore(m, WhyWaitsForDisk)
	n.commitAsFollower(m.From, a.Commit, a.PrevIndex)
	n.acknowledge(m.From, 0, a.Round, n.hardWrite)
}

// chunkTimeout returns how long a leader waits before it repeats a chunk. The time doubles with
// each attempt, because a member ignores chunks until it has space, and the repeated chunks of
// several groups could fill a slow link.
func (n *Node) chunkTimeout(p *progress) Time {
	if n.cfg.Space == nil {
		return n.roundTripTo(p)
	}
	return max(n.roundTripTo(p), min(p.chunkAt-p.offsetAt, maxChunkBackoff))
}

// claimSnapshot claims space for a chunk's snapshot, and reports whether the chunk may be written.
// It discards a partial snapshot that is superseded, or that no longer fits on a full disk.
func (n *Node) claimSnapshot(s *InstallSnapshot) bool {
	in := &n.incoming
	n.offeredAt = n.now
	if in.snapshot != s.Snapshot && in.next > 0 {
		n.discardIncoming()
		return false
	}
	granted := n.cfg.Space.ClaimIncomingSnapshot(s.Snapshot.Size)
	if !granted && n.full {
		n.discardIncoming()
	}
	in.snapshot = s.Snapshot
	return granted
}

// discardIncoming forgets the incoming snapshot, and frees its space by writing an empty first
// chunk. It does nothing if the write of this step already has a chunk.
func (n *Node) discardIncoming() {
	if n.out.Save.Chunk != nil {
		return
	}
	if n.incoming.next > 0 {
		n.save().Chunk = &Chunk{Snapshot: n.incoming.snapshot, To: n.cfg.ID}
	}
	n.incoming = incoming{}
}

// awaitsChunks reports whether a budget has been asked for a snapshot that is not complete yet.
func (n *Node) awaitsChunks() bool {
	return n.cfg.Space != nil && n.incoming.snapshot.Index != 0 && !n.installing
}

// SpaceUse is what a budget has to know about a node. Sizes are in bytes.
type SpaceUse struct {
	Unsaved uint64 // the entries that are not durable yet
	Offered uint64 // the snapshot that a leader is sending or offering to this server
	// Sending is set if a reachable member needs a snapshot, or the log before the newest one.
	// Blocked is set instead if a member lacks committed entries because its disk is full.
	Sending, Blocked bool
}

// SpaceUse returns the node's current needs.
func (n *Node) SpaceUse() SpaceUse {
	saved, last := n.log.markAt(max(n.log.saved(), n.log.base.Index)), n.log.last()
	use := SpaceUse{Offered: n.incoming.snapshot.Size,
		Unsaved: last.Pos - saved.Pos + storedEntryCost*uint64(last.Index-saved.Index)}
	for i := range n.peers {
		if p := &n.peers[i]; n.role == Leader && p.alive() {
			use.Sending = use.Sending || (p.room == roomForAll && p.match < n.snapshot.Index)
			use.Blocked = use.Blocked || (p.room != roomForAll && p.state != Replicate)
		}
	}
	return use
}
