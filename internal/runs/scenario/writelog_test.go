package scenario

import (
	"fmt"
	"strings"
	"testing"
)

// restarts returns a script that restarts a server before each write, and waits for the value.
func restarts(settings string, writes int) string {
	var b strings.Builder
	b.WriteString(settings + "nodes 3\nrun 1s\n")
	for i := range writes {
		fmt.Fprintf(&b, "kill S%[1]d\nrestart S%[1]d\npropose k%[2]d=v\n", i%3+1, i)
		fmt.Fprintf(&b, "run until value k%d=v on all within 3s\n", i)
	}
	return b.String()
}

func TestValuesSurviveRestartsFromLaterAndLaterSnapshots(t *testing.T) {
	script := restarts("snapshotEvery 4\ntrailing 0\n", 30)
	for i := range 30 {
		script += fmt.Sprintf("expect value k%d=v on all\n", i)
	}
	if err := played(t, parsed(t, script)).Err(); err != nil {
		t.Error(err)
	}
}

// A restart must not apply the log from its beginning again. Allocations measure the work, because
// unlike time they do not depend on the machine.
func TestTheWorkOfAScriptGrowsWithItsLength(t *testing.T) {
	work := func(writes int) float64 {
		s := parsed(t, restarts("snapshotEvery 4\n", writes))
		return testing.AllocsPerRun(1, func() { played(t, s) })
	}
	if short, long := work(40), work(400); long > 12*short {
		t.Errorf("40 writes take %.0f allocations, and 400 take %.0f", short, long)
	}
}
