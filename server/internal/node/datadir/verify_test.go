package datadir

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/store"
)

func TestVerifyTakesTheVotersFromTheFoundersFile(t *testing.T) {
	parent := t.TempDir()
	dir := filepath.Join(parent, "S2")
	f, err := store.OpenFile(dir, store.Identity{Cluster: uuid.New(), Node: 2}, store.OS())
	if err != nil {
		t.Fatal(err)
	}
	file := founders.New([]raft.NodeID{1, 2}, "kv")
	if err := errors.Join(f.Close(), file.Write(store.OS(), dir)); err != nil {
		t.Fatal(err)
	}
	v, err := Verify(dir)
	if err != nil || v.Err() != nil || v.Node != 2 ||
		!slices.Equal(v.Config.Voters, []raft.NodeID{1, 2}) {
		t.Errorf("got %+v, %v", v, err)
	}
	if _, err := Verify(parent); err == nil || !strings.Contains(err.Error(), dir) {
		t.Errorf("the error for the parent does not name %s: %v", dir, err)
	}
}
