//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

// raftarium drives a Raftarium cluster through its Go client, which discovers the leader itself.
type raftarium struct {
	addresses []string
	token     string
	client    *client.Client
}

func newRaftarium(dir string, p programs, in condition) (*cluster, error) {
	s := &raftarium{token: uuid.NewString()}
	launcher, err := harness.NewCluster(harness.Config{Dir: dir, ID: uuid.NewString(),
		Secret: uuid.NewString(), Token: s.token, Founders: clusterSize, Relayed: in.roundTrip > 0})
	if err != nil {
		return nil, err
	}

	c, err := newCluster(ourName, dir, in, s)
	if err != nil {
		return nil, err
	}
	for i, member := range launcher.Servers() {
		member.Data = c.dataDir(i)
		s.addresses = append(s.addresses, member.Listen)
		c.servers = append(c.servers, server{&member.Process,
			member.Command(p.raftarium, "--log-level", "error"), member.Data})
	}

	if s.client, err = client.New(s.addresses, client.Options{Token: s.token}); err != nil {
		return nil, err
	}

	r := routes{listen: s.addresses, advertised: launcher.Addresses()}
	if err := c.slowDown(r, s.token); err != nil {
		c.destroy()
		return nil, err
	}
	return c, nil
}

func (r *raftarium) put(ctx context.Context, key string, value []byte) error {
	_, err := r.client.Put(ctx, key, value)
	return err
}

func (r *raftarium) get(ctx context.Context, key string) ([]byte, error) {
	value, _, err := r.client.Get(ctx, key)
	return value, err
}

func (r *raftarium) watch(ctx context.Context, _ int, prefix string) (watchLoop, error) {
	c, err := client.New(r.addresses, client.Options{Token: r.token})
	if err != nil {
		return nil, err
	}
	changes := c.Watch(ctx, client.WatchOptions{Prefix: prefix})
	return func(receive func([]byte)) error {
		defer c.Close()
		for change, err := range changes {
			if err != nil {
				return err
			}
			receive(change.Value)
		}
		return errors.New("the watch has ended")
	}, nil
}

func (r *raftarium) status(ctx context.Context, server int) (st wire.Metadata, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet,
		"http://"+r.addresses[server]+"/v1/status", nil)
	if err != nil {
		return st, err
	}
	req.Header.Set("Authorization", "Bearer "+r.token)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return st, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return st, fmt.Errorf("reading the status: the server responded with %s", resp.Status)
	}
	if err := json.NewDecoder(resp.Body).Decode(&st); err != nil {
		return st, fmt.Errorf("reading the status: %w", err)
	}
	return st, nil
}

func (r *raftarium) leaderOf(ctx context.Context, server int) (int, error) {
	st, err := r.status(ctx, server)
	if err != nil {
		return 0, err
	}
	if st.Leader == nil || *st.Leader == 0 {
		return 0, errNoLeader
	}
	return int(*st.Leader) - 1, nil
}

func (r *raftarium) termOf(ctx context.Context, server int) (uint64, error) {
	st, err := r.status(ctx, server)
	return uint64(st.Term), err
}

func (r *raftarium) targetLeader(int) {}

func (r *raftarium) targetAll() {}

func (r *raftarium) profile(server int, length time.Duration) (*http.Request, error) {
	req, err := profileRequest("http://"+r.addresses[server], length)
	if err == nil {
		req.Header.Set("Authorization", "Bearer "+r.token)
	}
	return req, err
}

func (r *raftarium) close() error {
	r.client.Close()
	return nil
}
