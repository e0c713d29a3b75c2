package lockrun

import (
	"bufio"
	"context"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
)

// fakeLock is a lock whose deadline and loss are set by the test.
type fakeLock struct {
	deadline  atomic.Pointer[time.Time]
	done      chan struct{}
	unlockErr error
	onUnlock  func()
	unlocked  bool
}

func (l *fakeLock) Token() raft.Index     { return 42 }
func (l *fakeLock) Deadline() time.Time   { return *l.deadline.Load() }
func (l *fakeLock) Done() <-chan struct{} { return l.done }

func (l *fakeLock) Unlock(context.Context) error {
	if l.unlocked = true; l.onUnlock != nil {
		l.onUnlock()
	}
	return l.unlockErr
}

func (l *fakeLock) expireIn(d time.Duration) {
	deadline := time.Now().Add(d)
	l.deadline.Store(&deadline)
}

// trial runs a shell script under a fakeLock.
type trial struct {
	Job
	t      *testing.T
	lock   fakeLock
	output *bufio.Reader
	log    strings.Builder
}

func newTrial(t *testing.T, script string) *trial {
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = read.Close(), write.Close() })
	_ = read.SetReadDeadline(time.Now().Add(time.Minute))
	r := &trial{t: t, output: bufio.NewReader(read), lock: fakeLock{done: make(chan struct{})}}
	r.Job = Job{Key: "k", TTL: time.Hour, Timeout: time.Minute, Command: []string{"sh", "-c", script},
		Stdout: write, Log: &r.log, signals: make(chan os.Signal, 1)}
	r.lock.expireIn(time.Hour)
	return r
}

// run calls act when the script has printed a line. It returns the exit status and the rest of the
// output. The output ends only when all of the script's processes have ended.
func (r *trial) run(act func()) (status int, output string, err error) {
	rest := make(chan string)
	go func() {
		if _, err := r.output.ReadString('\n'); err == nil {
			act()
		}
		text, err := io.ReadAll(r.output)
		if err != nil {
			r.t.Errorf("a process is still running: %v", err)
		}
		rest <- string(text)
	}()
	result, err := r.runHolding(&r.lock)
	_ = r.Stdout.Close()
	if !r.lock.unlocked {
		r.t.Error("the lock was not released")
	}
	if err != nil {
		result.Status = exit.Status(err)
	}
	return result.Status, <-rest, err
}

func TestTheStatusOfTheCommandIsReturned(t *testing.T) {
	for script, want := range map[string]int{"true": 0, "exit $" + TokenVariable: 42,
		"kill -s KILL $$": 137} {
		if status, _, err := newTrial(t, script).run(func() {}); status != want || err != nil {
			t.Errorf("%s: status %d, %v", script, status, err)
		}
	}
}

func TestACommandThatCannotStartReleasesTheLock(t *testing.T) {
	r := newTrial(t, "")
	r.Command = []string{t.TempDir() + "/garbage"}
	if err := os.WriteFile(r.Command[0], []byte{0}, 0o700); err != nil {
		t.Fatal(err)
	}
	if status, _, err := r.run(func() {}); status != exit.CannotRun {
		t.Errorf("status %d, %v", status, err)
	}
}

func TestSignalsReachTheCommand(t *testing.T) {
	r := newTrial(t, `trap 'echo usr1; exit 3' USR1; echo; while :; do sleep 0.05; done`)
	status, output, err := r.run(func() { r.signals <- syscall.SIGUSR1 })
	if status != 3 || output != "usr1\n" {
		t.Errorf("status %d, output %q, %v", status, output, err)
	}
}

// The command exits at SIGTERM, and its child needs longer to clean up.
func TestALostLockTerminatesTheWholeGroupBeforeTheRelease(t *testing.T) {
	file := t.TempDir() + "/cleaned"
	r := newTrial(t, `(trap 'sleep 0.1; touch `+file+`; exit' TERM; echo
		while :; do sleep 0.05; done) & wait`)
	r.lock.onUnlock = func() {
		if _, err := os.Stat(file); err != nil {
			t.Errorf("the child has not finished: %v", err)
		}
	}
	status, _, err := r.run(func() { close(r.lock.done) })
	if status != exit.LockLost || !strings.HasSuffix(err.Error(), "overwritten; the command was stopped") {
		t.Errorf("status %d, %v", status, err)
	}
}

// Done is never closed, so the stop can only have been caused by the approaching deadline. The grace
// period of 10 s is cut short by the deadline.
func TestProcessesThatIgnoreSIGTERMAreKilledAtTheDeadline(t *testing.T) {
	r := newTrial(t, `trap '' TERM; sleep 600 & echo; wait`)
	r.lock.onUnlock = func() {
		if late := time.Since(r.lock.Deadline()); late < 0 || late > maxGrace/2 {
			t.Errorf("the processes ended %v after the deadline", late)
		}
	}
	status, _, err := r.run(func() {
		r.lock.expireIn(200 * time.Millisecond)
		r.signals <- syscall.SIGWINCH // makes supervise read the deadline again
	})
	if status != exit.LockLost || !strings.Contains(err.Error(), "could not be renewed") {
		t.Errorf("status %d, %v", status, err)
	}
}

func TestProcessesThatTheCommandLeavesAreStopped(t *testing.T) {
	r := newTrial(t, `sleep 600 & exit 5`)
	if status, _, err := r.run(func() {}); status != 5 || !strings.Contains(r.log.String(), "stopped") {
		t.Errorf("status %d, %v; printed %q", status, err, r.log.String())
	}
}

func TestTheReleaseRevealsALossOnlyBeforeTheDeadline(t *testing.T) {
	for left, want := range map[time.Duration]int{time.Hour: exit.LockLost, -time.Second: 0} {
		r := newTrial(t, "true")
		r.lock.unlockErr, r.lock.onUnlock = client.ErrLockLost, func() { r.lock.expireIn(left) }
		if status, _, err := r.run(func() {}); status != want {
			t.Errorf("with %v left: status %d, %v", left, status, err)
		}
	}
}
