package etcdrunner

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/system/childproc"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/internal/system/tcplisten"
	"github.com/raftarium/raftarium/server/internal/tools/supervisor/rundir"
)

// dataDir holds the cluster's settings, which are persisted in the file etcd.json. Each member's
// data directory and log file are next to that file.
type dataDir struct {
	Token string `json:"token"` // etcd's --initial-cluster-token
	// Peers are the advertised peer addresses, on which the relays listen. etcd persists them in
	// its member list, so they must never change.
	Peers   []string `json:"peers"`
	Clients []string `json:"clients"`

	dir string
}

// ownFiles matches the names of the files that the runner creates in its data directory.
var ownFiles = regexp.MustCompile(`^(etcd\.json|run\.lock|S\d+|S\d+\.log)$`)

func (d *dataDir) path(name string) string { return filepath.Join(d.dir, name) }

func (d *dataDir) file() string { return d.path("etcd.json") }

// openDataDir opens or creates the data directory, locks it, and assigns the members' addresses.
func openDataDir(dir string, nodes int, ports childproc.Ports) (d dataDir, unlock func(),
	err error) {
	none := func() {}
	if _, err := os.Stat(filepath.Join(dir, "cluster.json")); err == nil {
		return d, none, fmt.Errorf("--data %s: the directory belongs to a cluster of Raftarium's "+
			"own servers; use another one", dir)
	}
	if err := hints.Folder(dir, ownFiles.MatchString); err != nil {
		return d, none, err
	}
	if unlock, err = rundir.Lock(dir); err != nil {
		return d, none, err
	}
	d.dir = dir
	if err = d.read(nodes, ports); err != nil {
		unlock()
		return d, none, err
	}
	return d, unlock, nil
}

// read loads etcd.json, or creates it for a new cluster.
func (d *dataDir) read(nodes int, ports childproc.Ports) error {
	switch err := rundir.ReadSettings(d.file(), d); {
	case errors.Is(err, os.ErrNotExist):
		addresses, err := ports.Addresses(0, 2*nodes)
		if err != nil {
			return err
		}
		d.Token, d.Clients, d.Peers = uuid.NewString(), addresses[:nodes], addresses[nodes:]
		return d.write()
	case err != nil:
		return err
	}

	if len(d.Peers) == 0 || len(d.Peers) != len(d.Clients) {
		return rundir.Damaged(d.file(), "it does not name the addresses of the members")
	}
	if len(d.Peers) != nodes {
		return fmt.Errorf("%s holds a cluster with --nodes %d, not %d: use the same flags, or "+
			"another --data", d.dir, len(d.Peers), nodes)
	}

	if ports == 0 {
		return d.freeClients()
	}

	addresses, err := ports.Addresses(0, 2*nodes)
	if err != nil {
		return err
	}
	if !slices.Equal(d.Peers, addresses[nodes:]) {
		return fmt.Errorf("--first-port %d: %s holds a cluster with other ports, which etcd has "+
			"stored: omit the flag, or use another --data", ports, d.dir)
	}
	d.Clients = addresses[:nodes]
	return d.write()
}

func (d *dataDir) write() error {
	return rundir.WriteSettings(d.file(), d)
}

// freeClients replaces each client address whose port another process is using.
func (d *dataDir) freeClients() error {
	for i, at := range d.Clients {
		l, err := tcplisten.Listen(at)
		if err == nil {
			_ = l.Close()
			continue
		}
		free, err := childproc.FreeAddresses(1)
		if err != nil {
			return err
		}
		d.Clients[i] = free[0]
	}
	return d.write()
}
