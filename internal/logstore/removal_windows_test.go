package logstore_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/store/storetest"
)

// scannedFS opens every new file for a second, as a virus scanner does.
type scannedFS struct{ logstore.FS }

func (s scannedFS) Create(name string) (logstore.Handle, error) {
	h, err := s.FS.Create(name)
	if err != nil {
		return nil, err
	}
	scanner, err := os.Open(name)
	time.AfterFunc(time.Second, func() { _ = scanner.Close() })
	return h, err
}

func TestAVirusScannerDoesNotFailTheStore(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "S1")
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Second) // lets the scanner close its files
		model := &storetest.Model{}
		for seed := range uint64(3) {
			steps := storetest.NewGenerator(seed, model)
			f, err := logstore.OpenFileWith(dir, self(), scannedFS{unsynced{logstore.OS()}},
				logstore.FileOptions{SegmentSize: 1500})
			if err != nil {
				t.Fatal(err)
			}
			for range 200 {
				s := steps.Next()
				if err := s.Do(f); err != nil {
					t.Fatalf("%s: %v", &s, err)
				}
				model.Apply(&s)
			}
			if why := storetest.Same(f, model); why != "" {
				t.Error(why)
			}
			if err := f.Close(); err != nil {
				t.Fatal(err)
			}
		}
	})
}
