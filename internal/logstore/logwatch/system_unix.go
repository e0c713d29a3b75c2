//go:build linux || darwin || freebsd

package logwatch

import (
	"io"
	"math"
	"strconv"
	"syscall"
)

// linkCount returns the number of names that an open file has.
func linkCount(file statFile) (links uint64, known bool) {
	info, err := file.Stat()
	if err != nil {
		return 0, false
	}
	st, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return 0, false
	}
	return uint64(st.Nlink), true
}

// mapFile maps a whole file for reading. It returns nil if it cannot.
func mapFile(file io.ReaderAt) []byte {
	f, ok := file.(interface {
		statFile
		Fd() uintptr
	})
	if !ok || isAddressSpaceLimited() {
		return nil
	}
	info, err := f.Stat()
	if err != nil {
		return nil
	}

	data, err := syscall.Mmap(int(f.Fd()), 0, int(info.Size()), syscall.PROT_READ,
		syscall.MAP_SHARED)
	if err != nil {
		return nil
	}
	return data
}

// isAddressSpaceLimited reports whether mappings could take address space that the heap needs.
func isAddressSpaceLimited() bool {
	var limit syscall.Rlimit
	err := syscall.Getrlimit(syscall.RLIMIT_AS, &limit)
	return strconv.IntSize < 64 || err != nil || uint64(limit.Cur) < math.MaxInt64
}

func unmap(data []byte) {
	_ = syscall.Munmap(data) // fails only for a slice that Mmap has not returned
}
