// Package client sends requests to a cluster: it finds the leader, retries where that is safe, and
// returns the outcome of every request.
//
// Create a [Client] with [New], from the addresses of some servers and [Options].
//
// There are three outcomes, and they are not the same. A request without an error is done: its
// entry is committed. One with a *RefusedError never happened and never will. One with an
// *UnknownError may or may not happen, now or later; whoever must know reads, or asks again in a
// way that is harmless.
//
// Writes of keys are exactly-once: each carries a session and a number, by which the cluster knows
// a repeated one and answers it from memory (section 8 of the paper). So they are asked again after
// any failure. Reads are asked again too. An append to the ledger has no such number: it is asked
// again only when it surely did not happen. A call of a handler is asked again only while no server
// can be reached.
//
// A write whose session the cluster may have forgotten ends with an *UnknownError, and is never
// applied twice. A request whose context has already ended is not sent.
//
// AddMember, AddLearner, PromoteMember, RemoveMember and TransferLeadership administer the cluster,
// with the safety checks of the commands 'raftarium members' and 'raftarium transfer'. They need
// the cluster's token, and continue with a new leader if the old one stops. A change of the members
// is safe to repeat. It applies to all Raft groups, so a client of a further group refuses it. The
// client discovers new members by itself, and keeps working after the addresses that were passed to
// New have been removed, provided that it can reach the members at their own addresses.
//
// A client belongs to one cluster. If its addresses lead to another one, as after a restore from a
// backup, its requests fail with an error that wraps a *ClusterError.
//
// A server that stands still is not waited for. When an answer is overdue, the client asks all
// servers how they are, and goes on with another one as soon as that one leads. What must not be
// made twice ends with an *UnknownError then.
//
// Arguments may be reused as soon as a call returns, even if it was canceled, and results belong to
// the caller. Only the certificates, keys and callbacks inside Options.TLS are shared.
package client
