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

// embeddedCases holds the default of -cases with -against hashicorp or raft-wal.
var embeddedCases = map[string]string{
	hashicorpName: "writes1,writes64",
	raftWALName: "db-writes1,db-writes64,db-reads64,db-restart,writes1,writes64," +
		"writes1@disk1ms,writes64@disk1ms",
}

// isEmbedded reports whether a value of -against selects hashicorp/raft, with any log store.
func isEmbedded(against string) bool {
	_, ok := logStores[against]
	return ok
}

// peerName returns the name of the system that -against selects.
func (o *options) peerName() string {
	if o.against == etcdName || isEmbedded(o.against) {
		return o.against
	}
	return baselineName
}

// checkCase returns an error if the case cannot be measured on the system that -against selects.
func (o *options) checkCase(bc benchCase) error {
	switch {
	case bc.in.disk > 0:
		if o.against != raftWALName || bc.kind != writes {
			return fmt.Errorf("-cases: %v: @disk needs a case writesN and -against raft-wal", bc)
		}
	case !isEmbedded(o.against):
		if bc.kind.usesDatabase() {
			return fmt.Errorf("-cases: %v needs -against raft-wal or -against hashicorp", bc)
		}
	case bc.in != loopback || (bc.kind != writes && !bc.kind.usesDatabase()):
		return fmt.Errorf("-cases: %v: -against %s supports only the cases writesN, db-writesN, "+
			"db-readsN and db-restart, without @rtt or @sync", bc, o.against)
	}
	return nil
}

// checkPeer validates -against, and makes its path absolute.
func (o *options) checkPeer() (err error) {
	for _, bc := range o.cases {
		if err := o.checkCase(bc); err != nil {
			return err
		}
	}
	if o.peerName() == baselineName {
		if _, err := buildinfo.ReadFile(o.against); err != nil {
			return fmt.Errorf("-against: choose etcd, hashicorp, raft-wal or the path of a "+
				"raftarium binary: %w", err)
		}
		o.against, err = filepath.Abs(o.against)
	}
	return err
}

// peerTitle returns the heading of the peer's column, or "" for etcd.
func (o *options) peerTitle() string {
	switch {
	case o.peerName() == baselineName:
		return filepath.Base(o.against)
	case isEmbedded(o.against):
		store := logStores[o.against]
		return withVersion("hashicorp/raft", "github.com/hashicorp/raft") + ", " +
			withVersion(store.title, store.module)
	}
	return ""
}

// withVersion appends to title the version of a module that is linked into this program, if the
// version is known.
func withVersion(title, modulePath string) string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range info.Deps {
			if m.Path == modulePath {
				return title + " " + m.Version
			}
		}
	}
	return title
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
