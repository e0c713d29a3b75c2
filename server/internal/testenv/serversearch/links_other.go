//go:build !(linux || darwin || freebsd)

package serversearch

// detectsDeletion is set on the systems on which a server notices deleted log files.
const detectsDeletion = false

// Sys implements fs.FileInfo.
func (linkInfo) Sys() any { return nil }
