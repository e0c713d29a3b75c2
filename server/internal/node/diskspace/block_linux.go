package diskspace

import (
	"cmp"
	"syscall"
)

// blockSize returns the unit of the block counts. On Linux, Bsize is only the preferred size of a
// write, which can be much larger.
func blockSize(st *syscall.Statfs_t) uint64 { return uint64(cmp.Or(st.Frsize, st.Bsize)) }
