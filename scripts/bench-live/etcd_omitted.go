//go:build linux && omitetcd

package main

import "errors"

// newEtcd fails in a build with the tag omitetcd. 'make test' sets that tag, because no test uses
// etcd's client, and compiling it with gRPC takes about a minute.
func newEtcd(string, programs, condition, etcdOptions) (*cluster, error) {
	return nil, errors.New("cannot start etcd: build bench-live without the tag omitetcd")
}
