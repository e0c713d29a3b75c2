package main

import (
	"errors"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/raftarium/raftarium/server/adapter/example/internal/trial"
)

// layer is a raft.StreamLayer whose connections fail while the link to their peer is cut.
type layer struct {
	net.Listener
	place *trial.Place
	mu    sync.Mutex
	conns []net.Conn
}

// conn is a connection that fails when the link is cut.
type conn struct {
	net.Conn
	place *trial.Place
}

var errCut = errors.New("the link is cut")

func (c *conn) Write(b []byte) (int, error) {
	if !c.place.Reaches(c.RemoteAddr().String()) {
		return 0, errCut
	}
	return c.Conn.Write(b)
}

func (l *layer) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err == nil {
		l.keep(c)
	}
	return c, err
}

func (l *layer) keep(c net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.conns = append(l.conns, c)
}

func (l *layer) Dial(at raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	if !l.place.Reaches(string(at)) {
		return nil, errCut
	}
	c, err := net.DialTimeout("tcp", string(at), timeout)
	if err != nil {
		return nil, err
	}
	l.keep(c)
	return &conn{c, l.place}, nil
}

// kill closes all connections at once, to simulate a process crash.
func (l *layer) kill() {
	_ = l.Close()
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.conns {
		_ = c.Close()
	}
}

// cluster runs the example's three nodes, each on its own address.
type cluster struct {
	t       *testing.T
	places  []*trial.Place // the addresses of the HTTP servers
	links   []*trial.Place // the addresses of the Raft transports
	urls    []string
	peers   []raft.ServerAddress
	dir     string
	layers  []*layer
	servers []*server
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t, places: trial.Places(t, 3), links: trial.Places(t, 3), dir: t.TempDir(),
		servers: make([]*server, 3), layers: make([]*layer, 3)}
	for i, p := range c.places {
		c.urls = append(c.urls, p.URL)
		c.peers = append(c.peers, raft.ServerAddress(c.links[i].At))
	}
	for i := range c.places {
		c.Start(i)
		t.Cleanup(func() { c.Kill(i) })
	}
	return c
}

// path returns the data directory of node i.
func (c *cluster) path(i int) string { return filepath.Join(c.dir, c.places[i].At) }

// Start implements trial.Cluster.
func (c *cluster) Start(i int) {
	c.t.Helper()
	listener, err := net.Listen("tcp", c.links[i].At)
	if err != nil {
		c.t.Fatal(err)
	}
	c.layers[i] = &layer{Listener: listener, place: c.links[i]}
	trans := raft.NewNetworkTransport(c.layers[i], 3, time.Second, io.Discard)
	if c.servers[i], err = start(i+1, c.urls, c.peers, trans, c.path(i)); err != nil {
		c.t.Fatal(err)
	}
	c.places[i].Run(c.servers[i])
}

// Kill implements trial.Cluster.
func (c *cluster) Kill(i int) {
	if s := c.servers[i]; s != nil {
		c.places[i].Kill()
		c.layers[i].kill()
		if err := errors.Join(s.node.Shutdown().Error(), s.disk.Close()); err != nil {
			c.t.Error(err)
		}
		c.servers[i] = nil
	}
}

// Compact implements trial.Cluster.
func (c *cluster) Compact(i int) {
	node := c.servers[i].node
	conf := node.ReloadableConfig()
	conf.TrailingLogs = 0
	err := node.ReloadConfig(conf)
	if err == nil {
		err = node.Snapshot().Error()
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
	t.Parallel()
	c := newCluster(t)
	trial.Run(t, c, c.links, c.urls[0])
}
