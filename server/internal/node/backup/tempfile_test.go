package backup

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestABackupRemovesOnlyTheFilesOfKilledBackups(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	start := func(name string) *File {
		f, err := Create(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(f.Discard)
		return f
	}

	running, stalled, killed := start("tuesday"), start("sunday"), start("tuesday")
	killedYesterday, aboutToCommit := start("monday"), start("other")
	for _, f := range []*File{killed, killedYesterday, aboutToCommit} {
		_ = f.temp.Close()
	}
	piece := filepath.Join(dir, "tuesday.part-1")
	if err := os.WriteFile(piece, []byte(magicOne), 0o600); err != nil {
		t.Fatal(err)
	}
	yesterday := time.Now().Add(-24 * time.Hour)
	for _, path := range []string{stalled.temp.Name(), killedYesterday.temp.Name(), piece} {
		if err := os.Chtimes(path, yesterday, yesterday); err != nil {
			t.Fatal(err)
		}
	}

	start("tuesday")
	for path, stays := range map[string]bool{running.temp.Name(): true, stalled.temp.Name(): true,
		aboutToCommit.temp.Name(): true, piece: true,
		killed.temp.Name(): false, killedYesterday.temp.Name(): false} {
		if _, err := os.Stat(path); (err == nil) != stays {
			t.Errorf("%s should stay: %v; the error is %v", path, stays, err)
		}
	}
}
