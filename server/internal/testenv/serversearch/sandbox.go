package serversearch

// This file prepares the process for the search, and runs one seed in a synctest bubble.

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig/tlstest"
	"github.com/raftarium/raftarium/server/internal/testhook"
)

const (
	token = "known-to-all-clients"
	// maxRealTime is the real time after which a seed is considered to hang.
	maxRealTime = 3 * time.Minute
)

// sandbox holds what all runs share.
type sandbox struct {
	command   Command
	fullDisks bool
	tokenFile string
	serverTLS server.TLSFiles
	clientTLS *tls.Config
	current   atomic.Pointer[cluster]
}

func newSandbox(t *testing.T, opt *Options) *sandbox {
	s := &sandbox{command: opt.Command, fullDisks: opt.FullDisks,
		tokenFile: filepath.Join(t.TempDir(), "token")}
	if err := os.WriteFile(s.tokenFile, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	s.createCertificates(t)
	s.installHooks()
	// The commands handle signals. The runtime's goroutines for that must start outside a bubble.
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	signal.Stop(signals)
	// One processor makes a run cheaper and more repeatable.
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(400)
	return s
}

func (s *sandbox) createCertificates(t *testing.T) {
	// The clock of a bubble starts in the year 2000.
	valid := func(c *x509.Certificate) { c.NotBefore = time.Unix(0, 0) }
	authority := tlstest.Authority(t, valid)
	cert := authority.Issue(t, valid, func(c *x509.Certificate) {
		c.DNSNames = []string{"*" + domain}
	})
	s.serverTLS = server.TLSFiles{Cert: cert.Cert, Key: cert.Key, CA: authority.Cert}
	var err error
	s.clientTLS, err = (&tlsconfig.Files{CA: authority.Cert}).Client()
	if err != nil {
		t.Fatal(err)
	}
}

func (s *sandbox) installHooks() {
	// All addresses in a run are names. Code that bypasses the hooks would have to resolve one
	// before it could bind or dial a real socket.
	net.DefaultResolver = &net.Resolver{PreferGo: true,
		Dial: func(context.Context, string, string) (net.Conn, error) {
			panic("serversearch: the real network was used; dial through testhook.Dialer")
		}}
	testhook.Dialer = func(id raft.NodeID, d *net.Dialer) testhook.DialFunc {
		return s.current.Load().dialer(id, d.Timeout)
	}
	if s.fullDisks {
		testhook.MiB = mib
	}
	testhook.Seed = func(id raft.NodeID, group raft.GroupID) uint64 {
		c := s.current.Load()
		return rand.NewPCG(c.seed^uint64(group), uint64(id)<<32|c.nodes[id].boots.Load()).Uint64()
	}
	testhook.Observer = func(l net.Listener) func(testhook.Step) {
		if p, ok := l.(*process); ok {
			return p.observe
		}
		return func(testhook.Step) {}
	}
	testhook.GroupStarted = func(name string, status func() raft.Status) {
		if slices.Contains(groupNames, name) {
			s.current.Load().monitor.attach(name, status)
		}
	}
}

// run runs one seed, and returns its journal.
func (s *sandbox) run(t *testing.T, seed uint64) *journal {
	watchdog := time.AfterFunc(maxRealTime, func() {
		debug.SetTraceback("all")
		panic(fmt.Sprintf("serversearch: seed %d has run for %v; look for a busy loop, or a "+
			"goroutine that waits for a sync.Mutex", seed, maxRealTime))
	})
	defer watchdog.Stop()
	t.Logf("seed %d", seed) // a panic in a server ends the process without a report
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(s, seed)
		c.tempDir = t.TempDir
		s.current.Store(c)
		c.run()
	})
	return s.current.Load().journal
}
