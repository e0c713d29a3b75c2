package main

import (
	"errors"
	"fmt"
	"io"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
)

// stopOthersFirst is advice that keeps empty servers from electing a member that lacks their
// latest writes.
const stopOthersFirst = "Before that start, stop all other servers that lack their volumes."

// explainEmpty prints advice for a data directory without a store if found is store.ErrNoStore. It
// returns found unchanged.
func explainEmpty(out io.Writer, dir string, found error) error {
	if !errors.Is(found, logstore.ErrNoStore) {
		return found
	}
	fmt.Fprintf(out, "%s: no store\n", dir)
	chapter(out, "What it means", "No server has run here yet, or its data is gone, or its "+
		"volume is not mounted.")
	chapter(out, "What you can do", "If the server has run on no other directory, or doctor "+
		"calls that one unused, mount the volume and start the server. %s In other cases, the "+
		"volume is an older copy: %s. If the data is lost, start the server on the empty "+
		"directory: it gets the data from the others. It waits until it can reach a leader or "+
		"every member.",
		stopOthersFirst, mismatch.OlderCopyAdvice)
	return found
}

// explainUnused prints advice for a directory on which a server has neither voted nor received
// entries. Only such a server may return to a volume that was not mounted.
func explainUnused(out io.Writer, v *datadir.Report) {
	printReport(out, v)
	if v.InUse {
		chapter(out, "What it means", "%s has neither voted nor received entries yet, but it is "+
			"running, and can do so at any moment. If its volume is not mounted, stop it and "+
			"repeat this command.", v.Name())
		return
	}
	chapter(out, "What it means", "The directory is unused: %s has neither voted nor received "+
		"entries here. Like every new server it starts in doubt, until it has reached every "+
		"member or has caught up with a leader.", v.Name())
	chapter(out, "What you can do", "If its volume is not mounted, and it has run on no other "+
		"directory meanwhile, mount the volume and start the server on it. %s", stopOthersFirst)
}

// explainCopy prints advice for a data directory that was copied, moved or restored.
func explainCopy(out io.Writer, v *datadir.Report) {
	chapter(out, "What it means", "This directory was copied, moved to another disk or restored "+
		"from a backup since %s last ran on it. It may lack data that %s acknowledged later. So "+
		"%s starts in doubt: %s", v.Name(), v.Name(), v.Name(), untilCaughtUp)
	chapter(out, "What you can do", "If %s can reach every member, or a leader, start it: it "+
		"catches up by itself. If the whole directory was moved after %s had stopped, and no "+
		"other copy of it will be used, then nothing is missing. Confirm that with:", v.Name(),
		v.Name())
	fmt.Fprintf(out, "    raftarium doctor %s --moved\n", humanize.Shell(v.Directory))
	chapter(out, "Warning", "Do not use --moved after you have restored an older copy: "+
		"acknowledged writes could be lost.")
}
