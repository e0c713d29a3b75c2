//go:build linux

package main

import (
	"debug/buildinfo"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
)

// etcdOptions configures the etcd clients.
type etcdOptions struct {
	connections int  // number of clients that the requests are spread over
	everywhere  bool // round-robin over all servers, as etcd's client does by default
}

// embeddedCases is the default of -cases with -against hashicorp.
const embeddedCases = "writes1,writes64"

// peerName returns the name of the system that -against selects.
func (o *options) peerName() string {
	if o.against == etcdName || o.against == hashicorpName {
		return o.against
	}
	return baselineName
}

// checkPeer validates -against, and makes its path absolute.
func (o *options) checkPeer() (err error) {
	switch o.peerName() {
	case hashicorpName:
		for _, bc := range o.cases {
			if bc.kind != writes || bc.in != loopback || o.profile != "" {
				return fmt.Errorf("-against %s supports only the cases writesN, without a suffix "+
					"and without -profile", o.against)
			}
		}
	case baselineName:
		if _, err := buildinfo.ReadFile(o.against); err != nil {
			return fmt.Errorf("-against: choose etcd, hashicorp or the path of a raftarium "+
				"binary: %w", err)
		}
		o.against, err = filepath.Abs(o.against)
	}
	return err
}

// peerTitle returns the heading of the peer's column, or "" for etcd.
func (o *options) peerTitle() string {
	switch o.peerName() {
	case baselineName:
		return filepath.Base(o.against)
	case hashicorpName:
		if info, ok := debug.ReadBuildInfo(); ok {
			for _, m := range info.Deps {
				if m.Path == "github.com/hashicorp/raft" {
					return "hashicorp/raft " + m.Version
				}
			}
		}
		return "hashicorp/raft"
	}
	return ""
}

// newPeer creates a cluster of etcd, or of the raftarium binary that -against names.
func (b *bench) newPeer(dir string, in condition) (*cluster, error) {
	if b.opt.against == etcdName {
		return newEtcd(dir, b.programs, in, b.opt.etcd)
	}
	dir = filepath.Join(dir, baselineName)
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	c, err := newRaftarium(dir, programs{raftarium: b.opt.against}, in)
	if err != nil {
		return nil, err
	}
	c.name = baselineName
	return c, nil
}
