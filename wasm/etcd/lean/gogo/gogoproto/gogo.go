// Package gogoproto is an empty stub for a package that etcd's Raft library imports but does not
// use.
package gogoproto
