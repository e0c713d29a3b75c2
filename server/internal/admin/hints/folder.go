// Package hints says what users can do when a server cannot start with what it was given.
package hints

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// mostNamed is how many files an error names.
const mostNamed = 3

// made are names that systems create by themselves in the root of a disk. Hidden files are ignored
// as well.
var made = map[string]bool{"lost+found": true, "Thumbs.db": true, "desktop.ini": true,
	"$RECYCLE.BIN": true, "System Volume Information": true}

// Folder returns an error when a directory that is to be used for the first time holds other files
// than Raftarium's own. One that does not exist or cannot be read is no error here: opening it will
// tell more.
func Folder(dir string, own func(name string) bool) error {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return fmt.Errorf("--data %s: this is a file, not a directory", dir)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil
	}
	var others []string
	for _, e := range entries {
		if name := e.Name(); !own(name) && !made[name] && !strings.HasPrefix(name, ".") {
			others = append(others, name)
		}
	}
	if len(others) == 0 {
		return nil
	}
	named := strings.Join(others[:min(len(others), mostNamed)], ", ")
	if more := len(others) - mostNamed; more > 0 {
		named += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Errorf("--data %s: the directory holds other files (%s); use an empty or a new "+
		"one, as --data %s", dir, named, filepath.Join(dir, "raftarium"))
}
