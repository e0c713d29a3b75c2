package main

import (
	"errors"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

func TestSpacesAndLetterCaseDoNotMatter(t *testing.T) {
	want := simulate(t, "--nodes", "3", "--seed", "7", "--for", "2s", "--machine", "ledger").Hash
	got := simulate(t, "--nodes", " 3", "--seed", "7 ", "--for", " 2S ", "--machine", "Ledger ").Hash
	if got != want {
		t.Errorf("the hash is %s, not %s", got, want)
	}
}

// TestNodesAreNamedEitherWay passes node IDs to serve as 2 and as S2, both in repeated flags and in
// a list.
func TestNodesAreNamedEitherWay(t *testing.T) {
	secret := filepath.Join(t.TempDir(), "secret")
	write(t, secret, []byte(servedSecret))
	config := func(args ...string) (c server.Config) {
		t.Helper()
		cmd := &cobra.Command{}
		var o serveOptions
		o.flags(cmd)
		err := cmd.ParseFlags(append([]string{"--peers", "1=127.0.0.1:1,s2=127.0.0.1:2,S3=127.0.0.1:3",
			"--cluster", " " + servedCluster, "--store", "memory", "--secret-file", secret}, args...))
		if err == nil {
			c, err = o.config()
		}
		if err != nil {
			t.Fatalf("%v: %v", args, err)
		}
		return c
	}
	a := config("--id", "2", "--preferred", "3,1")
	b := config("--id", " s2", "--preferred", "S3", "--preferred", " 1 ")
	if a.ID != 2 || b.ID != 2 || len(a.Members) != 3 || len(a.Raft.Preferred) != 2 ||
		!slices.Equal(a.Raft.Preferred, b.Raft.Preferred) {
		t.Errorf("%v with %v, and %v with %v", a.ID, a.Raft.Preferred, b.ID, b.Raft.Preferred)
	}
}

// TestAUsedDirectoryStaysInUse checks that a server accepts a directory with its own files,
// including those of an interrupted first start. Once a store exists, unrelated files are tolerated
// too.
func TestAUsedDirectoryStaysInUse(t *testing.T) {
	dir := t.TempDir()
	o := serveOptions{data: dir, secretFile: filepath.Join(dir, "my-secret")}
	check := func(what string, fine bool) {
		t.Helper()
		if err := o.checkData(&server.Config{ID: 2}); (err == nil) != fine {
			t.Errorf("%s: %v", what, err)
		}
	}
	for _, name := range []string{"LOCK", "my-secret", "lost+found", ".new-123", "aside-1"} {
		write(t, filepath.Join(dir, name), nil)
	}
	check("an interrupted start", true)
	write(t, filepath.Join(dir, "notes.txt"), nil)
	check("with a foreign file", false)
	write(t, filepath.Join(dir, "meta.a"), make([]byte, 512))
	check("with a store", true)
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

func TestTimeoutFlagsSetTheCore(t *testing.T) {
	for _, c := range []struct {
		options timeoutOptions
		want    [3]raft.Time
	}{
		{timeoutOptions{election: 150e6}, [3]raft.Time{150_000, 300_000, 30_000}},
		{timeoutOptions{election: 1e9, heartbeat: 100e6}, [3]raft.Time{1e6, 2e6, 100_000}},
	} {
		r := c.options.config()
		if got := [3]raft.Time{r.ElectionMin, r.ElectionMax, r.Heartbeat}; got != c.want {
			t.Errorf("%+v sets %v", c.options, got)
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
		var o serveOptions
		cmd := &cobra.Command{}
		o.flags(cmd)
		cmd.Flags().String("config", "", "")
		if err := cmd.ParseFlags(append(c.args, "--config", path)); err != nil {
			t.Fatal(err)
		}
		if err := applySettings(cmd); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		cfg, _ := o.config() // the error lists the required flags, which do not matter here
		if cfg.LazyReplication != c.want {
			t.Errorf("%s: LazyReplication is %v, want %v", name, cfg.LazyReplication, c.want)
		}
	}
}

func TestTheEnvironmentOverridesTheGCPercent(t *testing.T) {
	const fromRuntime = 77 // stands for what the runtime has read from the environment
	defer debug.SetGCPercent(debug.SetGCPercent(fromRuntime))
	for _, c := range []struct {
		gogc, limit string
		want        int
	}{{"", "", gcPercent}, {"77", "", fromRuntime}, {"", "1GiB", fromRuntime}} {
		t.Setenv("GOGC", c.gogc)
		t.Setenv("GOMEMLIMIT", c.limit)
		setGCPercent()
		if got := debug.SetGCPercent(fromRuntime); got != c.want {
			t.Errorf("GOGC=%q GOMEMLIMIT=%q: the GC percent is %d, want %d", c.gogc, c.limit, got, c.want)
		}
	}
}
