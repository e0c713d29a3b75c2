package lab

import (
	"cmp"
	"slices"
)

// Stage returns a sentence that describes which parts of Raft the program implements so far.
func (l *Lab) Stage() string {
	switch {
	case l.hasScripts():
		return "It is judged only on this level and the earlier ones."
	case !l.Replicates:
		return "It replicates no entries yet, so it is judged on elections only."
	case l.noRestarts != "":
		return "It has elections and replication. It is never restarted, because " + l.noRestarts +
			"."
	case !l.Persists:
		return "It has elections and replication, and saves no state, so it is never restarted."
	case l.noSnapshots != "":
		return "It has elections, replication and persistence. The lab takes no snapshots, " +
			"because " + l.noSnapshots + "."
	case l.isCourse() && !l.Snapshots:
		return "It has elections, replication and persistence, and no snapshots yet."
	case l.isCourse():
		return "It has elections, replication, persistence and snapshots."
	}
	return "It has elections, replication and persistence."
}

// NotChecked lists the properties that a search cannot check for this program, with the reasons.
func (l *Lab) NotChecked() []string {
	if l.hasScripts() {
		return []string{"the faults and rules of later levels and of the last test"}
	}

	var list []string
	add := func(missing bool, text string) {
		if missing {
			list = append(list, text)
		}
	}

	d := l.Dialect
	add(!d.Votes, "votes, because no vote request was recognised")
	add(d.HidesLeader && !l.isCourse(), "leaders and progress, because no append was recognised")
	add(!l.Replicates, "replication and commits, because no message carried an entry")
	add(l.Replicates && !d.Logs, "logs and acknowledgements, because the appends could not be read")
	add(d.Logs && !d.LastEntry, "lost entries, because vote requests do not show where a log ends")
	add(d.Logs && !d.Values, "which write an entry holds, because no entry showed its value")

	hasPersister := l.isCourse() && !l.hasHandlers()
	add(!l.Persists && hasPersister, "restarts, because "+
		cmp.Or(l.noRestarts, "the persister was never given any state"))
	add(!l.Persists && !hasPersister, "restarts, because the program saves nothing")
	add(l.isCourse() && l.Replicates && !l.Snapshots, "snapshots, because "+
		cmp.Or(l.noSnapshots, "none was saved"))

	add(l.Replicates && l.hasHandlers() && !l.Program.Info().Reads,
		"reads, because there is no method onRead")
	add(l.Replicates && !l.isCourse(), "what followers apply, which their messages do not show")
	add(l.Persists && len(l.points) > 0 &&
		!slices.ContainsFunc(l.points, func(p pausePoint) bool { return p.Save }),
		"crashes just before a save, because no call that saves was recognised")
	add(!l.isRealTime() && !l.hasHandlers(), "data races, because one thread runs at a time")

	return append(list, "election timers that only cause extra or late elections",
		"membership changes")
}
