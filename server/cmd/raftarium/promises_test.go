package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

// promises lists the documented commands, flags and exit statuses, one per line.
const promises = "testdata/promises.txt"

// TestCommandsFlagsAndStatusesStay checks that every line of the promises file still holds. New
// commands and flags need no line until they are released; -rewrite adds them.
func TestCommandsFlagsAndStatusesStay(t *testing.T) {
	testenv.SkipIfShort(t)
	now := append(surface(command()), statuses(t)...)
	b, err := os.ReadFile(promises)
	if err != nil {
		t.Fatal(err)
	}

	kept := strings.FieldsFunc(string(b), func(r rune) bool { return r == '\n' })
	for _, line := range kept {
		if !slices.Contains(now, line) {
			t.Errorf("%q no longer holds, but the manual shows it. Restore it, or add an upgrade "+
				"step to CHANGELOG.md and update %s.", line, promises)
		}
	}

	if *rewrite {
		all := slices.Compact(slices.Sorted(slices.Values(append(kept, now...))))
		write(t, promises, []byte(strings.Join(all, "\n")+"\n"))
	}
}

// surface lists the subcommands and flags of a command, and the allowed values of each flag.
func surface(cmd *cobra.Command) []string {
	path := cmd.CommandPath()
	lines := []string{path}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		kind := f.Value.Type()
		var words []string
		if strings.Contains(kind, "|") { // see cmdflag.Choice
			kind, words = "word", strings.Split(kind, "|")
		}
		line := fmt.Sprintf("%s --%s %s", path, f.Name, kind)
		if f.DefValue != "" && f.DefValue != "false" && f.DefValue != "[]" {
			line += ", default " + f.DefValue
		}
		lines = append(lines, line)
		if f.Shorthand != "" {
			lines = append(lines, fmt.Sprintf("%s -%s is --%s", path, f.Shorthand, f.Name))
		}
		for _, word := range words {
			lines = append(lines, fmt.Sprintf("%s --%s takes %s", path, f.Name, word))
		}
	})
	for _, c := range cmd.Commands() {
		if c.IsAvailableCommand() || c.Name() == "help" {
			lines = append(lines, surface(c)...)
		}
	}
	return lines
}

// statuses runs commands on files of every kind, and lists their exit statuses.
func statuses(t *testing.T) (lines []string) {
	t.Helper()
	t.Setenv("RAFTARIUM_LISTEN", "127.0.0.1:0") // never bind the default port
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	good, _ := played(t, sim.DefaultConfig(), 30*raft.Second)
	write(t, path("good"), good.binary.Bytes())
	write(t, path("cut-off"), good.binary.Bytes()[:good.binary.Len()*3/4])
	write(t, path("violated"), mutated(t).binary.Bytes())
	write(t, path("text"), []byte("hello"))
	write(t, path("fails.txt"), []byte("title A wish\nnodes 3\n\nexpect leader S3\n"))
	patient(t, path("whole"))
	spoil(t, patient(t, path("damaged")), "second")
	spoil(t, patient(t, path("doubtful")), "third")
	for _, args := range []string{
		"help", "--help", "version", "--version", "licenses", "nosuch", "sim --nosuch",
		"sim --for 1s", "sim --for soon", "sim --for 1s --out none/x", "swarm --seeds 1", "swarm",
		"scenario", "scenario election", "scenario fails.txt", "scenario nosuch",
		"check good", "check text", "check none", "check", "check violated", "check cut-off",
		"export good", "export text", "export none", "export", "export cut-off",
		"wal verify whole", "wal verify none", "wal verify", "wal verify damaged",
		"wal verify doubtful", "wal dump whole", "wal dump none",
		"doctor whole", "doctor none", "doctor", "doctor damaged", "doctor doubtful",
		"run --nodes 0", "run --data text", "serve", "serve --id x",
	} {
		words := strings.Fields(args)
		for i, w := range words {
			if _, err := os.Stat(path(w)); err == nil || strings.HasPrefix(w, "none") {
				words[i] = path(w)
			}
		}
		_, status, _ := call(words...)
		lines = append(lines, fmt.Sprintf("status %d: raftarium %s", status, args))
	}
	return lines
}
