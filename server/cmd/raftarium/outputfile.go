package main

// This file has the code that is shared by the commands that write an output file. Package outfile
// has the rules.

import (
	"io/fs"
	"os"
	"os/signal"
	"sync"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/internal/tools/outfile"
)

// forceFlag registers --force for the output files of the given flags, such as "--out". It takes
// effect only on the command line, because a setting that is meant for a nightly backup must not
// allow other commands to replace that backup.
func forceFlag(cmd *cobra.Command, to *bool, flags string) {
	cmd.Flags().BoolVar(to, "force", false, "replace the file of "+flags+" even if it is a "+
		"recording, a backup or another binary file")
	commandLineOnly(cmd, "force")
}

// createOutput starts to write an output file, for a command that has no signal handling of its
// own. The caller must call the returned function, which discards the file unless it was committed.
// A signal that ends the process before that discards it too.
func createOutput(t *outfile.Target, mode fs.FileMode) (*outfile.File, func(), error) {
	f, err := t.Create(mode)
	if err != nil {
		return nil, nil, err
	}

	signals := make(chan os.Signal, 1)
	for _, s := range []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE} {
		if !signal.Ignored(s) { // as under nohup
			signal.Notify(signals, s)
		}
	}

	var watcher sync.WaitGroup
	watcher.Go(func() {
		s, received := <-signals
		f.Discard()
		if received {
			signalError{s.(syscall.Signal)}.exit()
		}
	})

	return f, func() {
		signal.Stop(signals)
		close(signals)
		watcher.Wait()
	}, nil
}
