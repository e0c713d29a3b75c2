package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft/machine"
)

// TestMistakesGetTheRightHint runs command lines that an etcdctl user might type. All of them fail
// before contacting a server.
func TestMistakesGetTheRightHint(t *testing.T) {
	t.Setenv("RAFTARIUM_ENDPOINTS", frozenEndpoint(t).Addr().String())
	for line, want := range map[string]string{
		"get k -w json":                  "write --json",
		"-w json get k":                  "write --json",
		"list -wjson":                    "write --json",
		"member list --write-out=table":  "write --json",
		"get k --cacert ca.crt":          "write --tls-ca",
		"put k v --cert c --key k":       "write --tls-cert",
		"put k v --lease=694d":           "write --ttl",
		"get k --consistency=s":          "write --stale",
		"get k --limit 5":                "raftarium list",
		"status --command-timeout 1s":    "write --timeout",
		"--cacert=ca.crt endpoint":       "name a command first",
		"lease grant 10":                 "--ttl",
		"elect name":                     "lock KEY -- COMMAND",
		"snapshot status file":           "backup --verify",
		"put k -h":                       "nothing was written",
		"put k --help":                   "nothing was written",
		"cas k old -h":                   "nothing was written",
		"status --endpoints a:1 b:2":     "--endpoints a:1,b:2",
		"get --endpoints a:1, b:2 k":     "--endpoints a:1,b:2",
		"del --prefix":                   "del --all",
		"del --prefix EMPTY":             "del --all",
		"del --prefix=users/":            "write --prefix users/",
		"del --all users/":               "takes neither",
		"list --limit -1":                "must not be negative",
		"put k v --value-file f":         "only one of them",
		"put k --value-file EMPTY":       "--value-file is empty",
		"cas k a b --value-file f":       "KEY OLD, or --absent KEY",
		"put k v --ttl 30":               "needs a unit",
		"put k v --ttl 0":                "must be positive",
		"renew k --ttl -1s":              "must be positive",
		"members remove 2 --timeout -1s": "must not be negative",
	} {
		args := strings.Fields(line)
		if i := slices.Index(args, "EMPTY"); i >= 0 {
			args[i] = ""
		}
		if out, status, err := call(args...); status != exit.Usage || out != "" ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%s: status %d, %v; want %q", line, status, err, want)
		}
	}
	for _, line := range []string{"put -h", "put k v --help", "cas --absent k v -h"} {
		if out, _, err := call(strings.Fields(line)...); err != nil || !strings.Contains(out, "Usage:") {
			t.Errorf("%s: %q, %v", line, out, err)
		}
	}
}

// endless is an input that never ends.
type endless struct{}

func (endless) Read(b []byte) (int, error) { return len(b), nil }

func TestValuesBeyondTheLimitAreRefusedWithoutReadingThem(t *testing.T) {
	if _, err := readValue(endless{}, "standard input"); err == nil {
		t.Error("an endless value was accepted")
	}
	if _, err := readValue(strings.NewReader(strings.Repeat("x", machine.MaxValue)), ""); err != nil {
		t.Error(err)
	}
	dir, address := t.TempDir(), frozenEndpoint(t).Addr().String()
	large := filepath.Join(dir, "large")
	write(t, large, make([]byte, machine.MaxValue+1))
	for file, want := range map[string]string{large: "more than the 1048576 bytes", dir: dir,
		large + ".none": large + ".none"} {
		_, _, err := call("append", "--value-file", file, "--endpoints", address)
		refusedWith(t, err, exit.NotDone, want)
	}
}

func TestANoBreakSpaceInTheSettingsIsReportedInItsLine(t *testing.T) {
	file := filepath.Join(t.TempDir(), "raftarium.yaml")
	for _, line := range []string{"nodes:\u00a03", "nodes\u00a0: 3", "\u00a0nodes: 3",
		"nodes: \u00a03", "-\u00a0a:1"} {
		write(t, file, []byte("# a\u00a0comment\r\nseed: 1\r\n"+line+"\r\nfor: 1s\r\n"))
		_, status, err := call("sim", "--config", file)
		if status != exit.Usage || !strings.Contains(fmt.Sprint(err), "line 3 has a no-break space") {
			t.Errorf("%q: status %d, %v", line, status, err)
		}
	}
	if err := checkSpaces(file, []byte("data: my\u00a0data # a\u00a0comment\n")); err != nil {
		t.Errorf("within a value: %v", err)
	}
}

func TestADurationThatIsTooLongIsToldSo(t *testing.T) {
	for line, says := range map[string]string{
		"put a b --ttl 999999d":       "maximum of ten years",
		"put a b --ttl 99999999h":     "maximum of ten years",
		"sim --for 1d99999999999999s": "too long",
		"sim --for 5x":                "a number with a unit",
	} {
		if _, _, err := call(strings.Fields(line)...); err == nil ||
			!strings.Contains(err.Error(), says) {
			t.Errorf("%s: got %v, want %q", line, err, says)
		}
	}
}

func TestTheHelpShowsABooleanFlagWithoutAValue(t *testing.T) {
	for _, line := range []string{"--help", "get --help", "help members add", "help"} {
		out, _, err := call(strings.Fields(line)...)
		if err != nil || !strings.Contains(out, "--help ") || strings.Contains(out, "false") {
			t.Errorf("%s: %v\n%s", line, err, out)
		}
	}
}
