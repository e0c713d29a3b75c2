//go:build unix

package main

// This file adds the jobs that complement those of the suite "race".

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/testenv"
)

var callsWithoutRace = regexp.MustCompile(`\btestenv\.WithoutRace\(\w`)

// addExempted adds a job without the race detector for the tests that call testenv.WithoutRace.
func (p *plan) addExempted(raced []string) error {
	var packages, tests []string
	for _, pkg := range raced {
		found, err := testsCalling(callsWithoutRace, strings.TrimPrefix(pkg, module+"/"))
		if err != nil {
			return err
		}
		if len(found) > 0 {
			packages, tests = append(packages, pkg), append(tests, found...)
		}
	}
	p.add(".", packages, "-run=^("+strings.Join(tests, "|")+")$")
	return nil
}

// addRacedLater adds jobs under the race detector for the packages that racedLater matches. It
// selects the same tests as .ci/run.
func (p *plan) addRacedLater() error {
	p.summary.fullCommand = "make test FULL=1"
	p.flags, p.env = []string{"-race", "-short"}, []string{testenv.SlowVariable + "=1"}
	err := errors.Join(p.addMainModule(racedLater.MatchString), p.addOtherModules())
	p.jobs = slices.DeleteFunc(p.jobs, func(j job) bool {
		return !slices.ContainsFunc(j.packages, racedLater.MatchString)
	})
	p.useWorkspaces()
	return err
}
