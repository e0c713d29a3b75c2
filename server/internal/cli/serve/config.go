package serve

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

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/credentialflag"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/store"
)

// config builds the server's configuration from the flags. It reports all invalid flags at once.
func (o *options) config() (server.Config, error) {
	peers, joined, peersErr := o.servers()
	cluster, err := o.clusterID()
	errs := []error{peersErr, err, o.checkStore(), o.checkTLS(), o.timeouts.Check(),
		cmdflag.CheckGrace(o.cfg.RotationGrace),
		cmdflag.CheckAllowed(o.cfg.AllowHosts, o.cfg.AllowOrigins),
		cmdflag.CheckRetain(o.cfg.Machine, o.cfg.RetainBytes, o.cfg.RetainAge)}

	c := o.cfg
	c.Members, c.Joined, c.Cluster = peers, joined, cluster
	c.Raft = o.timeouts.Config(c.Raft)
	c.TLS.Cert, c.TLS.Key, c.TLS.CA = o.files.Cert, o.files.Key, o.files.CA
	c.TokenOptional = !o.requireToken
	c.Log = cmdflag.Logger(o.logLevel)

	if peersErr == nil {
		c.Listen, err = o.address(&c)
		errs = append(errs, err, o.checkPlaintext(&c))
	}

	if c.Secret, err = o.secret(); err != nil {
		errs = append(errs, exit.Invalid(err))
	}
	if o.cfg.TokenFile != "" {
		if c.Token, err = credentialflag.ReadSecret("--token-file", o.cfg.TokenFile); err != nil {
			errs = append(errs, exit.Invalid(err))
		}
	} else if o.expectsToken {
		errs = append(errs, exit.Usagef("--token-file is missing: --require-token needs a file "+
			"with a token of 16 random characters or more"))
	}
	if o.cfg.ReadTokenFile != "" {
		c.ReadToken, err = credentialflag.ReadSecret("--read-token-file", o.cfg.ReadTokenFile)
		if err != nil {
			errs = append(errs, exit.Invalid(err))
		}
	}

	return c, errors.Join(errs...)
}

// checkStore returns an error if the file store is selected without --data.
func (o *options) checkStore() error {
	if o.cfg.Store != store.KindFile || o.cfg.Dir != "" {
		return nil
	}
	return exit.Invalid(errors.New("--data is missing: name a directory for this server's data, " +
		"or use --store memory"))
}

// checkTLS returns an error if the TLS flags are incomplete.
func (o *options) checkTLS() error {
	if err := credentialflag.CheckKeyPair(&o.files); err != nil {
		return err
	}
	switch {
	case o.files.Cert != "" && o.files.CA == "" && o.cfg.TLS.RequireCert:
		return exit.Usagef("--tls-ca is missing: --tls-require-cert needs the certificate of the " +
			"authority that signs those of the clients")
	case o.files.Cert == "" && (o.files.CA != "" || o.cfg.TLS.RequireCert):
		return exit.Usagef("--tls-cert is missing: --tls-ca and --tls-require-cert need it")
	}
	return nil
}

// checkPlaintext returns an error if the server would use the network without TLS by an oversight.
func (o *options) checkPlaintext(c *server.Config) error {
	// If only some of the TLS flags are set, checkTLS reports the missing ones.
	if o.cfg.AllowPlaintext || o.files != (tlsconfig.Files{}) || c.Listen == "" {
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

func (o *options) secret() (string, error) {
	if o.cfg.SecretFile == "" {
		return "", errors.New("--secret-file is missing: write 16 random characters or more into " +
			"a file, and give a copy to all servers of the cluster")
	}
	return credentialflag.ReadSecret("--secret-file", o.cfg.SecretFile)
}

// servers parses --peers and --joined, and checks them against each other, --id and --preferred.
func (o *options) servers() (peers, joined map[raft.NodeID]string, err error) {
	if o.peers == "" {
		return nil, nil, exit.Invalid(errors.New("--peers is missing: list the servers that the " +
			"cluster started with, as 1=host:port,2=host:port"))
	}
	if peers, err = cmdflag.ParsePeers("--peers", o.peers, true); err != nil {
		return nil, nil, exit.Invalid(err)
	}

	joined = map[raft.NodeID]string{}
	if o.joined != "" {
		if joined, err = cmdflag.ParsePeers("--joined", o.joined, false); err != nil {
			return nil, nil, exit.Invalid(err)
		}
	}
	for id := range joined {
		if _, twice := peers[id]; twice {
			return nil, nil, exit.Usagef("--joined names %v, which is also in --peers: remove it "+
				"from one of them", id)
		}
	}

	if id := o.cfg.ID; id == 0 {
		return nil, nil, exit.Invalid(errors.New("--id is missing: say which of the servers in " +
			"--peers this one is"))
	} else if peers[id] == "" && joined[id] == "" {
		return nil, nil, exit.Usagef("--id %d: no server in --peers or --joined has this id and "+
			"an address; for a new server, set --joined %[1]d=HOST:PORT", id)
	}

	return peers, joined, cmdflag.CheckPreferred(o.cfg.Raft.Preferred, func(id raft.NodeID) error {
		if _, member := peers[id]; !member && joined[id] == "" {
			return fmt.Errorf("%v is neither in --peers nor in --joined", id)
		}
		return nil
	})
}

func (o *options) clusterID() (uuid.UUID, error) {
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
func (o *options) address(c *server.Config) (string, error) {
	own := cmp.Or(c.Members[c.ID], c.Joined[c.ID])
	listen := own
	if text := strings.TrimPrefix(strings.TrimSpace(o.cfg.Listen), "*"); text != "" {
		if err := address.Check(text); err != nil {
			return "", exit.Usagef("--listen: the address %q %w", text, err)
		}
		listen = text
	}
	if guard := (&server.Guard{Bind: listen}); !guard.Loopback() && o.cfg.TokenFile == "" {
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
func (o *options) checkData(cfg *server.Config) error {
	if there, _ := logstore.Holds(o.cfg.Dir, logstore.ReadOnly()); !there {
		if _, err := os.Stat(filepath.Join(o.cfg.Dir, "cluster.json")); err == nil {
			return fmt.Errorf("--data %s: the directory belongs to a cluster of 'raftarium "+
				"run'; use another one", o.cfg.Dir)
		}
		if err := hints.Folder(o.cfg.Dir, o.owns); err != nil {
			return err
		}
	}
	err := logstore.CheckOwner(o.cfg.Dir, store.Identity{Cluster: cfg.Cluster, Node: cfg.ID},
		logstore.ReadOnly())
	if err != nil {
		return fmt.Errorf("--data %s: %w; check --id and --cluster, or, if the directory is a "+
			"copy of another server's, move it aside", o.cfg.Dir, err)
	}
	return datadir.CheckFlags(o.cfg.Dir, slices.Sorted(maps.Keys(cfg.Members)), o.cfg.Machine)
}

// owns reports whether a file name is expected in the data directory: either the server creates
// that file, or it is one of the configured secret and token files.
func (o *options) owns(name string) bool {
	return slices.Contains(serverFiles, name) || strings.HasPrefix(name, "aside-") ||
		name == filepath.Base(o.cfg.SecretFile) || name == filepath.Base(o.cfg.TokenFile) ||
		name == filepath.Base(o.cfg.ReadTokenFile)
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
