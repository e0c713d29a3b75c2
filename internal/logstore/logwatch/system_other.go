//go:build !(linux || darwin || freebsd)

package logwatch

import "io"

// Deleted log files are detected only on Linux, macOS and FreeBSD. Windows needs no check, because
// it refuses to delete the segment that is being written.

func linkCount(statFile) (links uint64, known bool) { return 0, false }

func mapFile(io.ReaderAt) []byte { return nil }

func unmap([]byte) {}
