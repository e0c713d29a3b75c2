package machinetest

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// problem says what went wrong, and what the user should check.
type problem struct{ title, hint string }

const (
	titleSnapshotBytes = "the replicas agree on results and reads, but their snapshot bytes differ"

	hintDeterminism = "Check for map iteration, the clock, random numbers, variables shared " +
		"between machines, and a Read or Snapshot that changes the state."
	hintEncoding = "Equal states must have equal snapshot bytes: sort map keys (encoding/gob " +
		"does not), leave out timestamps, and encode nil and empty values alike."
	hintRestore    = "Check that Snapshot saves every field, and that %[1]s sets each one."
	hintReplace    = "%[1]s must replace the old state, not merge into it."
	hintShortReads = "A reader may return fewer bytes than requested; use io.ReadFull."
	hintClone      = "Clone must copy every field, and the contents of maps, slices and pointers."
	hintBackground = "%s must capture the state before it returns, because its function runs " +
		"after further entries. The bytes must equal those of Snapshot."
	hintFailedRestore = "Decode into new variables, and assign them only if there is no error."
	hintKind          = "%s also receives Raft's own entries; check e.Kind == raft.EntryCommand."
	hintLock          = "Check for an endless loop, and for a lock that was copied or not released."

	hintRestoredPosition = "In the transaction that replaces the data, delete the position or " +
		"set the one from the snapshot."
	hintRefusal = "A machine may refuse only if it has data and reason.MayLoseData() is true."

	noteFewCrashes = "with so few crashes, the test can miss a position that is saved in a " +
		"separate transaction. Raise Config.Runs. Check that each transaction is written to " +
		"the files, and that the files are small and readable."
	noteCloseLosesWrites = "the machine lost its latest batches when it was reopened. That is " +
		"allowed, but hides a position that is not saved; to check that too, flush in Close."
)

var (
	unexplained      = problem{}
	unstableSnapshot = problem{"Snapshot returned different bytes for the same state",
		hintEncoding + " Snapshot must not change the state."}
	unstableRead = problem{"Read returned different answers with no entry between the calls",
		"Read must not change the state, or depend on map order, the clock or random numbers."}
	readChanges = problem{"Read changed the state",
		"A read runs on one server only, so it must not insert, count, sort or expire anything."}
	cloneDiffers   = problem{"Clone returned a machine with a different state", hintClone}
	cloneShares    = problem{"a clone shares state with its original", hintClone}
	prepareChanges = problem{"Prepare changed the state",
		"Only the function that Prepare returns may change the machine."}
	releaseChanges = problem{"a release changed the state of the machine",
		"Free only what belongs to the clone, the view or the prepared restore alone."}
	usesClock = problem{"the machine behaves differently at a different time",
		"Do not use the clock or timers in the machine. Put the time into the command."}

	wrongResultCount = problem{"ApplyBatch returned the wrong number of results",
		"Return one result for each entry, including Raft's own."}
	dependsOnBatch = problem{"the result depends on the batch",
		"The reference received batches of one. A command must see the effects of the earlier " +
			"ones in its batch, an invalid command must not affect the others, and results must " +
			"not share a buffer."}
	applyDiffers = problem{"Apply and ApplyBatch behave differently",
		"Both must have the same effect. A server calls only ApplyBatch, so a wrapper that " +
			"overrides Apply must override ApplyBatch too."}
	openMissing = problem{"the machine is a machine.Resumer, but Config.Open is not set",
		"Set Config.Open instead of Config.New, so that the test can reopen the machine."}
	partialResumer = problem{"the machine implements only part of machine.Resumer",
		"Check the signatures and receivers of ApplyBatch, Position and Reset."}
	keptWithoutPosition = problem{"the machine keeps its state, but is not a machine.Resumer",
		"A server would apply its entries twice. A wrapper must forward ApplyBatch, Position and " +
			"Reset. Any other machine must start empty."}
	unknownPosition = problem{"the stored position was never passed to ApplyBatch",
		"Store the position unchanged, and write it atomically."}
	positionJumps = problem{"the position moved backwards, or was never passed to ApplyBatch",
		"A server would stop. Store the position unchanged, and commit the batches in order. " +
			"A clone must not write to the files of its original."}
	reopenDiffers = problem{"after reopening, the state does not match the stored position",
		"Store the position and every part of the state, and load them in Config.Open."}
	ownEntriesSkipped = problem{"the position is not saved for Raft's own entries",
		"ApplyBatch must save its position even if the batch has no command."}
	cloneWritesPosition = problem{"a clone changed the stored position of its original",
		"A clone must not write to the files of its original."}
	resetIncomplete = problem{"Reset did not empty the machine",
		"Reset must delete the data and the position, both in memory and on disk."}
	separateTransaction = problem{"the position is saved in a separate transaction from the data",
		"After a crash, the data did not match the position. Change the position and all data " +
			"in one atomic transaction. Crashes depend on timing, so a repeated run may differ."}
)

// failure is a problem and the circumstances in which it appeared.
type failure struct {
	problem
	index, matched  raft.Index // as in replica
	detail, history string
	differs         bool // a replica differs from the reference
}

func (p *replica) newFailure(cause problem, detail string) *failure {
	return &failure{problem: cause, index: p.index, matched: p.matched, detail: detail,
		history: formatHistory(p.name, p.history)}
}

// fail ends the run. Only the first failure is kept.
func (p *replica) fail(cause problem, detail string) {
	if p.run.failure == nil {
		p.run.failure = p.newFailure(cause, detail)
	}
}

// report formats the failure of the run.
func (r *run) report() error {
	f := r.failure
	lines := []string{fmt.Sprintf("entry %d: %s", f.index, f.title), f.detail, f.history}
	if f.index == 0 {
		lines[0] = "before the first entry: " + f.title
	} else {
		lines = append(lines, "Last entries:")
	}
	for _, record := range r.log[max(f.index, 3)-2 : f.index+1] {
		lines = append(lines, fmt.Sprintf("  %d: %s", record.entry.Index, describe(record.entry)))
	}
	if s := r.snapshotFailure; s != nil && s.index < f.index {
		lines = append(lines, fmt.Sprintf("The first difference was at entry %d, in %s", s.index,
			s.detail), s.history)
	} else if f.differs && f.matched != 0 && f.matched+1 < f.index {
		lines = append(lines, fmt.Sprintf("The states were last compared at entry %d.", f.matched))
	}
	if f.differs {
		lines = append(lines, "The reference applied the same log and never restarted.")
	}
	if f.title == titleSnapshotBytes {
		lines = append(lines, hintEncoding, "The states may also differ where no query reads them.")
	}
	lines = slices.DeleteFunc(append(lines, f.hint), func(line string) bool { return line == "" })
	return errors.New(strings.Join(lines, "\n"))
}

func describe(e raft.Entry) string {
	switch e.Kind {
	case raft.EntryNoop:
		return "a new leader's empty entry (raft.EntryNoop)"
	case raft.EntryConfig:
		return "a membership change (raft.EntryConfig)"
	}
	return quote(e.Data, 0)
}

// formatHistory lists the last few things that happened to a replica.
func formatHistory(name string, history []string) string {
	return "Before that, " + name + ":\n  " + strings.Join(history[max(len(history)-4, 0):], "\n  ")
}

// difference shows two values around the first byte at which they differ.
func difference(call, nameA string, a []byte, nameB string, b []byte) string {
	at := 0
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}
	width := max(len(nameA), len(nameB)) + 1
	return fmt.Sprintf("%s:\n  %-*s %s\n  %-*s %s", call, width, nameA+":", quote(a, at),
		width, nameB+":", quote(b, at))
}

// quote returns b as a Go string literal. Of a long value, it shows the part around an offset.
func quote(b []byte, around int) string {
	const maxBytes = 100
	if len(b) <= maxBytes {
		if strings.Contains(string(b), `"`) {
			return fmt.Sprintf("%#q", b)
		}
		return strconv.Quote(string(b))
	}
	from := max(around-maxBytes/2, 0)
	to := min(from+maxBytes, len(b))
	return fmt.Sprintf("%s (bytes %d to %d of %d)", quote(b[from:to], 0), from, to, len(b))
}

// panicStack returns the user's part of the stack. The deferred function that recovered calls it.
func panicStack() string {
	callers := make([]uintptr, 32)
	frames := runtime.CallersFrames(callers[:runtime.Callers(3, callers)])
	var lines []string
	for {
		f, more := frames.Next()
		if !more || strings.Contains(f.Function, "/machinetest.") {
			return strings.Join(lines, "\n")
		}
		if !strings.HasPrefix(f.Function, "runtime.") {
			lines = append(lines, fmt.Sprintf("  %s\n      %s:%d", f.Function, f.File, f.Line))
		}
	}
}
