package endpoint

// This file decides whether a new pool may use the cluster that has responded while some seeds are
// silent. One wrong address in a list may lead to another cluster, which is then the only one to
// respond if the right servers are slow. A pool therefore stops waiting for a silent seed only if:
//
//   - a server that has responded lists that address as one of its members, or
//   - more distinct servers have responded than there are silent and unlisted seeds, so that a hung
//     tunnel or the address of a removed server does not stop every client, or
//   - Options.Cluster names the cluster.
//
// A seed that refuses the connection, or fails at once in another way, is not silent. Waiting for
// it would make every server that is down a reason to fail.

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/wire"
)

// UnconfirmedError reports that a pool does not know which cluster is meant, because seeds that may
// belong to a different cluster have not responded.
type UnconfirmedError struct {
	Cluster string   // the UUID of the cluster that has responded
	Source  string   // the address that first reported it
	Silent  []string // the seeds that are not known to belong to it
}

// Error implements error. The caller should add how to name the cluster.
func (e *UnconfirmedError) Error() string {
	return fmt.Sprintf("no answer in time from %s; %s answered, but its cluster %s has no member "+
		"at such an address, so it may be the wrong cluster", strings.Join(e.Silent, " and "),
		e.Source, e.Cluster)
}

// unconfirmed returns an error if seed addresses that have not responded may belong to a different
// cluster than those that have. The pool sends no request until it returns nil. The caller must
// hold p.mu.
func (p *Pool) unconfirmed() *UnconfirmedError {
	if p.agreed || p.conflict != nil || p.id == "" || p.restricted() {
		return nil
	}

	responded := map[raft.NodeID]bool{}
	var silent []string
	for _, seed := range p.seeds {
		s := p.servers[seed]
		isProbedAgain := s.polling && p.failedEarlier(seed)
		switch {
		case s.cluster != "":
			responded[s.id] = true
		case s.listed:
		case s.failed.IsZero(), s.slow, isProbedAgain:
			silent = append(silent, seed)
		}
	}

	if len(silent) == 0 || len(responded) > len(silent) {
		return nil
	}
	return &UnconfirmedError{Cluster: p.id, Source: p.source, Silent: silent}
}

// isUnconfirmed reports whether the pool must keep waiting for silent seeds.
func (p *Pool) isUnconfirmed() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.unconfirmed() != nil
}

// awaitConfirmation waits until ctx is done, or the pool need not wait for silent seeds any longer.
func (p *Pool) awaitConfirmation(ctx context.Context) {
	for {
		p.mu.Lock()
		changed, waits := p.changed, p.unconfirmed() != nil
		p.mu.Unlock()
		if !waits {
			return
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// markListedSeeds records the ID in the status from addr, and which seeds that status lists as
// members.
func (p *Pool) markListedSeeds(addr string, st *wire.Metadata) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.agreed {
		return
	}

	if s := p.servers[addr]; s != nil {
		s.id = st.ID
	}

	// A loopback address of a server that is reached through a tunnel is not one of this machine.
	isSupervisor := st.ID == 0
	onThisMachine := (isSupervisor && address.Loopback(addr)) ||
		slices.ContainsFunc(st.Members, func(m wire.MemberStatus) bool {
			return m.ID == st.ID && sameAddress(m.Address, addr)
		})

	for _, m := range st.Members[:min(len(st.Members), MaxMembers)] {
		if address.Loopback(m.Address) && !onThisMachine {
			continue
		}
		for _, seed := range p.seeds {
			if sameAddress(m.Address, seed) {
				p.servers[seed].listed = true
			}
		}
	}
}

// sameAddress reports whether two addresses are spellings of one host and port.
func sameAddress(a, b string) bool {
	normalize := func(addr string) string {
		_, port, _ := net.SplitHostPort(addr) // with a path prefix, no member has the address
		host := address.Host(addr)
		if host == "localhost" {
			host = "127.0.0.1"
		}
		return net.JoinHostPort(host, port)
	}
	return normalize(a) == normalize(b)
}

// isSlow reports whether a probe may have failed because the server is slow. took is the probe's
// duration. A proxy whose upstream request times out may return any error, or close the connection.
func isSlow(err error, took time.Duration) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return op.Timeout()
	}
	if rejected, ok := errors.AsType[*StatusError](err); ok {
		isLate := rejected.Status >= http.StatusInternalServerError && took > agreeTimeout
		return isLate || rejected.Status == http.StatusGatewayTimeout
	}
	return errors.Is(err, context.DeadlineExceeded) || took > agreeTimeout
}

// slowProbeTimeout replaces ProbeTimeout while the pool waits for silent seeds. Otherwise it would
// never hear from a server that is merely slow.
const slowProbeTimeout = 10 * time.Second
