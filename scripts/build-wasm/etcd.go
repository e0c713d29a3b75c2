package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// The page can also simulate etcd's Raft library. That program is a separate module, so that the
// root module does not depend on etcd.
const (
	etcdName = "etcd"
	etcdDir  = "wasm/etcd"
	etcdCore = "go.etcd.io/raft/v3"
)

// isEtcd reports whether base is the file name of the compiled etcd program.
func isEtcd(base string) bool { return strings.HasPrefix(base, etcdName+"-") }

// etcdModule returns the directory of the etcd program, or "" if the program cannot be built and
// the page must do without it. That is the case after 'go install', because the root module's zip
// omits nested modules, and when etcd's library cannot be downloaded.
func etcdModule(root string) string {
	dir := filepath.Join(root, filepath.FromSlash(etcdDir))
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); os.IsNotExist(err) {
		return ""
	}
	if _, err := download(dir, etcdCore); err != nil {
		fmt.Fprintf(os.Stderr, "the page will not have etcd's engine: %v\n", err)
		return ""
	}
	return dir
}
