package supervisor

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/admin/hints"
	"github.com/raftarium/raftarium/store"
)

// etcdDir is what the data directory of a cluster of etcd says of it. The members have directories
// beside it.
type etcdDir struct {
	Token string `json:"token"` // by which the members know their cluster
	// Peers are the addresses that the members announce to each other. They are saved there, too,
	// so they stay the same for good.
	Peers   []string `json:"peers"`
	Clients []string `json:"clients"`

	dir string
}

// ofEtcd matches the names of what is in such a directory.
var ofEtcd = regexp.MustCompile(`^(etcd\.json|run\.lock|S\d+|S\d+\.log)$`)

func (d *etcdDir) path(name string) string { return filepath.Join(d.dir, name) }

func (d *etcdDir) file() string { return d.path("etcd.json") }

// openEtcdDir opens or makes the data directory, and finds addresses for the members.
func openEtcdDir(dir string, nodes int) (d etcdDir, unlock func(), err error) {
	none := func() {}
	if _, err := os.Stat(filepath.Join(dir, "cluster.json")); err == nil {
		return d, none, fmt.Errorf("--data %s: the directory belongs to a cluster of Raftarium's "+
			"own servers; use another one", dir)
	}
	if err := hints.Folder(dir, ofEtcd.MatchString); err != nil {
		return d, none, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return d, none, fmt.Errorf("making the data directory %s: %w", dir, err)
	}
	if unlock, err = lock(dir); err != nil {
		return d, none, err
	}
	d.dir = dir
	if err = d.read(nodes); err != nil {
		unlock()
		return d, none, err
	}
	return d, unlock, nil
}

// read reads what the directory says, or writes it for a new cluster.
func (d *etcdDir) read(nodes int) error {
	text, err := server.ReadText(d.file(), mostHeld)
	switch {
	case errors.Is(err, os.ErrNotExist):
		addresses, err := FreeAddresses(2 * nodes)
		if err != nil {
			return err
		}
		d.Token, d.Peers, d.Clients = uuid.NewString(), addresses[:nodes], addresses[nodes:]
		return d.write()
	case err != nil:
		return fmt.Errorf("reading the settings of the cluster: %w", err)
	}
	if err := json.Unmarshal(text, d); err != nil {
		return damagedSettings(d.file(), err.Error())
	}
	if len(d.Peers) == 0 || len(d.Peers) != len(d.Clients) {
		return damagedSettings(d.file(), "it does not name the addresses of the members")
	}
	if len(d.Peers) != nodes {
		return fmt.Errorf("%s holds a cluster with --nodes %d, not %d: use the same flags, or "+
			"another --data", d.dir, len(d.Peers), nodes)
	}
	return d.freeClients()
}

func (d *etcdDir) write() error {
	text, err := json.MarshalIndent(d, "", "  ")
	if err != nil {
		return err
	}
	return store.WriteWhole(d.file(), append(text, '\n'), 0o600)
}

// freeClients finds other addresses for clients where another process has taken them.
func (d *etcdDir) freeClients() error {
	for i, at := range d.Clients {
		l, err := net.Listen("tcp", at)
		if err == nil {
			_ = l.Close()
			continue
		}
		free, err := FreeAddresses(1)
		if err != nil {
			return err
		}
		d.Clients[i] = free[0]
	}
	return d.write()
}
