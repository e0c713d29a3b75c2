//go:build linux

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// tick is the unit of CPU time in /proc. USER_HZ is 100 on all Linux platforms that Go supports.
const tick = 10 * time.Millisecond

// parseStat returns the sum of user and system CPU time from the contents of /proc/PID/stat.
func parseStat(text string) (time.Duration, error) {
	// The second field is the program name in parentheses, and may itself contain spaces and
	// parentheses.
	_, rest, found := strings.Cut(text[strings.LastIndexByte(text, ')')+1:], " ")
	fields := strings.Fields(rest)
	if !found || len(fields) < 13 {
		return 0, fmt.Errorf("malformed stat of a process: %q", text)
	}
	user, err := strconv.ParseUint(fields[11], 10, 62)
	system, err2 := strconv.ParseUint(fields[12], 10, 62)
	if err := errors.Join(err, err2); err != nil {
		return 0, fmt.Errorf("malformed stat of a process: %w", err)
	}
	return time.Duration(user+system) * tick, nil
}

// cpuTime returns the CPU time that a running process has used.
func cpuTime(p *harness.Process) (time.Duration, error) {
	pid, err := p.PID()
	if err != nil {
		return 0, err
	}
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, err
	}
	return parseStat(string(text))
}

// ownCPUTime returns the CPU time that this process has used.
func ownCPUTime() (time.Duration, error) {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		return 0, err
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()), nil
}

// ownBytesRead returns the bytes that this process has read with system calls, including those from
// sockets and the page cache. Reads from memory-mapped files are not counted.
func ownBytesRead() (count uint64, err error) {
	text, err := os.ReadFile("/proc/self/io")
	if err != nil {
		return 0, err
	}
	if _, err := fmt.Sscanf(string(text), "rchar: %d", &count); err != nil {
		return 0, fmt.Errorf("parsing /proc/self/io: %w", err)
	}
	return count, nil
}

// diskUse returns the disk space allocated to the files under dir, in bytes. It includes
// preallocated space and excludes holes.
func diskUse(dir string) (sum uint64, err error) {
	err = filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return ignoreRemoved(err)
		}
		info, err := d.Info()
		if err != nil {
			return ignoreRemoved(err)
		}
		if stat, ok := info.Sys().(*syscall.Stat_t); ok {
			sum += uint64(stat.Blocks) * 512
		}
		return nil
	})
	return sum, err
}

// ignoreRemoved returns nil for fs.ErrNotExist, because a running server may delete files during
// the walk.
func ignoreRemoved(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
