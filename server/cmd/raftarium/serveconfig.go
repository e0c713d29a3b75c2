package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/admin/hints"
	"github.com/raftarium/raftarium/store"
)

// config makes a server's configuration of what the command line says. The error names everything
// that is wrong.
func (o *serveOptions) config() (server.Config, error) {
	peers, joined, wrong := o.servers()
	cluster, err := o.clusterID()
	errs := []error{wrong, err, o.checkStore(), o.checkTLS(), o.timeouts.check(),
		checkGrace(o.grace),
		checkAllowed(o.allowHosts, o.allowOrigins),
		checkRetain(o.machine, o.retainBytes, o.retainAge)}
	c := server.Config{ID: raft.NodeID(o.id), Members: peers, Joined: joined, Cluster: cluster,
		Raft:  o.timeouts.config(),
		Store: o.store, Dir: o.data, New: o.new, Memory: o.memory, Machine: o.machine,
		Groups: o.groups, LazyReplication: o.lazy && !o.eager,
		RetainBytes: o.retainBytes, RetainAge: o.retainAge, AllowFaults: o.allowFaults,
		AllowHosts: o.allowHosts, AllowOrigins: o.allowOrigins, Withhold: o.withhold,
		Build: version(), Log: logger(o.logLevel), TLS: server.TLSFiles{Cert: o.files.Cert,
			Key: o.files.Key, CA: o.files.CA, RequireCert: o.requireCert}}
	c.Raft.LeaseReads, c.Raft.Preferred = o.leaseReads, o.preferred
	// 'raftarium run' never starts a node on the memory store twice; anybody else may.
	c.Forgetful = o.store == store.KindMemory && !o.withParent
	c.Cut.To = o.cut
	if wrong == nil {
		c.Listen, err = o.address(&c)
		errs = append(errs, err)
	}
	if c.Secret, err = o.secret(); err != nil {
		errs = append(errs, usage(err))
	}
	if o.tokenFile != "" {
		if c.Token, err = readSecret("--token-file", o.tokenFile); err != nil {
			errs = append(errs, usage(err))
		}
	}
	if o.readToken != "" {
		if c.ReadToken, err = readSecret("--read-token-file", o.readToken); err != nil {
			errs = append(errs, usage(err))
		}
	}
	c.SecretFile, c.TokenFile, c.ReadTokenFile = o.secretFile, o.tokenFile, o.readToken
	c.RotationGrace = o.grace
	return c, errors.Join(errs...)
}

// checkStore says that the file store lacks its directory.
func (o *serveOptions) checkStore() error {
	if o.store != store.KindFile || o.data != "" {
		return nil
	}
	return usage(errors.New("--data is missing: name a directory for this server's data, or use " +
		"--store memory"))
}

// checkTLS says which of the flags about certificates is missing.
func (o *serveOptions) checkTLS() error {
	if err := checkPair(&o.files); err != nil {
		return err
	}
	switch {
	case o.files.Cert != "" && o.files.CA == "" && o.requireCert:
		return usagef("--tls-ca is missing: --tls-require-cert needs the certificate of the " +
			"authority that signs those of the clients")
	case o.files.Cert == "" && (o.files.CA != "" || o.requireCert):
		return usagef("--tls-cert is missing: --tls-ca and --tls-require-cert need it")
	}
	return nil
}

func (o *serveOptions) secret() (string, error) {
	if o.secretFile == "" {
		return "", errors.New("--secret-file is missing: write 16 random characters or more into " +
			"a file, and give a copy to all servers of the cluster")
	}
	return readSecret("--secret-file", o.secretFile)
}

// servers reads the flags that name servers, and holds them against each other.
func (o *serveOptions) servers() (peers, joined map[raft.NodeID]string, err error) {
	if o.peers == "" {
		return nil, nil, usage(errors.New("--peers is missing: list the servers that the cluster " +
			"started with, as 1=host:port,2=host:port"))
	}
	if peers, err = parsePeers("--peers", o.peers, true); err != nil {
		return nil, nil, usage(err)
	}
	joined = map[raft.NodeID]string{}
	if o.joined != "" {
		if joined, err = parsePeers("--joined", o.joined, false); err != nil {
			return nil, nil, usage(err)
		}
	}
	for id := range joined {
		if _, twice := peers[id]; twice {
			return nil, nil, usagef("--joined names %v, which is also in --peers: remove it from "+
				"one of them", id)
		}
	}
	if id := raft.NodeID(o.id); id == 0 {
		return nil, nil, usage(errors.New("--id is missing: say which of the servers in --peers " +
			"this one is"))
	} else if peers[id] == "" && joined[id] == "" {
		return nil, nil, usagef("--id %d: no server in --peers or --joined has this id and an "+
			"address", id)
	}
	return peers, joined, o.preferred.check(func(id raft.NodeID) error {
		if _, member := peers[id]; !member && joined[id] == "" {
			return fmt.Errorf("%v is neither in --peers nor in --joined", id)
		}
		return nil
	})
}

func (o *serveOptions) clusterID() (uuid.UUID, error) {
	text := strings.TrimSpace(o.cluster)
	if text == "" {
		return uuid.Nil, usage(errors.New("--cluster is missing: choose a UUID for the cluster, " +
			"as from uuidgen, and give it to all its servers"))
	}
	id, err := uuid.Parse(text)
	if err != nil || id == uuid.Nil {
		return uuid.Nil, usagef("--cluster %q is not a UUID, as "+
			"5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11",
			o.cluster)
	}
	return id, nil
}

// address reads --listen. Without a token, only this machine may reach the server.
func (o *serveOptions) address(c *server.Config) (string, error) {
	own := cmp.Or(c.Members[c.ID], c.Joined[c.ID])
	listen := own
	if text := strings.TrimPrefix(strings.TrimSpace(o.listen), "*"); text != "" {
		if err := server.CheckAddress(text); err != nil {
			return "", usagef("--listen: the address %q %w", text, err)
		}
		listen = text
	}
	if guard := (&server.Guard{Bind: listen}); !guard.Loopback() && o.tokenFile == "" {
		return "", usagef("--token-file is missing: other machines can reach %s, so clients need "+
			"a token", listen)
	}
	return listen, nil
}

// ofServer are the names of what a server writes into its data directory.
var ofServer = []string{"LOCK", "meta.a", "meta.b", "reserve", "probe.tmp", "origin", "log", "snap",
	foundersName, "addresses", "groups", "past", "ages"}

// checkData says that a server must not start on a data directory: because it is another server's,
// or holds somebody else's files. It returns how the cluster began, as far as the directory says.
func (o *serveOptions) checkData(cfg *server.Config, now founders) (was founders, err error) {
	if there, _ := store.Holds(o.data, store.ReadOnly()); !there {
		if _, err := os.Stat(filepath.Join(o.data, "cluster.json")); err == nil {
			return was, fmt.Errorf("--data %s: the directory belongs to a cluster of 'raftarium "+
				"run'; use another one", o.data)
		}
		if err := hints.Folder(o.data, o.owns); err != nil {
			return was, err
		}
	}
	err = store.CheckOwner(o.data, store.Identity{Cluster: cfg.Cluster, Node: cfg.ID},
		store.ReadOnly())
	if err == nil {
		was, err = readFounders(o.data)
	}
	if err == nil {
		err = was.check(o.data, now)
	}
	return was, err
}

// owns reports whether a server has written the file of a name into its data directory, or was told
// to read it there.
func (o *serveOptions) owns(name string) bool {
	for _, own := range append(ofServer, filepath.Base(o.secretFile), filepath.Base(o.tokenFile),
		filepath.Base(o.readToken)) {
		if name == own {
			return true
		}
	}
	return strings.HasPrefix(name, "aside-")
}
