package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/internal/tools/admin/datadir"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/store"
)

// config builds the server's configuration from the flags. It reports all invalid flags at once.
func (o *serveOptions) config() (server.Config, error) {
	peers, joined, peersErr := o.servers()
	cluster, err := o.clusterID()
	errs := []error{peersErr, err, o.checkStore(), o.checkTLS(), o.timeouts.check(),
		checkGrace(o.grace),
		checkAllowed(o.allowHosts, o.allowOrigins),
		checkRetain(o.machine, o.retainBytes, o.retainAge)}

	c := server.Config{ID: raft.NodeID(o.id), Members: peers, Joined: joined, Cluster: cluster,
		Raft:  o.timeouts.config(),
		Store: o.store, Dir: o.data, New: o.new, Memory: o.memory, Machine: o.machine,
		Groups: o.groups, LazyReplication: o.lazy,
		RetainBytes: o.retainBytes, RetainAge: o.retainAge, AllowFaults: o.allowFaults,
		AllowHosts: o.allowHosts, AllowOrigins: o.allowOrigins, Withhold: o.withhold,
		Build: version(), Log: logger(o.logLevel), TLS: server.TLSFiles{Cert: o.files.Cert,
			Key: o.files.Key, CA: o.files.CA, RequireCert: o.requireCert}}
	c.Raft.LeaseReads, c.Raft.Preferred = o.leaseReads, o.preferred
	c.Cut.To, c.MarkerDir = o.cut, o.settingsDir
	c.AllowPlaintext = o.plaintext

	if peersErr == nil {
		c.Listen, err = o.address(&c)
		errs = append(errs, err, o.checkPlaintext(&c))
	}

	if c.Secret, err = o.secret(); err != nil {
		errs = append(errs, exit.Invalid(err))
	}
	if o.tokenFile != "" {
		if c.Token, err = remote.ReadSecret("--token-file", o.tokenFile); err != nil {
			errs = append(errs, exit.Invalid(err))
		}
	} else if o.expectsToken {
		errs = append(errs, exit.Usagef("--token-file is missing: --require-token needs a file "+
			"with a token of 16 random characters or more"))
	}
	if o.readToken != "" {
		if c.ReadToken, err = remote.ReadSecret("--read-token-file", o.readToken); err != nil {
			errs = append(errs, exit.Invalid(err))
		}
	}
	c.SecretFile, c.TokenFile, c.ReadTokenFile = o.secretFile, o.tokenFile, o.readToken
	c.RotationGrace, c.TokenOptional = o.grace, !o.requireToken

	return c, errors.Join(errs...)
}

// checkStore returns an error if the file store is selected without --data.
func (o *serveOptions) checkStore() error {
	if o.store != store.KindFile || o.data != "" {
		return nil
	}
	return exit.Invalid(errors.New("--data is missing: name a directory for this server's data, " +
		"or use --store memory"))
}

// checkTLS returns an error if the TLS flags are incomplete.
func (o *serveOptions) checkTLS() error {
	if err := remote.CheckKeyPair(&o.files); err != nil {
		return err
	}
	switch {
	case o.files.Cert != "" && o.files.CA == "" && o.requireCert:
		return exit.Usagef("--tls-ca is missing: --tls-require-cert needs the certificate of the " +
			"authority that signs those of the clients")
	case o.files.Cert == "" && (o.files.CA != "" || o.requireCert):
		return exit.Usagef("--tls-cert is missing: --tls-ca and --tls-require-cert need it")
	}
	return nil
}

// checkPlaintext returns an error if the server would use the network without TLS by an oversight.
func (o *serveOptions) checkPlaintext(c *server.Config) error {
	// If only some of the TLS flags are set, checkTLS reports the missing ones.
	if o.plaintext || o.files != (tlsconfig.Files{}) || c.Listen == "" {
		return nil
	}
	addr := address.FirstOnNetwork(c.Listen, c.Members, c.Joined)
	if addr == "" {
		return nil
	}
	return exit.Usagef("--tls-cert is missing: %s is not a loopback address, so the token and "+
		"all values would cross the network in plain text; give all servers --tls-ca, --tls-cert "+
		"and --tls-key ('raftarium certs' creates the files), or, on a network that you trust, "+
		"add --allow-plaintext or set RAFTARIUM_ALLOW_PLAINTEXT=true", addr)
}

func (o *serveOptions) secret() (string, error) {
	if o.secretFile == "" {
		return "", errors.New("--secret-file is missing: write 16 random characters or more into " +
			"a file, and give a copy to all servers of the cluster")
	}
	return remote.ReadSecret("--secret-file", o.secretFile)
}

// servers parses --peers and --joined, and checks them against each other, --id and --preferred.
func (o *serveOptions) servers() (peers, joined map[raft.NodeID]string, err error) {
	if o.peers == "" {
		return nil, nil, exit.Invalid(errors.New("--peers is missing: list the servers that the " +
			"cluster started with, as 1=host:port,2=host:port"))
	}
	if peers, err = parsePeers("--peers", o.peers, true); err != nil {
		return nil, nil, exit.Invalid(err)
	}

	joined = map[raft.NodeID]string{}
	if o.joined != "" {
		if joined, err = parsePeers("--joined", o.joined, false); err != nil {
			return nil, nil, exit.Invalid(err)
		}
	}
	for id := range joined {
		if _, twice := peers[id]; twice {
			return nil, nil, exit.Usagef("--joined names %v, which is also in --peers: remove it "+
				"from one of them", id)
		}
	}

	if id := raft.NodeID(o.id); id == 0 {
		return nil, nil, exit.Invalid(errors.New("--id is missing: say which of the servers in " +
			"--peers this one is"))
	} else if peers[id] == "" && joined[id] == "" {
		return nil, nil, exit.Usagef("--id %d: no server in --peers or --joined has this id and "+
			"an address; for a new server, set --joined %[1]d=HOST:PORT", id)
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
		return uuid.Nil, exit.Invalid(errors.New("--cluster is missing: choose a UUID for the " +
			"cluster, as from uuidgen, and give it to all its servers"))
	}
	id, err := uuid.Parse(text)
	if err != nil || id == uuid.Nil {
		return uuid.Nil, exit.Usagef("--cluster %q is not a UUID, as "+
			"5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11", o.cluster)
	}
	return id, nil
}

// address returns the listen address: --listen, or else this server's own peer address. An address
// other than loopback requires --token-file; the address is returned with that error too.
func (o *serveOptions) address(c *server.Config) (string, error) {
	own := cmp.Or(c.Members[c.ID], c.Joined[c.ID])
	listen := own
	if text := strings.TrimPrefix(strings.TrimSpace(o.listen), "*"); text != "" {
		if err := server.CheckAddress(text); err != nil {
			return "", exit.Usagef("--listen: the address %q %w", text, err)
		}
		listen = text
	}
	if guard := (&server.Guard{Bind: listen}); !guard.Loopback() && o.tokenFile == "" {
		return listen, exit.Usagef("--token-file is missing: other machines can reach %s, so "+
			"clients need a token", listen)
	}
	return listen, nil
}

// warnOfOtherPort warns if the server does not listen on the port that the other servers dial. That
// is right behind NAT or a proxy, but otherwise comes from copying another server's settings.
func warnOfOtherPort(c *server.Config) {
	own := cmp.Or(c.Members[c.ID], c.Joined[c.ID])
	if _, port, _ := net.SplitHostPort(own); !strings.HasSuffix(c.Listen, ":"+port) {
		c.Log.Warn("the setting listen has another port than this server's address; unless that "+
			"port is forwarded, change listen to port "+port, "listen", c.Listen, "address", own)
	}
}

// serverFiles lists the files and directories that a server creates in its data directory.
var serverFiles = []string{"LOCK", "meta.a", "meta.b", "reserve", "probe.tmp", "origin", "log",
	"snap", founders.FileName, "addresses", "groups", "past", "ages", "alive"}

// checkData returns an error if the data directory belongs to a different server or cluster, was
// created with other flags, or contains unrelated files.
func (o *serveOptions) checkData(cfg *server.Config) error {
	if there, _ := store.Holds(o.data, store.ReadOnly()); !there {
		if _, err := os.Stat(filepath.Join(o.data, "cluster.json")); err == nil {
			return fmt.Errorf("--data %s: the directory belongs to a cluster of 'raftarium "+
				"run'; use another one", o.data)
		}
		if err := hints.Folder(o.data, o.owns); err != nil {
			return err
		}
	}
	err := store.CheckOwner(o.data, store.Identity{Cluster: cfg.Cluster, Node: cfg.ID},
		store.ReadOnly())
	if err != nil {
		return fmt.Errorf("--data %s: %w; check --id and --cluster, or, if the directory is a "+
			"copy of another server's, move it aside", o.data, err)
	}
	return datadir.CheckFlags(o.data, slices.Sorted(maps.Keys(cfg.Members)), o.machine)
}

// owns reports whether a file name is expected in the data directory: either the server creates
// that file, or it is one of the configured secret and token files.
func (o *serveOptions) owns(name string) bool {
	return slices.Contains(serverFiles, name) || strings.HasPrefix(name, "aside-") ||
		name == filepath.Base(o.secretFile) || name == filepath.Base(o.tokenFile) ||
		name == filepath.Base(o.readToken)
}

// gcPercent is the default GOGC for servers. Most of a server's heap is long-lived data with few
// pointers, so collections are cheap, and Go's default of 100 would double the memory for that
// data. Adjusting it after each collection would save a little more, but be harder to predict.
const gcPercent = 40

// setGCPercent applies gcPercent, unless the operator has configured the garbage collector.
func setGCPercent() {
	if os.Getenv("GOGC") == "" && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetGCPercent(gcPercent)
	}
}
