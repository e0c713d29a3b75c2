package lockrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
)

const (
	// maxGrace limits the time between SIGTERM and SIGKILL, which is otherwise a fifth of the TTL.
	maxGrace = 10 * time.Second
	// lingerTime is how long processes may outlive the command before they are stopped. It lets a
	// process such as tee write its last input.
	lingerTime = 250 * time.Millisecond
	// killTimeout is how long to wait for processes to end after SIGKILL.
	killTimeout = 2 * time.Second
	// minReleaseTimeout is the time allowed for releasing a lock that is about to expire anyway.
	minReleaseTimeout = time.Second
	pollInterval      = 20 * time.Millisecond
)

// heldLock is the part of client.Lock that is needed after the lock has been acquired.
type heldLock interface {
	Token() raft.Index
	Deadline() time.Time
	Done() <-chan struct{}
	Unlock(context.Context) error
}

// The reasons for losing a lock.
var (
	errNotRenewed = errors.New("it could not be renewed in time")
	errReplaced   = errors.New("its key was deleted or overwritten")
)

func (j *Job) grace() time.Duration { return min(j.TTL/5, maxGrace) }

// runHolding runs the command under a lock that has been acquired, and releases the lock.
func (j *Job) runHolding(lock heldLock) (Result, error) {
	// Linux sends the parent-death signal when the thread that started the command exits. Go ends a
	// thread only if a goroutine exits while locked to it, so reserve this one until the end.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()

	if lost := checkLock(lock, j.grace()); lost != nil {
		_ = j.release(lock) // the loss is already known
		return Result{}, j.lostError(lost, "the command was not run")
	}

	cmd := exec.Command(j.Command[0], j.Command[1:]...)
	cmd.Env = append(os.Environ(), fmt.Sprintf("%s=%d", TokenVariable, lock.Token()),
		heldVariable+"="+strings.Join(append(enclosingLocks(), j.value), ","))
	cmd.Stdin, cmd.Stdout, cmd.Stderr = j.Stdin, j.Stdout, j.Stderr
	g, err := startGroup(cmd, j.notify)
	if err != nil {
		_ = j.release(lock) // nothing has run, so a lost lock does not matter
		return Result{}, j.startError(err)
	}

	lost := j.supervise(g, lock)
	if lost == nil {
		awaitEmpty(g, earlier(time.Now().Add(lingerTime), lock.Deadline()))
	}

	leftovers := g.running()
	// Stop the processes first, because another client can acquire the lock once it is released.
	stopped := j.stop(g, lock)
	released := j.release(lock)
	result := g.close()

	switch {
	case lost != nil && !stopped:
		return result, j.lostError(lost, "the command could not be stopped")
	case lost != nil && leftovers:
		return result, j.lostError(lost, "the command was stopped")
	case lost != nil || released != nil:
		return result, j.lostError(cmp.Or(lost, released),
			fmt.Sprintf("the command had ended with status %d", result.Status))
	case !stopped:
		j.notify("warning: could not stop the processes that the command left running")
	case leftovers:
		j.notify("stopped the processes that the command left running")
	}
	return result, nil
}

// supervise forwards signals until the command exits, or until it must be stopped. In that case it
// returns the reason why the lock is lost. It writes nothing, because a write could block.
func (j *Job) supervise(g *group, lock heldLock) (lost error) {
	for {
		select {
		case <-g.exited:
			return checkLock(lock, 0)
		case s := <-j.signals:
			g.forward(s.(syscall.Signal))
		case <-lock.Done():
		case <-time.After(time.Until(lock.Deadline()) - j.grace()):
		}
		if lost := checkLock(lock, j.grace()); lost != nil {
			return lost
		}
	}
}

// checkLock returns nil if the lock is certain to be held for longer than margin.
func checkLock(lock heldLock, margin time.Duration) error {
	ended := false
	select {
	case <-lock.Done():
		ended = true
	default:
	}
	switch left := time.Until(lock.Deadline()); {
	case ended && left > 0:
		return errReplaced
	case left <= margin:
		return errNotRenewed
	}
	return nil
}

// stop ends all processes of the group before the lock's deadline, and reports whether they have
// ended.
func (j *Job) stop(g *group, lock heldLock) bool {
	if !g.running() {
		return true
	}
	g.terminate()
	awaitEmpty(g, earlier(time.Now().Add(j.grace()), lock.Deadline()))
	g.kill()
	return awaitEmpty(g, time.Now().Add(killTimeout))
}

// awaitEmpty waits until the group has no processes, and returns false if it still has some at the
// deadline.
func awaitEmpty(g *group, deadline time.Time) bool {
	for g.running() {
		left := time.Until(deadline)
		if left <= 0 {
			return false
		}
		time.Sleep(min(left, pollInterval))
	}
	return true
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

// release deletes the lock's key if it is still ours. It returns errReplaced if the key turns out
// to have been deleted or overwritten. Other failures are only warnings, because the key then
// expires.
func (j *Job) release(lock heldLock) error {
	ctx, cancel := context.WithTimeout(context.Background(),
		min(j.Timeout, max(time.Until(lock.Deadline()), minReleaseTimeout)))
	defer cancel()
	err := lock.Unlock(ctx)
	switch {
	case !errors.Is(err, client.ErrLockLost):
		if err != nil {
			j.notify("warning: could not release the lock %q; it expires after its TTL of %v",
				j.Key,
				j.TTL)
		}
	case time.Now().Before(lock.Deadline()): // later, the key may simply have expired meanwhile
		return errReplaced
	}
	return nil
}

func (j *Job) lostError(why error, consequence string) error {
	return exit.Error{Status: exit.LockLost,
		Err: fmt.Errorf("the lock %q was lost, because %w; %s", j.Key, why, consequence)}
}
