//go:build !linux

package logstore

import "os"

// datasync makes a file durable.
func datasync(f *os.File) error { return f.Sync() }
