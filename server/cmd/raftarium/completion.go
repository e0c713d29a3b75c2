package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
)

// Shell completion queries the cluster while the user waits, so it has tight limits.
const (
	completionTimeout = time.Second
	maxCompletions    = 100
)

// completeKeys suggests existing keys for a command's first argument.
func (a *connection) completeKeys(cmd *cobra.Command, args []string, typed string) ([]string,
	cobra.ShellCompDirective) {
	if len(args) > 0 || applySettings(cmd) != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	c, err := a.Client()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(context.Background(), completionTimeout)
	defer cancel()
	page, _, err := c.ListStale(ctx, machine.List{Prefix: typed, Keys: maxCompletions,
		NoValues: true})
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var keys []string
	for _, kv := range page.Entries {
		if printable(kv.Key) == kv.Key {
			keys = append(keys, kv.Key)
		}
	}
	return keys, cobra.ShellCompDirectiveNoFileComp
}

// completeMembers suggests member IDs for a command's first argument.
func (a *connection) completeMembers(cmd *cobra.Command, args []string, _ string) ([]string,
	cobra.ShellCompDirective) {
	if len(args) > 0 || applySettings(cmd) != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	ctx, cancel := context.WithTimeout(context.Background(), completionTimeout)
	defer cancel()
	s, err := survey.Take(ctx, a.Cluster)
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var ids []string
	for i := range s.Servers {
		if r := &s.Servers[i]; r.Member != "none" {
			ids = append(ids, fmt.Sprintf("%d\t%s at %s", uint64(r.ID), r.Member, r.Address))
		}
	}
	return ids, cobra.ShellCompDirectiveNoFileComp
}
