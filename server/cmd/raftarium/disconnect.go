package main

import (
	"os"
	"os/signal"
	"syscall"
)

// disconnectSignals returns the signals that would end a command without its cleanup when its
// terminal or the reader of its output goes away.
func disconnectSignals() []os.Signal {
	// Under nohup, SIGHUP is ignored. A handler would make it stop the command after all.
	if signal.Ignored(syscall.SIGHUP) {
		return []os.Signal{syscall.SIGPIPE}
	}
	return []os.Signal{syscall.SIGPIPE, syscall.SIGHUP}
}
