package serve

import (
	"log/slog"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

func write(t *testing.T, path string, data []byte) {
	t.Helper()
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestNodesAreNamedEitherWay passes node IDs to serve as 2 and as S2, both in repeated flags and in
// a list.
func TestNodesAreNamedEitherWay(t *testing.T) {
	secret := filepath.Join(t.TempDir(), "secret")
	write(t, secret, []byte("0123456789abcdef0123456789abcdef"))
	config := func(args ...string) (c server.Config) {
		t.Helper()
		cmd := &cobra.Command{}
		o := newOptions("")
		o.register(cmd)
		err := cmd.ParseFlags(append([]string{"--peers", "1=127.0.0.1:1,s2=127.0.0.1:2,S3=127.0.0.1:3",
			"--cluster", " 5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11", "--store", "memory", "--secret-file", secret}, args...))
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
	o := options{cfg: server.Config{Dir: dir, SecretFile: filepath.Join(dir, "my-secret")}}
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

func TestAnUnwritableDirectoryGetsAdvice(t *testing.T) {
	for _, cause := range []error{syscall.EROFS, os.ErrPermission} {
		err := withAdvice(&os.PathError{Op: "mkdir", Path: "d", Err: cause}, "d")
		if exit.Status(err) != exit.Failed || !strings.Contains(err.Error(), "set --data") {
			t.Errorf("%v: got status %d and %q", cause, exit.Status(err), err)
		}
	}
}

func TestAFlagSetsItsFieldOfTheConfiguration(t *testing.T) {
	cmd, o := &cobra.Command{}, newOptions("v1")
	o.register(cmd)
	if err := cmd.ParseFlags(strings.Fields("--lazy-replication --lease-reads --withhold-values " +
		"--election-timeout 1s --cut 2,3 --tls-require-cert --require-token=false")); err != nil {
		t.Fatal(err)
	}

	c, _ := o.config() // the error lists the required flags, which do not matter here
	if !c.LazyReplication || !c.Raft.LeaseReads || !c.Withhold || c.Raft.ElectionMin != raft.Second ||
		!slices.Equal(c.Cut.To, []raft.NodeID{2, 3}) || !c.TLS.RequireCert || !c.TokenOptional ||
		c.Build != "v1" || c.Raft.MaxBatch != raft.DefaultConfig().MaxBatch {
		t.Errorf("got %+v", c)
	}
}

func TestAServerWarnsOfACopiedListenPort(t *testing.T) {
	for listen, want := range map[string]bool{":7001": true, ":7004": false} {
		var log strings.Builder
		warnOfOtherPort(&server.Config{ID: 4, Joined: map[raft.NodeID]string{4: "db4:7004"},
			Listen: listen, Log: slog.New(slog.NewTextHandler(&log, nil))})
		if strings.Contains(log.String(), "change listen to port 7004") != want {
			t.Errorf("listen %s: %q", listen, &log)
		}
	}
}
