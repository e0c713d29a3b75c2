//go:build wasip1 && go1.21

// Package labrpc replaces the package labrpc of the MIT course.
package labrpc

import "github.com/raftarium/raftarium/internal/lab/runner/mit/guest/harness"

// ClientEnd is the connection to one peer.
type ClientEnd = harness.ClientEnd
