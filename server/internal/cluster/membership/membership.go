// Package membership changes the members and the leader of a running cluster safely. A new server
// joins as a learner and becomes a voter only after it has caught up, so that it never delays
// commits. A request that may have been executed is repeated only if a server has responded that
// the change waits for a group (groups.go).
//
// The commands and the Go client share this package, so it imports neither the server nor the
// client. Each of them implements Cluster, and adds its own advice to the errors.
package membership

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/wire"
)

// Changer changes the members of one cluster. It is not safe for concurrent use.
type Changer struct {
	Cluster  Cluster
	Progress Progress
	changed  wire.ChangeRequest // the most recently submitted change
	members  wire.Configuration // the most recently reported members
	found    bool               // EnsureRemoved has seen that its server may be a member
	added    bool               // every group has the learner that Add has added
	obstacle string             // the last reason why a change had to wait for a group
}

// Progress receives the steps of a change.
type Progress interface {
	// Added reports that a server has become a learner.
	Added(id raft.NodeID)
	// Waiting reports a new reason why a learner is not catching up.
	Waiting(id raft.NodeID, why Obstacle)
	// CatchingUp reports how many entries a learner lacks. It is called with 0 before the
	// promotion.
	CatchingUp(id raft.NodeID, missing uint64)
	// WaitingForGroup repeatedly reports which group the change waits for, and why.
	WaitingForGroup(obstacle string)
}

// Silent is a Progress that reports nothing.
type Silent struct{}

// Added implements Progress.
func (Silent) Added(raft.NodeID) {}

// Waiting implements Progress.
func (Silent) Waiting(raft.NodeID, Obstacle) {}

// CatchingUp implements Progress.
func (Silent) CatchingUp(raft.NodeID, uint64) {}

// WaitingForGroup implements Progress.
func (Silent) WaitingForGroup(string) {}

// resultTimeout is how long to wait for a committed change to show up in the servers' status.
const resultTimeout = 2 * time.Second

// Result returns the members after a change. Servers learn of a change at different times, so it
// polls until the change is visible or resultTimeout expires. A server that was removed may never
// learn of it. If that is the only one within reach, Result applies the change to its last report.
func (m *Changer) Result(ctx context.Context) (wire.Configuration, error) {
	ctx, cancel := context.WithTimeout(ctx, resultTimeout)
	defer cancel()
	for {
		s, err := survey.Take(ctx, m.Cluster)
		switch {
		case endpoint.IsClusterError(err):
			return wire.Configuration{}, err
		case err == nil && reflect.DeepEqual(s.Members, apply(s.Members, &m.changed)):
			return s.Members, nil
		case err == nil:
			m.members = s.Members
		}
		if !timeutil.Sleep(ctx, 50*time.Millisecond) {
			return apply(m.members, &m.changed), nil
		}
	}
}

// apply returns the configuration that results from a change once it is complete.
func apply(c wire.Configuration, change *wire.ChangeRequest) wire.Configuration {
	named := slices.Concat(change.Vote, change.Learn, change.Remove)
	update := func(ids, added []raft.NodeID) []raft.NodeID {
		ids = slices.DeleteFunc(append([]raft.NodeID{}, ids...), func(id raft.NodeID) bool {
			return slices.Contains(named, id)
		})
		ids = append(ids, added...)
		slices.Sort(ids)
		return ids
	}
	return wire.Configuration{Voters: update(c.Voters, change.Vote), Outgoing: []raft.NodeID{},
		Learners: update(c.Learners, change.Learn)}
}

// NotMemberError reports that a server is neither a voter nor a learner.
type NotMemberError struct {
	ID      raft.NodeID
	Members []raft.NodeID
}

// Error implements error.
func (e *NotMemberError) Error() string {
	return fmt.Sprintf("%v is not a member; the members are %s", e.ID, humanize.List(e.Members))
}

// Lookup surveys the cluster. It returns a *NotMemberError if id is neither a voter nor a learner.
// The survey is nil only if it could not be taken.
func (m *Changer) Lookup(ctx context.Context, id raft.NodeID) (*survey.Survey, error) {
	s, err := survey.Take(ctx, m.Cluster)
	if err != nil {
		return nil, err
	}
	m.members = s.Members
	return s, checkMembers(s, id)
}

// ErrNoLeader stands for the response of a server that knows no leader.
var ErrNoLeader = &endpoint.StatusError{Status: http.StatusServiceUnavailable,
	ErrorBody: wire.ErrorBody{Error: "there is no leader", Why: raft.WhyNotLeader.Name()}}

// checkMembers returns an error unless the survey lists all the servers. Without a leader, its list
// may be arbitrarily old.
func checkMembers(s *survey.Survey, ids ...raft.NodeID) error {
	all := slices.Concat(s.Members.Voters, s.Members.Learners)
	for _, id := range ids {
		switch {
		case slices.Contains(all, id):
		case s.Leader == 0:
			return fmt.Errorf("it is unknown whether %v is a member, because %w", id, ErrNoLeader)
		default:
			return &NotMemberError{id, all}
		}
	}
	return nil
}

// changeTimeout limits one configuration change request. It must exceed the server's own limit of
// 35 s.
const changeTimeout = time.Minute

// change submits one configuration change, provided that the given servers are members. The text in
// what prefixes any error.
func (m *Changer) change(ctx context.Context, what string, c wire.ChangeRequest,
	members []raft.NodeID) error {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	m.changed = c
	// The server would demote a voter that is named as a learner. Another administrator may promote
	// it while this request is retried, so every attempt checks.
	err := submit(ctx, m.Cluster, what, "/v1/admin/change?brief", c, func(s *survey.Survey) error {
		return cmp.Or(checkNotVoters(s, c.Learn...), checkMembers(s, members...))
	})
	r, refused := errors.AsType[*endpoint.StatusError](err)
	if refused && r.Why == raft.WhyWouldStall.Name() && !exit.Interrupted(ctx) {
		return m.explainLostQuorum(err)
	}
	return err
}

// errVoter is wrapped by the error for a server that cannot be added because it is a voter.
var errVoter = errors.New("a member already; a new server needs an ID that none had before")

func checkNotVoters(s *survey.Survey, ids ...raft.NodeID) error {
	for _, id := range ids {
		if slices.Contains(s.Members.Voters, id) {
			return fmt.Errorf("%v is %w", id, errVoter)
		}
	}
	return nil
}

// Add adds a server as a learner, unless it is one already. s is a current survey of the cluster.
// address is empty for a cluster of 'raftarium run', which chooses the address itself. An
// existing learner gets the new address if it does not respond at its current one. Add does not
// wait for the other groups, so Promote or AwaitLearner must follow.
func (m *Changer) Add(ctx context.Context, s *survey.Survey, id raft.NodeID, address string) error {
	m.members = s.Members
	if err := checkNotVoters(s, id); err != nil {
		return err
	}
	if slices.Contains(s.Members.Learners, id) && !m.correctsAddress(ctx, s, id, address) {
		return nil
	}
	c := wire.ChangeRequest{Learn: []raft.NodeID{id}}
	if address != "" {
		if err := m.checkNewcomer(ctx, s, id, address); err != nil {
			return fmt.Errorf("adding %v: %w", id, err)
		}
		c.Addresses = map[raft.NodeID]string{id: address}
	}
	err := m.change(ctx, fmt.Sprintf("adding %v", id), c, nil)
	if err != nil && obstacleOf(err) == "" {
		return err
	}
	m.added = err == nil
	m.Progress.Added(id)
	return nil
}

// AwaitLearner waits until every group has a server as a learner.
func (m *Changer) AwaitLearner(ctx context.Context, id raft.NodeID) error {
	if m.added {
		return nil
	}
	return m.complete(ctx, fmt.Sprintf("adding %v", id),
		wire.ChangeRequest{Learn: []raft.NodeID{id}})
}

// Remove removes a voter or a learner.
func (m *Changer) Remove(ctx context.Context, id raft.NodeID) error {
	return m.complete(ctx, fmt.Sprintf("removing %v", id),
		wire.ChangeRequest{Remove: []raft.NodeID{id}})
}

// Promote waits until a learner has caught up and then makes it a voter. The servers in old, if
// any, are removed in the same change, using joint consensus. If the wait fails, the error is a
// *CatchUpError.
func (m *Changer) Promote(ctx context.Context, id raft.NodeID, old []raft.NodeID) error {
	if err := m.catchUp(ctx, id); err != nil {
		return err
	}
	m.Progress.CatchingUp(id, 0)
	return m.vote(ctx, id, old)
}

func (m *Changer) vote(ctx context.Context, id raft.NodeID, old []raft.NodeID) error {
	return m.complete(ctx, fmt.Sprintf("giving %v a vote", id), wire.ChangeRequest{
		Vote: []raft.NodeID{id}, Remove: old, Joint: len(old) > 0})
}

// explainLostQuorum adds the unavailable voters to the error of a change that was refused because
// it would leave no quorum.
func (m *Changer) explainLostQuorum(refusal error) error {
	ctx, cancel := m.Cluster.DiagnosisContext()
	defer cancel()
	var down []string
	if s, err := survey.Inspect(ctx, m.Cluster); err == nil {
		voters := apply(s.Members, &m.changed).Voters
		for _, r := range s.Servers {
			if r.Problem != "" && slices.Contains(voters, r.ID) {
				down = append(down, fmt.Sprintf("%v at %s is unavailable (%s)", r.ID, r.Address,
					r.Problem))
			}
		}
	}
	if len(down) == 0 {
		return fmt.Errorf("%w; 'raftarium status' shows the servers", refusal)
	}
	return fmt.Errorf("%w; %s; first restart or remove each server that is down", refusal,
		strings.Join(down, ", "))
}
