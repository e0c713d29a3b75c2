// Package hints diagnoses common operator mistakes, such as an address in use, a data directory
// with unrelated files or a mistyped name, so that error messages can suggest a fix.
package hints

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftarium/raftarium/internal/text/humanize"
)

// maxListed is how many file names an error message lists.
const maxListed = 3

// systemFiles are names that operating systems create in the root of a volume. Folder ignores them,
// as well as hidden files.
var systemFiles = map[string]bool{"lost+found": true, "Thumbs.db": true, "desktop.ini": true,
	"$RECYCLE.BIN": true, "System Volume Information": true, ".DS_Store": true}

// IsSystemFile reports whether an entry is one that operating systems create on their own.
func IsSystemFile(e os.DirEntry) bool { return systemFiles[e.Name()] }

// Folder returns an error if a directory that is about to become a data directory contains
// unrelated files. own reports whether a name is one of Raftarium's files. A missing or unreadable
// directory is accepted here, because opening it later returns a more precise error.
func Folder(dir string, own func(name string) bool) error {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return fmt.Errorf("--data %s: this is a file, not a directory; name a new directory", dir)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil
	}
	var others []string
	for _, e := range entries {
		if name := e.Name(); !own(name) && !systemFiles[name] && !strings.HasPrefix(name, ".") {
			others = append(others, name)
		}
	}
	if len(others) == 0 {
		return nil
	}
	named := strings.Join(others[:min(len(others), maxListed)], ", ")
	if more := len(others) - maxListed; more > 0 {
		named += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Errorf("--data %s: the directory holds other files (%s); use an empty or a new "+
		"one, as --data %s", dir, named, humanize.Shell(filepath.Join(dir, "raftarium")))
}
