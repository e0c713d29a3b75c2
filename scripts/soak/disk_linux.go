package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"syscall"
)

// smallDiskSize is the size of the tmpfs mounts used for the full-disk fault.
const smallDiskSize = "96m"

// namespaceEnv is the environment variable that marks the child process started by isolate.
const namespaceEnv = "RAFTARIUM_SOAK_INSIDE"

// isolate re-executes this program in a new mount namespace and returns its exit status. There even
// unprivileged users can mount a tmpfs, and the mounts disappear on exit. done is false in the
// child, and when the system does not allow namespaces; the caller then runs the test itself.
func isolate() (status int, done bool) {
	if os.Getenv(namespaceEnv) != "" {
		return 0, false
	}

	runtime.LockOSThread() // Pdeathsig fires when the starting thread exits
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Env = append(os.Environ(), namespaceEnv+"=1")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL,
		Cloneflags: syscall.CLONE_NEWNS}
	if uid := os.Getuid(); uid != 0 {
		cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: uid, Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}}
	}

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if err := cmd.Start(); err != nil {
		signal.Stop(signals)
		return 0, false
	}
	go func() {
		for range signals {
			_ = cmd.Process.Signal(syscall.SIGTERM) // it may have exited already
		}
	}()

	err := cmd.Wait()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		// ExitCode returns -1 if the child was killed by a signal. Use exit status 1 in that case.
		return max(exit.ExitCode(), 1), true
	}
	return 0, true
}

// mountSmall mounts a tmpfs of smallDiskSize on dir.
func mountSmall(dir string) error {
	if os.Getenv(namespaceEnv) == "" {
		return errors.New("this program has no mount namespace of its own")
	}
	// Prevent the mount from propagating to the parent namespace.
	if err := syscall.Mount("none", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		return err
	}
	return syscall.Mount("soak", dir, "tmpfs", 0, "size="+smallDiskSize)
}

func unmount(dir string) { _ = syscall.Unmount(dir, syscall.MNT_DETACH) }

// fill writes a ballast file that uses all free space in dir. Calling empty removes the file.
func fill(dir string) (empty func(), err error) {
	path := filepath.Join(dir, "ballast")
	f, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	for block := make([]byte, 64<<10); err == nil; {
		_, err = f.Write(block)
	}
	empty = func() { _ = os.Remove(path) }
	if !errors.Is(err, syscall.ENOSPC) {
		empty()
		return nil, fmt.Errorf("filling %s: %w", dir, err)
	}
	return empty, nil
}
