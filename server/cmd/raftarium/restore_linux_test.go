package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"
	"golang.org/x/sys/unix"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store"
)

// sampleBackup has the groups first, log and orders.
var sampleBackup = filepath.Join("..", "..", "internal", "node", "backup", "testdata", "format2.backup")

// restoreProcess returns a restore into DATA/S1 and DATA/S2, and those directories.
func restoreProcess(t *testing.T, data string) (*exec.Cmd, []string) {
	dirs := []string{filepath.Join(data, "S1"), filepath.Join(data, "S2")}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "restore", sampleBackup, "--data", dirs[0], dirs[1])
	cmd.Env = append(os.Environ(), asProgram+"=1")
	return cmd, dirs
}

// startStalledRestore starts a restore that writes all its files, and then blocks because its
// standard output is a full pipe.
func startStalledRestore(t *testing.T, data string) (*exec.Cmd, []string) {
	t.Helper()
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = reader.Close(), writer.Close() })
	size, err := unix.FcntlInt(writer.Fd(), unix.F_GETPIPE_SZ, 0)
	if err == nil {
		_, err = writer.Write(make([]byte, size))
	}

	cmd, dirs := restoreProcess(t, data)
	cmd.Stdout = writer
	if err = errors.Join(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	until(t, "the restore has written its last file", func() bool {
		_, err := os.Stat(filepath.Join(data, "cluster.json"))
		return err == nil
	})
	return cmd, dirs
}

func TestNothingAcceptsAKilledRestoreUntilItIsRepeated(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	data, secret := t.TempDir(), filepath.Join(t.TempDir(), "secret")
	write(t, secret, []byte("known to all members"))
	cmd, dirs := startStalledRestore(t, data)
	says(t, exit.Failed, cmd.Args[1:], "in use by another restore")
	_, _ = cmd.Process.Kill(), cmd.Wait()

	const advice = "repeat it with the same directories"
	address := freeAddresses(t)[0]
	for _, dir := range append(dirs, filepath.Join(dirs[0], "groups", "orders")) {
		for _, args := range [][]string{{"doctor", dir}, {"doctor", dir, "--moved"},
			{"doctor", dir, "--as-learner", "--id", "4"}, {"wal", "verify", dir},
			{"restore", "--from-node", dir, "--data", t.TempDir()}} {
			says(t, exit.Violation, args, advice)
		}

		for _, kind := range []string{store.KindFile, store.KindMemory} {
			says(t, exit.Failed, []string{"serve", "--id", "1", "--peers", "1=" + address, "--cluster",
				uuid.NewString(), "--secret-file", secret, "--store", kind, "--data", dir}, advice)
			says(t, exit.Failed, []string{"run", "--listen", "127.0.0.1:0", "--store", kind,
				"--data", data}, advice)

			_, err := server.New(server.Config{ID: 1, Members: map[raft.NodeID]string{1: address},
				Cluster: uuid.New(), Secret: "known to all members", Store: kind, Dir: dir})
			if !errors.Is(err, logstore.ErrUnfinished) {
				t.Errorf("server.New with the %s store returns %v", kind, err)
			}
		}
	}
	if _, err := store.OpenFile(dirs[0], store.Identity{}, store.OS()); !errors.Is(err, logstore.ErrUnfinished) {
		t.Errorf("store.OpenFile returns %v", err)
	}

	says(t, 0, cmd.Args[1:], "raftarium run --nodes 2")
	says(t, 0, []string{"doctor", dirs[1]}, ": whole")
	says(t, exit.Failed, cmd.Args[1:], "holds a cluster of 'raftarium run' already")
}

func TestARestoreThatIsCutOffLeavesNothing(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	reader, closed, pipeErr := os.Pipe()
	if err = errors.Join(err, pipeErr, reader.Close()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = full.Close(), closed.Close() })

	for _, cause := range []any{syscall.SIGTERM, syscall.SIGHUP, full, closed} {
		if cause == syscall.SIGHUP && signal.Ignored(syscall.SIGHUP) {
			continue // the tests run under nohup
		}
		data := t.TempDir()
		cmd, _ := restoreProcess(t, data)
		switch cause := cause.(type) {
		case syscall.Signal:
			cmd, _ = startStalledRestore(t, data)
			err = errors.Join(cmd.Process.Signal(cause), cmd.Wait())
		case *os.File:
			cmd.Stdout = cause
			err = cmd.Run()
		}

		if left, _ := os.ReadDir(data); !strings.Contains(fmt.Sprint(err), "exit status 1") || len(left) > 0 {
			t.Errorf("%v: it ends with %v, and leaves %v", cause, err, left)
		}
	}
}

func TestACommaIsPartOfADirectoryName(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), `my,"dir`)
	says(t, 0, []string{"restore", sampleBackup, "--data", dir}, dir+" is the data directory of S1")

	for data, want := range map[string]string{"a,b": "a,b is the", `["a,b", c]`: "c are the data directories of S1 to S2"} {
		settings := filepath.Join(t.TempDir(), "with,comma", "raftarium.yaml")
		if err := os.Mkdir(filepath.Dir(settings), 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, settings, []byte("relative-to: file\ndata: "+data))
		says(t, 0, []string{"restore", sampleBackup, "--config", settings}, "with,comma/"+want)
	}
}
