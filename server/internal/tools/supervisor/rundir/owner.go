package rundir

// This file lets a restore take back the settings that it has written for 'raftarium run'.

import (
	"path/filepath"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/store"
)

const settingsName = "cluster.json"

// BelongsTo reports whether dir has the settings of the local cluster with the given UUID.
func BelongsTo(dir string, cluster uuid.UUID) bool {
	var settings struct {
		Cluster uuid.UUID `json:"cluster"`
	}
	err := ReadSettings(filepath.Join(dir, settingsName), &settings)
	return err == nil && settings.Cluster == cluster
}

// Disown removes the settings in dir if they are those of the cluster with the given UUID.
func Disown(dir string, cluster uuid.UUID) error {
	if !BelongsTo(dir, cluster) {
		return nil
	}
	if err := inuse.Remove(filepath.Join(dir, settingsName)); err != nil {
		return err
	}
	return store.OS().SyncDir(dir)
}
