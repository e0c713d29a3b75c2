package statustest

import (
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// act performs one random action of a visitor. The simulator may refuse it.
func (r *Run) act() {
	id := r.server()
	if len(r.planned) == 0 && r.seed%7 < 2 && r.random.IntN(3) == 0 {
		r.planCompoundFault()
	}
	if len(r.planned) > 0 {
		for _, c := range r.planned[0] {
			r.do(c)
		}
		r.planned = r.planned[1:]
		return
	}

	switch n := r.random.IntN(30); {
	case n < 6:
		r.writes++
		r.do(trace.Command{Kind: trace.CommandPropose, Node: id, Key: pick(r, "x", "y"),
			Value: strconv.Itoa(r.writes)})
	case n < 7 || n == 24 || n == 25:
		r.do(trace.Command{Kind: trace.CommandRead, Node: id, Key: pick(r, "x", "x", "y")})
	case n == 26:
		r.do(trace.Command{Kind: trace.CommandTransfer, Node: r.anyServer()})
	case n > 26 && r.seed%4 == 3:
		r.changeConditions(id)
	case n > 26: // nothing happens
	case n < 10:
		r.do(trace.Command{Kind: pick(r, trace.CommandKill, trace.CommandPause), Node: id})
	case n < 12:
		r.do(trace.Command{Kind: trace.CommandCampaign, Node: r.anyServer()})
	case n < 13:
		r.do(trace.Command{Kind: trace.CommandSnapshot})
	case n < 15:
		r.changeMembers(id)
	case n < 19:
		r.breakLinks(id)
	case n < 21:
		r.do(trace.Command{Kind: trace.CommandHealAll})
	default:
		r.repairServers()
	}
}

func (r *Run) do(c trace.Command) {
	r.viewer.Do(c)
}

func (r *Run) anyServer() raft.NodeID { return raft.NodeID(1 + r.random.IntN(r.Cluster.Servers())) }

// server returns a random server, and prefers leaders.
func (r *Run) server() raft.NodeID {
	for range 3 {
		if s, _ := r.Cluster.Status(r.anyServer()); s.Role == raft.Leader {
			return s.ID
		}
	}
	return r.anyServer()
}

func (r *Run) changeMembers(id raft.NodeID) {
	old, added := []raft.NodeID{id}, []raft.NodeID{raft.NodeID(r.Cluster.Servers() + 1)}
	r.do(trace.Command{Kind: trace.CommandChange,
		Change: pick(r, raft.Change{Vote: added}, raft.Change{Learn: added},
			raft.Change{Remove: old, Joint: true}, raft.Change{Vote: added, Remove: old})})
}

func (r *Run) breakLinks(id raft.NodeID) {
	last := raft.NodeID(r.Cluster.Servers())
	switch r.random.IntN(5) {
	case 0:
		r.do(trace.Command{Kind: trace.CommandCut, From: id, To: r.anyServer(),
			Both: pick(r, false, true)})
	case 1:
		link := r.Cluster.Config().Link
		link.Clog = pick(r, false, true)
		if !link.Clog {
			link.Loss = 1_000_000
		}
		r.do(trace.Command{Kind: trace.CommandLink, From: id, To: r.anyServer(), Link: link})
	case 2:
		inbound := pick(r, false, true)
		for peer := raft.NodeID(1); peer <= last; peer++ {
			cut := trace.Command{Kind: trace.CommandCut, From: id, To: peer}
			if inbound {
				cut.From, cut.To = peer, id
			}
			r.do(cut)
		}
	default:
		groups := make([][]raft.NodeID, pick(r, 2, 2, 3))
		for i, n := range r.random.Perm(int(last)) {
			groups[i%len(groups)] = append(groups[i%len(groups)], raft.NodeID(n+1))
		}
		r.do(trace.Command{Kind: trace.CommandPartition, Groups: groups})
	}
}

// planCompoundFault plans a fault that single random actions rarely produce.
func (r *Run) planCompoundFault() {
	var ids []raft.NodeID
	for _, n := range r.random.Perm(r.Cluster.Servers()) {
		ids = append(ids, raft.NodeID(n+1))
	}
	split := func(groups ...[]raft.NodeID) trace.Command {
		return trace.Command{Kind: trace.CommandPartition, Groups: groups}
	}
	minority, last := (len(ids)-1)/2, ids[len(ids)-1]
	switch r.random.IntN(4) {
	case 0: // a one-way cut takes the majority from the larger side
		r.planned = [][]trace.Command{{split(ids[:minority], ids[minority:]),
			{Kind: trace.CommandCut, From: last, To: ids[minority]}}}
	case 1: // a three-way split, and then a crash that makes no difference
		r.planned = [][]trace.Command{{split(ids[:minority], ids[minority:len(ids)-1])},
			{{Kind: trace.CommandKill, Node: ids[0]}}}
	default: // a server is removed while it is cut off, so it never learns of its removal
		r.planned = [][]trace.Command{{split(ids[:1], ids[1:]),
			{Kind: trace.CommandChange, Change: raft.Change{Remove: ids[:1]}}}, nil, nil,
			{{Kind: trace.CommandHealAll}}, nil, nil}
	}
}

func (r *Run) killAll() {
	for id := range raft.NodeID(r.Cluster.Servers()) {
		r.do(trace.Command{Kind: trace.CommandKill, Node: id + 1})
	}
}

func (r *Run) repairServers() {
	for id := range raft.NodeID(r.Cluster.Servers()) {
		kind := trace.CommandRestart
		if _, alive := r.Cluster.Status(id + 1); alive {
			kind = trace.CommandResume
		} else if r.Cluster.Config().Store == "memory" {
			kind = trace.CommandWipe
		}
		r.do(trace.Command{Kind: kind, Node: id + 1})
	}
}

// changeConditions changes a setting, a disk or a clock.
func (r *Run) changeConditions(id raft.NodeID) {
	const ms = raft.Millisecond
	set := func(setting trace.Setting, value trace.Settings) trace.Command {
		return trace.Command{Kind: trace.CommandSet, Setting: setting, Settings: value}
	}
	least := pick[raft.Time](r, 150*ms, 150*ms, 20*ms)
	r.do(pick(r, set(trace.SettingLoss,
		trace.Settings{Loss: pick[uint32](r, 0, 0, 300_000, 1_000_000)}),
		set(trace.SettingRoundTrip,
			trace.Settings{RoundTrip: pick[raft.Time](r, 20*ms, 200*ms, 500*ms)}),
		set(trace.SettingElections, trace.Settings{ManualElections: pick(r, false, true)}),
		set(trace.SettingElectionTimeout,
			trace.Settings{ElectionMin: least, ElectionMax: least * pick[raft.Time](r, 1, 2)}),
		trace.Command{Kind: trace.CommandDisk, Node: id,
			Disk: pick(r, trace.Disk{}, trace.Disk{Slow: 200 * ms}, trace.Disk{Stuck: true})},
		trace.Command{Kind: trace.CommandClock, Node: id, Clock: trace.NodeClock{Drift: 400_000}}))
}
