package endpoint

import (
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	// maxRoundTrip caps the estimate of a round trip, so that one slow response does not delay the
	// detection of a hung server.
	maxRoundTrip = 100 * time.Millisecond
	// MaxMembers limits how many members a pool learns from a status response.
	MaxMembers = 1024
)

// members is what the status responses have shown about the cluster. It is guarded by Pool.mu.
type members struct {
	known   []string           // the seeds, followed by the addresses of the other members
	servers map[string]*server // has an entry for each address in known
	next    int                // the position in known of Target's last choice

	leader   string      // the address at which a server reported that it leads; empty if unknown
	leaderID raft.NodeID // that server's ID
	term     raft.Term   // the term in which it leads
	led      raft.Term   // the highest term in which a leader has ever been seen
	listed   raft.Term   // the term of the server whose member list is in known

	seedRecord wire.Record // of the last seed with data; see Belongs
	supervised bool        // 'raftarium run' has responded
}

// server is the state of one address.
type server struct {
	term     raft.Term
	polling  bool          // Run is waiting for a probe
	silent   time.Time     // when the oldest unanswered probe was sent; zero if there is none
	answered time.Time     // when it last responded as a server of the pool's cluster
	took     time.Duration // how long that response took
	failed   time.Time     // when a probe last failed; zero if it has responded since
	timedOut bool          // it missed the end of the last round; see Pool.ProbeAll

	cluster  string // the UUID that it last reported; empty if unknown
	enforces bool   // its last response had wire.HeaderCluster, so it also checks that header
	slow     bool   // its last failed probe timed out

	// These are set only for seed addresses; see unconfirmed.go.
	id     raft.NodeID // the server ID in its status response
	listed bool        // a status response lists this address as a member
}

// Addresses returns the seeds, followed by the addresses of the other members.
func (p *Pool) Addresses() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.known)
}

// AdminAddresses returns the addresses that accept changes of the members, starting with the seeds.
// The servers of 'raftarium run' are omitted, because their supervisor must handle every change.
func (p *Pool) AdminAddresses() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.supervised {
		return slices.Clone(p.seeds)
	}
	return slices.Clone(p.known)
}

// update calls f with the state of an address, if the address is known.
func (p *Pool) update(addr string, f func(*server)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s := p.servers[addr]; s != nil {
		f(s)
	}
}

// learn records a status response. Only a server that reports itself as the leader is used as the
// leader, because the address of a leader that another server names may be unreachable from here.
func (p *Pool) learn(addr string, st *wire.Metadata, took time.Duration) {
	if !p.Belongs(addr, st) {
		p.update(addr, func(s *server) { s.silent = time.Time{} })
		return
	}
	for i := range st.Nodes {
		p.SawCommitted(st.Nodes[i].CommitIndex)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if s := p.servers[addr]; s != nil {
		s.term, s.took = st.Term, min(took, maxRoundTrip)
		s.answered, s.silent, s.failed, s.timedOut = time.Now(), time.Time{}, time.Time{}, false
	}
	p.supervised = p.supervised || (st.ID == 0 && slices.Contains(p.seeds, addr))

	switch {
	case leads(st) && st.Term >= p.term:
		if p.leader == "" || p.leaderID != st.ID || p.term != st.Term {
			p.leader, p.leaderID, p.term = addr, st.ID, st.Term
		}
		p.led = max(p.led, st.Term)
		p.setMembers(st)
	case p.leader == addr:
		p.forgetLeader(addr)
	case p.leader == "" && st.Term >= p.listed:
		p.setMembers(st)
	}

	p.announce()
}

// Belongs returns false for a member that has data of another cluster with the same UUID. Such a
// server may have been added as a learner by mistake, and must not be taken for the leader.
func (p *Pool) Belongs(addr string, st *wire.Metadata) bool {
	if st.Record == nil || !st.Record.HasData {
		return true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if slices.Contains(p.seeds, addr) {
		p.seedRecord = *st.Record
	}
	return !mismatch.VotersDiffer(&p.seedRecord, st.Record)
}

// leads reports whether the server that sent the status is the leader.
func leads(s *wire.Metadata) bool { return s.Leader != nil && s.ID != 0 && *s.Leader == s.ID }

// setMembers replaces the known addresses with the seeds and the members in a status response. The
// caller must hold p.mu.
func (p *Pool) setMembers(st *wire.Metadata) {
	p.listed = st.Term
	known := slices.Clone(p.seeds)
	for _, s := range st.Members[:min(len(st.Members), MaxMembers)] {
		if s.Address != "" && !slices.Contains(known, s.Address) && p.mayContact(s.Address) {
			known = append(known, s.Address)
		}
	}
	servers := make(map[string]*server, len(known))
	for _, addr := range known {
		servers[addr] = p.servers[addr]
		if servers[addr] == nil {
			servers[addr] = &server{}
			p.Wake()
		}
	}
	p.known, p.servers = known, servers
	if p.conflict != nil {
		p.updateConflict()
	}
}

// mayContact applies Options.SeedHostsOnly to a member's address.
func (p *Pool) mayContact(addr string) bool {
	return !p.opt.SeedHostsOnly || slices.ContainsFunc(p.seeds, func(seed string) bool {
		return address.SameHost(seed, addr)
	})
}

// Failed records that a request to an address has failed. The server there is not used as the
// leader until it reports again that it leads.
func (p *Pool) Failed(addr string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.forgetLeader(addr)
}

func (m *members) forgetLeader(addr string) {
	if m.leader == addr {
		m.leader, m.leaderID, m.term = "", 0, 0
	}
}
