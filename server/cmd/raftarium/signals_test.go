//go:build unix

package main

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/cobra"
)

// startProgram starts the program as a process, and returns a function that signals it and waits
// for its end.
func startProgram(t *testing.T, in io.Reader, args ...string) func(os.Signal) syscall.WaitStatus {
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env, cmd.Stdin = append(os.Environ(), asProgram+"=1"), in
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return func(signal os.Signal) syscall.WaitStatus {
		defer time.AfterFunc(patience, func() { _ = cmd.Process.Kill() }).Stop()
		if err := cmd.Process.Signal(signal); err != nil {
			t.Fatal(err)
		}
		_ = cmd.Wait() // the caller checks the status
		return cmd.ProcessState.Sys().(syscall.WaitStatus)
	}
}

func TestASignalEndsAWaitForStandardInput(t *testing.T) {
	t.Parallel()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close() //nolint:errcheck // the reader has exited
	stop := startProgram(t, r, "put", "k", "--endpoints", frozenEndpoint(t).Addr().String())
	// The data exceeds the pipe's buffer, so the command must be reading by the time Write returns.
	if _, err := w.Write(make([]byte, 512<<10)); errors.Join(err, r.Close()) != nil {
		t.Fatal(err)
	}
	if status := stop(syscall.SIGTERM); status.Signal() != syscall.SIGTERM {
		t.Errorf("the wait status is %#x", status)
	}
}

func TestASignalEndsAStreamWithSuccess(t *testing.T) {
	t.Parallel()
	for line, signal := range map[string]syscall.Signal{"events": syscall.SIGINT,
		"read 0 --follow": syscall.SIGTERM} {
		l := frozenEndpoint(t)
		stop := startProgram(t, nil, append(strings.Fields(line), "--timeout", "1h", "--endpoints",
			l.Addr().String())...)
		conn, err := l.Accept() // the signal handler is installed before the first request
		if err != nil {
			t.Fatal(err)
		}
		if status := stop(signal); status != 0 {
			t.Errorf("%s: the wait status is %#x", line, status)
		}
		_ = conn.Close()
	}
}

func TestPipeStateSeesFullAndClosedPipes(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close() //nolint:errcheck // nobody reads it
	if closed, full := pipeState(w); closed || full {
		t.Errorf("a new pipe: closed %v, full %v", closed, full)
	}
	go func() { _, _ = w.Write(make([]byte, 4<<20)) }() // fails when the pipe is closed
	until(t, "the pipe is full", func() bool { _, full := pipeState(w); return full })
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	err = runUntilStopped(commandWritingTo(t, w), false, func() error {
		<-t.Context().Done()
		return nil
	})
	if err != (signalError{syscall.SIGPIPE}) {
		t.Errorf("a blocked command with a closed pipe ends with %v", err)
	}
}

func commandWritingTo(t *testing.T, out io.Writer) *cobra.Command {
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	cmd.SetOut(out)
	return cmd
}
