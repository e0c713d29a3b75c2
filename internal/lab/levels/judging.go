package levels

// This file says with which fault scripts and rules the lab judges each level.
//
// Only in level 1 may a server lead without votes. The sections of later levels contain stub code,
// which can break those levels' rules. If it does, the lab discards the run and tries the fault
// script again with other timings. The fourth such run is judged up to that violation.
//
// A run normally ends at the first violation. The first run of level 10 continues after the early
// commit, until another leader has overwritten the entry.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/judge"
)

// The levels from which the lab requires votes, correctly granted votes, writes and restarts.
const firstVotes, firstGrants, firstWrites, firstRestarts = 2, 3, 5, 9

// lesson is what a required level adds to the test.
type lesson struct {
	// subject names the rules that apply from this level on. Until then, its placeholder may break
	// them.
	subject judge.Subject
	// scripts are the fault scripts that aim at the level's mistakes. The first exposes its
	// placeholder. None may need the code of a later level.
	scripts []string
}

var lessons = map[int]lesson{
	1: {judge.Heartbeats, []string{
		"no faults", "a leader that falls silent"}},
	2: {judge.Campaigning, []string{
		"a split vote", "two candidates that ask each other",
		"too few votes in two elections", "each leader is cut off in turn"}},
	3: {judge.Voting, []string{
		"two candidates in one term",
		"a refused vote request that is repeated", "a vote just before a timeout"}},
	4: {judge.Terms, []string{
		"votes from an earlier term",
		"a leader that steps down and is cut off"}},
	5: {judge.Appending, []string{
		"a series of writes", "several lost appends in a row",
		"writes in several terms"}},
	6: {judge.Repairing, []string{
		"a conflict at the previous entry", "a long conflicting log",
		"delayed and duplicated appends", "diverging logs"}},
	7: {judge.Committing, []string{
		"a follower that stays unreachable", "a leader with a minority",
		"delayed acknowledgements", "a follower that is far behind",
		"followers that confirm different entries"}},
	8: {judge.Restricting, []string{
		"a candidate with a shorter log",
		"a longer log from an earlier term", "a candidate whose log was truncated",
		"appends from an earlier term"}},
	9: {judge.Saving, []string{
		"a crash right after a vote",
		"a crash right after an acknowledgement", "a restart of all servers",
		"a crash after a vote in a known term", "a crash right after a commit"}},
	10: {judge.CommittingOldEntries, []string{
		"Figure 8", "Figure 8 with a new write"}},
}

// laterScripts are further scripts of each level. They have the last seeds, so that the seeds in
// links to failing runs keep their scripts.
var laterScripts = map[int][]string{
	6:  {"a conflict in the middle of a batch", "a delayed append with an earlier term's entry"},
	10: {openingScript},
}

// openingScript runs first in its level, because it shows the harm that the placeholder does.
const openingScript = "Figure 8 until the entry is overwritten"

// Seed returns the seed of one of the level's runs, which are numbered from 1 to Runs.
func (l Level) Seed(run int) uint64 {
	switch opening := slices.Index(l.Options().Exercise.Scripts, openingScript) + 1; {
	case run > opening:
		return uint64(run)
	case run == 1:
		return uint64(opening)
	}
	return uint64(run - 1)
}

// scriptsOf returns the script of each seed of a required level. The level's own scripts run with
// three servers, with five, and once more with three after those of the earlier levels.
func scriptsOf(number int) []string {
	own := lessons[number].scripts
	scripts := slices.Concat(own, own)
	for earlier := 1; earlier < number; earlier++ {
		scripts = append(scripts, lessons[earlier].scripts...)
	}
	scripts = slices.Concat(scripts, own, laterScripts[number], laterScripts[number])
	for earlier := 1; earlier < number; earlier++ {
		scripts = append(scripts, laterScripts[earlier]...)
	}
	return scripts
}

// withRuns sets the number of runs of the required levels.
func withRuns(levels []Level) []Level {
	for i := range levels[:required] {
		levels[i].Runs = len(scriptsOf(levels[i].Number))
	}
	return levels
}

// levelOfRule returns the number of the level that is about the rule with the given text, or 0.
func levelOfRule(text string) int {
	subject := judge.SubjectOf(text)
	for number, l := range lessons {
		if l.subject == subject {
			return number
		}
	}
	return 0
}

// Options returns the fault scripts and rules with which the lab judges the level.
func (l Level) Options() lab.Options {
	if l.Optional {
		return lab.Options{Exercise: new(optionalExercises[l.ID])}
	}
	n := l.reach()
	e := &lab.Exercise{Replicates: n >= firstWrites, Persists: n >= firstRestarts,
		NeedsNoVotes: n < firstVotes, KeepsTimer: n < firstGrants}
	if l.ID != final.ID {
		e.Scripts = scriptsOf(n)
		e.Pending = func(r *judge.Rule) bool { return levelOfRule(r.Text) > n }
	}
	return lab.Options{Exercise: e}
}
