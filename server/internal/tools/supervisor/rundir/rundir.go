// Package rundir locks the data directory of 'raftarium run', and reads and writes the JSON file in
// it that holds the cluster's settings. The supervisor and the etcd runner both use it.
package rundir

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/boundedfile"
	"github.com/raftarium/raftarium/store"
)

const (
	lockName         = "run.lock"
	maxSettingsBytes = 1 << 20
)

// Lock creates the data directory if necessary, accessible only to its owner, and locks it against
// other processes. The operating system releases the lock when this process exits or crashes.
func Lock(dir string) (unlock func(), err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("making the data directory %s: %w", dir, err)
	}
	path := filepath.Join(dir, lockName)
	lock, err := store.OS().Lock(path)
	if errors.Is(err, store.ErrHeld) {
		return nil, inUseError(dir)
	}
	if err != nil {
		return nil, fmt.Errorf("locking %s: %w", path, err)
	}
	return func() { lock.Close() }, nil
}

// InUse returns the error of Lock if another process has locked the data directory, and otherwise
// nil. It does not create anything.
func InUse(dir string) error {
	lock, err := logstore.ReadOnly().Lock(filepath.Join(dir, lockName))
	if errors.Is(err, store.ErrHeld) {
		return inUseError(dir)
	}
	if err == nil {
		lock.Close()
	}
	return nil
}

func inUseError(dir string) error {
	return fmt.Errorf("another 'raftarium run' is using the data directory %s; stop it, or use "+
		"another --data", dir)
}

// ReadSettings decodes a settings file into v. If the file does not exist, the error matches
// os.ErrNotExist.
func ReadSettings(path string, v any) error {
	text, err := boundedfile.ReadText(path, maxSettingsBytes)
	if err != nil {
		return fmt.Errorf("reading the settings of the cluster: %w", err)
	}
	err = jsonv2.Unmarshal(text, v, jsonv2.MatchCaseInsensitiveNames(true),
		jsontext.AllowDuplicateNames(true))
	if err != nil {
		return Damaged(path, err.Error())
	}
	return nil
}

// WriteSettings atomically replaces a settings file with the JSON encoding of v. Only the owner
// can read the file.
func WriteSettings(path string, v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return logstore.WriteWhole(path, append(text, '\n'), 0o600)
}

// Damaged returns the error for an invalid settings file, with advice on how to recover.
func Damaged(path, why string) error {
	return fmt.Errorf("%s is damaged: %s; restore the file from a backup, or start a new cluster "+
		"in another --data", path, why)
}
