package main

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
)

func TestSpacesAndLetterCaseDoNotMatter(t *testing.T) {
	want := simulate(t, "--nodes", "3", "--seed", "7", "--for", "2s", "--machine", "ledger").Hash
	got := simulate(t, "--nodes", " 3", "--seed", "7 ", "--for", " 2S ", "--machine", "Ledger ").Hash
	if got != want {
		t.Errorf("the hash is %s, not %s", got, want)
	}
}

func TestTheAddressOfThePageIsTakenAsPeopleWriteIt(t *testing.T) {
	t.Parallel()
	for written, want := range map[string]string{
		"127.0.0.1:8080": "127.0.0.1:8080", "8080": "127.0.0.1:8080", " :8080 ": ":8080",
		"*:8080": ":8080", "[::1]:0": "[::1]:0", "laptop:8080": "laptop:8080",
		"localhost": "", "http://localhost:8080": "", ":99999": "", "99999": "", "127.0.0.1:": "", "": "",
	} {
		addr, err := parseListen(written)
		if addr != want || (err == nil) != (want != "") {
			t.Errorf("--listen %q is %q, not %q: %v", written, addr, want, err)
		}
		var e exit.Error
		if err != nil && (!errors.As(err, &e) || e.Status != exit.Usage ||
			!strings.Contains(err.Error(), "127.0.0.1:8080")) {
			t.Errorf("--listen %q: %v", written, err)
		}
	}
}

// TestNamesAreCheckedBeforeAnythingStarts passes an invalid --allow-host and --allow-origin to run
// and serve.
func TestNamesAreCheckedBeforeAnythingStarts(t *testing.T) {
	t.Parallel()
	serve := []string{"serve", "--id", "1", "--peers", "1=127.0.0.1:7001", "--store", "memory",
		"--cluster", "5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11"}
	for _, command := range [][]string{{"run"}, serve} {
		for flag, says := range map[string]string{
			"--allow-host=*.example":        `--allow-host: "*.example" is not a host name`,
			"--allow-origin=school.example": "as https://school.example",
		} {
			_, status, err := call(append(slices.Clone(command), flag)...)
			if status != exit.Usage || !strings.Contains(err.Error(), says) {
				t.Errorf("%s %s: %d %v", command[0], flag, status, err)
			}
		}
	}
}

func TestLazyReplicationIsOptIn(t *testing.T) {
	for name, c := range map[string]struct {
		args           []string
		variable, file string
		want           bool
	}{
		"default":     {},
		"flag":        {args: []string{"--lazy-replication"}, want: true},
		"environment": {variable: "true", want: true},
		"file":        {file: "lazy-replication: true", want: true},
	} {
		t.Setenv("RAFTARIUM_LAZY_REPLICATION", c.variable)
		path := filepath.Join(t.TempDir(), "settings.yaml")
		if err := os.WriteFile(path, []byte(c.file+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		cmd := serveCommand()
		cmd.Flags().String("config", "", "")
		if err := cmd.ParseFlags(append(c.args, "--config", path)); err != nil {
			t.Fatal(err)
		}
		if err := applySettings(cmd); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got, err := cmd.Flags().GetBool("lazy-replication"); err != nil || got != c.want {
			t.Errorf("%s: --lazy-replication is %v (%v), want %v", name, got, err, c.want)
		}
	}
}
