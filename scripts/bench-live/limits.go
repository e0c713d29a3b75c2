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
	"github.com/raftarium/raftarium/scripts/internal/relay"
)

// limitTries is how often each limit of the machine is tried in a round.
const limitTries = 100

// tmpfs is the type of file systems in memory, as statfs returns it.
const tmpfs = 0x01021994

// onDisk returns an error if a directory is in memory, where fsync costs nothing.
func onDisk(dir string) error {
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

// syncTime returns the median time of a small write with fdatasync. The file has its full length
// before, so only data is written: no log can be faster with one write at a time.
func syncTime(dir string) (median time.Duration, err error) {
	f, err := os.Create(filepath.Join(dir, "limit"))
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	value := make([]byte, valueSize)
	if _, err := f.Write(make([]byte, limitTries*valueSize)); err != nil {
		return 0, err
	}
	if err := f.Sync(); err != nil {
		return 0, err
	}
	return medianTime(limitTries, func(i int) error {
		if _, err := f.WriteAt(value, int64(i*valueSize)); err != nil {
			return err
		}
		return syscall.Fdatasync(int(f.Fd()))
	})
}

// roundTrip returns the median time in which a small message goes to another goroutine and back
// over a TCP connection on loopback. If delay is not 0, it goes through a relay that adds that.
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
	address, tries := l.Addr().String(), limitTries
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

// medianTime calls a function several times and returns the median of its times.
func medianTime(tries int, f func(i int) error) (time.Duration, error) {
	times := make([]time.Duration, tries)
	for i := range times {
		begun := time.Now()
		if err := f(i); err != nil {
			return 0, err
		}
		times[i] = time.Since(begun)
	}
	slices.Sort(times)
	return percentile(times, 0.5), nil
}
