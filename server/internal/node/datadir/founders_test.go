package datadir

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/founders"
)

func TestFoundersAreTheSameWhicheverEditorSavedThem(t *testing.T) {
	for _, text := range []string{"S1\nS2\nkv\n", "\ufeffS1\r\nS2\r\nkv\r\n", "S1\u00a0\rS2\rkv"} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, founders.FileName), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := ReadFounders(dir)
		if err != nil || f.Machine != "kv" || !slices.Equal(f.Voters, []raft.NodeID{1, 2}) {
			t.Errorf("%q gives %v, %v", text, f, err)
		}
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, founders.FileName), []byte("S1\nk\xfc\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadFounders(dir); err == nil || !strings.Contains(err.Error(), "line 2") {
		t.Errorf("another encoding gives %v", err)
	}
}
