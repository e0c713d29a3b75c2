//go:build js

// Command etcd simulates clusters of etcd's Raft library in a Web Worker of the page. It is
// wasm/engine with that library in place of Raftarium's core, and is a separate module so that the
// root module does not depend on etcd.
//
// The module replaces the protobuf libraries, which the core barely uses, with small stubs. That
// more than halves its download.
package main

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/etcdengine"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/wasm/worker"
)

func main() { worker.Serve(open, nil) }

// open starts the simulation that uri describes.
func open(uri string) (trace.Source, error) {
	if strings.Contains(uri, "store=browser") || strings.Contains(uri, "store=moment") {
		return nil, fmt.Errorf(
			"a cluster that begins with disks of another run has Raftarium's engine")
	}
	r, err := branch.OpenWith(uri, func(cfg *sim.Config) {
		cfg.Engine, cfg.EngineName = etcdengine.New, etcdengine.Name
	})
	if err != nil {
		return nil, err // returning r would wrap a nil pointer in a non-nil interface
	}
	return r, nil
}
