//go:build !unix

package fileowner

import "io/fs"

// owner returns 0, because files have no numeric owners on this system.
func owner(fs.FileInfo) (user, group int) { return 0, 0 }
