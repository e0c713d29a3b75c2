package sim

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// Config.Reach is the version of the generator of random settings, and a seed must always produce
// the same settings for a given version. To add a random choice after the current version has been
// released, add a new version. If it has not been released, update the golden file with -rewrite.
func TestReachIsKept(t *testing.T) {
	var b strings.Builder
	none := regexp.MustCompile(` ?\w+:0\b`)
	for reach := range NewestReach + 1 {
		for seed := uint64(1); seed <= 6; seed++ {
			cfg := SwarmWithin(reach, seed, SwarmSpan)
			fmt.Fprintf(&b, "%s\n ", cfg.URI())
			cfg.knobs(func(k int, v uint64) uint64 {
				if v != 0 {
					fmt.Fprintf(&b, " %d=%d", k, v)
				}
				return v
			})
			fmt.Fprintf(&b, "\n  %s\n", none.ReplaceAllString(fmt.Sprintf("%+v", cfg.Nemesis), ""))
		}
	}
	const path = "testdata/reach.txt"
	if *rewrite {
		if err := os.WriteFile(path, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if b.String() != string(want) {
		t.Errorf("the seeds of a reach draw something else: see NewestReach. They draw\n%s", b.String())
	}
}
