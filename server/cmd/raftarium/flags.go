package main

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft"
)

// The words that flags of several commands take.
var (
	stores    = []string{"file", "memory"}
	machines  = []string{"kv", "ledger"}
	logLevels = []string{"debug", "info", "warn", "error"}
)

func storeFlag(cmd *cobra.Command, to *string) {
	choiceFlag(cmd, to, "store", "file", stores, "where nodes save their state")
}

func machineFlag(cmd *cobra.Command, to *string) {
	choiceFlag(cmd, to, "machine", "kv", machines, "the state machine: a key-value store or a "+
		"ledger")
}

func lazyFlag(cmd *cobra.Command, to *bool) {
	cmd.Flags().BoolVar(to, "lazy-replication", false, "under load, send writes to followers "+
		"beyond the fastest majority in batches, up to 5 ms later")
}

func leaseFlag(cmd *cobra.Command, to *bool) {
	cmd.Flags().BoolVar(to, "lease-reads", false, "let the leader answer reads during its lease, "+
		"without asking the others; clocks must not drift apart by more than 1 %")
}

func preferredFlag(cmd *cobra.Command, to *nodeList) {
	cmd.Flags().Var(to, "preferred", "`ids` of the nodes that should lead when they can, best "+
		"first, as 2,3")
}

// logFlag adds the flag that logger reads.
func logFlag(cmd *cobra.Command, to *string, level string) {
	choiceFlag(cmd, to, "log-level", level, logLevels,
		"the least important messages to log")
}

// logger makes the log for people, on standard error.
func logger(level string) *slog.Logger {
	var l slog.Level
	_ = l.UnmarshalText([]byte(level)) // the flag takes no other words
	return slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: l}))
}

// retainFlags adds the flags that say how much a ledger keeps.
func retainFlags(cmd *cobra.Command, bytes *uint64, age *time.Duration) {
	f := cmd.Flags()
	f.Uint64Var(bytes, "retain-bytes", 0, "`bytes` of the newest ledger bodies to keep; older "+
		"ones may be removed; 0 keeps all")
	f.DurationVar(age, "retain-age", 0, "remove ledger bodies that are older than this, as 72h; "+
		"0 keeps all")
}

// checkRetain says what is wrong with the flags of retainFlags.
func checkRetain(machine string, bytes uint64, age time.Duration) error {
	switch {
	case age < 0:
		return usagef("--retain-age %v: must not be negative", age)
	case machine != "ledger" && (bytes != 0 || age != 0):
		return usage(errors.New("--retain-bytes and --retain-age need --machine ledger"))
	}
	return nil
}

// check says what is wrong with preferred nodes; known refuses those that are not of the cluster.
func (l nodeList) check(known func(raft.NodeID) error) error {
	for i, id := range l {
		if slices.Contains(l[:i], id) {
			return usagef("--preferred names %v twice", id)
		}
		if err := known(id); err != nil {
			return usage(fmt.Errorf("--preferred: %w", err))
		}
	}
	return nil
}
