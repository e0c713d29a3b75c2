package sharelink

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
)

// The links in the test data were created by release 0.1, after random faults, writes and
// membership changes. For each link, that release also recorded the event count and the hash of the
// run two seconds after the linked time. Links to scenarios include a checksum of their run.
//
// If this test fails, a change to the core or the simulator has altered runs that users may have
// shared. Put the new behaviour behind a setting that old links do not have. If that is impossible,
// raise sim.Version and keep the previous engine, as described in docs/compatibility.md.
func TestLinksOfTheFirstReleaseShowTheSameRuns(t *testing.T) {
	testenv.Slow(t)
	if sim.Version != 4 {
		t.Skip("the page plays these links with the engine of version 4, as a test in scripts/e2e shows")
	}
	f, err := os.Open("testdata/aa2e095.links.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	runs, scenarios := 0, 0
	for lines := bufio.NewScanner(z); lines.Scan(); {
		query, want, _ := strings.Cut(lines.Text(), " ")
		l, err := Read("http://x/?" + query)
		switch {
		case err != nil || l.Remark != "":
			t.Errorf("%.150s: %v %s", query, err, l.Remark)
		case strings.Contains(query, "edition="):
			scenarios++
		default:
			if runs++; runs%testenv.Size(1, 8) != 0 {
				continue
			}
			if got := twoSecondsAfter(t, l); got != want {
				t.Errorf("%.150s: events and hash are %s, want %s", query, got, want)
			}
		}
	}
	if runs != 68 || scenarios != 104 {
		t.Errorf("%d links to runs and %d to scenarios, want 68 and 104", runs, scenarios)
	}
}

// twoSecondsAfter runs a link until two seconds after the time that it points to.
func twoSecondsAfter(t *testing.T, l Link) string {
	t.Helper()
	c, at, err := branch.Cluster(l.Address, mutant.Break)
	if err != nil {
		return err.Error()
	}
	at = cmp.Or(l.At, at) + 2*raft.Second
	for reached := raft.Time(-1); reached < at; {
		if _, reached, err = c.Next(at, nil); err != nil {
			return err.Error()
		}
	}
	events, hash := c.Run()
	return fmt.Sprintf("%d %016x", events, hash)
}
