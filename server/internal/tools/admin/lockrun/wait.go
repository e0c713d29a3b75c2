package lockrun

// This file waits for a lock, and reports who holds it meanwhile.

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

const (
	// heldVariable is the environment variable that lists the values of the locks under which a
	// command runs, separated by commas.
	heldVariable = "RAFTARIUM_HELD_LOCKS"
	// maxShownBytes limits how much of a key's value a message shows.
	maxShownBytes = 160
	// inspectTimeout limits a read of the key, which is needed only for messages.
	inspectTimeout = 2 * time.Second
	// reportInterval is the minimum time between two messages that name the lock's holder.
	reportInterval = time.Second
)

// Label returns the text that identifies this process in the value of a lock.
func Label() string {
	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}
	return fmt.Sprintf("host=%.64s pid=%d", host, os.Getpid())
}

// enclosingLocks returns the values of the locks under which this process was started.
func enclosingLocks() []string {
	return strings.FieldsFunc(os.Getenv(heldVariable), func(r rune) bool { return r == ',' })
}

// holder is the observed state of the key of a held lock. Any client may hold a lock with
// any value, so the value is shown but never parsed.
type holder struct {
	value     string
	permanent bool // a server has reported that the key has no TTL
}

// String returns a phrase that continues "the lock ...".
func (h holder) String() string {
	value := strconv.Quote(h.value[:min(len(h.value), maxShownBytes)])
	if len(h.value) > maxShownBytes {
		value += "..."
	}
	switch {
	case h.permanent:
		return "is a key with no TTL and the value " + value + ", so it stays taken until it is " +
			"deleted; if that is ordinary data, use another key for the lock"
	case h.value == "":
		return "is held by another client"
	case slices.Contains(enclosingLocks(), h.value):
		return "is held by the 'raftarium lock' that started this one (" + value + "); a nested " +
			"lock cannot be acquired until the outer command ends, so remove it or use another key"
	}
	return "is held by " + value
}

// acquire tries the lock once, and then waits for it if it is taken.
func (j *Job) acquire(ctx context.Context, c *client.Client) (*client.Lock, error) {
	first, cancel := context.WithTimeout(ctx, j.Timeout)
	defer cancel()
	lock, err := c.TryLock(first, j.Key, j.TTL)
	taken, ok := errors.AsType[*client.ConditionError](err)
	if !ok {
		return lock, j.Explain(err)
	}

	h, at := j.inspect(first, c, holder{value: string(taken.Value)})
	if j.Wait == 0 {
		return nil, exit.Error{Status: exit.LockBusy,
			Err: fmt.Errorf("the lock %q %v; the command was not run", j.Key, h)}
	}

	if j.Wait != Forever {
		ctx, cancel = context.WithTimeout(ctx, j.Wait)
		defer cancel()
	}
	j.notify("waiting for the lock %q, which %v", j.Key, h)

	var reporter sync.WaitGroup
	reporting, stop := context.WithCancel(ctx)
	reporter.Go(func() { j.reportHolders(reporting, c, h, at) })
	lock, err = c.Lock(ctx, j.Key, j.TTL)
	stop()
	reporter.Wait()

	switch {
	case err == nil:
		return lock, nil
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return nil, exit.Error{Status: exit.LockBusy, Err: fmt.Errorf("the lock %q was not "+
			"acquired within --wait %v; the command was not run", j.Key, j.Wait)}
	}
	return nil, j.Explain(err)
}

// inspect reads the key's value and TTL atomically, and returns them with the index of the read. It
// returns fallback if the key does not exist. If the read fails, it returns fallback and the index
// 0.
func (j *Job) inspect(ctx context.Context, c *client.Client, fallback holder) (holder, raft.Index) {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	page, at, err := c.List(ctx, machine.List{From: j.Key, To: j.Key + "\x00", TTLs: true})
	switch {
	case err != nil:
		return fallback, 0
	case len(page.Entries) == 0:
		return fallback, at.Index
	}
	return holder{page.Entries[0].Value, len(page.TTLs) > 0 && page.TTLs[0] == 0}, at.Index
}

// reportHolders prints a notice when the holder changes, until ctx is cancelled. last is the holder
// at the given index, which is 0 if it is unknown.
func (j *Job) reportHolders(ctx context.Context, c *client.Client, last holder, at raft.Index) {
	for timeutil.Sleep(ctx, reportInterval) {
		if at != 0 {
			for range c.Watch(ctx, client.WatchOptions{Key: j.Key, From: at + 1}) {
				break // read the key again after a change, and also after an error
			}
		}
		var h holder
		h, at = j.inspect(ctx, c, last)
		ours := strings.HasSuffix(h.value, Label()) // Lock is about to return
		if h != last && !ours && !(h.permanent && last.permanent) {
			j.notify("still waiting for the lock %q, which %v", j.Key, h)
		}
		last = h
	}
}
