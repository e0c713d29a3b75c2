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
//
// docs/lab.md#what-the-lab-assumes lists the assumptions, and what happens if one does not hold.
// This file, unsupported.go and the packages runner/mit and dialect verify them as follows.
//
// In an MIT program:
//
//   - The signatures of Make, GetState, Start and Snapshot, and the fields of ApplyMsg, are checked
//     by type. A failed type assertion shows that commands cannot be integers.
//   - The persister is recognised by its fields, or by saving test data and finding it.
//   - The checkout's own labrpc and tester decide whether CondInstallSnapshot is called, whether a
//     command may follow a snapshot that covers it, and whether handlers must have no results and
//     the server's type as their service name.
//
// In any program:
//
//   - A request with a vague name must have all typical fields of its kind. A vaguely named
//     previous index must also count the entries, and each write must keep one index.
//   - Leaders count as recognisable if an append is recognised, or if there is no unknown message.
//     Pre-votes do if no unknown flag or mode varies among the vote requests.
//   - The first term and index are measured separately for appends, commit indexes and vote
//     requests.
//   - The field that means success is found in replies that must be acceptances or rejections.
//   - A need for files or the network shows in the error with which the trial run fails, or in what
//     the sandbox denied just before a crash.
//
// In a Maelstrom program:
//
//   - The destination of every message shows whether it uses a service or an unknown peer.
//   - It serves lin-kv if a write gets write_ok, cas_ok, or an error other than 10 and 12.
//   - Message IDs may be strings or numbers of any length. An in_reply_to of 0 in a request is
//     ignored.
//
// The lab does not assume that applied indexes start at 1 or equal the indexes in messages, that
// no-op entries are applied or hidden, or that GetState takes a lock. It never calls Kill, because
// a crash ends the whole process. Like the course's labgob, it warns of fields in lower case and of
// decoding into a variable that already has a value. Like Maelstrom, it adds a unique id to every
// message that it delivers.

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
