package supervisor

import (
	"context"

	"github.com/raftarium/raftarium/internal/childproc"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd/runner"
)

// Children starts child processes that do not outlive this process, even if it crashes. Its method
// Start starts an *exec.Cmd and returns the pipe to the child's standard input; 'raftarium serve
// --with-parent' exits when that pipe is closed. Call Close after all children have exited.
type Children = childproc.Starter

// NewChildren returns a Children that is ready to start processes.
func NewChildren() *Children { return childproc.NewStarter() }

// FreeAddresses returns n addresses on 127.0.0.1 whose ports are free. The ports are below the
// ephemeral range, so an outgoing connection cannot take a server's port while the server restarts.
func FreeAddresses(n int) ([]string, error) { return childproc.FreeAddresses(n) }

// EtcdConfig holds the settings of a local etcd cluster: the etcd binary (Program), the data
// directory (Dir), the number of members (Nodes), whether crashed members are restarted (Restart)
// and where the web UI is served (Page). Build, Log and Tell are as in attach.Config.
type EtcdConfig = runner.Config

// Etcd is a cluster of real etcd processes on this machine ('raftarium run --engine etcd'). It runs
// from StartEtcd until Stop. Its Addr method returns the address of the web UI, and its Clients
// method returns the members' client addresses.
type Etcd = runner.Cluster

// StartEtcd starts a local etcd cluster, waits until it responds, and serves the web UI for it.
func StartEtcd(ctx context.Context, cfg EtcdConfig) (*Etcd, error) {
	return runner.Start(ctx, cfg, 0)
}
