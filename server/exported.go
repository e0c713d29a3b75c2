package server

import (
	"context"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// Guard authorizes the HTTP requests and websockets that a server receives, and decides which of
// them have administrative access. Its fields are the server's listen address (Bind), the allowed
// host names (Hosts), the rules for cross-origin requests (Origins, Public), the credentials
// (Token, Secret) and the maximum size of a request body (MaxBody).
type Guard = authz.Guard

// HostNames extracts host names from user input, for Config.AllowHosts. It accepts forms such as
// school.example, school.example:8080, http://school.example/raft/ and [::1]:8080, and ignores the
// scheme, port and path. Each item may contain several names, separated by commas or spaces.
// HostNames returns an error if a name is invalid.
func HostNames(written []string) ([]string, error) { return authz.HostNames(written) }

// PageOrigins normalizes web origins from user input, for Config.AllowOrigins. For example,
// https://school.example:443/raft/ and HTTPS://School.Example both become https://school.example.
// As in HostNames, each item may contain several values. PageOrigins returns an error if an origin
// is invalid.
func PageOrigins(written []string) ([]string, error) { return authz.PageOrigins(written) }

// Problem is the error type of a failed request. Its main fields are:
//
//   - Status: the HTTP status code.
//   - Text: the error message.
//   - Outcome: raft.OutcomeUnknown if the request may still be applied. With any other value, the
//     request will never be applied.
//   - Retry: true if the same request may succeed soon.
//   - Why: the reason for which Raft rejected the request, if there is one.
//   - Leader: the current leader, or 0 if it is unknown.
//   - Index, Term and Pos: for a read that found nothing, the log position at which it was served.
//     For a read of compacted data, the position of the oldest retained entry.
type Problem = respond.Problem

// ClientProtocol is the interface that a server offers to clients and administrators. It covers
// only the basic requests; the HTTP API offers more. All errors are of type *Problem. If a request
// needs the leader, a follower sets Problem.Leader, and the caller should retry on that server.
type ClientProtocol interface {
	// Do executes a key-value command. Reads are linearizable: this server obtains a read index
	// from the leader, and responds after it has applied that index.
	Do(ctx context.Context, c machine.Command) (Place, machine.Result, error)
	// Append appends a body to the ledger.
	Append(ctx context.Context, body []byte) (Place, error)
	// Entry reads the body of a committed ledger entry from this server. If this server does not
	// have the entry, Entry confirms the commit index with the leader before reporting that the
	// entry does not exist.
	Entry(ctx context.Context, i raft.Index) (Place, []byte, error)
	// Bytes reads the concatenated bodies of the committed ledger entries, starting at byte
	// position pos. It returns at most min(size, MaxValue) bytes. The returned Place is the
	// position of the first byte. Membership changes also occupy byte positions, but are skipped,
	// so the first byte may be after pos.
	Bytes(ctx context.Context, pos, size uint64) (Place, []byte, error)
	// Call invokes a handler that was registered with Server.Handle.
	Call(ctx context.Context, name string, body []byte) ([]byte, error)
	// Metadata returns this server's view of the cluster's members and leader.
	Metadata() wire.Metadata
	// Transfer transfers leadership to the given server, and waits until that server is the leader.
	// If the ID is 0, the leader chooses the most suitable follower.
	Transfer(ctx context.Context, to raft.NodeID) (Place, error)
	// Change proposes a membership change and waits until every Raft group has committed it. If
	// that takes longer than Raft.CatchUp, the outcome is unknown, and the call may be repeated.
	Change(ctx context.Context, change raft.Change) (Place, error)
}

var _ ClientProtocol = (*api.Service)(nil)

// Place is the position of a committed entry: its Index and Term and, in a ledger, the byte offset
// Pos of its body.
type Place = api.Place

// Written is the JSON response to a successful write.
type Written = api.Written
