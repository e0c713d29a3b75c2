// Package names uses the Go names that the last release's manual mentions outside its programs.
package names

import (
	"os"

	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/machinetest"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/static"
)

func serverNames(s *server.Server, cfg server.Config) []any {
	return []any{
		cfg.AllowFaults, cfg.CustomStore, cfg.Dir, cfg.Joined, cfg.MaxBytes, cfg.MaxOpenFiles,
		cfg.Members, cfg.Memory, cfg.New, cfg.Raft.CatchUpBytes, cfg.SnapshotEvery, cfg.TLS,
		cfg.Token, cfg.TokenFile,
		s.Barrier, s.Failed, s.OnLeadershipChange, server.Handler(nil), error(&server.Problem{}),
		hub.Config{}.Guard, wire.Metadata{}, host.ServerConfig,
	}
}

func serveWebUI(s *server.Server) error {
	static.Use(os.DirFS("static"))
	return s.Mount("GET /", static.Handler())
}

func clientNames(c *client.Client, options client.Options, lock *client.Lock) []any {
	return []any{
		options.Cluster, options.Group, options.TokenFile,
		c.AddMember, c.Call, c.Lock, c.RemoveMember, lock.Done, lock.Unlock,
		[]error{client.ErrNotFound, &client.ClusterError{}, &client.CompactedError{},
			&client.RefusedError{}, &client.UnknownError{}},
	}
}

var machineNames = []any{
	new(machine.KV), new(machine.Ledger), machine.ResetOtherCluster.MayLoseData,
	machine.Describer.Describe, machine.Freer.Frees, machine.Preparer(nil), machine.Resumer.Position,
	machine.Resumer.Reset, machine.Streamer.RestoreFrom, machine.Streamer.Stream, machine.Viewer.View,
	machinetest.Config{}.RealClock,
}
