//go:build linux

package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/scripts/internal/relay"
)

// baselineSamples is the number of samples in one baseline measurement.
const baselineSamples = 100

// tmpfs is TMPFS_MAGIC, the file system type that statfs reports for tmpfs.
const tmpfs = 0x01021994

// requireDisk returns an error if dir is on tmpfs, where fsync costs nothing.
func requireDisk(dir string) error {
	var s syscall.Statfs_t
	if err := syscall.Statfs(dir, &s); err != nil {
		return fmt.Errorf("looking at the file system of %s: %w", dir, err)
	}
	if s.Type == tmpfs {
		return fmt.Errorf("%s is in memory, where fsync costs nothing; choose a directory on a "+
			"disk with -dir", dir)
	}
	return nil
}

// syncTime returns the median latency of a small write followed by fdatasync. The file is
// preallocated, so no metadata is written. This is a lower bound for any log that syncs each write.
func syncTime(dir string) (median time.Duration, err error) {
	f, err := os.Create(filepath.Join(dir, "limit"))
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	value := make([]byte, valueSize)
	if _, err := f.Write(make([]byte, baselineSamples*valueSize)); err != nil {
		return 0, err
	}
	if err := f.Sync(); err != nil {
		return 0, err
	}
	return medianTime(baselineSamples, func(i int) error {
		if _, err := f.WriteAt(value, int64(i*valueSize)); err != nil {
			return err
		}
		return syscall.Fdatasync(int(f.Fd()))
	})
}

// roundTrip returns the median round-trip time of a small message to a TCP echo server on loopback.
// If delay is not 0, the connection goes through a relay that adds this delay.
func roundTrip(delay time.Duration) (time.Duration, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	defer l.Close()

	echoed := make(chan error, 1)
	go func() {
		c, err := l.Accept()
		if err == nil {
			_, err = io.Copy(c, c)
			err = errors.Join(err, c.Close())
		}
		echoed <- err
	}()

	address, tries := l.Addr().String(), baselineSamples
	if delay > 0 {
		network := relay.New(func([]byte) raft.NodeID { return anyServer })
		defer network.Close()
		network.SetRoundTrip(delay)
		front, err := network.Listen(1, "127.0.0.1:0", address)
		if err != nil {
			return 0, err
		}
		address, tries = front.Addr().String(), min(tries, 3+int(time.Second/delay))
	}

	c, err := net.Dial("tcp", address)
	if err != nil {
		return 0, err
	}

	message := make([]byte, valueSize)
	median, err := medianTime(tries, func(int) error {
		if _, err := c.Write(message); err != nil {
			return err
		}
		_, err := io.ReadFull(c, message)
		return err
	})
	return median, errors.Join(err, c.Close(), <-echoed)
}

// medianTime calls f repeatedly and returns the median duration of a call.
func medianTime(tries int, f func(i int) error) (time.Duration, error) {
	times := make([]time.Duration, tries)
	for i := range times {
		start := time.Now()
		if err := f(i); err != nil {
			return 0, err
		}
		times[i] = time.Since(start)
	}
	slices.Sort(times)
	return harness.Percentile(times, 0.5), nil
}
