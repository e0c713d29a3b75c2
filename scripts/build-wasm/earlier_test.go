package main

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft/sim"
)

// firstReleased is the version of the simulation in release 0.1.
const firstReleased = 4

// A share link records the simulation version that created it. When that version is raised, the
// previous engine must be archived with: go run ./scripts/build-wasm -keep COMMIT.
func TestEachReleasedVersionHasItsEngine(t *testing.T) {
	for version := firstReleased; version < sim.Version; version++ {
		dir := filepath.Join("../../static", earlierDir, strconv.Itoa(version))
		for _, name := range []string{kitName, "wasm_exec.js", scenariosName, museumName} {
			if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
				t.Errorf("links of version %d cannot be played: %v", version, err)
			}
		}
	}
}

func TestALinkNamesItsVersion(t *testing.T) {
	testenv.Slow(t)
	for link, want := range map[string]int{
		"sim:?nodes=3&run=AQT5F8CfqwMA&x=1": 4,
		"sim:?run=AX8A":                     127,
		"sim:?nodes=3":                      0,
		"sim:?run=AgT5":                     0, // unknown link format
	} {
		if got, err := versionIn(link); got != want || (err == nil) != (want > 0) {
			t.Errorf("%s names version %d, %v; want %d", link, got, err, want)
		}
	}
	all, err := lessons()
	if err != nil {
		t.Fatal(err)
	}
	if got, err := versionIn(all[0].URI); got != sim.Version {
		t.Errorf("today's scenarios name version %d, %v; want %d", got, err, sim.Version)
	}
}

func TestASiteHasTheEnginesOfEarlierVersions(t *testing.T) {
	root := page(t, map[string]string{"dist/manifest.json": "{}", "index.html": "", workerName: "",
		"earlier/README.txt": "", "earlier/4/" + kitName: "program", "earlier/11/" + kitName: "program"})
	if got, err := earlier(root); !slices.Equal(got, []int{4, 11}) {
		t.Errorf("the earlier versions are %v, %v; want 4 and 11", got, err)
	}
	s, err := readSite(filepath.Join(root, "static"))
	if err != nil {
		t.Fatal(err)
	}
	about, err := s.about()
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"earlier/4/" + kitName: true, "earlier/README.txt": false} {
		if got := strings.Contains(string(about), name); got != want {
			t.Errorf("the service worker keeps %s: %v, want %v", name, got, want)
		}
	}
}
