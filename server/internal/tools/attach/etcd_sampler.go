package attach

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

const (
	// maxMissed is the number of consecutive polling rounds without a response after which a member
	// behind a load balancer counts as not visible. A single miss may be due to chance.
	maxMissed = 8
	// forgetAfter is the number of polling rounds (about ten minutes) without a response after
	// which the sampler forgets that a member was reachable through its URL.
	forgetAfter = 2400
	// maxRetries limits the extra requests per round to reach members that responded recently.
	maxRetries = 6
	// The first search for members makes maxProbes requests to detect a load balancer, and up to
	// maxSearch requests to find all members behind it. If a load balancer picks randomly among
	// three members, the chance that it goes undetected is 1 in 6,500.
	maxProbes = 8
	maxSearch = 40
	// Each later search for members makes one request, on a new connection. Searches are infrequent
	// unless the URL is known to be a load balancer, because the URL may belong to 'kubectl
	// port-forward', which prints a line for each new connection.
	searchInterval         = 15 * time.Second
	balancedSearchInterval = time.Second
)

// sample is one response of a member.
type sample struct {
	raft   etcd.Raft
	status *etcd.Status // nil if the sample comes from /debug/vars
	took   time.Duration
}

// pollFunc fetches one sample, using the given client's connections.
type pollFunc func(context.Context, *etcd.Client) (sample, error)

// sampler polls the members behind one URL in rounds. Usually there is only one member. A load
// balancer picks a member per connection or per request, so the sampler keeps one connection open
// for each member that it has found, and makes extra requests while members are missing. It is not
// safe for concurrent use.
type sampler struct {
	client  *etcd.Client
	timeout time.Duration
	conns   []*connection
	// missed maps each member that has responded at this URL to the number of rounds since its last
	// response.
	missed   map[etcd.ID]int
	searched time.Time
}

// connection is an etcd client with its own TCP connections, so that a load balancer routes it
// independently.
type connection struct {
	*etcd.Client
	member etcd.ID // the member that responded last
	// rotating is set to maxMissed when two consecutive responses come from different members, and
	// decreases with each response. While it is positive, the load balancer probably picks a member
	// per request, so no new connection is needed to reach another member.
	rotating int
}

// round holds the results of one polling round.
type round struct {
	deliver   func(sample) // called with the first sample of each member
	responded map[etcd.ID]bool
	err       error // the first error
}

// poll runs one polling round, and returns an error if no member responded. If fewer than want
// members respond, it occasionally makes extra requests to find more.
func (s *sampler) poll(ctx context.Context, want int, f pollFunc, deliver func(sample)) error {
	for id := range s.missed {
		s.missed[id]++
		if s.missed[id] > forgetAfter {
			delete(s.missed, id)
		}
	}
	r := &round{deliver: deliver, responded: map[etcd.ID]bool{}}
	if len(s.conns) == 0 {
		s.connect()
	}
	s.request(ctx, r, f, slices.Clone(s.conns)...)
	for i := 0; i < maxRetries && len(r.responded) < len(s.visible()) && ctx.Err() == nil; i++ {
		s.request(ctx, r, f, s.spare())
	}
	if len(r.responded) == 0 {
		return r.err
	}
	s.search(ctx, r, f, want)
	return nil
}

// search makes extra requests to find members that have not responded recently.
func (s *sampler) search(ctx context.Context, r *round, f pollFunc, want int) {
	first, since := s.searched.IsZero(), time.Since(s.searched)
	limit := func() int {
		switch {
		case first && s.balanced():
			return maxSearch
		case first:
			return maxProbes
		case since > searchInterval, since > balancedSearchInterval && s.balanced():
			return 1
		}
		return 0
	}
	// The deadline limits how long a hanging member can delay the next round.
	deadline := time.Now().Add(2 * s.timeout)
	for i := 0; i < limit() && len(r.responded) < want && ctx.Err() == nil &&
		time.Now().Before(deadline); i++ {
		s.request(ctx, r, f, s.spare())
		s.searched = time.Now()
	}
}

// request polls over the given connections concurrently. It closes connections that failed or that
// reached a member that was already sampled in this round.
func (s *sampler) request(ctx context.Context, r *round, f pollFunc, conns ...*connection) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()

	type result struct {
		conn   *connection
		sample sample
		err    error
	}

	results := make(chan result, len(conns))
	for _, conn := range conns {
		go func() {
			began := time.Now()
			got, err := f(ctx, conn.Client)
			got.took = time.Since(began)
			results <- result{conn, got, err}
		}()
	}

	for range conns {
		res := <-results
		keep := len(s.conns) == 1 && etcd.Responded(res.err)
		if res.err == nil {
			keep = s.record(r, res.conn, res.sample)
		}
		r.err = cmp.Or(r.err, res.err)
		if !keep {
			res.conn.Close()
			s.conns = slices.DeleteFunc(s.conns, func(c *connection) bool { return c == res.conn })
		}
	}
}

// record attributes a sample to its member, and reports whether the connection is worth keeping.
func (s *sampler) record(r *round, conn *connection, got sample) (keep bool) {
	id := got.raft.ID
	conn.rotating = max(0, conn.rotating-1)
	if conn.member != 0 && conn.member != id {
		conn.rotating = maxMissed
	}
	conn.member, s.missed[id] = id, 0
	if r.responded[id] {
		return conn.rotating > 0
	}
	r.responded[id] = true
	r.deliver(got)
	return true
}

// spare returns a connection that may reach a member that has not been polled in this round.
func (s *sampler) spare() *connection {
	if k := slices.IndexFunc(s.conns, func(c *connection) bool { return c.rotating > 0 }); k >= 0 {
		return s.conns[k]
	}
	return s.connect()
}

func (s *sampler) connect() *connection {
	conn := &connection{Client: s.client.Fork()}
	s.conns = append(s.conns, conn)
	return conn
}

// balanced reports whether several members have responded at the URL.
func (s *sampler) balanced() bool { return len(s.missed) > 1 }

// visible returns the members that count as responding at the URL.
func (s *sampler) visible() (ids []etcd.ID) {
	for id, missed := range s.missed {
		if missed == 0 || (s.balanced() && missed < maxMissed) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (s *sampler) close() {
	for _, conn := range s.conns {
		conn.Close()
	}
}
