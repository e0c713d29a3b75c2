package sharelink

import (
	"bufio"
	"compress/gzip"
	"os"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
)

// Release 0.12, the last one that ran without the fixes, created the links in the test data. They
// lead to runs with damaged disks and membership changes, and to lessons. Each has the event count
// and the hash of its run two seconds after the linked time.
func TestLinksOfRelease012KeepTheirEvents(t *testing.T) {
	f, err := os.Open("testdata/7cd2dae6.links.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}

	links := 0
	for lines := bufio.NewScanner(z); lines.Scan(); links++ {
		query, want, _ := strings.Cut(lines.Text(), " ")
		l, err := Read("http://x/?" + query)
		if err != nil || l.Remark != "" {
			t.Errorf("%.150s: %v %s", query, err, l.Remark)
			continue
		}
		if got := twoSecondsAfter(t, l); got != want {
			t.Errorf("%.150s: events and hash are %s, want %s", query, got, want)
		}
	}
	if links != 57 {
		t.Errorf("there are %d links, want 57", links)
	}
}

func TestOnlyOldShareLinksRunWithoutTheFixes(t *testing.T) {
	for link, want := range map[string]bool{
		"http://x/":                  true,
		"http://x/?nodes=3":          true,
		"http://x/?scenario=swarm":   true,
		"http://x/?scenario=figure8": true,
		"sim:?nodes=3":               true,
		"http://x/?scenario=figure8&at=155757&edition=x_cE9A&fixes=all": true,

		"http://x/?scenario=figure8&at=155757&edition=x_cE9A": false,
		"http://x/?nodes=3&fixes=none":                        false,
		free:                                                  false,
	} {
		l, err := Read(link)
		if err != nil {
			t.Fatal(err)
		}
		c, _, err := branch.Cluster(l.Address, mutant.Break)
		if err != nil {
			t.Fatal(err)
		}
		r := c.Config().Raft
		for _, on := range []bool{r.StrictRollback, r.Reelect, r.SkipStaleRejections, r.Caution > 0} {
			if on != want {
				t.Errorf("%.80s has the fixes of %s", link, c.Header().URI)
				break
			}
		}
	}
}
