package main

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/node/ttl"
)

// onExpiry is the paragraph about --ttl in the help of commands that write a value.
const onExpiry = "With --ttl the key is deleted after that time, unless it is written again or " +
	"'raftarium renew' restarts the time. It never expires early, but a change of the leader " +
	"restarts the time. A write without --ttl makes the key permanent."

// ttlFlag adds --ttl to a command that writes a value.
func ttlFlag(cmd *cobra.Command, to *time.Duration) {
	cmd.Flags().DurationVar(to, "ttl", 0, "delete the key after this time, as 30s or 24h")
}

// checkTTL validates --ttl if it was given. That includes 0, so that a computed TTL cannot make a
// key permanent by accident.
func checkTTL(cmd *cobra.Command, d time.Duration) error {
	if _, err := ttl.Of(d); err != nil && cmd.Flags().Changed("ttl") {
		return usagef("--ttl: %w", err)
	}
	return nil
}

func renewCommand() *cobra.Command {
	var a access
	var d time.Duration
	asJSON := false
	cmd := &cobra.Command{
		Use:        "renew KEY",
		SuggestFor: []string{"keep-alive", "keepalive", "touch", "expire"},
		Short:      "Restart the time to live of a key",
		Long: paragraphs("Restart the time to live (TTL) of a key without changing its value. "+
			"With --ttl the key gets that TTL, also if it had none. The exit status is 1 if the "+
			"key has expired or does not exist.",
			"It renews the key whoever wrote it. To keep a lock only while you own it, use "+
				"'raftarium cas --ttl 30s KEY OWNER OWNER'.", onKeys),
		Example: `  raftarium renew sessions/42
  raftarium renew sessions/42 --ttl 5m`,
		Args:              words("KEY"),
		ValidArgsFunction: a.completeKeys,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkTTL(cmd, d); err != nil {
				return err
			}
			return a.call(cmd, "renewing "+quote(args[0]), func(ctx context.Context,
				c *client.Client) error {
				at, err := c.Renew(ctx, args[0], d)
				return committed(cmd, asJSON, at, renewalError(err))
			})
		},
	}
	a.flags(cmd)
	jsonFlag(cmd, &asJSON)
	cmd.Flags().DurationVar(&d, "ttl", 0, "the new time to live, as 30s or 24h; by default the "+
		"key keeps the one it has")
	return cmd
}

// renewalError words the errors of Client.Renew for the command line.
func renewalError(err error) error {
	var refused *client.RefusedError
	switch {
	case errors.Is(err, client.ErrNotFound):
		return errors.New("the key has expired or does not exist")
	case errors.As(err, &refused) && refused.Status == http.StatusConflict &&
		strings.Contains(refused.Text, "has no TTL"):
		return errors.New("the key has no TTL to renew; give it one with --ttl")
	}
	return err
}
