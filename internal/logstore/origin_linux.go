package logstore

import (
	"errors"

	"golang.org/x/sys/unix"
)

// stableInodes lists the file systems on which a file's inode number never changes.
var stableInodes = map[int64]string{
	unix.EXT4_SUPER_MAGIC:      "ext4",
	unix.XFS_SUPER_MAGIC:       "xfs",
	unix.BTRFS_SUPER_MAGIC:     "btrfs",
	unix.F2FS_SUPER_MAGIC:      "f2fs",
	unix.TMPFS_MAGIC:           "tmpfs",
	unix.OVERLAYFS_SUPER_MAGIC: "overlay",
	0x2fc12fc1:                 "zfs",
	0xca451a4e:                 "bcachefs",
}

func (osFS) origin(name string) (o origin, err error) {
	var fs unix.Statfs_t
	var f unix.Statx_t
	err = errors.Join(unix.Statfs(name, &fs),
		unix.Statx(unix.AT_FDCWD, name, 0, unix.STATX_INO|unix.STATX_BTIME, &f))
	if err != nil || f.Mask&unix.STATX_INO == 0 {
		return origin{}, nil // statx is not supported or not permitted
	}
	o.fsType, o.inode = stableInodes[int64(fs.Type)&0xffffffff], f.Ino
	if f.Mask&unix.STATX_BTIME != 0 {
		o.created = f.Btime.Sec*1e9 + int64(f.Btime.Nsec)
	}
	return o, nil
}
