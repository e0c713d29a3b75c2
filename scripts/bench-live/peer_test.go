//go:build linux

package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

func TestAgainstSelectsTheLogStoreThatTheHeadingNames(t *testing.T) {
	for _, c := range []struct{ against, heading, files, cases string }{
		{"hashicorp", "raft-boltdb", "raft.db", "[writes1 writes64]"},
		{"raft-wal", "raft-wal", "wal/*.wal", "[db-writes1 db-writes64 db-reads64 db-restart " +
			"writes1 writes64 writes1@disk1ms writes64@disk1ms]"},
	} {
		t.Run(c.against, func(t *testing.T) {
			opt, err := parse([]string{"-against", c.against})
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(opt.cases); got != c.cases {
				t.Errorf("the default cases are %s", got)
			}
			heading := regexp.MustCompile(`^hashicorp/raft( v\S+)?, ` + c.heading + `( v\S+)?$`)
			if got := opt.peerTitle(); !heading.MatchString(got) {
				t.Errorf("the heading is %q, want %v", got, heading)
			}
			_, err = parse([]string{"-against", c.against, "-cases", "reads1"})
			if err == nil || !strings.Contains(err.Error(), "only the cases writesN") {
				t.Errorf("the case reads1: %v", err)
			}

			dir := t.TempDir()
			store, err := logStores[opt.against].open(&replicaConfig{Dir: dir})
			if err != nil {
				t.Fatal(err)
			}
			defer store.Close()
			if err := store.StoreLog(&raft.Log{Index: 1, Term: 1, Data: value()}); err != nil {
				t.Fatal(err)
			}
			if found, _ := filepath.Glob(filepath.Join(dir, c.files)); len(found) == 0 {
				t.Errorf("the store created no file %s", c.files)
			}
		})
	}
}
