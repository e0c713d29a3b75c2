// Package outfile writes the output files that users name on the command line, such as the file of
// 'export -o'. It protects what is already there in two ways:
//
//   - A recording or a backup may be the only copy, so it is replaced only with --force.
//   - The new contents are written to a temporary file, so a command that fails leaves the old file
//     as it was.
//
// Symbolic links are followed. Devices, pipes and open descriptors such as /dev/stdout are written
// directly.
package outfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Target is the path of an output file, and the rules for replacing a file that exists there.
type Target struct {
	Path string

	// Force allows any file to be replaced.
	Force bool

	// OnlyNew protects every existing file. Otherwise, ordinary text files are replaced, so that a
	// script can write a picture or a report again.
	OnlyNew bool

	// written is the file that the last Commit has created, which the next one may replace.
	written fs.FileInfo
}

// ProtectedError reports that an existing file is replaced only with --force.
type ProtectedError struct {
	Path   string
	Reason string // completes a sentence that starts with Path, such as "is a recording"
}

// Error implements error.
func (e *ProtectedError) Error() string {
	return fmt.Sprintf("%s %s; name another file, or replace it with --force", e.Path, e.Reason)
}

// Check returns a *ProtectedError if the file that is at the path now must not be replaced. Commit
// checks again, but a command should call Check first, so that it fails before it does any work.
func (t *Target) Check() error {
	info, err := os.Stat(t.Path)
	if err != nil || !info.Mode().IsRegular() {
		return nil // there is nothing to lose; Create reports a path that cannot be written
	}
	if t.Force || os.SameFile(info, t.written) {
		return nil
	}

	reason := "exists"
	if !t.OnlyNew {
		reason = whyProtected(t.Path)
	}
	if reason == "" {
		return nil
	}
	return &ProtectedError{Path: t.Path, Reason: reason}
}

// WriteFile replaces the target with data. The mode applies as in Create.
func (t *Target) WriteFile(data []byte, mode fs.FileMode) error {
	f, err := t.Create(mode)
	if err != nil {
		return err
	}
	defer f.Discard()

	if _, err := f.Write(data); err != nil {
		return err
	}
	return f.Commit()
}

// maxLinks is the number of symbolic links that Linux follows in one path.
const maxLinks = 40

// followLinks returns the path that opening path would create or write. Unlike
// filepath.EvalSymlinks, it also follows a link to a file that does not exist yet. It stops at an
// open descriptor, such as the target of /dev/stdout, because a shell or another program keeps
// writing to that descriptor, and would not notice a new file under the same name.
func followLinks(path string) (final string, isDescriptor bool, err error) {
	for range maxLinks {
		dir, name := filepath.Split(path)
		dir, err = filepath.EvalSymlinks(dir + ".")
		if err != nil {
			return "", false, err
		}

		path = filepath.Join(dir, name)
		if dir == "/dev/fd" || strings.HasPrefix(dir, "/proc/") {
			return path, true, nil
		}

		link, err := os.Readlink(path)
		if err != nil {
			return path, false, nil // not a link
		}
		path = link
		if !filepath.IsAbs(link) {
			// Join would remove "..", which changes a path that leads through another link.
			path = dir + string(filepath.Separator) + link
		}
	}
	return "", false, errors.New("too many levels of symbolic links")
}
