package etcdengine

import "go.etcd.io/raft/v3/raftpb"

// fault is a deliberate bug in the code that drives etcd's library. Tests inject faults to verify
// that the safety checks detect them.
type fault uint8

const (
	noFault        fault = iota
	earlyVotes           // a vote is sent before it is persisted
	earlyAcks            // entries are acknowledged before they are persisted
	forgetsVotes         // votes are not persisted
	forgetsCommits       // the commit index is not persisted
	keepsTails           // entries that a leader overwrites are not truncated on disk
	localReads           // a leader serves reads without confirming its leadership
)

// split divides responses into those that the fault sends immediately and those that correctly wait
// until the write is durable.
func (f fault) split(all []raftpb.Message) (now, later []raftpb.Message) {
	for _, m := range all {
		isEarlyVote := f == earlyVotes && m.Type == raftpb.MsgVoteResp
		isEarlyAck := f == earlyAcks && m.Type == raftpb.MsgAppResp
		if m.From != m.To && (isEarlyVote || isEarlyAck) {
			now = append(now, m)
		} else {
			later = append(later, m)
		}
	}
	return now, later
}
