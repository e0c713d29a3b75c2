package logstore

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// Detection of copied data directories. A directory that was copied or restored from a backup may
// lack votes and entries that its server has acknowledged since. The copy looks intact, but its
// files have new inodes. The first start therefore writes a file that contains the file's own inode
// number and creation time. No copy preserves both, so a mismatch reveals a copy. The device number
// is not used, because it can change when the machine reboots.

// originName is the name of the file that detects copies of the directory.
const originName = "origin"

// origin is the file system metadata that distinguishes a file from its copies.
type origin struct {
	fsType  string // file system type; empty if its inode numbers are not stable
	inode   uint64 // inode number
	created int64  // creation time in Unix nanoseconds; 0 if unknown
}

// differs reports whether o and recorded certainly belong to different files. Unknown values are
// not compared.
func (o origin) differs(recorded origin) bool {
	if o.fsType == "" || recorded.fsType == "" {
		return false
	}
	creationTimeDiffers := o.created != 0 && recorded.created != 0 && o.created != recorded.created
	return o.fsType != recorded.fsType || o.inode != recorded.inode || creationTimeDiffers
}

// locator is an FS that can return the origin of a file. With any other FS, copies are not
// detected.
type locator interface {
	origin(name string) (origin, error)
}

// originNote is the content of the origin file.
type originNote struct {
	origin
	// The copied field is set if the log is marked as possibly incomplete for no other reason than
	// that the directory is a copy.
	copied bool
}

const originText = `This file shows whether this directory was copied. Leave it as it is.
%s %d %d %s
`

func (n *originNote) encode() []byte {
	why := "whole"
	if n.copied {
		why = "copied"
	}
	return fmt.Appendf(nil, originText, n.fsType, n.inode, n.created, why)
}

// readOrigin reads the origin file. found is false if the file is missing or malformed, and the
// directory is then assumed not to be a copy.
func readOrigin(fsys FS, dir string) (n originNote, found bool, err error) {
	b, err := readStart(fsys, filepath.Join(dir, originName), metaSize)
	if gone(err) {
		return n, false, nil
	}
	if err != nil {
		return n, false, err
	}
	_, line, _ := strings.Cut(string(b), "\n")
	var why string
	_, err = fmt.Sscanf(line, "%s %d %d %s", &n.fsType, &n.inode, &n.created, &why)
	if err != nil {
		return originNote{}, false, nil
	}
	n.copied = why == "copied"
	return n, true, nil
}

// load reads the origin file into n, and records in rep whether the directory was copied after that
// file was written.
func (n *originNote) load(fsys FS, dir string, rep *Report) (found bool, err error) {
	rep.Copied, rep.CopyUnknown = false, true
	l, ok := fsys.(locator)
	if !ok {
		return false, nil
	}
	if *n, found, err = readOrigin(fsys, dir); !found || err != nil {
		return false, err
	}
	if now, err := l.origin(filepath.Join(dir, originName)); err == nil && now.fsType != "" {
		rep.Copied, rep.CopyUnknown = now.differs(n.origin), false
	}
	return true, nil
}

// writeOrigin atomically replaces the origin file with a new one that records its own inode.
func writeOrigin(fsys FS, dir string, copied bool) error {
	l, ok := fsys.(locator)
	if !ok {
		return nil
	}

	path, temp := filepath.Join(dir, originName), filepath.Join(dir, originName+asideEnd)
	if err := removeNow(fsys, temp); err != nil {
		return err
	}
	f, err := fsys.Create(temp)
	if err != nil {
		return fmt.Errorf("creating %s: %w", temp, err)
	}

	n := originNote{copied: copied}
	if n.origin, err = l.origin(temp); err == nil && n.fsType != "" {
		err = fill(f, n.encode(), 0)
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("writing %s: %w", temp, err)
	}

	if n.fsType == "" { // copies cannot be detected on this file system
		return removeNow(fsys, temp)
	}
	if err := fsys.Rename(temp, path); err != nil {
		return fmt.Errorf("renaming %s: %w", path, err)
	}
	return fsys.SyncDir(dir)
}

// detectCopy sets rep.Copied if the directory is a copy. known is false if the directory has no
// origin file yet.
func (f *File) detectCopy(rep *Report) (n originNote, known bool, err error) {
	known, err = n.load(f.fs, f.dir, rep)
	if err != nil {
		return n, false, fmt.Errorf("store: reading %s: %w", filepath.Join(f.dir, originName), err)
	}
	return n, known, nil
}

// applyCopyState marks the log of a copied directory as doubtful (possibly incomplete). If the
// operator has declared that the directory was moved (FileOptions.Moved), applyCopyState instead
// clears the mark, provided that copying was the only reason for the mark. It reports whether the
// hard state changed.
func (f *File) applyCopyState(n *originNote) bool {
	was := f.state
	switch {
	case f.report.Doubtful || !f.state.doubtful:
		n.copied = false // the log is either intact, or doubtful for another reason
	case n.copied && f.opt.Moved:
		n.copied, f.state.doubtful, f.state.forgot = false, false, false
	}
	if f.report.Copied && !f.opt.Moved {
		n.copied = n.copied || !f.state.doubtful
		f.state.addDamage(raft.DamageCopied)
	}
	f.report.Copied = n.copied
	return f.state != was
}
