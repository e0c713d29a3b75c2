package server

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/server/internal/node/groups"
	"github.com/raftarium/raftarium/server/internal/node/sysclock"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// Config holds the settings of a server.
type Config struct {
	ID raft.NodeID
	// Members are the voters with which the cluster was created, each with its host:port. They are
	// the same at all servers. A server that was removed for good may have an empty address.
	Members map[raft.NodeID]string
	// Joined has the addresses of servers that were added later, as far as they are known. ID must
	// be in Members or here. Servers learn other addresses from each other.
	Joined  map[raft.NodeID]string
	Cluster uuid.UUID // names the cluster; the same at all members
	Secret  string    // by which members know each other; it or SecretFile must be set

	// Listen is the host:port to listen on; by default this server's own address. If Listener is
	// set it is used instead. Shutdown closes it, and so does a Start that fails.
	Listen   string
	Listener net.Listener

	Store  string // file (also when empty) or memory
	Dir    string // the data directory; the memory store needs none, and refuses one with data
	Memory uint64 // bytes that a store in memory may hold; 1 GiB when 0
	// CustomStore, if not nil, holds the term, the vote, the log and the snapshots. It must be open
	// and pass storetest.Run. Shutdown closes it, and so does a Start that fails. Store and Groups
	// must be empty. Dir still holds the server's identity and boot numbers, so keep the store's
	// files elsewhere. A server with an empty store starts in doubt unless New is set.
	CustomStore store.Store
	// MarkerDir, if set, is a directory outside the volume of Dir. Once the server has stored an
	// entry, it creates a data marker there. If Dir is empty at a later start, the server then
	// waits for a member that has the data, and does not help to start an empty cluster. The memory
	// store ignores MarkerDir.
	MarkerDir string
	// New states that no server ever ran under this ID in this cluster. Without it, a server with
	// the memory store or an empty data directory may have lost its data, so it starts in doubt:
	// until it has caught up with a leader, its vote counts only if every member grants its own.
	// The first leader of a new cluster therefore needs the votes of all Members. Set New only for
	// the very first start. It has no effect on existing data.
	New     bool
	FS      store.FS // nil means the operating system's
	Machine string   // kv (also when empty) or ledger; RegisterStateMachine goes before it
	// Groups are the names of further Raft groups, each with a log and a state machine of its own.
	// They share the server's port and its connections. wire.FirstGroup is always there. Further
	// groups run the built-in Machine, never a registered one. A name starts with a letter, and has
	// up to 32 lower-case letters, digits and hyphens.
	Groups []string

	// Token is what clients must send with every request, except for health checks. It can be empty
	// only if the server listens on loopback. All local users then have access, and administration
	// needs the cluster secret.
	Token string
	// TokenOptional lets the users of this machine read, write and take backups without the token.
	// It has no effect unless the server listens on loopback.
	TokenOptional bool

	AllowFaults  bool     // cuts and forced elections may be asked for
	Cut          wire.Cut // the links that are cut from the first message on; needs AllowFaults
	TLS          TLSFiles // encrypts all connections; all servers of the cluster need it, or none
	AllowHosts   []string // further host names of the server; a scheme, port or path is ignored
	AllowOrigins []string // origins of other web pages that may use it, as https://school.example

	// AllowPlaintext lets a server without TLS use network addresses. The token and all values then
	// cross the network unencrypted. Without it, New fails unless TLS is set, or the listen address
	// and all addresses in Members and Joined are loopback addresses.
	AllowPlaintext bool

	// ReadToken is a second token that allows only reads, status and metrics.
	ReadToken string
	// SecretFile, TokenFile and ReadTokenFile are files with one line each, which replace Secret,
	// Token and ReadToken. They are read again when they change. The previous value then stays
	// valid for RotationGrace, which is 15 minutes when 0.
	SecretFile, TokenFile, ReadTokenFile string
	RotationGrace                        time.Duration
	// MaxOpenFiles is how many file descriptors the server may use; the limits on connections are
	// derived from it. When 0, it is what New finds left of the process's limit (RLIMIT_NOFILE).
	MaxOpenFiles int

	// Raft holds timeouts and limits. If ElectionMin is 0, each field that is not set has its value
	// from raft.DefaultConfig. KeepBytes is 8 MiB if it is 0; older bodies are read from the store.
	// CatchUpBytes is 256 MiB if it is 0, and at most a sixteenth of Memory with the memory store.
	// The settings of host.ServerConfig, such as adaptive timeouts, are always on. QuiesceAfter
	// applies to the additional Groups only, and is 3 s if it is 0.
	Raft          raft.Config
	SnapshotEvery uint64        // applied entries between snapshots; 10,000 when 0; not of a ledger
	Timeout       time.Duration // of a client's request; 5 s when 0
	StreamTime    time.Duration // a hub that takes no frame for so long is cut off; 10 s when 0
	MaxWaiting    int           // requests that may wait at once; 4,096 when 0
	// MaxBytes limits the memory for the bodies of open requests; 256 MiB when 0. Commands and
	// queries are also refused while so many bytes of them, but at least 4 MiB, are waiting for a
	// custom state machine.
	MaxBytes int64
	Withhold bool   // leave values out of the stream of events
	Build    string // the program's version, for people

	// LazyReplication makes this server, when it leads, send entries in batches to the followers
	// that commits do not need. The interval is Raft.LazyInterval; if that is 0, it is 5 ms or
	// Raft.Heartbeat, whichever is shorter. Setting Raft.LazyInterval also enables it.
	LazyReplication bool

	// RetainBytes and RetainAge limit how much of a ledger is kept: at least so many bytes of
	// bodies, and what this server applied within that time, also before a restart. The limit that
	// cuts more decides. 0 means no limit.
	RetainBytes uint64
	RetainAge   time.Duration

	// Clock returns the wall clock's time in microseconds since 1970 and must not go back. By
	// default it is the system's time at the start, and monotonic from there.
	//
	// RetainAge trusts a Clock that you set, also for the time that the server was down. With the
	// default, steps of the system's time have no effect on RetainAge: downtime counts only on
	// Linux, and only if the machine has not rebooted.
	Clock func() raft.Time
	// Log receives log lines for operators; slog.Default by default.
	Log *slog.Logger

	systemClock bool // Clock is the default
	// observe lets tests act at the beginning of each step of Start and Shutdown.
	observe func(testhook.Step)
}

// TLSFiles are the paths of files in PEM form. They are read again when they change.
type TLSFiles struct {
	Cert string // the server's certificate, for clients and for the other servers
	Key  string // its private key
	// CA has the certificates of the authorities that have signed those of the other servers. If it
	// is empty, the system's authorities apply, and members authenticate by the secret alone.
	CA string
	// RequireCert refuses clients without a certificate of such an authority.
	RequireCert bool
}

// complete fills in what was left out, and says what is wrong with the rest.
func (c Config) complete() (Config, error) {
	c.Members, c.Joined = maps.Clone(c.Members), maps.Clone(c.Joined)
	if c.CustomStore != nil && c.Store != "" {
		return c, fmt.Errorf("Store is %q, but must be empty when CustomStore is set", c.Store)
	}
	c.Store = cmp.Or(c.Store, store.KindFile)
	c.Memory = cmp.Or(c.Memory, store.DefaultMemory)
	c.Machine = cmp.Or(c.Machine, "kv")
	c.SnapshotEvery = cmp.Or(c.SnapshotEvery, 10_000)
	c.Timeout = cmp.Or(c.Timeout, 5*time.Second)
	c.StreamTime = cmp.Or(c.StreamTime, 10*time.Second)
	c.MaxWaiting = cmp.Or(c.MaxWaiting, 4096)
	c.MaxBytes = cmp.Or(c.MaxBytes, 256<<20)
	c.Listen = cmp.Or(c.Listen, c.own())
	if c.Listener != nil {
		c.Listen = c.Listener.Addr().String()
	}
	if c.FS == nil {
		c.FS = store.OS()
	}
	if c.Store == store.KindMemory && c.Dir != "" {
		if err := c.checkDirUnused(); err != nil {
			return c, err
		}
		c.Dir = ""
	}
	if c.Log == nil {
		c.Log = slog.Default()
	}
	if c.Clock == nil {
		c.Clock, c.systemClock = sysclock.New(), true
	}
	if c.observe == nil {
		c.observe = testhook.Observer(c.Listener)
	}
	if c.Raft.ElectionMin == 0 {
		c.Raft = withRaftDefaults(c.Raft)
	}
	c.Raft = host.ServerConfig(c.Raft)
	if c.LazyReplication && c.Raft.LazyInterval == 0 {
		c.Raft.LazyInterval = min(5*raft.Millisecond, c.Raft.Heartbeat)
	}
	c.Raft.ID, c.Raft.Group = c.ID, groups.RaftID(c.Cluster)
	c.Raft.Members = slices.Sorted(maps.Keys(c.Members))
	c.Raft.Seed = testhook.Seed(c.ID, c.Raft.Group)
	if err := c.normalizeHosts(); err != nil {
		return c, err
	}
	return c, c.validate()
}

// checkDirUnused returns an error if Dir holds a server's data. The memory store would start a
// second history beside it, which Raft could not tell from the first after a return to that data.
func (c *Config) checkDirUnused() error {
	// Only the identity files count, because logstore.Holds also matches any folder named "log".
	// The memory store does not need the directory, so it may be missing or unreadable.
	names, _ := c.FS.List(c.Dir)
	if !slices.Contains(names, "meta.a") && !slices.Contains(names, "meta.b") {
		return nil
	}
	return fmt.Errorf("%s holds a server's data, which the memory store would ignore: to use that "+
		"data, remove the memory store from the settings (--store or Config.Store); to start "+
		"without it, move the directory (--data or Config.Dir) aside, and do not use it in this "+
		"cluster again", c.Dir)
}

func (c *Config) validate() error {
	switch {
	case c.Cluster == uuid.Nil:
		return errors.New("Cluster is not set: all members need the same UUID")
	case c.ID == 0:
		return errors.New("ID is not set: the first server of a cluster is 1")
	case c.own() == "":
		return fmt.Errorf("%v has no address: it is neither in Members, %v, nor in Joined, %v",
			c.ID, c.Raft.Members, slices.Sorted(maps.Keys(c.Joined)))
	case c.Secret == "" && c.SecretFile == "":
		return errors.New("Secret is not set: members authenticate each other with it")
	case c.Store != store.KindFile && c.Store != store.KindMemory:
		return fmt.Errorf("Store is %q, but must be file or memory", c.Store)
	case c.CustomStore != nil && c.Dir == "":
		return errors.New("Dir is not set: a server with CustomStore keeps its identity and boot " +
			"numbers there")
	case c.Store == store.KindFile && c.Dir == "":
		return errors.New("Dir is not set: a file store needs a data directory")
	case c.TLS != (TLSFiles{}) && (c.TLS.Cert == "" || c.TLS.Key == ""):
		return errors.New("TLS needs Cert and Key")
	case c.TLS.RequireCert && c.TLS.CA == "":
		return errors.New("TLS.RequireCert needs CA")
	case c.RotationGrace < 0 || c.MaxOpenFiles < 0:
		return errors.New("RotationGrace and MaxOpenFiles must not be negative")
	case c.RetainAge < 0 || c.RetainBytes|uint64(c.RetainAge) != 0 && c.Machine != "ledger":
		return errors.New("RetainBytes and RetainAge need Machine to be ledger, and RetainAge " +
			"must not be negative")
	}
	if err := c.validateServers(); err != nil {
		return err
	}
	if err := c.validateGroups(); err != nil {
		return err
	}
	if !address.Loopback(c.Listen) && c.Token == "" && c.TokenFile == "" {
		return fmt.Errorf("%s can be reached from other machines, so clients need a token, but "+
			"Token is not set", c.Listen)
	}
	if err := c.checkPlaintext(); err != nil {
		return err
	}
	if c.Cut.OrNil() != nil && !c.AllowFaults {
		return errors.New("Cut is set, but AllowFaults is false")
	}
	if id, ok := c.stranger(&c.Cut); ok {
		return fmt.Errorf("Cut contains %v, which is not another server of this cluster", id)
	}
	probe := c.Raft
	probe.Boot = 1 // the store gives the real one
	return probe.Validate()
}

// checkPlaintext returns an error if the server would use the network without TLS by an oversight.
func (c *Config) checkPlaintext() error {
	addr := address.FirstOnNetwork(c.Listen, c.Members, c.Joined)
	if addr == "" || c.TLS.Cert != "" || c.AllowPlaintext {
		return nil
	}
	return fmt.Errorf("%s is not a loopback address, and TLS is not set, so the token and all "+
		"values would cross the network in plain text: set TLS on all servers, or, on a network "+
		"that you trust, set AllowPlaintext", addr)
}

// own gives this server's own address.
func (c *Config) own() string { return cmp.Or(c.Members[c.ID], c.Joined[c.ID]) }

// validateNames looks at whom the settings name.
func (c *Config) validateNames() error {
	for id := range c.Joined {
		if _, twice := c.Members[id]; twice {
			return fmt.Errorf("%v is in both Members and Joined; it belongs in one of them", id)
		}
	}
	for i, id := range c.Raft.Preferred {
		_, member := c.Members[id]
		switch {
		case !member && c.Joined[id] == "":
			return fmt.Errorf("Raft.Preferred contains %v, which is neither in Members nor in "+
				"Joined", id)
		case slices.Contains(c.Raft.Preferred[:i], id):
			return fmt.Errorf("Raft.Preferred contains %v twice", id)
		}
	}
	return nil
}

// stranger finds somebody in a cut who can be no other server.
func (c *Config) stranger(cut *wire.Cut) (raft.NodeID, bool) {
	for _, id := range slices.Concat(cut.From, cut.To) {
		if id == c.ID || id == 0 || id >= raft.FirstOutsider {
			return id, true
		}
	}
	return 0, false
}
