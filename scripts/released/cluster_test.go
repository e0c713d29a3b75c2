package released

import (
	"cmp"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv/apitest"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// waitTimeout is the timeout of each wait. It is long because the machine may be busy.
const waitTimeout = 40 * time.Second

// pollInterval is the interval between two requests while waiting. Without it, the polling loop would take
// CPU time away from the servers.
const pollInterval = 5 * time.Millisecond

// secret is the shared secret with which the members of a test cluster authenticate to each other.
const secret = "0123456789abcdefXYZ"

// clusterID is the UUID of every test cluster, including those whose data is in testdata.
const clusterID = "5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11"

// cluster is a set of local server processes, which may run different releases.
type cluster struct {
	t         *testing.T
	dir       string            // contains one data directory per server, named by its ID
	servers   []*harness.Server // indexed by server ID - 1
	addresses []string          // indexed by server ID - 1
	flags     []string          // flags for 'raftarium serve'; they override the defaults
	token     string            // bearer token that request sends
	api       *apitest.Client
}

// newCluster allocates addresses for a cluster whose data directories are in dir. Its initial
// configuration consists of the first founders servers. It starts no server.
func newCluster(t *testing.T, dir string, servers, founders int) *cluster {
	return newClusterWith(t, harness.Config{Dir: dir, Founders: founders}, servers)
}

// newClusterWith is newCluster with further settings. It sets cfg.ID and cfg.Secret.
func newClusterWith(t *testing.T, cfg harness.Config, servers int) *cluster {
	cfg.ID, cfg.Secret = clusterID, secret
	launcher, err := harness.NewCluster(cfg)
	for id := cfg.Founders + 1; id <= servers && err == nil; id++ {
		_, err = launcher.Add()
	}
	if err != nil {
		t.Fatal(err)
	}
	c := &cluster{t: t, dir: cfg.Dir, servers: launcher.Servers(), addresses: launcher.Addresses(),
		token: cmp.Or(cfg.Token, secret), api: apitest.New(t)}
	t.Cleanup(c.stopAll)
	return c
}

// start starts the server id with the given raftarium binary.
func (c *cluster) start(program string, id int) {
	c.t.Helper()
	s := c.servers[id-1]
	if err := s.Start(s.Command(program, c.flags...)); err != nil {
		c.t.Fatal(err)
	}
}

// startAll starts all servers with the given raftarium binary.
func (c *cluster) startAll(program string) {
	c.t.Helper()
	for i := range c.servers {
		c.start(program, i+1)
	}
}

// stop sends SIGTERM to a server and waits until it has exited.
func (c *cluster) stop(id int) {
	_ = c.servers[id-1].Stop(syscall.SIGTERM) // the process may already have exited
}

func (c *cluster) stopAll() {
	for i, s := range c.servers {
		c.stop(i + 1)
		if c.t.Failed() {
			c.t.Logf("the log of %v:\n%s", s.ID, s.Output())
		}
	}
}

// do sends a request that must succeed, also across an election, and returns the response body.
func (c *cluster) do(id int, method, path, body string) string {
	c.t.Helper()
	return c.api.Must(method, "http://"+c.addresses[id-1]+path, body, "Authorization",
		"Bearer "+c.token).Body
}

// awaitGroup waits until a server has started a Raft group. Until then, it may respond with 404.
func (c *cluster) awaitGroup(id int, name string) {
	c.t.Helper()
	for end := time.Now().Add(waitTimeout); ; time.Sleep(pollInterval) {
		groups := c.do(id, "GET", "/v1/groups", "")
		if strings.Contains(groups, `"name":"`+name+`"`) {
			return
		}
		if time.Now().After(end) {
			c.t.Fatalf("S%d does not start the group %s: %s", id, name, groups)
		}
	}
}

// request sends a single request to the first server, without retries, and returns the response.
func (c *cluster) request(method, path, body string) (status int, header http.Header, answer string) {
	c.t.Helper()
	r := c.api.Once(method, "http://"+c.addresses[0]+path, body, "Authorization", "Bearer "+c.token)
	if r.Status == 0 {
		c.t.Fatalf("%s %s: %s", method, path, r.Body)
	}
	return r.Status, r.Header, r.Body
}
