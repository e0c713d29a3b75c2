package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
	"github.com/raftarium/raftarium/server/internal/tools/attach/relay"
	"github.com/spf13/cobra"
)

// runRelay shows a cluster of Raftarium servers until the command is interrupted.
func (o *attachOptions) runRelay(out io.Writer, target attach.Config) (err error) {
	cfg := relay.Config{Target: target, TokenFile: o.tokenFile, Access: o.access,
		AllowControl: o.allowControl}
	if o.tokenFile != "" {
		if cfg.Token, err = credential.Primary([]byte(target.Token("Raftarium"))); err != nil {
			return exit.Usagef("--token-file: %s: %w", o.tokenFile, err)
		}
	}

	ctx := context.Background()
	if !signal.Ignored(syscall.SIGHUP) { // nohup ignores it
		// A closing terminal can send SIGHUP twice, so it is handled until the cuts are released.
		var stopHangups context.CancelFunc
		ctx, stopHangups = signal.NotifyContext(ctx, syscall.SIGHUP)
		defer stopHangups()
	}
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM, os.Interrupt)
	defer stop()

	r, err := relay.Start(ctx, cfg)
	if err != nil && ctx.Err() != nil {
		return nil // the user interrupted the connection attempt
	}
	if err != nil {
		return err
	}
	defer r.Close()

	fmt.Fprintf(out, "Raftarium: %s\n  %s\n  %s\n", r.URL(), r.Title(), o.relayAccess(r))
	if target.AllowAdmin || target.User != "" || len(target.Members) > 0 {
		fmt.Fprintln(out, "  --allow-admin, --user and --member do not apply to Raftarium")
	}

	o.lines.show(ctx, stop, out)
	return nil
}

// relayAccess returns the line that explains who can use the relay's URL, and for what.
func (o *attachOptions) relayAccess(r *relay.Relay) string {
	const readOnly = "; it is read-only unless you add --allow-control"
	switch {
	case o.allowControl:
		return "anyone on this machine who has the full URL can act on the cluster"
	case r.NeedsKey():
		return "any local user who has the full URL can read all data" + readOnly
	}
	return "every local user can read all data at this URL" + readOnly
}

// offeredKey is the annotation of --endpoints in which offerEndpoints stores a source and a value.
const offeredKey = "raftarium-offered"

// offerEndpoints saves the settings file's endpoints as a fallback for attach. They cannot be
// assigned to its --endpoints flag, which has etcdctl's meaning.
func offerEndpoints(cmd *cobra.Command, source, value string) {
	_ = cmd.Flags().SetAnnotation("endpoints", offeredKey, []string{source, value}) // may not exist
}

// endpointsFromSettings returns the endpoints that the client commands would use: those in
// RAFTARIUM_ENDPOINTS, or else those in the settings file. Without either, it returns notFound.
func endpointsFromSettings(cmd *cobra.Command, notFound error) (urls []string, err error) {
	source, value := envName("endpoints"), os.Getenv(envName("endpoints"))
	if offered := cmd.Flag("endpoints").Annotations[offeredKey]; value == "" && offered != nil {
		source, value = offered[0], offered[1]
	}
	if strings.TrimSpace(value) == "" {
		return nil, notFound
	}
	addresses, secure, err := endpoint.Parse(endpoint.Split(value))
	if err != nil {
		return nil, exit.Usagef("%s: %w", source, err)
	}
	for _, address := range addresses {
		if secure {
			address = "https://" + address
		}
		urls = append(urls, address)
	}
	return urls, nil
}
