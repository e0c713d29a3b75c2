package harness

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/raft"
)

// Config describes a cluster of 'raftarium serve' processes.
type Config struct {
	Dir      string // existing directory for the credentials, the logs and the data
	ID       string // UUID of the cluster
	Secret   string // shared secret of the servers
	Token    string // token of administrators; if it is empty, the servers have none
	Founders int    // number of servers in the initial configuration
	// Relayed gives each server an advertised address that differs from its listen address. The
	// caller must forward connections from one to the other; see package relay.
	Relayed bool
}

// Cluster assigns IDs, addresses and files to servers, and builds their command lines. It is safe
// for concurrent use.
type Cluster struct {
	cfg   Config
	flags []string // identical on all servers and never changed

	mu      sync.Mutex
	servers []*Server // sorted by ID
	lastID  raft.NodeID
}

// Server is a current or prospective member of a Cluster. Start it with s.Start(s.Command(...)).
type Server struct {
	Process
	ID      raft.NodeID
	Listen  string // address on which the server listens
	Address string // address that it advertises; differs from Listen only if Config.Relayed is set
	Data    string // path of its data directory; by default the ID, in Config.Dir

	cluster *Cluster
}

// NewCluster writes the credential files and adds the initial members, without starting them.
func NewCluster(cfg Config) (*Cluster, error) {
	c := &Cluster{cfg: cfg}
	for range cfg.Founders {
		if _, err := c.Add(); err != nil {
			return nil, err
		}
	}
	c.flags = []string{"--peers", addressList(c.servers), "--cluster", cfg.ID, withParent}
	if err := c.addCredential("secret", cfg.Secret); err != nil {
		return nil, err
	}
	if cfg.Token == "" {
		return c, nil
	}
	return c, c.addCredential("token", cfg.Token)
}

// addCredential writes a credential to a file, and passes that file to all servers.
func (c *Cluster) addCredential(name, value string) error {
	path := filepath.Join(c.cfg.Dir, name)
	c.flags = append(c.flags, "--"+name+"-file", path)
	return os.WriteFile(path, []byte(value+"\n"), 0o600)
}

// Add registers a server with the next ID. It neither starts the server nor changes the cluster's
// membership.
func (c *Cluster) Add() (*Server, error) {
	free, err := ports.Reserve(2)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastID++
	s := &Server{ID: c.lastID, Listen: free[0], Address: free[0], cluster: c}
	if c.cfg.Relayed {
		s.Address = free[1]
	}
	s.Data = filepath.Join(c.cfg.Dir, fmt.Sprint(uint32(s.ID)))
	s.Log = filepath.Join(c.cfg.Dir, s.ID.String()+".log")
	c.servers = append(c.servers, s)
	return s, nil
}

// Remove unregisters a server that has stopped and has left the cluster. Its ID is not reused.
func (c *Cluster) Remove(s *Server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.servers = slices.DeleteFunc(c.servers, func(other *Server) bool { return other == s })
}

// Servers returns the registered servers, sorted by ID.
func (c *Cluster) Servers() []*Server {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.servers)
}

// Addresses returns the advertised addresses of the registered servers, sorted by ID.
func (c *Cluster) Addresses() (list []string) {
	for _, s := range c.Servers() {
		list = append(list, s.Address)
	}
	return list
}

// Command returns the command line that runs the server with program, which may be the raftarium
// binary of any release. The flags come last, so they override the defaults. --joined lists the
// currently registered servers that are not initial members.
func (s *Server) Command(program string, flags ...string) []string {
	c := s.cluster
	command := append([]string{program, "serve", "--id", fmt.Sprint(uint32(s.ID)),
		"--listen", s.Listen, "--data", s.Data}, c.flags...)
	isFounder := func(other *Server) bool { return int(other.ID) <= c.cfg.Founders }
	if joined := slices.DeleteFunc(c.Servers(), isFounder); len(joined) > 0 {
		command = append(command, "--joined", addressList(joined))
	}
	return append(command, flags...)
}

// addressList formats servers as the value of --peers or --joined.
func addressList(servers []*Server) string {
	var list []string
	for _, s := range servers {
		list = append(list, fmt.Sprintf("%d=%s", s.ID, s.Address))
	}
	return strings.Join(list, ",")
}
