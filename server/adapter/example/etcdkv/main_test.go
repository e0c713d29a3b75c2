package main

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/raftarium/raftarium/server/adapter/example/internal/trial"
)

// cluster runs the example's three nodes, each on its own address.
type cluster struct {
	t       *testing.T
	places  []*trial.Place
	urls    []string
	dir     string
	servers []*server
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t, places: trial.Places(t, 3), dir: t.TempDir(),
		servers: make([]*server, 3)}
	for _, p := range c.places {
		c.urls = append(c.urls, p.URL)
	}
	for i := range c.places {
		c.Start(i)
		t.Cleanup(func() { c.Kill(i) })
	}
	return c
}

// Start implements trial.Cluster.
func (c *cluster) Start(i int) {
	disk, err := open(filepath.Join(c.dir, c.places[i].At))
	if err != nil {
		c.t.Fatal(err)
	}
	c.servers[i] = start(i+1, c.urls, disk, &http.Client{Transport: c.places[i],
		Timeout: time.Second})
	c.places[i].Run(c.servers[i])
}

// Kill implements trial.Cluster.
func (c *cluster) Kill(i int) {
	if s := c.servers[i]; s != nil {
		c.places[i].Kill()
		s.stop()
		c.servers[i] = nil
	}
}

// Compact implements trial.Cluster.
func (c *cluster) Compact(i int) {
	st, disk := c.servers[i].node.Status(), c.servers[i].disk
	conf := &raftpb.ConfState{Voters: st.Config.Voters[0].Slice()}
	_, err := disk.CreateSnapshot(st.Applied, conf, []byte(`{"key":"value"}`))
	if err == nil {
		err = disk.Compact(st.Applied)
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

// Put implements trial.Cluster.
func (c *cluster) Put(i int, value string) bool {
	r, err := http.NewRequest(http.MethodPut, c.urls[i]+"/key", strings.NewReader(value))
	if err != nil {
		c.t.Fatal(err)
	}
	res, err := http.DefaultClient.Do(r)
	if err != nil {
		return false
	}
	res.Body.Close()
	return res.StatusCode == http.StatusOK
}

// TestTheExampleIsSeen kills, partitions and heals the example's nodes, and checks the events that
// the UI would receive.
func TestTheExampleIsSeen(t *testing.T) {
	c := newCluster(t)
	trial.Run(t, c, c.places, c.urls[0])
}
