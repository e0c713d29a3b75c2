package lab

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// This file keeps the lab from blaming a program for an assumption that does not hold.

// noted returns the text of the first note of the given kind, or "".
func noted(seen *engine.Observed, kind step.NoteKind) string {
	if k := slices.IndexFunc(seen.Notes, func(n step.Note) bool { return n.Kind == kind }); k >= 0 {
		return seen.Notes[k].Text
	}
	return ""
}

// warnings returns the texts of the harness's warnings.
func warnings(seen *engine.Observed) (texts []string) {
	for _, n := range seen.Notes {
		if n.Kind == step.NoteWarning {
			texts = append(texts, n.Text)
		}
	}
	return texts
}

// commandAssertion matches the panic of a program that requires commands of its own type.
var commandAssertion = regexp.MustCompile(
	`interface conversion: interface \{\} is int, not [\w.*\[\]]+`)

// understood returns an error if a run shows that the lab cannot drive the program, or if the lab's
// own guess may have caused the run's finding.
func (l *Lab) understood(seen *engine.Observed, f *judge.Finding) error {
	name := l.Program.Info().Name
	const advice = `see "Other interfaces" in docs/lab.md`
	if reason := noted(seen, step.NoteUnsupported); reason != "" {
		return fmt.Errorf("%s cannot be tested: %s; %s", name, reason, advice)
	}
	if f == nil || f.Rule.Kind == verdict.Safety || !l.isCourse() || l.hasHandlers() {
		return nil
	}
	if reason := noted(seen, step.NoteGuessed); reason != "" {
		return fmt.Errorf("%s cannot be tested: a run failed (%s), but the lab may be the cause, "+
			"because %s; %s", name, f.Title, reason, advice)
	}
	if text := commandAssertion.FindString(f.Story[len(f.Story)-1].Text); text != "" {
		return fmt.Errorf("%s cannot be tested: the lab's commands are integers, as in the "+
			"course's Raft tests, but the program requires another type (%s); %s", name, text,
			advice)
	}
	return nil
}

// sandboxError matches the errors that Go's standard library returns in the WASI sandbox for files,
// processes and the network.
var sandboxError = regexp.MustCompile(`(?i)not implemented on wasip1|no such file or directory|` +
	`bad file number|protocol not available|executable file not found`)

// checkSandbox returns an error if the program failed in the trial run just after the sandbox had
// denied it something.
func (t *trial) checkSandbox() error {
	f := t.finding()
	if f == nil || f.Rule.Kind != verdict.Crash || t.Program.Info().Native || t.hasHandlers() {
		return nil
	}
	for _, text := range []string{f.Story[len(f.Story)-1].Text, t.lastOutput} {
		if sandboxError.MatchString(text) {
			return fmt.Errorf("%s cannot be tested: it failed with %.200q. Go programs run in a "+
				"sandbox without files and network, so make the program work without them",
				t.Program.Info().Name, text)
		}
	}
	return nil
}

// followerCatchesUp lets a follower miss so many entries that it needs a snapshot. It reports
// whether a service then loads a snapshot, and all services apply the next write.
func (t *trial) followerCatchesUp() bool {
	t.heal()
	t.wait(3 * t.timeout)
	leader := t.awaitLeader(0)
	if leader == 0 {
		return false
	}
	t.isolate(t.randomServer(leader))
	t.commit(leader, 3*t.run.snapshotEvery)
	t.heal()
	t.runUntil(10*t.timeout, func() bool { return t.session.Installs })
	t.wait(3 * t.timeout) // the follower's higher term may cause an election
	t.commit(max(t.leader(), 1), 1)
	return t.runUntil(4*t.timeout, t.session.Judge.Recovered) && t.session.Installs &&
		t.finding() == nil
}

// whyNoSnapshots returns the reason why the lab must not take snapshots, or "" if the trial run has
// shown none.
func (t *trial) whyNoSnapshots() string {
	seen := &t.session.Observed
	own := noted(seen, step.NoteOwnSnapshots)
	switch reason := noted(seen, step.NoteNoSnapshots); {
	case reason != "":
		return reason
	case seen.ChangesSnapshots:
		return "the persister holds other bytes than the service's snapshot"
	case own != "" && !seen.Snapshots:
		return "none was saved in the trial run"
	case own != "" && !t.ownSnapshotsWork:
		return own + ", and the trial run did not show that snapshots reach the service"
	}
	return ""
}
