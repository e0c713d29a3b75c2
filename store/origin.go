package store

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// A directory that is copied, or restored from a backup, is older than what its server has promised
// since. The copy looks whole, but its files are new ones. So the first start leaves a file in the
// directory that says which file it is: its number on the file system, and when it was made. No
// copy has both. Device numbers are left out, as they change when a machine starts again.

// originName is that file.
const originName = "origin"

// origin is what tells a file from its copies, as far as the system says it.
type origin struct {
	kind string // of the file system; empty where file numbers may change without a copy
	file uint64 // the number of the file
	born int64  // when it was made, in nanoseconds since 1970; 0 where the system does not know
}

// differs reports whether a file cannot be the one that was noted. What is not known does not
// count.
func (o origin) differs(noted origin) bool {
	return o.kind != "" && noted.kind != "" && (o.kind != noted.kind || o.file != noted.file ||
		o.born != 0 && noted.born != 0 && o.born != noted.born)
}

// locator is an FS that says where a file is. Others notice no copies.
type locator interface {
	origin(name string) (origin, error)
}

// originNote is what the file says.
type originNote struct {
	origin
	// copied says that the log is in doubt for no other reason than that it was copied.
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
	return fmt.Appendf(nil, originText, n.kind, n.file, n.born, why)
}

// readOrigin reads the note. found is false where there is none, or none that can be read: then the
// directory is taken as it is.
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
	if _, err := fmt.Sscanf(line, "%s %d %d %s", &n.kind, &n.file, &n.born, &why); err != nil {
		return originNote{}, false, nil
	}
	n.copied = why == "copied"
	return n, true, nil
}

// look reads the note and says whether the directory was copied since it was written.
func (n *originNote) look(fsys FS, dir string) (found, copied bool, err error) {
	l, ok := fsys.(locator)
	if !ok {
		return false, false, nil
	}
	if *n, found, err = readOrigin(fsys, dir); !found || err != nil {
		return false, false, err
	}
	now, err := l.origin(filepath.Join(dir, originName))
	return true, err == nil && now.differs(n.origin), nil
}

// writeOrigin makes a new file that says which one it is, in place of the one before.
func writeOrigin(fsys FS, dir string, copied bool) error {
	l, ok := fsys.(locator)
	if !ok {
		return nil
	}
	path, aside := filepath.Join(dir, originName), filepath.Join(dir, originName+asideEnd)
	if err := fsys.Remove(aside); err != nil && !gone(err) {
		return fmt.Errorf("removing %s: %w", aside, err)
	}
	f, err := fsys.Create(aside)
	if err != nil {
		return fmt.Errorf("creating %s: %w", aside, err)
	}
	n := originNote{copied: copied}
	if n.origin, err = l.origin(aside); err == nil && n.kind != "" {
		err = fill(f, n.encode(), 0)
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("writing %s: %w", aside, err)
	}
	if n.kind == "" { // nothing could be told from it later
		return fsys.Remove(aside)
	}
	if err := fsys.Rename(aside, path); err != nil {
		return fmt.Errorf("renaming %s: %w", path, err)
	}
	return fsys.SyncDir(dir)
}

// lookForCopy finds out whether the directory was copied. known is false where it has no note yet.
func (f *File) lookForCopy(rep *Report) (n originNote, known bool, err error) {
	known, rep.Copied, err = n.look(f.fs, f.dir)
	if err != nil {
		return n, false, fmt.Errorf("store: reading %s: %w", filepath.Join(f.dir, originName), err)
	}
	return n, known, nil
}

// judgeCopy puts the log of a copied directory in doubt, or ends a doubt that had no other reason
// when the directory was moved whole. It reports whether the log's state has changed.
func (f *File) judgeCopy(n *originNote) bool {
	was := f.state
	switch {
	case f.report.Doubtful || !f.state.doubtful:
		n.copied = false // there is another reason, or none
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
