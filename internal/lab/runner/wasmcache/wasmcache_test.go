package wasmcache

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/tetratelabs/wazero"
)

func TestCacheKeepsTheNewestEntriesAndSurvivesDamage(t *testing.T) {
	const emptyModule = "\x00asm\x01\x00\x00\x00"
	cache := t.TempDir()
	load := func() {
		t.Helper()
		c, err := Compile(t.Context(), wazero.NewRuntimeConfig(), []byte(emptyModule), cache)
		if err != nil {
			t.Fatal(err)
		}
		_ = c.Close()
	}
	_ = os.Mkdir(filepath.Join(cache, "other"), 0o700)
	for i := range maxCached {
		old := filepath.Join(cache, fmt.Sprint(cachePrefix, i))
		_ = os.Mkdir(old, 0o700)
		_ = os.Chtimes(old, time.Time{}, time.Unix(int64(1e9+i), 0))
	}
	load()
	entries, _ := os.ReadDir(cache)
	if _, err := os.Stat(filepath.Join(cache, cachePrefix+"0")); err == nil ||
		len(entries) != maxCached+1 || entries[0].Name() != "other" {
		t.Errorf("the cache has %v", entries)
	}
	files, _ := filepath.Glob(filepath.Join(cache, "*", "*", "*"))
	for _, name := range files {
		_ = os.WriteFile(name, []byte("damaged"), 0o600)
	}
	if load(); len(files) != 1 {
		t.Errorf("the cache had the files %q", files)
	}
}
