package sharelink

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/museum"
	"github.com/raftarium/raftarium/internal/runs/museum/exhibits"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// Address returns a simulation address that replays r, the result of running s. The address encodes
// the cluster settings and each action with its position in the run. The page can play a scenario
// only in this form.
func Address(s *scenario.Scenario, r *scenario.Result) (string, error) {
	return branch.Say(s.Config, s.Bug, trace.Position{}, sim.Redo{Actions: r.Actions,
		Rungs: []sim.Rung{{Events: r.Events, Hash: r.Hash}}})
}

// fixedSuffix is appended to the name of a historical bug to select the same run with the correct
// rule.
const fixedSuffix = "-right"

// scenarioLink returns the Link for the named scenario. It points to the time in the "at"
// parameter, or to the end of the scenario.
func (q *query) scenarioLink(name string) (l Link, err error) {
	s, err := scenarioNamed(strings.TrimSuffix(name, fixedSuffix))
	if err != nil {
		return l, err
	}

	r, err := s.Run()
	if err != nil {
		return l, err
	}
	if l.Address, err = Address(s, r); err != nil {
		return l, err
	}

	if l.At, err = q.moment(); err != nil {
		return l, err
	}
	if l.At == 0 {
		l.At = max(r.At, raft.Microsecond)
	}

	if own := edition(l.Address); q.value("edition") != "" && q.value("edition") != own {
		l.Remark = "the link comes from another version, which plays this scenario differently: " +
			"you may see something else than the person who shared it"
	}

	l.Address = q.withLinkedFixes(l.Address)

	switches := q.only([]string{"preVote", "checkQuorum", "leaseReads"})
	if strings.HasSuffix(name, fixedSuffix) {
		l.Address = strings.Replace(l.Address, "&bug="+s.Bug, "", 1)
	}
	if len(switches) > 0 || strings.HasSuffix(name, fixedSuffix) {
		l.Address += "&" + strings.TrimPrefix(q.text(append(switches, pair{"varied", "1"})), "?")
	}
	return l, nil
}

// withLinkedFixes copies the parameter "fixes" from a link to a scenario's address. A share link,
// which has an edition, lacks that parameter only if it is from release 0.12 or earlier. The
// parameter is then omitted from the address too, as in that release. withLinkedFixes in
// static/addresses/uri.js does the same.
func (q *query) withLinkedFixes(address string) string {
	fixes := q.value("fixes")
	if fixes == "" && q.value("edition") == "" {
		return address
	}

	before, after, _ := strings.Cut(address, "&fixes=")
	_, after, _ = strings.Cut(after, "&")
	if fixes != "" {
		before += "&fixes=" + fixes
	}
	return before + "&" + after
}

// scenarioNamed looks up a scenario in the library, or else among the runs of historical bugs.
func scenarioNamed(name string) (*scenario.Scenario, error) {
	s, missing := scenario.Named(name)
	if missing == nil {
		return s, nil
	}
	if bug, ok := mutant.Named(name); ok && bug.Scenario != "" {
		return scenario.Named(bug.Scenario)
	}

	all, err := museum.All()
	if err != nil {
		return nil, err
	}
	for _, x := range all {
		if x.Bug.Name == name {
			return x.Run, nil
		}
	}

	staged, err := exhibits.All()
	if err != nil {
		return nil, err
	}
	for _, x := range staged {
		if x.Run.Name == name {
			return x.Run, nil
		}
	}

	return nil, fmt.Errorf("the link leads to a scenario that this version does not have: %w",
		missing)
}

// edition returns the checksum of a scenario's address: the last six characters of its "run"
// parameter. The web UI computes the same value. The checksum changes if another version of the
// simulator plays the scenario differently.
func edition(address string) string {
	_, run, _ := strings.Cut(address, "run=")
	run, _, _ = strings.Cut(run, "&")
	return run[max(0, len(run)-6):]
}
