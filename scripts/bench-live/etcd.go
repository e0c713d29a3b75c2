//go:build linux && !omitetcd

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// etcd drives an etcd cluster through etcd's Go client. That client does not discover the leader;
// followers forward its requests. To spare etcd the extra hop, the client is given only the
// leader's address during a load, and all addresses before a failover.
type etcd struct {
	options etcdOptions
	urls    []string
	clients []*clientv3.Client
	next    atomic.Uint64
	ids     [clusterSize]atomic.Uint64 // member IDs, learned from status responses
}

func newEtcd(dir string, p programs, in condition, opt etcdOptions) (*cluster, error) {
	free, err := ports.Reserve(clusterSize)
	if err != nil {
		return nil, err
	}
	r, err := newRoutes(in)
	if err != nil {
		return nil, err
	}

	s := &etcd{options: opt}
	var members []string
	for i := range clusterSize {
		s.urls = append(s.urls, "http://"+free[i])
		members = append(members, fmt.Sprintf("s%d=http://%s", i+1, r.advertised[i]))
	}

	for range opt.connections {
		c, err := clientv3.New(clientv3.Config{Endpoints: s.urls, Logger: zap.NewNop()})
		if err != nil {
			return nil, errors.Join(err, s.close())
		}
		s.clients = append(s.clients, c)
	}

	c, err := newCluster(etcdName, dir, in, s)
	if err != nil {
		return nil, errors.Join(err, s.close())
	}

	for i := range clusterSize {
		command := []string{p.etcd, "--name", fmt.Sprintf("s%d", i+1), "--data-dir", c.dataDir(i),
			"--listen-client-urls", s.urls[i], "--advertise-client-urls", s.urls[i],
			"--listen-peer-urls", "http://" + r.listen[i],
			"--initial-advertise-peer-urls", "http://" + r.advertised[i],
			"--initial-cluster", strings.Join(members, ","), "--initial-cluster-state", "new",
			"--log-level", "error", "--enable-pprof",
			// Long runs would exceed the default quota of 2 GiB.
			"--quota-backend-bytes", "8589934592"}
		log := filepath.Join(dir, fmt.Sprintf("etcd%d.log", i+1))
		c.servers = append(c.servers, server{&harness.Process{Log: log}, command, c.dataDir(i)})
	}

	if err := c.slowDown(r, ""); err != nil {
		c.destroy()
		return nil, err
	}
	return c, nil
}

func (e *etcd) client() *clientv3.Client {
	return e.clients[e.next.Add(1)%uint64(len(e.clients))]
}

func (e *etcd) put(ctx context.Context, key string, value []byte) error {
	_, err := e.client().Put(ctx, key, string(value))
	return err
}

func (e *etcd) get(ctx context.Context, key string) ([]byte, error) {
	r, err := e.client().Get(ctx, key) // linearizable by default
	if err != nil {
		return nil, err
	}
	if len(r.Kvs) == 0 {
		return nil, fmt.Errorf("etcd has no key %s", key)
	}
	return r.Kvs[0].Value, nil
}

func (e *etcd) watch(ctx context.Context, leader int, prefix string) (watchLoop, error) {
	c, err := clientv3.New(clientv3.Config{Endpoints: e.urls[leader : leader+1],
		Logger: zap.NewNop()})
	if err != nil {
		return nil, err
	}
	responses := c.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithCreatedNotify())
	if r := <-responses; !r.Created {
		return nil, errors.Join(errors.New("etcd did not create the watch"), r.Err(), c.Close())
	}
	return func(receive func([]byte)) error {
		defer c.Close()
		for r := range responses {
			if err := r.Err(); err != nil {
				return err
			}
			for _, event := range r.Events {
				receive(event.Kv.Value)
			}
		}
		return errors.New("the watch has ended")
	}, nil
}

func (e *etcd) leaderOf(ctx context.Context, server int) (int, error) {
	st, err := e.clients[0].Status(ctx, e.urls[server])
	if err != nil {
		return 0, err
	}
	e.ids[server].Store(st.Header.MemberId)
	for i := range e.ids {
		if st.Leader != 0 && e.ids[i].Load() == st.Leader {
			return i, nil
		}
	}
	return 0, errNoLeader
}

func (e *etcd) termOf(ctx context.Context, server int) (uint64, error) {
	st, err := e.clients[0].Status(ctx, e.urls[server])
	if err != nil {
		return 0, err
	}
	return st.RaftTerm, nil
}

func (e *etcd) targetLeader(leader int) {
	if e.options.everywhere {
		return
	}
	for _, c := range e.clients {
		c.SetEndpoints(e.urls[leader])
	}
}

func (e *etcd) targetAll() {
	for _, c := range e.clients {
		c.SetEndpoints(e.urls...)
	}
}

func (e *etcd) profile(server int, length time.Duration) (*http.Request, error) {
	return profileRequest(e.urls[server], length)
}

func (e *etcd) close() (err error) {
	for _, c := range e.clients {
		err = errors.Join(err, c.Close())
	}
	return err
}
