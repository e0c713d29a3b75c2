package server_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

// withMarkers returns a cluster whose servers share a folder for their data markers.
func withMarkers(t *testing.T, servers int) (c *cluster, folder string) {
	folder = t.TempDir()
	// Config.New is a mistake at a later start, which the marker must override.
	c = newCluster(t, servers, func(cfg *server.Config) { cfg.MarkerDir, cfg.New = folder, true })
	return c, folder
}

func markersIn(t *testing.T, folder string) []string {
	paths, err := filepath.Glob(filepath.Join(folder, "has-data-*"))
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

// wantWaiting waits until a server explains how to start over.
func (c *cluster) wantWaiting(id raft.NodeID, folder string) {
	c.t.Helper()
	c.until(id.String()+" names its marker", func() bool {
		all := c.servers[id].Metadata().Mismatches
		return len(all) == 1 && strings.Contains(all[0].Text, "To start over") &&
			strings.Contains(all[0].Text, filepath.Join(folder, "has-data-"+id.String()))
	})
}

func TestServersThatHadDataStartOverOnlyWithoutTheirMarkers(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, folder := withMarkers(t, 3)
	c.must(c.leader(), "PUT", "/v1/kv/x", "1")
	c.wantEverywhere("/v1/kv/x", "1")
	restartEmpty := func() {
		for id := range raft.NodeID(3) {
			c.loseData(id + 1)
		}
		for id := range raft.NodeID(3) {
			c.start(id + 1)
		}
	}

	restartEmpty()
	for id := range raft.NodeID(3) {
		c.wantWaiting(id+1, folder)
	}

	// The other two refuse a candidate that has no marker.
	if err := os.Remove(markersIn(t, folder)[0]); err != nil {
		t.Fatal(err)
	}
	restartEmpty()
	c.wantNoElection()

	for _, path := range markersIn(t, folder) {
		if err := os.Remove(path); err != nil {
			t.Fatal(err)
		}
	}
	restartEmpty()
	c.must(c.leader(), "PUT", "/v1/kv/x", "2")
}

func TestEmptyServersWithMarkersElectTheMemberThatHasData(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, _ := withMarkers(t, 3)
	c.must(c.leader(), "PUT", "/v1/kv/x", "1")
	c.wantEverywhere("/v1/kv/x", "1")
	c.shutdown(3)
	c.loseData(1)
	c.loseData(2)

	for id := range raft.NodeID(3) {
		c.start(id + 1)
	}
	c.wantEverywhere("/v1/kv/x", "1")
}

func TestAMarkerIsCreatedOnlyOnceThereIsData(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, folder := withMarkers(t, 0)
	c.listenFor(1, 2, 3)
	c.start(1)
	c.shutdown(1)
	if paths := markersIn(t, folder); len(paths) > 0 {
		t.Fatalf("a first start without a leader left %v", paths)
	}

	c.start(1)
	c.start(2)
	c.must(c.leader(), "PUT", "/v1/kv/x", "1")
	if paths := markersIn(t, folder); len(paths) != 2 {
		t.Errorf("two servers have acknowledged a write, and the markers are %v", paths)
	}
}

func TestADirectoryWithDataGetsItsMarkerAtTheStart(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	var log logLines
	folder := filepath.Join(t.TempDir(), "settings")
	c := newCluster(t, 2, func(cfg *server.Config) {
		cfg.MarkerDir, cfg.Log = folder, slog.New(slog.NewTextHandler(&log, nil))
	})
	c.must(c.leader(), "PUT", "/v1/kv/x", "1")
	if !log.has("level=WARN", "could not create the data marker", "node=S1") {
		t.Errorf("the missing folder was not reported: %s", log.all)
	}

	c.shutdown(1)
	c.shutdown(2)
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	c.start(1)
	if paths := markersIn(t, folder); len(paths) != 1 {
		t.Errorf("S1 has data but no leader, and the markers are %v", paths)
	}
}
