package released

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// The commands 'lock' and 'record' of both versions run throughout a rolling upgrade, in which
// servers of both versions take a snapshot at the same time.
func TestAnUpgradeKeepsLocksAndRaisesNoAlarm(t *testing.T) {
	programs := []string{releasedBinary(t), currentBinary}
	t.Parallel()
	c := newCluster(t, t.TempDir(), 3, 3)
	c.startAll(programs[0])
	for id := 1; id <= 3; id++ {
		c.do(id, "PUT", "/v1/kv/x", "0")
	}
	var finish []func()
	for i, program := range programs {
		finish = append(finish, c.holdLock(program, fmt.Sprint("lock", i)),
			c.record(program, programs))
	}
	for id := 1; id <= 3; id++ {
		c.stop(id)
		c.start(currentBinary, id)
		size := 1
		if id == 2 {
			size = 1 << 20 // 16 MiB of log trigger a snapshot
		}
		for range 17 {
			c.do(id, "PUT", "/v1/kv/x", strings.Repeat("v", size))
		}
	}
	for _, f := range finish {
		f()
	}
	run(t, "status", "--wait", waitTimeout.String(), "--endpoints", strings.Join(c.addresses, ","))
	for _, s := range c.servers {
		if strings.Contains(s.Output(), "ERROR") {
			t.Errorf("%v logged an error", s.ID)
		}
	}
}

// command returns a client command for the cluster, which is killed when the test ends. It prefers
// the server that is upgraded last, so that an old server checks the events of the new ones.
func (c *cluster) command(program, name string, args ...string) *exec.Cmd {
	endpoints := slices.Clone(c.addresses)
	slices.Reverse(endpoints)
	cmd := exec.CommandContext(c.t.Context(), program,
		append([]string{name, "--endpoints", strings.Join(endpoints, ",")}, args...)...)
	cmd.Stderr = new(bytes.Buffer)
	return cmd
}

// holdLock runs 'raftarium lock' until release is called, which checks that the lock is still held.
func (c *cluster) holdLock(program, key string) (release func()) {
	cmd := c.command(program, "lock", "--ttl", waitTimeout.String(), key, "--", "sh", "-c",
		"echo held; cat")
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		c.t.Fatal(err)
	}
	if _, err := bufio.NewReader(out).ReadString('\n'); err != nil {
		c.t.Fatalf("%v: %v\n%s", cmd, cmd.Wait(), cmd.Stderr)
	}
	holder := c.do(1, "GET", "/v1/kv/"+key, "")
	return func() {
		if got := c.do(1, "GET", "/v1/kv/"+key, ""); got != holder {
			c.t.Errorf("%s is held by %q, want %q", key, got, holder)
		}
		if err := errors.Join(in.Close(), cmd.Wait()); err != nil {
			c.t.Errorf("%v: %v\n%s", cmd, err, cmd.Stderr)
		}
	}
}

// record runs 'raftarium record' until stop is called, which requires that none of the checkers
// finds a violation in the recording.
func (c *cluster) record(program string, checkers []string) (stop func()) {
	file := filepath.Join(c.t.TempDir(), "upgrade.raftrace")
	cmd := c.command(program, "record", "--all", file)
	if err := cmd.Start(); err != nil {
		c.t.Fatal(err)
	}
	c.awaitRecorded(file, "before-the-upgrade")
	return func() {
		c.awaitRecorded(file, "after-the-upgrade")
		if err := errors.Join(cmd.Process.Signal(os.Interrupt), cmd.Wait()); err != nil {
			c.t.Errorf("%v: %v\n%s", cmd, err, cmd.Stderr)
		}
		for _, checker := range checkers {
			// A released checker skips an event with a field that it does not know.
			events, err := exec.Command(checker, "export", "--as", "ndjson", file).Output()
			if n := bytes.Count(events, []byte(`"raw":`)); n > 0 || err != nil {
				c.t.Errorf("%s does not understand %d events from %s: %v", checker, n, program, err)
			}
			const undecided = 4 // no violation, but the recording covers only a part of the run
			check := exec.Command(checker, "check", file)
			out, err := check.CombinedOutput()
			if err != nil && check.ProcessState.ExitCode() != undecided {
				c.t.Errorf("%s checks the recording of %s: %v\n%s", checker, program, err, out)
			}
		}
	}
}

// awaitRecorded writes a key until the recording contains such a write.
func (c *cluster) awaitRecorded(file, key string) {
	for end := time.Now().Add(waitTimeout); ; time.Sleep(20 * pollInterval) {
		c.do(1, "PUT", "/v1/kv/"+key, "")
		out, err := exec.Command(currentBinary, "export", "--as", "ndjson", file).Output()
		if bytes.Contains(out, []byte(key)) {
			return
		}
		if time.Now().After(end) {
			c.t.Fatalf("the recording has no write of %s: %v", key, err)
		}
	}
}
