package backup

// This file creates the temporary file of a backup, and removes those of backups that were killed.

import (
	"os"
	"path/filepath"
	"regexp"
	"time"

	"github.com/raftarium/raftarium/internal/system/filelock"
)

// tempName matches the name of a temporary file, and captures that of its backup. The suffix
// distinguishes it from a user's files, such as the pieces of a backup that was split.
var tempName = regexp.MustCompile(`(?s)^(.+)\.part-\d+\.raftarium$`)

// minAbandonedAge protects the temporary file of another backup in the moments before it is locked
// and after it is closed.
const minAbandonedAge = time.Minute

// createTemp creates the temporary file for a backup to path, and locks it while it is open.
func createTemp(path string) (*os.File, error) {
	f, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".part-*.raftarium")
	if err != nil {
		return nil, err
	}
	_ = filelock.Lock(f) // where locks do not work, removeAbandoned cannot take one either
	return f, nil
}

// removeAbandoned removes the temporary files that killed backups have left in the directory of
// path. That includes those of other names, because scheduled backups often have the date in their
// name. It ignores errors, which must not prevent a backup.
func removeAbandoned(path string) {
	dir := filepath.Dir(path)
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		match := tempName.FindStringSubmatch(e.Name())
		if match == nil || !e.Type().IsRegular() {
			continue
		}

		info, err := e.Info()
		isOld := err == nil && time.Since(info.ModTime()) > minAbandonedAge
		isRepeated := match[1] == filepath.Base(path)
		if temp := filepath.Join(dir, e.Name()); (isOld || isRepeated) && isUnlocked(temp) {
			_ = os.Remove(temp)
		}
	}
}

func isUnlocked(path string) bool {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return false
	}
	err = filelock.Lock(f)
	_ = f.Close() // nothing was written
	return err == nil
}
