package server

import (
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// Guard authorizes the HTTP requests and websockets that a server receives, and decides which of
// them have administrative access. Its fields are the server's listen address (Bind), the allowed
// host names (Hosts), the rules for cross-origin requests (Origins, Public), the credentials
// (Token, Secret) and the maximum size of a request body (MaxBody).
type Guard = authz.Guard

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

// Place is the position of a committed entry: its Index and Term and, in a ledger, the byte offset
// Pos of its body.
type Place = api.Place
