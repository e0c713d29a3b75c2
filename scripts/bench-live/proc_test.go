//go:build linux

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// stat is a sample of /proc/PID/stat in which the program name contains spaces and parentheses.
const stat = "4711 (a (b) c 9) S 1 4711 4711 0 -1 4194560 8264 0 3 0 1234 66 5 7 20 0 11 0 " +
	"152341 1265688576 9021 18446744073709551615 4194304 15063125 140728204128032 0 0 0 0 0 2143420159 0"

func TestProcessorTimeOfAProcess(t *testing.T) {
	got, err := parseStat(stat)
	if want := 13 * time.Second; err != nil || got != want {
		t.Errorf("the processor time is %v, %v, not %v", got, err, want)
	}
	for _, text := range []string{"", "4711", "4711 (a) S 1 2 3",
		strings.Replace(stat, "66", "x", 1), strings.Replace(stat, "1234", "-5", 1)} {
		if got, err := parseStat(text); err == nil {
			t.Errorf("%q is taken for %v", text, got)
		}
	}
}

func TestProcessorTimeIsReadWhileAProcessRuns(t *testing.T) {
	p := &harness.Process{Log: filepath.Join(t.TempDir(), "log")}
	if err := p.Start([]string{"sleep", "60"}); err != nil {
		t.Fatal(err)
	}
	if _, err := cpuTime(p); err != nil {
		t.Error(err)
	}
	p.Kill()
	if _, err := cpuTime(p); err == nil {
		t.Error("the processor time of a process that has ended can be read")
	}
}

func TestDiskUseCountsBlocks(t *testing.T) {
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "a", "b"), 0o755); err != nil {
		t.Fatal(err)
	}
	data := make([]byte, 100_000)
	for i := range data {
		data[i] = byte(i)
	}
	if err := os.WriteFile(filepath.Join(dir, "a", "b", "full"), data, 0o644); err != nil {
		t.Fatal(err)
	}
	hole, err := os.Create(filepath.Join(dir, "hole"))
	if err != nil {
		t.Fatal(err)
	}
	defer hole.Close()
	if err := hole.Truncate(1 << 30); err != nil {
		t.Fatal(err)
	}
	if err := syncAll(dir); err != nil {
		t.Fatal(err)
	}
	got, err := diskUse(dir)
	if err != nil || got < 100_000 || got > 1<<20 {
		t.Errorf("100 kB and a hole of 1 GiB use %d bytes, %v", got, err)
	}
}

// syncAll fsyncs all files in dir, because some file systems allocate blocks only on sync.
func syncAll(dir string) error {
	return filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		f, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			return err
		}
		defer f.Close()
		return f.Sync()
	})
}
