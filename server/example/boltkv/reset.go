package boltkv

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"go.etcd.io/bbolt"

	"github.com/raftarium/raftarium/raft/machine"
)

// Reset implements machine.Resumer. The database may be the last copy of its data, for example
// after a mistyped directory or UUID, so Reset moves it aside unless it is empty or the server can
// rebuild it.
func (m *Machine) Reset(reason machine.ResetReason) error {
	if reason.MayLoseData() {
		if err := m.moveAside(reason); err != nil {
			return fmt.Errorf("moving %s aside: %w", m.path, err)
		}
	}
	empty, err := openFile(m.tempPath())
	if err != nil {
		return err
	}
	return m.replaceOrDiscard(empty)
}

// moveAside renames the database, unless it has no keys. If the process crashes afterwards, the
// next Open creates an empty one, which completes the reset.
func (m *Machine) moveAside(reason machine.ResetReason) error {
	var hasKeys bool
	err := m.db.View(func(tx *bbolt.Tx) error {
		first, _ := tx.Bucket(dataBucket).Cursor().First()
		hasKeys = first != nil
		return nil
	})
	if err != nil || !hasKeys {
		return err
	}
	saved, err := unusedPath(m.path + ".saved-")
	if err != nil {
		return err
	}
	if err := os.Rename(m.path, saved); err != nil {
		return err
	}
	slog.Warn("moved the database aside", "from", m.path, "to", saved, "reason", string(reason))
	return syncDir(filepath.Dir(saved))
}

// unusedPath appends the lowest number for which no file exists, so that a second mistake does not
// overwrite what was saved after the first.
func unusedPath(prefix string) (string, error) {
	for n := 1; ; n++ {
		path := fmt.Sprint(prefix, n)
		_, err := os.Lstat(path)
		if errors.Is(err, fs.ErrNotExist) {
			return path, nil
		}
		if err != nil {
			return "", err
		}
	}
}

func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
