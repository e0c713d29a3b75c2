//go:build linux

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/rpc"
	"os"
	"path/filepath"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// replicaPollInterval is short, because it limits the precision of db-restart.
const replicaPollInterval = 2 * time.Millisecond

// embeddedCluster is a cluster of processes that embed one library; see runReplica.
type embeddedCluster struct {
	name              string
	configs           []replicaConfig
	processes         []*harness.Process
	replicas          []*rpc.Client
	succeeded, failed uint64 // the writes of all rounds so far
}

// create starts new replicas with their data in dir, and loads the data that the setup needs.
func (c *embeddedCluster) create(ctx context.Context, dir string, setup embeddedSetup) error {
	free, err := ports.Reserve(2 * clusterSize)
	if err != nil {
		return err
	}
	cfg := replicaConfig{System: c.name, Peers: free[:clusterSize], Cluster: uuid.New(),
		Secret: uuid.NewString(), Database: setup.database, Disk: setup.in.disk}
	for i, control := range free[clusterSize:] {
		cfg.Index, cfg.Control, cfg.Dir = i, control, filepath.Join(dir, fmt.Sprint(c.name, i+1))
		c.configs = append(c.configs, cfg)
	}
	if err := c.start(ctx); err != nil {
		return err
	}
	switch {
	case setup.restart:
		return c.prepareRestart(ctx)
	case setup.database:
		return c.write(ctx, databaseKeys)
	}
	return nil
}

// start starts all replicas at once, and connects to them.
func (c *embeddedCluster) start(ctx context.Context) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}

	for i, cfg := range c.configs {
		settings, err := json.Marshal(cfg)
		if err != nil {
			return err
		}
		p := &harness.Process{Log: cfg.Dir + ".log",
			Env: append(os.Environ(), replicaVariable+"="+string(settings))}
		if err := p.Start([]string{program}); err != nil {
			return err
		}
		c.processes = append(c.processes, p)
		c.configs[i].Restarted = true
	}

	for _, cfg := range c.configs {
		var client *rpc.Client
		if err := c.await(ctx, func(context.Context) (err error) {
			client, err = rpc.Dial("tcp", cfg.Control)
			return err
		}); err != nil {
			return err
		}
		c.replicas = append(c.replicas, client)
	}
	return nil
}

// write writes the first count keys of the database, and waits until all replicas have them.
func (c *embeddedCluster) write(ctx context.Context, count int) error {
	leader, err := c.awaitLeader(ctx)
	if err != nil {
		return err
	}
	if err := call(ctx, c.replicas[leader], "Write", count, nil); err != nil {
		return fmt.Errorf("writing %d keys: %w", count, err)
	}
	c.succeeded += uint64(count)
	return c.awaitApplied(ctx)
}

// callEach calls a method without arguments or results on one replica after the other.
func (c *embeddedCluster) callEach(ctx context.Context, method string) error {
	for i, r := range c.replicas {
		if err := call(ctx, r, method, struct{}{}, nil); err != nil {
			return fmt.Errorf("calling %s on replica %d: %w", method, i+1, err)
		}
	}
	return nil
}

// awaitLeader waits until a replica is the leader, and returns its index.
func (c *embeddedCluster) awaitLeader(ctx context.Context) (leader int, err error) {
	err = c.await(ctx, func(ctx context.Context) error {
		for i, r := range c.replicas {
			var leads bool
			if err := call(ctx, r, "IsLeader", struct{}{}, &leads); err != nil || leads {
				leader = i
				return err
			}
		}
		return errors.New("there is no leader")
	})
	return leader, err
}

// awaitApplied waits until every replica has applied the acknowledged commands. That verifies the
// count, and keeps a lagging follower from using the CPU in the other system's round.
func (c *embeddedCluster) awaitApplied(ctx context.Context) error {
	return c.await(ctx, func(ctx context.Context) error {
		for i, r := range c.replicas {
			var total uint64
			if err := call(ctx, r, "Total", struct{}{}, &total); err != nil {
				return err
			}
			if total < c.succeeded || total > c.succeeded+c.failed {
				return fmt.Errorf("replica %d has applied %d commands, but %d succeeded and %d "+
					"failed", i+1, total, c.succeeded, c.failed)
			}
		}
		return nil
	})
}

// await polls until check succeeds, a process exits, or startTimeout has elapsed.
func (c *embeddedCluster) await(ctx context.Context, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	var previous error
	for {
		err := check(ctx)
		if err := c.exitError(); err != nil {
			return err
		}
		if err != nil && ctx.Err() != nil {
			return cmp.Or(previous, err) // an interrupted check does not report what was wrong
		}
		previous = err
		if err == nil || harness.Sleep(ctx, replicaPollInterval) != nil {
			return err
		}
	}
}

// exitError returns an error with the end of the log if a process has exited.
func (c *embeddedCluster) exitError() error {
	for _, p := range c.processes {
		if err := p.ExitError(); err != nil {
			return err
		}
	}
	return nil
}

// kill kills the replicas, and keeps their data.
func (c *embeddedCluster) kill() {
	for _, p := range c.processes {
		p.Kill()
	}
	for _, r := range c.replicas {
		_ = r.Close() // the other end has been killed
	}
	c.processes, c.replicas = nil, nil
}

// call calls a method of replicaService. After an error, the caller must not read result.
func call(ctx context.Context, r *rpc.Client, method string, request, result any) error {
	select {
	case done := <-r.Go("Replica."+method, request, result, nil).Done:
		return done.Error
	case <-ctx.Done():
		return ctx.Err()
	}
}
