package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/cluster/membership"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// membersProgress prints the steps of a membership change.
type membersProgress struct {
	console.Progress
	cluster *remote.Cluster

	obstacle  string // the last one that was printed
	printedAt time.Time
}

var _ membership.Progress = (*membersProgress)(nil)

// Added implements membership.Progress.
func (p *membersProgress) Added(id raft.NodeID) { p.Step("%v is a learner now.", id) }

// CatchingUp implements membership.Progress.
func (p *membersProgress) CatchingUp(id raft.NodeID, missing uint64) {
	if missing == 0 {
		p.Update("%v has caught up and gets a vote", id)
		return
	}
	p.Update("%v catches up: it lacks %d entries", id, missing)
}

// Waiting implements membership.Progress.
func (p *membersProgress) Waiting(id raft.NodeID, why membership.Obstacle) {
	if why.Unreachable != nil {
		why.Text += "\n" + p.startAdvice(why.Survey, why.Unreachable)
	}
	p.Step("Waiting for %v: %s", id, why.Text)
}

// obstacleInterval limits how often an obstacle is printed, whose text changes during a long copy.
const obstacleInterval = 5 * time.Second

// WaitingForGroup implements membership.Progress.
func (p *membersProgress) WaitingForGroup(obstacle string) {
	if obstacle != p.obstacle && time.Since(p.printedAt) >= obstacleInterval {
		p.obstacle, p.printedAt = obstacle, time.Now()
		p.Step("Waiting: %s.", obstacle)
	}
}

// startAdvice explains how to start a new server that cannot be reached.
func (p *membersProgress) startAdvice(s *survey.Survey, r *survey.Server) string {
	if s.Machine != "" && s.Machine != "kv" && s.Machine != "ledger" {
		return fmt.Sprintf("If it does not run, start your program on its machine, with the "+
			"server.Config of the others, but with ID %d, Joined {%d: %q} and an empty Dir",
			r.ID, r.ID, r.Address)
	}
	encryption := ""
	isOnNetwork := func(r survey.Server) bool {
		return r.Address != "" && !address.Loopback(r.Address)
	}
	switch {
	case p.cluster.UsesTLS():
		encryption = " \\\n    --tls-ca ca.crt --tls-cert server.crt --tls-key server.key"
	case isOnNetwork(*r) || slices.ContainsFunc(s.Servers, isOnNetwork):
		encryption = " \\\n    --allow-plaintext"
	}
	advice := fmt.Sprintf("If it does not run, start it on its machine, with its own --config "+
		"file (see docs/members.md),\nor with the secret and the flags of the others:\n"+
		"  raftarium serve --id %d --peers ... --joined %d=%s \\\n    "+
		"--cluster %s --machine %s --secret-file secret --token-file token --data d%d%s",
		r.ID, r.ID, r.Address, s.Cluster, s.Machine, r.ID, encryption)
	return humanize.ShellLines(advice)
}
