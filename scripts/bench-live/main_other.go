//go:build !linux

// Command bench-live benchmarks Raftarium against etcd. It runs only on Linux.
package main

import (
	"fmt"
	"os"
)

func main() {
	fmt.Fprintln(os.Stderr, "bench-live measures its servers through /proc: run it on Linux")
	os.Exit(1)
}
