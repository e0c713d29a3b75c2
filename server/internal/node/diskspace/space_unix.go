//go:build linux || darwin || freebsd

package diskspace

import "syscall"

// Space returns the size of the file system that contains dir, and the space available to this
// process, in bytes. The size is 0 if the file system does not report it.
func Space(dir string) (size, free uint64, err error) {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		return 0, 0, err
	}
	return st.Blocks * blockSize(&st), uint64(max(st.Bavail, 0)) * blockSize(&st), nil
}

// freeInodes returns how many more files the file system that contains dir can hold. limited is
// false if it reports no such limit, like Btrfs.
func freeInodes(dir string) (free uint64, limited bool) {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil || st.Files == 0 {
		return 0, false
	}
	return uint64(max(st.Ffree, 0)), true
}
