package membership

// This file has the forms of the changes that can be repeated after an unknown outcome.
//
// A status shows a configuration as soon as it is appended, and a new leader may still discard it.
// A change that seems to be in effect is therefore submitted again. The leader appends nothing for
// it, and accepts it only when its configuration is committed.

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// EnsureLearner is like Add, but checks that an existing learner has, or runs at, the address.
func (m *Changer) EnsureLearner(ctx context.Context, id raft.NodeID, addr string) error {
	s, err := m.surveyForAdding(ctx, id, addr)
	if err != nil {
		return err
	}
	if err := m.Add(ctx, s, id, addr); err != nil {
		return err
	}
	return m.AwaitLearner(ctx, id)
}

// EnsureVoter adds and promotes a server. It skips the steps that are already done.
func (m *Changer) EnsureVoter(ctx context.Context, id raft.NodeID, addr string) error {
	s, err := m.surveyForAdding(ctx, id, addr)
	if err != nil {
		return err
	}
	switch err := m.Add(ctx, s, id, addr); {
	case errors.Is(err, errVoter):
		return m.vote(ctx, id, nil)
	case err != nil:
		return err
	}
	return m.Promote(ctx, id, nil)
}

// Join adds a server, promotes it, and removes the servers in old. s is a current survey. If the
// server is a voter at that address already, Join resumes an earlier attempt.
func (m *Changer) Join(ctx context.Context, s *survey.Survey, id raft.NodeID, addr string,
	old []raft.NodeID) error {
	m.members = s.Members
	absent, r := checkMembers(s, old...), member(s, id)
	voter := r != nil && slices.Contains(s.Members.Voters, id) && mayBeAt(ctx, r, addr)
	switch {
	case voter && len(old) == 0:
		return m.ConfirmVoter(ctx, id, checkNotVoters(s, id))
	case voter && absent != nil && s.MayHaveHad(old[0]):
		// An earlier attempt may have ended before every group had removed the old server, so
		// submit the change again. If the servers report that they have never heard of old[0],
		// MayHaveHad is false, and the next case returns an error.
		return m.vote(ctx, id, old)
	case absent != nil:
		return absent
	case voter && id != old[0]:
		return fmt.Errorf("%w; if %v is the replacement, only 'raftarium members remove %d' is "+
			"left to do", checkNotVoters(s, id), id, old[0])
	}

	if err := m.Add(ctx, s, id, addr); err != nil {
		return err
	}
	return m.Promote(ctx, id, old)
}

// mayBeAt reports whether the member r may have the address addr. That is the case if addr or
// r.Address is empty (unknown), or if the two addresses match according to sameAddress.
func mayBeAt(ctx context.Context, r *survey.Server, addr string) bool {
	return addr == "" || r.Address == "" || sameAddress(ctx, r.Address, addr)
}

// EnsurePromoted is like Promote, but looks the server up, and also accepts a voter.
func (m *Changer) EnsurePromoted(ctx context.Context, id raft.NodeID) error {
	s, err := m.Lookup(ctx, id)
	switch {
	case err != nil:
		return err
	case slices.Contains(s.Members.Voters, id):
		return m.vote(ctx, id, nil)
	}
	return m.Promote(ctx, id, nil)
}

// EnsureRemoved is like Remove, but looks the server up. It returns a *NotMemberError if the server
// was not a member when this Changer first looked, and no group has it as a member now.
func (m *Changer) EnsureRemoved(ctx context.Context, id raft.NodeID) error {
	s, absent := m.Lookup(ctx, id)
	if s == nil {
		return absent
	}
	m.found = m.found || !errors.As(absent, new(*NotMemberError))
	if err := m.Remove(ctx, id); err != nil || m.found || m.obstacle != "" {
		return err
	}
	return absent
}

// surveyForAdding surveys the cluster. It returns an error if addr is not valid for that cluster,
// or if id is a member at another address, unless it is a learner that runs only at addr.
func (m *Changer) surveyForAdding(ctx context.Context, id raft.NodeID,
	addr string) (*survey.Survey, error) {
	s, err := survey.Take(ctx, m.Cluster)
	if err != nil {
		return nil, err
	}

	switch r, invalid := member(s, id), address.CheckServer(id, addr); {
	case s.Local && addr != "":
		return nil, fmt.Errorf("this is a cluster of 'raftarium run', which starts the new server "+
			"by itself: add %v with an empty address", id)
	case s.Local:
	case invalid != nil:
		return nil, invalid
	case !address.Dialable(addr):
		return nil, fmt.Errorf("the other servers cannot connect to %v at %s; use the address "+
			"under which they reach it", id, addr)
	case m.correctsAddress(ctx, s, id, addr):
		// The learner may only be down, so the new address needs evidence.
		if !m.runsAt(ctx, s, id, addr) {
			return nil, fmt.Errorf("%v is a learner at %s, and responds neither there nor at %s; "+
				"to correct its address, start it and repeat this call, or remove it with "+
				"RemoveMember and add it again with the same ID", id, r.Address, addr)
		}
	case r != nil && r.Address != "" && !sameAddress(ctx, r.Address, addr):
		return nil, fmt.Errorf("%v is a member already, at %s and not at %s; a new server needs "+
			"an ID that none had before", id, r.Address, addr)
	}
	return s, nil
}

// correctsAddress reports whether id is a learner that has another address than addr, and does not
// respond at that address. A mistyped address leaves such a learner behind.
func (m *Changer) correctsAddress(ctx context.Context, s *survey.Survey, id raft.NodeID,
	addr string) bool {
	r := member(s, id)
	return addr != "" && r != nil && r.Address != "" && slices.Contains(s.Members.Learners, id) &&
		!sameAddress(ctx, r.Address, addr) && !m.runsAt(ctx, s, id, r.Address)
}

// runsAt reports whether the server id of the surveyed cluster responds at addr.
func (m *Changer) runsAt(ctx context.Context, s *survey.Survey, id raft.NodeID, addr string) bool {
	v := m.probe(ctx, s, addr)
	return v.Cluster == s.Cluster && v.ID == id
}

// sameAddress reports whether two addresses are equal, or resolve to the same port and IP address.
// A server announces its own spelling of its address, which may replace the administrator's.
func sameAddress(ctx context.Context, a, b string) bool {
	hostA, portA, _ := net.SplitHostPort(a) // both addresses have been checked
	hostB, portB, _ := net.SplitHostPort(b)
	if portA != portB || strings.EqualFold(hostA, hostB) {
		return portA == portB
	}
	// A name that does not resolve has no IP addresses, so it matches nothing.
	ipsA, _ := net.DefaultResolver.LookupIP(ctx, "ip", hostA)
	ipsB, _ := net.DefaultResolver.LookupIP(ctx, "ip", hostB)
	return slices.ContainsFunc(ipsA, func(ip net.IP) bool {
		return slices.ContainsFunc(ipsB, ip.Equal)
	})
}
