package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/relay"
	"github.com/raftarium/raftarium/scripts/internal/slowdisk"
)

// Both systems have the same number of servers and values of the same size.
const (
	clusterSize = 3
	valueSize   = 256 // bytes
)

// The names of the systems.
const (
	ourName  = "raftarium"
	etcdName = "etcd"
)

// statusTime bounds a request for the status of a server. etcd's waits for syncs in progress.
const statusTime = 5 * time.Second

// startTime bounds how long a cluster may take until it has a leader and all servers follow it.
const startTime = time.Minute

// poll is the pause between two questions to a cluster that is starting.
const poll = 100 * time.Millisecond

// system is one of the stores, with its Go client. Servers are named by their position.
type system interface {
	put(ctx context.Context, key string, value []byte) error
	get(ctx context.Context, key string) ([]byte, error)
	// watch registers a watcher of a prefix at the leader, with a client of its own.
	watch(ctx context.Context, leader int, prefix string) (follower, error)
	// leaderOf returns the server that a server follows, or that server itself if it leads.
	leaderOf(ctx context.Context, server int) (int, error)
	termOf(ctx context.Context, server int) (uint64, error)
	// aim makes the client ready for measurements while one server leads.
	aim(leader int)
	// aimAnywhere makes the client ready for the end of a leader.
	aimAnywhere()
	profile(server int, length time.Duration) (*http.Request, error)
	close() error
}

// follower forwards each value that its watcher receives, until the watch ends with an error. It
// then closes the watcher's client.
type follower func(receive func(value []byte)) error

// errNoLeader is returned by leaderOf while a server knows no leader.
var errNoLeader = errors.New("the server knows no leader")

// cluster is the servers of one system.
type cluster struct {
	system
	name    string
	dir     string // has the data of all servers
	servers []*process
	in      condition
	network *relay.Network // nil without a round trip
	disk    *slowdisk.Disk // nil without slow syncs
}

// newCluster prepares the servers of a system. arguments returns the command line of each, with its
// own data directory.
func newCluster(name, dir, program string, in condition, s system,
	arguments func(server int, data string) []string) (*cluster, error) {
	c := &cluster{system: s, name: name, in: in, dir: filepath.Join(dir, name)}
	if err := os.Mkdir(c.dir, 0o700); err != nil {
		return nil, err
	}
	for i := range clusterSize {
		n := strconv.Itoa(i + 1)
		c.servers = append(c.servers, &process{program: program,
			log: filepath.Join(dir, name+n+".log"), args: arguments(i, filepath.Join(c.dir, n))})
	}
	return c, nil
}

// start starts all servers that do not run, and then returns the result of await.
func (c *cluster) start(ctx context.Context) (leader int, err error) {
	for _, p := range c.servers {
		if p.gone == nil || p.ended() != nil {
			if err := p.start(c.disk); err != nil {
				return 0, err
			}
		}
	}
	return c.await(ctx)
}

// await waits until all servers have the same leader, and returns it.
func (c *cluster) await(ctx context.Context) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	for {
		leader, err := c.leader(ctx)
		if err == nil {
			return leader, nil
		}
		for _, p := range c.servers {
			if err := p.ended(); err != nil {
				return 0, err
			}
		}
		if pause(ctx, poll) != nil {
			return 0, fmt.Errorf("the servers did not agree on a leader within %v: %w", startTime,
				err)
		}
	}
}

// leader returns the server that all servers follow.
func (c *cluster) leader(ctx context.Context) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, statusTime)
	defer cancel()
	leaders, errs := make([]int, clusterSize), make([]error, clusterSize)
	var wait sync.WaitGroup
	for i := range c.servers {
		wait.Go(func() { leaders[i], errs[i] = c.leaderOf(ctx, i) })
	}
	wait.Wait()
	for i, err := range errs {
		if err != nil {
			return 0, fmt.Errorf("asking server %d of %s for its leader: %w", i+1, c.name, err)
		}
	}
	if len(slices.Compact(leaders)) > 1 {
		return 0, fmt.Errorf("the servers of %s have several leaders", c.name)
	}
	return leaders[0], nil
}

// processor returns the processor time that all servers have used together.
func (c *cluster) processor() (sum time.Duration, err error) {
	for _, p := range c.servers {
		used, err := p.processor()
		if err != nil {
			return 0, err
		}
		sum += used
	}
	return sum, nil
}

// memory returns the resident memory of all servers together, in bytes.
func (c *cluster) memory() (sum uint64, err error) {
	for _, p := range c.servers {
		held, err := p.memory()
		if err != nil {
			return 0, err
		}
		sum += held
	}
	return sum, nil
}

// end kills the servers, closes the client and the relays, and removes the data.
func (c *cluster) end() {
	for _, p := range c.servers {
		p.kill()
	}
	if c.network != nil {
		c.network.Close()
	}
	if c.disk != nil {
		c.disk.Close()
	}
	if err := errors.Join(c.close(), os.RemoveAll(c.dir)); err != nil {
		fmt.Fprintf(os.Stderr, "cleaning up after %s: %v\n", c.name, err)
	}
}
