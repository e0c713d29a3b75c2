package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

// access says how a command reaches a cluster.
type access struct {
	endpoints string
	tokenFile string
	group     string // empty for the first one
	timeout   time.Duration
	// token returns what --token-file holds, empty without one. It reads the file once: it may be a
	// pipe, as in --token-file <(pass raftarium).
	token  func() (string, error)
	files  tlsconfig.Files       // of --tls-ca and its like
	secure bool                  // --endpoints has https://
	link   func() (*link, error) // is made once
	stale  bool                  // any server may answer a read
	known  *knownServers
}

// defaultTimeout is the default of --timeout.
const defaultTimeout = 10 * time.Second

// flags adds the flags that all commands for a running cluster have, and wraps cmd.RunE so that the
// process ends at once on SIGINT, on SIGTERM, and when the reader of its output exits.
func (a *access) flags(cmd *cobra.Command) { a.register(cmd, false) }

// longFlags replaces flags for a command that streams, or that must clean up. A signal or a closed
// pipe cancels cmd.Context(), and the command returns its own result. The arguments are those of
// timeoutMeans.
func (a *access) longFlags(cmd *cobra.Command, timeout time.Duration, usage string) {
	a.register(cmd, true)
	a.timeoutMeans(cmd, timeout, usage)
}

// timeoutMeans changes the default and the help text of --timeout. A default of 0 means no limit,
// and only then may the user give 0.
func (a *access) timeoutMeans(cmd *cobra.Command, timeout time.Duration, usage string) {
	f := cmd.Flags().Lookup("timeout")
	a.timeout, f.DefValue, f.Usage = timeout, timeout.String(), usage
}

func (a *access) register(cmd *cobra.Command, graceful bool) {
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
	a.token = sync.OnceValues(a.readToken)
	a.link = sync.OnceValues(a.pinnedLink)
	a.known = &knownServers{}
	f := cmd.Flags()
	f.StringVar(&a.endpoints, "endpoints", "127.0.0.1:8080", "`addresses` of servers of the "+
		"cluster, or of 'raftarium run', as host:port,host:port")
	f.StringVar(&a.tokenFile, "token-file", "", "`file` with the token; other machines need it, "+
		"and so do changes of the members and of the leader")
	f.StringVar(&a.group, "group", "", "`name` of the Raft group; without it the first one, see "+
		"'raftarium groups'")
	f.DurationVar(&a.timeout, "timeout", defaultTimeout, "how long to wait for the cluster, as "+
		"500ms or 1m")
	tlsFlags(cmd, &a.files, "`file` with a certificate for servers that ask clients for one",
		"`file` with the certificate of the authority that has signed those of the servers; turns "+
			"TLS on")
}

// checkTimeout refuses a time that is over at once.
func (a *access) checkTimeout(cmd *cobra.Command) error {
	optional := cmd.Flags().Lookup("timeout").DefValue == "0" // as tolerate writes it
	switch {
	case optional && a.timeout < 0:
		return usagef("--timeout %v: must not be negative", a.timeout)
	case !optional && a.timeout <= 0:
		return usagef("--timeout %v: must be more than 0", a.timeout)
	}
	return nil
}

// patience returns how long to wait for the first response of any server.
func (a *access) patience() time.Duration { return cmp.Or(a.timeout, defaultTimeout) }

func (a *access) readToken() (string, error) {
	if a.tokenFile == "" {
		return "", nil
	}
	token, err := readSecret("--token-file", a.tokenFile)
	if err != nil {
		return "", usage(err)
	}
	return token, nil
}

// client returns a client of the cluster.
func (a *access) client() (*client.Client, error) {
	addresses, err := a.addresses()
	if err != nil {
		return nil, err
	}
	return a.clientOf(addresses)
}

// clientOf returns a client that starts from some of the endpoints.
func (a *access) clientOf(addresses []string) (*client.Client, error) {
	token, err := a.token()
	if err != nil {
		return nil, err
	}
	l, err := a.link()
	if err != nil {
		return nil, err
	}
	return client.New(addresses, client.Options{Token: token, Group: l.group,
		TLS: l.tls, Give: a.timeout, Cluster: a.known.pinned()})
}

// connect returns a client after it has checked the endpoints as responsive does.
func (a *access) connect(ctx context.Context) (*client.Client, error) {
	if _, err := a.responsive(ctx); err != nil {
		return nil, err
	}
	return a.client()
}

// call makes a request of the cluster. It ends after --timeout, and sooner if all endpoints refuse
// the connection. what names the request in the error.
func (a *access) call(cmd *cobra.Command, what string,
	ask func(context.Context, *client.Client) error) error {
	ctx, cancel := context.WithTimeout(cmd.Context(), a.timeout)
	defer cancel()
	return a.callMany(ctx, what, ask)
}

// callMany is call for any number of requests. --timeout applies to each of them.
func (a *access) callMany(ctx context.Context, what string,
	ask func(context.Context, *client.Client) error) error {
	up, err := a.responsive(ctx)
	switch {
	case errors.As(err, new(exitError)): // a flag is wrong, whatever the request is
		return err
	case errors.As(err, new(tokenError)):
		return a.needsToken(what)
	case err != nil:
		return fmt.Errorf("%s: %w", what, err)
	}
	// The client would wait for frozen endpoints again. Only a stale read needs that: it goes to
	// any server that the client has not found to be frozen.
	if all, _ := a.addresses(); a.stale {
		up = all
	}
	c, err := a.clientOf(up)
	if err != nil {
		return err
	}
	defer c.Close()
	if err = ask(ctx, c); err != nil && interrupted(ctx) {
		return fmt.Errorf("%s: %w", what, errInterrupted)
	}
	return a.failure(what, err)
}

// failure turns an error of the client into one that says what to do.
func (a *access) failure(what string, err error) error {
	var refused *client.RefusedError
	var unknown *client.UnknownError
	var foreign *client.ClusterError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &unknown):
		return exitError{exitUndecided, fmt.Errorf("%s: the outcome is unknown, it may have "+
			"happened or may still happen: %s", what,
			strings.TrimPrefix(unknown.Err.Error(), "the outcome is unknown: "))}
	case errors.As(err, &foreign):
		return fmt.Errorf("%s: %w", what,
			clusterChanged(foreign.Address, foreign.Want, foreign.Got))
	case !errors.As(err, &refused):
		return fmt.Errorf("%s: %w", what, err)
	case refused.Status == 0, refused.Status == http.StatusBadRequest:
		if err := a.unreachable(); err != nil {
			return fmt.Errorf("%s: %w", what, err)
		}
	case refused.Status == http.StatusUnauthorized:
		return a.needsToken(what)
	case refused.Status == http.StatusServiceUnavailable:
		return fmt.Errorf("%s: %w", what, a.stalled(fmt.Errorf("%s; 'raftarium status' shows "+
			"the servers", refused.Text)))
	}
	return fmt.Errorf("%s: %s", what, refused.Text)
}

// diagnosis returns the context for finding out why a request has failed, which happens after
// --timeout and must therefore be short.
func (a *access) diagnosis() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), min(viewTime, a.patience()))
}

// stalled says why the cluster cannot commit. If it can by now, err stays the reason of a failure.
func (a *access) stalled(err error) error {
	ctx, cancel := a.diagnosis()
	defer cancel()
	if _, why := a.surveyFor(ctx, 0); why != nil {
		return why
	}
	return err
}

// unreachable says why no server of --endpoints can be reached; nil if one can.
func (a *access) unreachable() error {
	ctx, cancel := a.diagnosis()
	defer cancel()
	addresses, err := a.checked()
	if err == nil {
		_, err = a.newest(addresses, a.askAll(ctx, addresses, 0, false, a.metadata))
	}
	return err
}

// tokenError reports that a server refused the token, or wants one.
type tokenError struct{ error }

// needsToken says where to find the token that a server wants.
func (a *access) needsToken(what string) error {
	if a.tokenFile != "" {
		return tokenError{fmt.Errorf("%s: the token in %s is not that of the cluster", what,
			a.tokenFile)}
	}
	return tokenError{fmt.Errorf("%s: this needs the token of the cluster: name its file with "+
		"--token-file; 'raftarium run' keeps it in DATA/token, as data/token", what)}
}
