// Package homedir expands ~ in paths that the shell has not expanded, such as those in
// --data=~/dir, in environment variables and in settings files.
package homedir

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Expand replaces a leading "~/", or the whole path "~", with the home directory. It returns other
// paths unchanged, including "./~/dir" and "~user/dir".
//
// Earlier releases took such a path literally, and stored data below a directory named "~". If the
// literal path holds data, Expand returns it as an absolute path, and literal is true.
func Expand(path string) (expanded string, literal bool, err error) {
	if path == "" || path[0] != '~' || (len(path) > 1 && !os.IsPathSeparator(path[1])) {
		return path, false, nil
	}
	if holdsData(path) {
		expanded, err = filepath.Abs(path)
		return expanded, true, err
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", false, fmt.Errorf("the home directory is unknown (%w); write the full path", err)
	}
	return filepath.Clean(home) + path[1:], false, nil
}

// holdsData reports whether path is a file or directory that is not empty. An unreadable path
// below an existing "~" counts as holding data, so that a server reports the error instead of
// starting without its data.
func holdsData(path string) bool {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return errors.Is(err, fs.ErrPermission) && exists("~")
	case !info.IsDir():
		return info.Size() > 0
	}
	dir, err := os.Open(path)
	if err != nil {
		return true
	}
	defer dir.Close()
	_, err = dir.Readdirnames(1)
	return err != io.EOF
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
