package serve

import (
	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/store"
)

// options holds the flags. A flag that is a setting of the server writes directly to its field in
// cfg, so that it is declared only in register. The other fields need parsing, or concern only the
// command.
type options struct {
	cfg server.Config

	peers, joined string
	cluster       string
	timeouts      cmdflag.Timeouts
	files         tlsconfig.Files
	logLevel      string

	requireToken bool
	expectsToken bool // --require-token was set to true, rather than left at its default
	withParent   bool
}

// newOptions returns the options before any flag is set.
func newOptions(build string) *options {
	return &options{cfg: server.Config{Build: build, Raft: raft.DefaultConfig()}}
}

// register defines the flags on cmd, and binds them to o.
func (o *options) register(cmd *cobra.Command) {
	f, c := cmd.Flags(), &o.cfg

	// Members and Raft.
	f.Var((*cmdflag.ID)(&c.ID), "id", "`id` of this server, one of those in --peers or --joined")
	f.StringVar(&o.peers, "peers", "", "the `servers` that the cluster started with, e.g. "+
		"1=host:port,2=host:port; write 2= for one that was removed permanently")
	f.StringVar(&o.joined, "joined", "", "`servers` that were added later, e.g. 4=host:port")
	o.timeouts.Register(cmd)
	cmdflag.LeaseReads(cmd, &c.Raft.LeaseReads)
	cmdflag.LazyReplication(cmd, &c.LazyReplication)
	cmdflag.Preferred(cmd, &c.Raft.Preferred)
	f.StringVar(&o.cluster, "cluster", "", "`UUID` of the cluster, e.g. from uuidgen")
	f.StringVar(&c.Listen, "listen", "",
		"`host:port` to listen on; without it, this server's address in --peers or --joined")

	// Storage and the state machine.
	f.StringVar(&c.Dir, "data", "", "`directory` for this server's data; needed with --store file")
	cmdflag.Store(cmd, &c.Store)
	f.Uint64Var(&c.Memory, "memory-bytes", store.DefaultMemory, "`bytes` that --store memory may "+
		"use; when they are used up, the server accepts no more writes")
	cmdflag.Machine(cmd, &c.Machine)
	cmdflag.Groups(cmd, &c.Groups)
	cmdflag.Retain(cmd, &c.RetainBytes, &c.RetainAge)

	// Credentials and TLS.
	f.StringVar(&c.SecretFile, "secret-file", "", "`file` with the secret that all servers share")
	f.StringVar(&c.TokenFile, "token-file", "", "`file` with the token that clients and "+
		"administrators must send; optional only on loopback")
	f.BoolVar(&o.requireToken, "require-token", true, "require the token from all clients; with "+
		"--require-token=false, a server on loopback serves the users of its machine without it")
	cmdflag.Rotation(cmd, &c.ReadTokenFile, &c.RotationGrace)
	cmdflag.TLS(cmd, &o.files, "this server's certificate `file`; enables TLS, which all servers "+
		"must then use; needs --tls-key; 'raftarium certs' creates the files",
		"CA certificate `file` for verifying the other servers; the system's CAs by default")
	f.BoolVar(&c.TLS.RequireCert, "tls-require-cert", false, "require clients to present a "+
		"certificate signed by the CA in --tls-ca")
	f.BoolVar(&c.AllowPlaintext, "allow-plaintext", false, "allow addresses other than loopback "+
		"without TLS; the token and all values then cross the network unencrypted")

	// Fault injection, access and logging.
	f.BoolVar(&c.AllowFaults, "allow-faults", false, "allow holders of the token to cut links, "+
		"force elections and take snapshots")
	f.BoolVar(&c.Withhold, "withhold-values", false, "hide values from the web UI and other "+
		"event subscribers; keys stay visible")
	cmdflag.Allow(cmd, &c.AllowHosts, &c.AllowOrigins)
	cmdflag.LogLevel(cmd, &o.logLevel, "info")

	// Hidden flags, which 'raftarium run' passes to its servers.
	f.BoolVar(&o.withParent, "with-parent", false, "stop when standard input is closed")
	f.Var((*cmdflag.IDs)(&c.Cut.To), "cut", "`ids` of servers to which nothing is sent until an "+
		"administrator heals the links")
	f.BoolVar(&c.New, "new", false, "this server has never run, so its empty data directory is "+
		"not a loss")
	_ = f.MarkHidden("with-parent")
	_ = f.MarkHidden("new")
	_ = f.MarkHidden("cut")
}
