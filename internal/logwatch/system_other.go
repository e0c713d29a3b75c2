//go:build !(linux || darwin || freebsd)

package logwatch

import "io"

// Nothing is watched on these systems. Windows refuses to delete the segment that is being written.

func linkCount(statFile) (links uint64, known bool) { return 0, false }

func mapFile(io.ReaderAt) []byte { return nil }

func unmap([]byte) {}
