package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

// connection binds the flags that say how to reach a running cluster to a remote.Cluster.
type connection struct {
	*remote.Cluster
	json  bool // --json
	stale bool // --stale: any server may answer a read
}

// streamTimeoutHelp is the help text of --timeout for commands that run until they are stopped.
const streamTimeoutHelp = "how long to wait for the first connection, e.g. 500ms or 1m"

// flags registers the flags shared by all commands that talk to a running cluster. It also wraps
// cmd.RunE so that the process exits immediately on SIGINT, on SIGTERM, or when its output pipe is
// closed.
func (a *connection) flags(cmd *cobra.Command) { a.register(cmd, false) }

// gracefulFlags is like flags, but for commands that stream or need to clean up: a signal or a
// closed output pipe cancels cmd.Context() instead of exiting the process. The timeout and usage
// arguments replace the default value and the help text of --timeout. If that default is 0 (no
// limit), the user may also pass --timeout 0; otherwise 0 is rejected.
func (a *connection) gracefulFlags(cmd *cobra.Command, timeout time.Duration, usage string) {
	a.register(cmd, true)
	f := cmd.Flags().Lookup("timeout")
	a.Timeout, f.DefValue, f.Usage = timeout, timeout.String(), usage
}

func (a *connection) register(cmd *cobra.Command, graceful bool) {
	body := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := a.checkTimeout(cmd); err != nil {
			return err
		}
		return runUntilStopped(cmd, graceful, func() error { return body(cmd, args) })
	}

	if cmd.ValidArgsFunction == nil {
		cmd.ValidArgsFunction = cobra.NoFileCompletions
	}

	a.Cluster = remote.New()
	f := cmd.Flags()
	f.StringVar(&a.Endpoints, "endpoints", "127.0.0.1:8080", "`addresses` of the cluster's "+
		"servers, or of 'raftarium run', e.g. host:port,host:port or https://host/prefix")
	f.Var((*clusterUUID)(&a.UUID), "cluster", "fail unless the cluster has this `UUID`, as "+
		"'raftarium status' prints it")
	f.StringVar(&a.TokenFile, "token-file", "", "`file` with the token; required unless the "+
		"cluster is on loopback and was given none, and always for administration")
	f.StringVar(&a.Group, "group", "", "`name` of the Raft group; the first group by default, "+
		"see 'raftarium groups'")
	f.DurationVar(&a.Timeout, "timeout", remote.DefaultTimeout, "how long to wait for the "+
		"cluster, e.g. 500ms or 1m")
	jsonFlag(cmd, &a.json)
	cmdflag.TLS(cmd, &a.TLS, "client certificate `file`, for servers that require one",
		"CA certificate `file` for verifying the servers; enables TLS")
}

// clusterUUID is the value of --cluster for commands that connect to a cluster.
type clusterUUID uuid.UUID

// Set implements pflag.Value. It rejects an empty value, so that --cluster "$UUID" with an unset
// variable does not disable the check.
func (c *clusterUUID) Set(text string) error {
	id, err := endpoint.ParseCluster(text)
	if err != nil {
		return errors.New("must be the UUID that 'raftarium status' prints after 'Cluster'")
	}
	*c = clusterUUID(id)
	return nil
}

// String implements pflag.Value.
func (c *clusterUUID) String() string {
	if uuid.UUID(*c) == uuid.Nil {
		return ""
	}
	return uuid.UUID(*c).String()
}

// Type implements pflag.Value.
func (*clusterUUID) Type() string { return "UUID" }

// checkTimeout rejects a negative --timeout, and also 0 unless the command's default is 0.
func (a *connection) checkTimeout(cmd *cobra.Command) error {
	// normalizeFlags has rewritten a default of "0s" to "0".
	optional := cmd.Flags().Lookup("timeout").DefValue == "0"
	switch {
	case optional && a.Timeout < 0:
		return exit.Usagef("--timeout %v: must not be negative", a.Timeout)
	case !optional && a.Timeout <= 0:
		return exit.Usagef("--timeout %v: must be more than 0", a.Timeout)
	}
	return nil
}

// call runs one client request, with --timeout as its deadline. It fails earlier if all endpoints
// refuse the connection. The text in what, such as "putting k", prefixes any error.
func (a *connection) call(cmd *cobra.Command, what string,
	request func(context.Context, *client.Client) error) error {
	ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
	defer cancel()
	return a.callMany(ctx, what, request)
}

// callMany is like call, but for a series of requests. --timeout applies to each request
// separately.
func (a *connection) callMany(ctx context.Context, what string,
	request func(context.Context, *client.Client) error) error {
	up, err := a.Responsive(ctx)
	switch {
	case errors.As(err, new(exit.Error)): // a usage error is not specific to this request
		return err
	case errors.As(err, new(remote.TokenError)):
		return a.TokenRequired(what)
	case err != nil:
		return fmt.Errorf("%s: %w", what, err)
	}

	// Normally the client gets only the endpoints that have just responded, so that it does not
	// wait for an unresponsive server a second time. With --stale it gets all endpoints. A stale
	// read can go to any member of the cluster, so the client has to probe every endpoint itself to
	// learn which members to avoid.
	if p, _ := a.Pool(); a.stale {
		up = p.Seeds()
	}
	c, err := a.ClientFor(up)
	if err != nil {
		return err
	}
	defer c.Close()

	if err = request(ctx, c); err != nil && exit.Interrupted(ctx) {
		return fmt.Errorf("%s: %w", what, exit.ErrInterrupted)
	}
	return a.explainError(what, err)
}

// explainError converts an error from the client package into a message that suggests a remedy.
func (a *connection) explainError(what string, err error) error {
	var refused *client.RefusedError
	var unknown *client.UnknownError
	var foreign *client.ClusterError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &unknown):
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf("%s: the outcome is unknown, "+
			"it may have happened or may still happen: %v", what, unknown.Err)}
	case errors.As(err, &foreign):
		return fmt.Errorf("%s: %w", what, a.WrongCluster((*endpoint.ClusterError)(foreign)))
	case !errors.As(err, &refused):
		return fmt.Errorf("%s: %w", what, err)
	case refused.Status == 0: // the last attempt got no response, but other servers may know why
		if err = a.CheckReachable(); err == nil {
			err = survey.ExplainStall(a.Cluster, errors.New(refused.Text))
		}
		return fmt.Errorf("%s: %w", what, err)
	case refused.Status == http.StatusBadRequest:
		if err := a.CheckReachable(); err != nil {
			return fmt.Errorf("%s: %w", what, err)
		}
	case refused.Status == http.StatusUnauthorized:
		return a.TokenRequired(what)
	case refused.Status == http.StatusServiceUnavailable:
		return fmt.Errorf("%s: %w", what, survey.ExplainStall(a.Cluster, fmt.Errorf("%s; "+
			"'raftarium status' shows the servers", refused.Text)))
	}
	return fmt.Errorf("%s: %s", what, refused.Text)
}
