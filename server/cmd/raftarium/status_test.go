package main

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/admin/survey"
)

func TestStatusPrintsSlowDisksAndLinks(t *testing.T) {
	var out strings.Builder
	printSlowness(&out, &survey.Survey{
		Servers: []survey.Server{{ElectionTimeoutMillis: 1680}, {ElectionTimeoutMillis: 1230}},
		Slow:    []string{"a round trip from S1 to S2 takes 300 ms", "fsync on S2 takes 410 ms"}})
	if want := "\nSlow disks or links (the election timeout is now 1680 ms):\n" +
		"  a round trip from S1 to S2 takes 300 ms\n  fsync on S2 takes 410 ms\n"; out.String() != want {
		t.Errorf("status prints %q", out.String())
	}
}
