package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// membership changes the members of a cluster.
type membership struct {
	access
	progress
	changed wire.ChangeRequest // what was asked for last
	json    bool
}

// run runs a change until it is done, the user ends it, or --timeout is over. Then it prints the
// members.
func (m *membership) run(cmd *cobra.Command, do func(context.Context) error) error {
	m.out = cmd.ErrOrStderr()
	ctx := cmd.Context()
	if m.timeout > 0 {
		limited, cancel := context.WithTimeout(ctx, m.timeout)
		defer cancel()
		ctx = limited
	}
	err := do(ctx)
	m.clear()
	if err != nil {
		return err
	}
	s, err := m.result(ctx)
	if err != nil {
		return err
	}
	if m.json {
		return printJSON(cmd.OutOrStdout(), s.members)
	}
	text := fmt.Sprintf("%s: %s", count(len(s.members.Voters), "voter"), names(s.members.Voters))
	if len(s.members.Learners) > 0 {
		text += fmt.Sprintf("; %s: %s", count(len(s.members.Learners), "learner"),
			names(s.members.Learners))
	}
	fmt.Fprintln(cmd.OutOrStdout(), text)
	return nil
}

// resultTime is how long the servers may take to tell of a change that is committed.
const resultTime = 2 * time.Second

// result returns the cluster after the change: not every server knows of it at once.
func (m *membership) result(ctx context.Context) (*survey, error) {
	ctx, cancel := context.WithTimeout(ctx, resultTime)
	defer cancel()
	for {
		s, err := m.survey(ctx)
		if err != nil || s.has(&m.changed) || !rest(ctx, 50*time.Millisecond) {
			return s, err
		}
	}
}

func (m *membership) flags(cmd *cobra.Command) {
	m.longFlags(cmd, 0, "give up after this time, as 5m; 0 waits for as long as it takes")
	jsonFlag(cmd, &m.json)
}

// names lists servers.
func names(ids []raft.NodeID) string {
	all := make([]string, len(ids))
	for i, id := range ids {
		all[i] = id.String()
	}
	return strings.Join(all, ", ")
}

// member reads the ID of a member.
func (m *membership) member(ctx context.Context, text string) (raft.NodeID, *survey, error) {
	id, err := parseID(text)
	if err != nil {
		return 0, nil, usagef("the server %q %w", text, err)
	}
	s, err := m.survey(ctx)
	if err != nil {
		return 0, nil, err
	}
	all := slices.Concat(s.members.Voters, s.members.Learners)
	if !slices.Contains(all, id) {
		return 0, nil, fmt.Errorf("%v is not a member; the members are %s", id, names(all))
	}
	return id, s, nil
}

// changeTime is how long the cluster may take to change its members, once all have caught up. A
// server waits for up to 35 s.
const changeTime = time.Minute

// change asks for other members.
func (m *membership) change(ctx context.Context, what string, c wire.ChangeRequest) error {
	ctx, cancel := context.WithTimeout(ctx, changeTime)
	defer cancel()
	m.changed = c
	return m.administer(ctx, what, "/v1/admin/change", c)
}

// join adds a new server, in place of others if there are any.
func (m *membership) join(ctx context.Context, text string, learner bool,
	old []raft.NodeID) error {
	s, err := m.survey(ctx)
	if err != nil {
		return err
	}
	id, address, err := newcomer(text, s.local)
	if err != nil {
		return err
	}
	c := wire.ChangeRequest{Learn: []raft.NodeID{id}}
	if address != "" {
		c.Addresses = map[raft.NodeID]string{id: address}
	}
	switch {
	case slices.Contains(s.members.Voters, id):
		return fmt.Errorf("%v is a member already; a new server needs an ID that none had before",
			id)
	case !slices.Contains(s.members.Learners, id):
		if err := m.change(ctx, fmt.Sprintf("adding %v", id), c); err != nil {
			return err
		}
		m.step("%v is a learner now.", id)
	}
	if learner {
		return nil
	}
	return m.promote(ctx, id, old)
}

// newcomer reads the ID and the address of a new server. 'raftarium run' chooses the address
// itself.
func newcomer(text string, local bool) (raft.NodeID, string, error) {
	name, _, named := strings.Cut(text, "=")
	id, err := parseID(name)
	switch {
	case err != nil:
		return 0, "", usagef("the new server %q must be ID=HOST:PORT, as 4=10.0.0.4:7001", text)
	case local && named:
		return 0, "", fmt.Errorf("this is a cluster of 'raftarium run', which starts the new "+
			"server by itself: write %d without an address", id)
	case local:
		return id, "", nil
	}
	peers, err := parsePeers("the new server", text, false)
	if err != nil {
		return 0, "", usage(err)
	}
	return id, peers[id], nil
}

// nearlyThere is how many entries a learner may still lack when it is proposed as a voter. The
// leader lets it catch up with the rest, and gives up after 30 s.
const nearlyThere = 10_000

// promote waits until a learner has caught up, and then gives it a vote, that of others if there
// are any.
func (m *membership) promote(ctx context.Context, id raft.NodeID, old []raft.NodeID) error {
	if err := m.catchUp(ctx, id); err != nil {
		m.clear()
		return fmt.Errorf("%v has no vote yet and stays a learner: %w; 'raftarium members promote "+
			"%d' goes on, 'raftarium members remove %d' takes it back", id, err, id, id)
	}
	m.now("%v has caught up and gets a vote", id)
	return m.change(ctx, fmt.Sprintf("giving %v a vote", id), wire.ChangeRequest{
		Vote: []raft.NodeID{id}, Remove: old, Joint: len(old) > 0})
}

// patientTime is how long a new server may take to connect before that is worth a line.
const patientTime = time.Second

// catchUp waits until a learner has nearly all of the log, and says what it waits for.
func (m *membership) catchUp(ctx context.Context, id raft.NodeID) error {
	said, begun := "", time.Now()
	for {
		s, err := m.survey(ctx)
		if err != nil && (ctx.Err() == nil || isClusterError(err)) {
			return err
		}
		why := "there is no leader"
		if err == nil && s.Leader != 0 {
			i := slices.IndexFunc(s.Servers, func(r surveyedServer) bool { return r.ID == id })
			if i < 0 {
				return errors.New("it is no longer a member")
			}
			r := &s.Servers[i]
			switch {
			case r.Lag != nil && *r.Lag <= nearlyThere && (r.connected || r.Role != ""):
				return nil
			case r.Lag != nil && (r.connected || r.Role != ""):
				why = ""
				m.now("%v catches up: it lacks %d entries", id, *r.Lag)
			default:
				why = m.unreached(s, r)
			}
		}
		if why != "" && why != said && time.Since(begun) > patientTime {
			m.step("Waiting for %v: %s", id, why)
			said = why
		}
		if !rest(ctx, 200*time.Millisecond) {
			return errors.New("the wait was ended")
		}
	}
}

// unreached says why the cluster does not reach a new server, and how to start it.
func (m *membership) unreached(s *survey, r *surveyedServer) string {
	if s.local || r.Problem == "" {
		return "it has not connected yet"
	}
	encrypted := ""
	if l, err := m.link(); err == nil && l.tls != nil {
		encrypted = " \\\n    --tls-ca ca.crt --tls-cert server.crt --tls-key server.key"
	}
	return fmt.Sprintf("%s\nIf it does not run, start it on its machine, with the --peers and the "+
		"secret of the others:\n  raftarium serve --id %d --peers ... --joined %d=%s \\\n    "+
		"--cluster %s --machine %s --secret-file secret --token-file token --data d%d%s",
		r.Problem, r.ID, r.ID, r.Address, s.Cluster, s.Machine, r.ID, encrypted)
}
