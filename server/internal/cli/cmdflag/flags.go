// Package cmdflag declares and validates the flags that several commands share, so that serve, run
// and the others give a flag the same name, default and help. A function that is named after a flag
// registers that flag.
package cmdflag

import (
	"errors"
	"fmt"
	"log"
	"log/slog"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

// The allowed values of --store, --machine and --log-level.
var (
	Stores    = []string{"file", "memory"}
	Machines  = []string{"kv", "ledger"}
	logLevels = []string{"debug", "info", "warn", "error"}
)

// Store registers --store.
func Store(cmd *cobra.Command, to *string) {
	Choice(cmd, to, "store", "file", Stores, "where servers save their state")
}

// Machine registers --machine.
func Machine(cmd *cobra.Command, to *string) {
	Choice(cmd, to, "machine", "kv", Machines, "the state machine: a key-value store or a "+
		"ledger")
}

// LazyReplication registers --lazy-replication.
func LazyReplication(cmd *cobra.Command, to *bool) {
	cmd.Flags().BoolVar(to, "lazy-replication", false, "under load, send writes immediately only "+
		"to the fastest quorum; other followers get them in batches, up to 5 ms later")
}

// LeaseReads registers --lease-reads.
func LeaseReads(cmd *cobra.Command, to *bool) {
	cmd.Flags().BoolVar(to, "lease-reads", false, "let the leader serve reads during its lease, "+
		"without contacting a quorum; requires clock drift below 1 %")
}

// Preferred registers --preferred.
func Preferred(cmd *cobra.Command, to *[]raft.NodeID) {
	cmd.Flags().Var((*IDs)(to), "preferred", "`ids` of the preferred leaders, best first, e.g. 2,3")
}

// LogLevel registers --log-level with the given default.
func LogLevel(cmd *cobra.Command, to *string, level string) {
	Choice(cmd, to, "log-level", level, logLevels, "minimum log level")
}

// Logger returns a text logger that writes to standard error, through the output of package log.
func Logger(level string) *slog.Logger {
	var l slog.Level
	_ = l.UnmarshalText([]byte(level)) // --log-level accepts only valid levels
	return slog.New(slog.NewTextHandler(log.Writer(), &slog.HandlerOptions{Level: l}))
}

// Retain registers the flags that limit how much data a ledger retains.
func Retain(cmd *cobra.Command, bytes *uint64, age *time.Duration) {
	f := cmd.Flags()
	f.Uint64Var(bytes, "retain-bytes", 0, "keep at least this many `bytes` of the newest "+
		"ledger entries; older ones may be removed; 0 keeps all")
	f.DurationVar(age, "retain-age", 0, "remove ledger entries that are older than this, e.g. "+
		"72h; 0 keeps all")
}

// CheckRetain validates --retain-bytes and --retain-age.
func CheckRetain(machine string, bytes uint64, age time.Duration) error {
	switch {
	case age < 0:
		return exit.Usagef("--retain-age %v: must not be negative", age)
	case machine != "ledger" && (bytes != 0 || age != 0):
		return exit.Invalid(errors.New("--retain-bytes and --retain-age need --machine ledger"))
	}
	return nil
}

// CheckPreferred validates --preferred. known must return an error for an ID that is not a cluster
// member.
func CheckPreferred(ids []raft.NodeID, known func(raft.NodeID) error) error {
	for i, id := range ids {
		if slices.Contains(ids[:i], id) {
			return exit.Usagef("--preferred names %v twice", id)
		}
		if err := known(id); err != nil {
			return exit.Invalid(fmt.Errorf("--preferred: %w", err))
		}
	}
	return nil
}

// TLS registers --tls-cert, --tls-key and --tls-ca. cert and ca are help texts; if ca is
// empty, --tls-ca is omitted.
func TLS(cmd *cobra.Command, f *tlsconfig.Files, cert, ca string) {
	flags := cmd.Flags()
	flags.StringVar(&f.Cert, "tls-cert", "", cert)
	flags.StringVar(&f.Key, "tls-key", "", "`file` with the private key of --tls-cert")
	if ca != "" {
		flags.StringVar(&f.CA, "tls-ca", "", ca)
	}
}

// Rotation registers the credential flags that serve and run share.
func Rotation(cmd *cobra.Command, readTokenFile *string, grace *time.Duration) {
	f := cmd.Flags()
	f.StringVar(readTokenFile, "read-token-file", "", "`file` with a read-only token for reads, "+
		"status and metrics, e.g. for Prometheus")
	f.DurationVar(grace, "rotation-grace", credential.DefaultGrace, "how long the previous token "+
		"or secret stays valid after its file has changed")
}

// CheckGrace validates --rotation-grace.
func CheckGrace(grace time.Duration) error {
	if grace <= 0 {
		return exit.Usagef("--rotation-grace %v: must be more than 0", grace)
	}
	return nil
}

// Allow registers --allow-host and --allow-origin, which extend the accepted Host and Origin
// headers.
func Allow(cmd *cobra.Command, hosts, origins *[]string) {
	f := cmd.Flags()
	f.StringSliceVar(hosts, "allow-host", nil, "another host `name` under which browsers may "+
		"open this server, e.g. school.example; IP addresses are always allowed")
	f.StringSliceVar(origins, "allow-origin", nil, "`origin` of other pages that may use this "+
		"server, e.g. https://school.example")
}

// CheckAllowed validates --allow-host and --allow-origin.
func CheckAllowed(hosts, origins []string) error {
	if _, err := authz.HostNames(hosts); err != nil {
		return exit.Invalid(fmt.Errorf("--allow-host: %w", err))
	}
	if _, err := authz.PageOrigins(origins); err != nil {
		return exit.Invalid(fmt.Errorf("--allow-origin: %w", err))
	}
	return nil
}

// The range of --election-timeout.
const (
	minElectionTimeout = 10 * time.Millisecond
	maxElectionTimeout = time.Minute
)

// Timeouts holds --election-timeout and --heartbeat-interval.
type Timeouts struct {
	election  time.Duration
	heartbeat time.Duration // 0 means a fifth of election
}

// Register registers both flags.
func (o *Timeouts) Register(cmd *cobra.Command) {
	f := cmd.Flags()
	f.DurationVar(&o.election, "election-timeout", time.Duration(raft.DefaultMinTimeout)*
		time.Microsecond, "minimum time without a leader before an election; the actual timeout "+
		"is up to twice as long, and grows automatically on slow disks and links")
	f.DurationVar(&o.heartbeat, "heartbeat-interval", 0, "the time between a leader's "+
		"heartbeats, at most a third of --election-timeout; 0 means a fifth of it")
}

// Check returns an error that names the flag whose value is out of range.
func (o *Timeouts) Check() error {
	switch longest := (o.election / 3).Truncate(time.Millisecond); {
	case o.election < minElectionTimeout || o.election > maxElectionTimeout:
		return exit.Usagef("--election-timeout %v: must be from %v to %v", o.election,
			minElectionTimeout, maxElectionTimeout)
	case o.heartbeat != 0 && (o.heartbeat < time.Millisecond || o.heartbeat > o.election/3):
		return exit.Usagef("--heartbeat-interval %v: must be from 1ms to %v, a third of "+
			"--election-timeout", o.heartbeat, longest)
	}
	return nil
}

// Config returns c with these timeouts.
func (o *Timeouts) Config(c raft.Config) raft.Config {
	c.ElectionMin = raft.Time(o.election.Microseconds())
	c.ElectionMax, c.Heartbeat = 2*c.ElectionMin, c.ElectionMin/5
	if o.heartbeat != 0 {
		c.Heartbeat = raft.Time(o.heartbeat.Microseconds())
	}
	return c
}

// Groups registers --groups, which lists the additional Raft groups of a cluster.
func Groups(cmd *cobra.Command, to *[]string) {
	cmd.Flags().StringSliceVar(to, "groups", nil, "`names` of additional Raft groups, e.g. "+
		"orders,users")
}
