package main

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/node/backup"
)

func TestRestoreInstructionsFitTheOldCluster(t *testing.T) {
	serve, run := []string{"a", "b", "c"}, []string{"data/S1"}
	for _, test := range []struct {
		header backup.Header
		dirs   []string
		counts map[string]int
	}{
		{backup.Header{Machine: "kv"}, serve, map[string]int{certFlags: 0, "If the old cluster": 1}},
		{backup.Header{Machine: "kv"}, run, map[string]int{certFlags: 0, "If the old cluster": 1}},
		{backup.Header{Machine: "kv", TLS: true}, serve,
			map[string]int{"--tls-ca tls/ca.crt " + certFlags: 3, "--tls-require-cert": 0}},
		{backup.Header{Machine: "ledger", TLS: true, RequireCert: true}, serve,
			map[string]int{"--machine ledger": 3, "--tls-require-cert": 3}},
		{backup.Header{Machine: "kv", TLS: true}, run, map[string]int{certFlags: 1, "--tls-ca": 0}},
		{backup.Header{Machine: "bank", TLS: true}, serve,
			map[string]int{"raftarium ": 0, "ID, Dir": 3, "because the old cluster used TLS": 1}},
		{backup.Header{Machine: "custom-kv"}, run, map[string]int{"raftarium ": 0, "ID, Dir": 1}},
	} {
		c := restored{Directories: test.dirs, Groups: []restoredGroup{{Machine: test.header.Machine}},
			plan: &backup.Plan{Parts: []backup.Part{{Summary: &backup.Summary{Header: test.header}}}}}
		var out strings.Builder
		c.printNext(&out)
		for text, want := range test.counts {
			if got := strings.Count(out.String(), text); got != want {
				t.Errorf("%q occurs %d times, want %d:%s", text, got, want, &out)
			}
		}
	}
}
