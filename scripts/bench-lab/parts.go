package main

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
)

const (
	commonBug = "truncate-always"
	// latestYear selects the default layout of the MIT lab, which changes from year to year. Only
	// the measurement named "correct" uses other years.
	latestYear  = 2026
	repeatSeeds = "40"
)

// typical lists one correct test program for each interface that the lab supports.
var typical = []string{"course/plain", "maelstrom/plain"}

// latency measures the time from starting the command until it reports a minimized failing run.
// With cold caches this includes compiling Go's standard library.
func (b *bench) latency() error {
	dir, err := b.write(commonBug, latestYear)
	if err != nil {
		return err
	}
	build, lab := filepath.Join(b.dir, "cold-build"), filepath.Join(b.dir, "cold-lab")
	for _, row := range []struct {
		what, target string
		caches
	}{
		{"cold caches", "60 s", caches{build, lab}},
		{"warm caches", "15 s", caches{build, lab}},
		{"only Go's cache warm, as after an edit", "", caches{build, lab + "-2"}},
	} {
		r, err := b.lab(row.caches, dir, "--seconds", strconv.Itoa(b.seconds))
		if err != nil {
			return err
		}
		if r.Verdict == nil {
			return fmt.Errorf("%s was not found within %d s", commonBug, b.seconds)
		}
		b.summarize("from the command to a shrunk verdict, "+row.what, row.target,
			"%s (%s of CPU time)", seconds(r.wall), seconds(r.cpu))
	}
	return nil
}

// repeat checks determinism: the same seeds must produce the same hash in separate processes with
// different values of --jobs.
func (b *bench) repeat() error {
	for _, name := range typical {
		var hashes []string
		for _, jobs := range []string{"1", "2"} {
			r, err := b.labOn(name, latestYear, "--seeds", repeatSeeds, "--jobs", jobs)
			if err != nil {
				return err
			}
			hashes = append(hashes, r.Hash)
		}
		same := "yes"
		if hashes[0] != hashes[1] || hashes[0] == "" {
			same = "NO: " + strings.Join(hashes, " and ")
		}
		b.summarize(repeatSeeds+" seeds give the same runs in another process, "+name, "yes", "%s",
			same)
	}
	return nil
}

// bugs runs the lab on each test program with a planted bug and reports how many bugs it finds.
func (b *bench) bugs() error {
	var rows, excluded [][]string
	found, crashes := 0, 0
	defer func() {
		b.table("Planted bugs", []string{"bug", "search", "whole command", "runs", "verdict"}, rows)
		b.table("Excluded bugs", []string{"bug", "reason"}, excluded)
		b.summarize(fmt.Sprintf("planted bugs found within %d s each", b.seconds), "9 in 10",
			"%d of %d, %d by a panic; %d excluded", found, len(rows), crashes, len(excluded))
	}()

	for _, bug := range b.subjects.Bugs {
		if !b.only.MatchString(bug.Name) {
			continue
		}
		if bug.Excluded != "" {
			excluded = append(excluded, []string{bug.Name, bug.Excluded})
			continue
		}

		r, err := b.labOn(bug.Name, latestYear, "--seconds", strconv.Itoa(b.seconds))
		if err != nil {
			return err
		}
		if r.Verdict != nil {
			found++
			if r.Verdict.Kind == "crash" {
				crashes++
			}
		}
		rows = append(rows, r.row(bug.Name))
	}
	return nil
}

func (r *result) row(name string) []string {
	return []string{name, fmt.Sprintf("%.1f s", r.SearchSeconds), seconds(r.wall),
		strconv.Itoa(r.Runs), r.finding()}
}

// correct runs the lab on correct programs to count false positives. It cycles through the yearly
// layouts of the MIT lab.
func (b *bench) correct() error {
	var rows [][]string
	accused, runs := 0, 0
	defer func() {
		b.table("Correct programs", []string{"program", "search", "whole command", "runs",
			"verdict"}, rows)
		b.summarize(fmt.Sprintf("correct programs accused in %d seeds each", b.seeds), "0",
			"%d of %d, in %d runs", accused, len(rows), runs)
	}()
	for i, s := range b.subjects.Correct {
		if !b.only.MatchString(s.Name) {
			continue
		}
		r, err := b.labOn(s.Name, []int{latestYear, 2024, 2021}[i%3], "--seeds",
			strconv.Itoa(b.seeds))
		if err != nil {
			return err
		}
		runs += r.Runs
		if r.Verdict != nil {
			accused++
		}
		rows = append(rows, r.row(s.Name))
	}
	return nil
}

// otherPrograms tests the programs on the command line. It numbers them, so that the table can be
// published without their names.
func (b *bench) otherPrograms() error {
	if len(b.paths) == 0 {
		return nil
	}

	var rows [][]string
	recognized := 0
	defer func() {
		b.table("Other programs", []string{"program", "search", "whole command", "runs", "verdict"},
			rows)
		b.summarize("other programs that run without a change or a mapping", "9 in 10", "%d of %d",
			recognized, len(rows))
	}()

	for i, path := range b.paths {
		name := strconv.Itoa(i + 1)
		r, err := b.lab(b.usualCaches(), path, "--seconds", strconv.Itoa(b.seconds))
		switch {
		case b.ctx.Err() != nil:
			return b.ctx.Err()
		case err != nil:
			fmt.Fprintln(b.log, err)
			rows = append(rows, []string{name, "", "", "", "does not build or start"})
		case len(r.Unsure) > 0:
			rows = append(rows, r.row(name+" (needs a mapping)"))
		default:
			recognized++
			rows = append(rows, r.row(name))
		}
	}
	return nil
}
