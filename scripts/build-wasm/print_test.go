package main

import (
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/testenv"
)

// maxPrintoutBytes bounds the average size of a lesson's printout, before compression.
const maxPrintoutBytes = 28_000

// printouts writes those of the library, and reads them.
func printouts(t *testing.T) (map[string]lesson.Printout, []lesson.Lesson) {
	t.Helper()
	ls, err := lessons()
	if err != nil {
		t.Fatal(err)
	}
	dist := t.TempDir()
	if err := writePrintouts(dist, ls); err != nil {
		t.Fatal(err)
	}
	body, err := os.ReadFile(filepath.Join(dist, printoutsName))
	if err != nil {
		t.Fatal(err)
	}
	if len(body) > maxPrintoutBytes*len(ls) {
		t.Errorf("the printouts are %d bytes", len(body))
	}
	var all map[string]lesson.Printout
	if err := json.Unmarshal(body, &all); err != nil {
		t.Fatal(err)
	}
	return all, ls
}

// Each step of the page has its number on paper, and a picture or that of the step before.
func TestEachScenarioHasAPrintout(t *testing.T) {
	testenv.Slow(t)
	all, ls := printouts(t)
	if len(all) != len(scenario.Names()) {
		t.Errorf("there are %d printouts of %d scenarios", len(all), len(scenario.Names()))
	}
	for _, l := range ls {
		s := all[l.Name]
		if n := len(s); n == 0 || n != len(l.Steps) && n != len(l.Steps)-1 {
			t.Errorf("%s: %d steps on paper and %d on the page", l.Name, n, len(l.Steps))
			continue
		}
		for i, p := range s {
			if p.Picture == "" && (i == 0 || p.At != s[i-1].At) {
				t.Errorf("%s, step %d has no picture", l.Name, i+1)
			}
			for d := xml.NewDecoder(strings.NewReader(p.Picture)); ; {
				if _, err := d.Token(); errors.Is(err, io.EOF) {
					break
				} else if err != nil {
					t.Fatalf("%s, step %d: %v", l.Name, i+1, err)
				}
			}
		}
	}
}

// The printout of Figure 8 shows the figure: an entry on three of five that nobody may commit, and
// what overwrote it.
func TestAPrintoutShowsWhatHasComeOfEachStep(t *testing.T) {
	testenv.Slow(t)
	all, _ := printouts(t)
	steps := all["figure8"]
	s3 := lesson.Row{Name: "S3", Terms: []int{1, 2}, Commit: 1}
	if got := steps[4].Logs.Rows[2]; !reflect.DeepEqual(got, s3) {
		t.Errorf("behind (c) S3 has %+v", got)
	}
	s5 := lesson.Row{Name: "S5", Leads: true, Terms: []int{1, 3, 5}, Commit: 3}
	if got := steps[6].Logs.Rows[4]; !reflect.DeepEqual(got, s5) {
		t.Errorf("in the end S5 has %+v", got)
	}
	const side = "3 of 5: a majority" // that side has no leader
	if !strings.Contains(steps[1].Picture, side) || strings.Contains(steps[0].Picture, side) {
		t.Error("the cut is not in the picture of its step alone")
	}
}
