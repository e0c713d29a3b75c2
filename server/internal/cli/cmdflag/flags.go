package main

import (
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

// The allowed values of --store, --machine and --log-level.
var (
	stores    = []string{"file", "memory"}
	machines  = []string{"kv", "ledger"}
	logLevels = []string{"debug", "info", "warn", "error"}
)

func storeFlag(cmd *cobra.Command, to *string) {
	choiceFlag(cmd, to, "store", "file", stores, "where servers save their state")
}

func machineFlag(cmd *cobra.Command, to *string) {
	choiceFlag(cmd, to, "machine", "kv", machines, "the state machine: a key-value store or a "+
		"ledger")
}

func lazyFlag(cmd *cobra.Command, to *bool) {
	cmd.Flags().BoolVar(to, "lazy-replication", false, "under load, send writes immediately only "+
		"to the fastest quorum; other followers get them in batches, up to 5 ms later")
}

func leaseFlag(cmd *cobra.Command, to *bool) {
	cmd.Flags().BoolVar(to, "lease-reads", false, "let the leader serve reads during its lease, "+
		"without contacting a quorum; requires clock drift below 1 %")
}

func preferredFlag(cmd *cobra.Command, to *nodeList) {
	cmd.Flags().Var(to, "preferred", "`ids` of the preferred leaders, best first, e.g. 2,3")
}

// logFlag registers --log-level with the given default.
func logFlag(cmd *cobra.Command, to *string, level string) {
	choiceFlag(cmd, to, "log-level", level, logLevels, "minimum log level")
}

// logger returns a text logger that writes to standard error, as runCommandLine has set it up.
func logger(level string) *slog.Logger {
	var l slog.Level
	_ = l.UnmarshalText([]byte(level)) // --log-level accepts only valid levels
	return slog.New(slog.NewTextHandler(log.Writer(), &slog.HandlerOptions{Level: l}))
}

// retainFlags registers the flags that limit how much data a ledger retains.
func retainFlags(cmd *cobra.Command, bytes *uint64, age *time.Duration) {
	f := cmd.Flags()
	f.Uint64Var(bytes, "retain-bytes", 0, "keep at least this many `bytes` of the newest "+
		"ledger entries; older ones may be removed; 0 keeps all")
	f.DurationVar(age, "retain-age", 0, "remove ledger entries that are older than this, e.g. "+
		"72h; 0 keeps all")
}

// checkRetain validates --retain-bytes and --retain-age.
func checkRetain(machine string, bytes uint64, age time.Duration) error {
	switch {
	case age < 0:
		return exit.Usagef("--retain-age %v: must not be negative", age)
	case machine != "ledger" && (bytes != 0 || age != 0):
		return exit.Invalid(errors.New("--retain-bytes and --retain-age need --machine ledger"))
	}
	return nil
}

// check validates --preferred. known must return an error for an ID that is not a cluster member.
func (l nodeList) check(known func(raft.NodeID) error) error {
	for i, id := range l {
		if slices.Contains(l[:i], id) {
			return exit.Usagef("--preferred names %v twice", id)
		}
		if err := known(id); err != nil {
			return exit.Invalid(fmt.Errorf("--preferred: %w", err))
		}
	}
	return nil
}

// tlsFlags registers --tls-cert, --tls-key and --tls-ca. cert and ca are help texts; if ca is
// empty, --tls-ca is omitted.
func tlsFlags(cmd *cobra.Command, f *tlsconfig.Files, cert, ca string) {
	flags := cmd.Flags()
	flags.StringVar(&f.Cert, "tls-cert", "", cert)
	flags.StringVar(&f.Key, "tls-key", "", "`file` with the private key of --tls-cert")
	if ca != "" {
		flags.StringVar(&f.CA, "tls-ca", "", ca)
	}
}

// rotationFlags registers the credential flags that serve and run share.
func rotationFlags(cmd *cobra.Command, readTokenFile *string, grace *time.Duration) {
	f := cmd.Flags()
	f.StringVar(readTokenFile, "read-token-file", "", "`file` with a read-only token for reads, "+
		"status and metrics, e.g. for Prometheus")
	f.DurationVar(grace, "rotation-grace", credential.DefaultGrace, "how long the previous token "+
		"or secret stays valid after its file has changed")
}

func checkGrace(grace time.Duration) error {
	if grace <= 0 {
		return exit.Usagef("--rotation-grace %v: must be more than 0", grace)
	}
	return nil
}

// allowFlags registers --allow-host and --allow-origin, which extend the accepted Host and Origin
// headers.
func allowFlags(cmd *cobra.Command, hosts, origins *[]string) {
	f := cmd.Flags()
	f.StringSliceVar(hosts, "allow-host", nil, "another host `name` under which browsers may "+
		"open this server, e.g. school.example; IP addresses are always allowed")
	f.StringSliceVar(origins, "allow-origin", nil, "`origin` of other pages that may use this "+
		"server, e.g. https://school.example")
}

// checkAllowed validates --allow-host and --allow-origin.
func checkAllowed(hosts, origins []string) error {
	if _, err := server.HostNames(hosts); err != nil {
		return exit.Invalid(fmt.Errorf("--allow-host: %w", err))
	}
	if _, err := server.PageOrigins(origins); err != nil {
		return exit.Invalid(fmt.Errorf("--allow-origin: %w", err))
	}
	return nil
}

// parseListen parses the --listen address of the page. A bare port means that port on 127.0.0.1.
func parseListen(written string) (string, error) {
	addr := strings.TrimSpace(written)
	if _, err := strconv.Atoi(addr); err == nil {
		addr = "127.0.0.1:" + addr
	}
	host, port, err := net.SplitHostPort(addr)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	if err != nil || port == "" || strings.Contains(host, "/") {
		return "", exit.Usagef("--listen %q: must be host:port, as 127.0.0.1:8080, or :8080 for "+
			"all addresses of this machine; ports go up to 65535", written)
	}
	return strings.TrimPrefix(addr, "*"), nil
}

// The range of --election-timeout.
const (
	minElectionTimeout = 10 * time.Millisecond
	maxElectionTimeout = time.Minute
)

// timeoutOptions holds --election-timeout and --heartbeat-interval.
type timeoutOptions struct {
	election  time.Duration
	heartbeat time.Duration // 0 means a fifth of election
}

func (o *timeoutOptions) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.DurationVar(&o.election, "election-timeout", time.Duration(raft.DefaultMinTimeout)*
		time.Microsecond, "minimum time without a leader before an election; the actual timeout "+
		"is up to twice as long, and grows automatically on slow disks and links")
	f.DurationVar(&o.heartbeat, "heartbeat-interval", 0, "the time between a leader's "+
		"heartbeats, at most a third of --election-timeout; 0 means a fifth of it")
}

// check returns an error that names the flag whose value is out of range.
func (o *timeoutOptions) check() error {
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

// config returns the default Raft configuration with these timeouts applied.
func (o *timeoutOptions) config() raft.Config {
	c := raft.DefaultConfig()
	c.ElectionMin = raft.Time(o.election.Microseconds())
	c.ElectionMax, c.Heartbeat = 2*c.ElectionMin, c.ElectionMin/5
	if o.heartbeat != 0 {
		c.Heartbeat = raft.Time(o.heartbeat.Microseconds())
	}
	return c
}
