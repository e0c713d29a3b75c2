// Package testhook holds the values that package serversearch replaces in order to run servers
// and clients on an in-memory network. They are used only when a server, a group or a client is
// created, or a restore begins. No other package may assign to them.
package testhook

import (
	"context"
	"math/rand/v2"
	"net"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/transport/tcpdial"
	"github.com/raftarium/raftarium/store"
)

// DialFunc opens a connection, like net.Dialer.DialContext.
type DialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

var (
	// Dialer returns the function with which a server opens connections. id is 0 for a client.
	Dialer = func(id raft.NodeID, d *net.Dialer) DialFunc { return tcpdial.With(d) }
	// Seed returns the seed of a server's election timeouts in one group.
	Seed = func(raft.NodeID, raft.GroupID) uint64 { return rand.Uint64() }
	// MiB is the unit of the sizes that decide how a server uses its disk. A smaller unit makes a
	// disk cheaper to fill.
	MiB uint64 = 1 << 20
	// RestoreFS returns the file system to which a restore writes its data directories.
	RestoreFS = store.OS
	// Observer returns the function that is called at the beginning of each step of Start and
	// Shutdown, for the server that has the given Config.Listener.
	Observer = func(net.Listener) func(Step) { return func(Step) {} }
	// GroupStarted receives the status function of each group that a server has started.
	GroupStarted = func(name string, status func() raft.Status) {}
)
