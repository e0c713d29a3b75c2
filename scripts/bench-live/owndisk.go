//go:build linux

package main

import (
	"errors"
	"syscall"
	"time"

	"github.com/hashicorp/raft-wal/types"

	"github.com/raftarium/raftarium/store"
)

// This file implements the suffix @disk. On a shared disk, the fsyncs of three servers wait for
// each other. Replacing them by a sleep simulates a separate disk for each server.

// sleepInKernel blocks its thread in a system call, as fsync does and time.Sleep does not.
func sleepInKernel(d time.Duration) error {
	left := syscall.NsecToTimespec(int64(d))
	for {
		if err := syscall.Nanosleep(&left, &left); !errors.Is(err, syscall.EINTR) {
			return err
		}
	}
}

// ourDisk is the simulated disk of Raftarium.
type ourDisk struct {
	store.FS
	delay time.Duration
}

// Create implements store.FS.
func (d ourDisk) Create(name string) (store.Handle, error) {
	return d.wrap(d.FS.Create(name))
}

// Open implements store.FS.
func (d ourDisk) Open(name string) (store.Handle, error) {
	return d.wrap(d.FS.Open(name))
}

func (d ourDisk) wrap(file store.Handle, err error) (store.Handle, error) {
	if err != nil {
		return nil, err
	}
	return ourFile{file, d.delay}, nil
}

type ourFile struct {
	store.Handle
	delay time.Duration
}

// Sync implements store.Handle.
func (f ourFile) Sync() error { return sleepInKernel(f.delay) }

// walDisk is the simulated disk of raft-wal.
type walDisk struct {
	types.VFS
	delay time.Duration
}

// Create implements types.VFS.
func (d walDisk) Create(dir, name string, size uint64) (types.WritableFile, error) {
	return d.wrap(d.VFS.Create(dir, name, size))
}

// OpenWriter implements types.VFS.
func (d walDisk) OpenWriter(dir, name string) (types.WritableFile, error) {
	return d.wrap(d.VFS.OpenWriter(dir, name))
}

func (d walDisk) wrap(file types.WritableFile, err error) (types.WritableFile, error) {
	if err != nil {
		return nil, err
	}
	return walFile{file, d.delay}, nil
}

type walFile struct {
	types.WritableFile
	delay time.Duration
}

// Sync implements types.WritableFile.
func (f walFile) Sync() error { return sleepInKernel(f.delay) }
