package client

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/timeutil"
	"github.com/raftarium/raftarium/server/wire"
)

// The bounds of asking for metadata: how long a server may take, how long the others may take once
// the leader has answered, the pause between two rounds, how much of a slow answer counts for the
// way there and back, and how much a server may answer.
const (
	statusTime = time.Second
	otherTime  = 50 * time.Millisecond
	roundPause = 10 * time.Millisecond
	mostTook   = 100 * time.Millisecond
	maxStatus  = 1 << 20
	maxServers = 1024
)

// metadata is what the client knows of the cluster (DLedger's MetadataUpdater).
type metadata struct {
	begun     time.Time     // when the client was made
	committed atomic.Uint64 // the highest index that the cluster has reported as committed

	mu sync.Mutex
	identity
	seeds   []string
	known   []string           // addresses, seeds first
	servers map[string]*server // by address
	next    int                // which of known to ask when no leader is known

	leader   string      // the address at which a server said that it leads; empty for not known
	leaderID raft.NodeID // that server's
	term     raft.Term   // in which it leads
	led      raft.Term   // the highest term of a leader that this client ever knew
	met      raft.Term   // of the server that named the members in known

	wake chan struct{} // makes the updater ask at once
	news chan struct{} // closed and replaced with each answer
}

// server is what is known of the server at one address.
type server struct {
	term     raft.Term
	asking   bool          // the updater waits for its answer
	silent   time.Time     // when it was first asked without an answer since; zero if it answered
	answered time.Time     // when it last answered
	took     time.Duration // how long that answer took

	cluster  string    // the UUID that it last reported; empty if unknown
	enforces bool      // its last response had wire.HeaderCluster, so it also checks that header
	opaque   bool      // something else answers for /v1/status, and no response names a cluster
	failed   time.Time // when a status request last failed; zero if it has responded since
}

func (m *metadata) init(seeds []string) {
	m.seeds, m.known = slices.Clone(seeds), slices.Clone(seeds)
	m.servers = map[string]*server{}
	for _, a := range seeds {
		m.servers[a] = &server{}
	}
	m.wake, m.news = make(chan struct{}, 1), make(chan struct{})
	m.changed = make(chan struct{})
}

// sawCommitted records an index that is known to be committed.
func (m *metadata) sawCommitted(index raft.Index) {
	for {
		old := m.committed.Load()
		if uint64(index) <= old || m.committed.CompareAndSwap(old, uint64(index)) {
			return
		}
	}
}

// target returns the address to send a request to: the leader's, unless any server will do, else
// one after the other of those that answer. The term is that of the newest leader known until now.
func (m *metadata) target(any bool) (string, raft.Term) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.leader != "" && !any {
		return m.leader, m.led
	}
	now := time.Now()
	for _, untried := range [...]bool{false, true} { // one that has never responded may be frozen
		for range m.known {
			m.next++
			a := m.known[m.next%len(m.known)]
			s := m.servers[a]
			if s.answered.IsZero() == untried && !s.overdue(now, otherTime) &&
				!m.foreign(s.cluster) {
				return a, m.led
			}
		}
	}
	m.next++
	return m.known[m.next%len(m.known)], m.led
}

// doubt forgets that the server at an address leads, until it says so again.
func (m *metadata) doubt(addr string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.leader == addr {
		m.leader, m.leaderID, m.term = "", 0, 0
	}
}

// ask makes the updater ask at once. The channel is that of answer.
func (m *metadata) ask() <-chan struct{} {
	m.stir()
	return m.answer()
}

// stir wakes the updater, or lets it go round once more.
func (m *metadata) stir() {
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

// answer returns a channel that is closed with the next answer of a server.
func (m *metadata) answer() <-chan struct{} {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.news
}

func (m *metadata) addresses() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.known)
}

// toAsk returns the servers that the updater does not wait for already.
func (m *metadata) toAsk() (addrs []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, a := range m.known {
		if s := m.servers[a]; !s.asking {
			s.asking = true
			addrs = append(addrs, a)
		}
	}
	return addrs
}

// asked notes that a question has left for a server.
func (m *metadata) asked(addr string, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.servers[addr]; s != nil && s.silent.IsZero() {
		s.silent = now
	}
}

// learn takes in what the server at an address answered. Only a server that itself says that it
// leads is taken for the leader: it can be reached, which a leader known by hearsay may not.
func (m *metadata) learn(addr string, st *wire.Metadata, took time.Duration) {
	for i := range st.Nodes {
		m.sawCommitted(st.Nodes[i].CommitIndex)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.servers[addr]; s != nil {
		s.term, s.took = st.Term, min(took, mostTook)
		s.answered, s.silent = time.Now(), time.Time{}
	}
	switch {
	case leads(st) && st.Term >= m.term:
		if m.leader == "" || m.leaderID != st.ID || m.term != st.Term {
			m.leader, m.leaderID, m.term = addr, st.ID, st.Term
		}
		m.led = max(m.led, st.Term)
		m.meet(st)
	case m.leader == addr:
		m.leader, m.leaderID, m.term = "", 0, 0
	case m.leader == "" && st.Term >= m.met:
		m.meet(st)
	}
	close(m.news)
	m.news = make(chan struct{})
}

// meet takes the members that a server names, besides the seeds, for those that can be asked.
func (m *metadata) meet(st *wire.Metadata) {
	m.met = st.Term
	known := slices.Clone(m.seeds)
	for _, s := range st.Members[:min(len(st.Members), maxServers)] {
		if s.Address != "" && !slices.Contains(known, s.Address) {
			known = append(known, s.Address)
		}
	}
	servers := make(map[string]*server, len(known))
	for _, a := range known {
		if servers[a] = m.servers[a]; servers[a] == nil {
			servers[a] = &server{}
			m.stir()
		}
	}
	m.known, m.servers = known, servers
	if m.conflict != nil {
		m.updateConflict()
	}
}

// update keeps the metadata fresh until the context ends. It is the only one that starts questions
// which nobody waits for, so that Close can wait for their end.
func (c *Client) update(ctx context.Context) {
	t := time.NewTicker(c.opt.Refresh)
	defer t.Stop()
	for {
		for _, a := range c.metadata.toAsk() {
			c.over.Go(func() { c.pollStatus(ctx, a) })
		}
		if !timeutil.Sleep(ctx, roundPause) {
			return
		}
		select {
		case now := <-t.C:
			c.pipes.sweep(now)
		case <-c.metadata.wake:
		case <-ctx.Done():
			return
		}
	}
}
