package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/internal/auth/credential"
)

// rotationFlags adds the flags for credentials that serve and run share.
func rotationFlags(cmd *cobra.Command, readTokenFile *string, grace *time.Duration) {
	f := cmd.Flags()
	f.StringVar(readTokenFile, "read-token-file", "", "`file` with a second token that allows "+
		"only reads, status and metrics, as for Prometheus")
	f.DurationVar(grace, "rotation-grace", credential.DefaultGrace, "how long the previous token "+
		"or secret stays valid after its file has changed")
}

func checkGrace(grace time.Duration) error {
	if grace <= 0 {
		return usagef("--rotation-grace %v: must be more than 0", grace)
	}
	return nil
}

// hangups keeps SIGHUP from ending the process, and delivers it on the channel until stop is
// called.
func hangups() (signals <-chan os.Signal, stop func()) {
	c := make(chan os.Signal, 1)
	signal.Notify(c, syscall.SIGHUP)
	return c, func() { signal.Stop(c) }
}

// hasTerminal reports whether the process has a controlling terminal.
func hasTerminal() bool {
	tty, err := os.Open("/dev/tty")
	if err != nil {
		return false
	}
	_ = tty.Close() // it was not used
	return true
}

// terminalClosed reports whether the controlling terminal is closed now or within half a second.
// Some terminal emulators send SIGHUP just before they close it.
func terminalClosed(ctx context.Context) bool {
	for range 10 {
		if !hasTerminal() {
			return true
		}
		select {
		case <-time.After(50 * time.Millisecond):
		case <-ctx.Done():
			return false
		}
	}
	return false
}
