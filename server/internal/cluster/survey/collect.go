package survey

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	// gracePeriod is how long a survey waits for the remaining servers after the first response.
	gracePeriod = 2 * time.Second
	// briefGrace replaces gracePeriod for a response that is not essential. Behind a tunnel, the
	// members' own addresses may never respond.
	briefGrace = 300 * time.Millisecond
)

// report is the result of asking one server.
type report struct {
	endpoint.View // Address is where the request was sent
	metrics       string
	groups        []string           // the additional Raft groups that the server is known to run
	listed        bool               // groups is complete
	running       []wire.GroupStatus // the server's own list, if listed is set
	// member is the member that was asked through the server at Address. It is 0 if that server was
	// asked about itself.
	member raft.NodeID
}

// collector gathers the reports of one cluster.
type collector struct {
	remote    Cluster
	pool      *endpoint.Pool
	cluster   string // the UUID; empty if group is set
	group     string // the Raft group, if it is not the pool's group
	reports   []report
	asked     map[raft.NodeID]bool // members that need no further forwarded status request
	tunnelled func() bool          // reports whether no member responds at its own address
}

// foreignError reports that a server of a different cluster responds at a member's address. Its
// value is the UUID of that cluster.
type foreignError string

// Error implements error.
func (e foreignError) Error() string { return "its address belongs to cluster " + string(e) }

// direct converts the view from a probe into a report that is successful only if it comes from the
// collector's cluster.
func (c *collector) direct(v endpoint.View) report {
	switch {
	case !v.HasStatus():
	case v.Cluster == c.cluster:
		v.Err = nil
	default:
		v.Err = foreignError(v.Cluster)
	}
	return report{View: v}
}

// statuses returns the statuses in the successful reports.
func (c *collector) statuses() (all []wire.Metadata) {
	for i := range c.reports {
		if c.reports[i].Err == nil {
			all = append(all, c.reports[i].Metadata)
		}
	}
	return all
}

// find returns the first report that matches, or nil.
func (c *collector) find(matches func(*report) bool) *report {
	for i := range c.reports {
		if matches(&c.reports[i]) {
			return &c.reports[i]
		}
	}
	return nil
}

// heard reports whether a member has sent its status.
func (c *collector) heard(id raft.NodeID) bool {
	return c.find(func(r *report) bool { return r.Err == nil && r.ID == id }) != nil
}

// linkTo returns what a report says about its server's connection to a member: "" if it is
// connected, and otherwise the reason. listed is false if the report says nothing about it.
func (r *report) linkTo(id raft.NodeID) (unreachable string, listed bool) {
	i := slices.IndexFunc(r.Members, func(m wire.MemberStatus) bool { return m.ID == id })
	if r.Err != nil || r.ID == 0 || i < 0 {
		return "", false
	}
	return r.Members[i].Unreachable, true
}

// reaches reports whether the report's server is connected to a member.
func (r *report) reaches(id raft.NodeID) bool {
	unreachable, listed := r.linkTo(id)
	return listed && unreachable == ""
}

// complete polls the members that the endpoints list. If details is false, it stops once the leader
// has responded.
func (c *collector) complete(ctx context.Context, details bool) {
	// An endpoint may have an old configuration, so repeat until the reports reveal nothing new.
	for known := 0; known < len(c.reports); {
		known = len(c.reports)
		newest := c.newest()
		if newest.ID == 0 || (newest.IsLeader() && !details) {
			return // the supervisor of 'raftarium run' reports on all its servers
		}
		c.askMembers(ctx, newest.Members, details)
	}
	if details {
		// A server that lists different members is either stale or has a divergent history. Poll
		// those members to find out which.
		for _, status := range c.statuses() {
			c.askMembers(ctx, status.Members, false)
		}
	}
}

// askMembers asks the members that have not sent their status yet, because a server reports details
// only about itself. If every report is needed, it waits longer, and also asks the members through
// a server that has responded.
func (c *collector) askMembers(ctx context.Context, members []wire.MemberStatus, needed bool) {
	grace := briefGrace
	if needed {
		grace = gracePeriod
	}

	more := make([][]report, len(members))
	var wait sync.WaitGroup
	for i, m := range members {
		if m.Address == "" || c.heard(m.ID) {
			continue
		}

		var ways []func(context.Context) report
		if c.group == "" && !c.probed(m.Address) {
			ways = append(ways, func(ctx context.Context) report {
				return c.probe(ctx, m.Address, grace)
			})
		}

		via := c.find(func(r *report) bool { return r.member == 0 && r.reaches(m.ID) })
		if needed && via != nil && !c.asked[m.ID] {
			c.asked[m.ID] = true
			ways = append(ways, func(ctx context.Context) report {
				return c.ask(ctx, via.Address, m.ID, "")
			})
		}

		wait.Go(func() { more[i] = race(ctx, m.ID, ways) })
	}

	wait.Wait()
	c.reports = append(c.reports, slices.Concat(more...)...)
}

// race asks a member in several ways at once. It returns the first report from that member, or else
// all the reports.
func race(ctx context.Context, id raft.NodeID, ways []func(context.Context) report) (all []report) {
	var wait sync.WaitGroup
	defer wait.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make(chan report, len(ways))
	for _, ask := range ways {
		wait.Go(func() { results <- ask(ctx) })
	}
	for range ways {
		r := <-results
		if r.Err == nil && r.ID == id {
			return []report{r}
		}
		all = append(all, r)
	}
	return all
}

// probed reports whether an address has been asked about itself.
func (c *collector) probed(address string) bool {
	return c.find(func(r *report) bool { return r.Address == address && r.member == 0 }) != nil
}

// probe asks a member at its own address.
func (c *collector) probe(ctx context.Context, address string, grace time.Duration) report {
	round := c.remote.Round(grace)
	round.Decisive = nil // the cluster has responded already
	return c.direct(c.pool.ProbeAll(ctx, []string{address}, round)[0])
}

// errNoRelay reports that a server did not respond with the requested member's status.
var errNoRelay = errors.New("the request was not forwarded")

// unreachableError is a server's explanation why it could not forward a request to a member.
type unreachableError string

// Error implements error.
func (e unreachableError) Error() string { return string(e) }

// ask requests a member's status from the server at via, which forwards the request unless it is
// that member or id is 0. query has further URL parameters, each followed by "&".
func (c *collector) ask(ctx context.Context, via string, id raft.NodeID, query string) report {
	if id != 0 {
		query += fmt.Sprintf("member=%d", id)
	}
	r := report{Address: via, member: id}
	ctx, cancel := context.WithTimeout(ctx, c.remote.Round(gracePeriod).Grace)
	defer cancel()
	body, err := c.get(ctx, via, wire.GroupPath(c.group, "/v1/status?"+query))
	rejected, _ := errors.AsType[*endpoint.StatusError](err)
	switch {
	case rejected != nil && rejected.Why == raft.WhyUnreachable.Name():
		r.Err = unreachableError(rejected.Error())
	case errors.Is(err, context.DeadlineExceeded):
		r.Err = context.DeadlineExceeded
	case err != nil:
		r.Err = err
	case json.Unmarshal(body, &r.Metadata) != nil, id != 0 && r.ID != id,
		c.group == "" && r.Cluster != c.cluster:
		r.Err = errNoRelay
	}
	return r
}

// fetchMetrics adds the metrics to all successful reports. It names the member in each request,
// because a load balancer might otherwise choose a different one than for the status.
func (c *collector) fetchMetrics(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, c.remote.Round(gracePeriod).Timeout)
	defer cancel()
	var wait sync.WaitGroup
	for i := range c.reports {
		if r := &c.reports[i]; r.Err == nil {
			wait.Go(func() {
				// Metrics are optional: without them, the values that they hold are unknown.
				metrics, _ := c.get(ctx, r.Address, fmt.Sprintf("/metrics?member=%d", r.ID))
				r.metrics = groupMetrics(string(metrics), c.pool.Options().Group)
				r.groups = groupsIn(string(metrics))
			})
		}
	}
	wait.Wait()
}

// get returns the response to a GET request.
func (c *collector) get(ctx context.Context, address, path string) ([]byte, error) {
	body, err := c.pool.Open(ctx, address, &endpoint.Request{Method: http.MethodGet, Path: path})
	if err != nil {
		return nil, err
	}
	return endpoint.ReadBody(body)
}

// inNetwork reports whether some member responds at its own address. If none does, the command runs
// behind a tunnel or a proxy, and its failure to reach a member says nothing about that member.
func (c *collector) inNetwork(ctx context.Context) bool {
	for _, m := range c.newest().Members {
		reached := func(r *report) bool {
			return r.Err == nil && r.ID == m.ID && r.Address == m.Address && r.member == 0
		}
		if c.find(reached) != nil {
			return true
		}
		if c.heard(m.ID) && !c.probed(m.Address) {
			if r := c.probe(ctx, m.Address, briefGrace); reached(&r) {
				return true
			}
		}
	}
	return false
}
