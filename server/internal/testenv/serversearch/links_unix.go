//go:build linux || darwin || freebsd

package serversearch

import "syscall"

// detectsDeletion is set on the systems on which a server notices deleted log files.
const detectsDeletion = true

// Sys implements fs.FileInfo.
func (i linkInfo) Sys() any {
	if i.isDeleted {
		return &syscall.Stat_t{}
	}
	return &syscall.Stat_t{Nlink: 1}
}
