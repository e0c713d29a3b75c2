package assessment

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The types of package facts that appear in an Assessment.
type (
	// Tally is a count among the voters of a configuration.
	Tally = facts.Tally
	// Share is a count among one list of voters.
	Share = facts.Share
	// Entry identifies a log entry by its index and term.
	Entry = facts.Entry
)

// Input is what an Assessment is made from. Only State is required.
type Input struct {
	State  *trace.State
	Header *trace.Header
	// Now is the playback position. It can be later than the state's last event.
	Now      raft.Time
	Receipts []receipts.Receipt
	Example  *receipts.Receipt // see receipts.Log.OpenExample
	// History holds the occurrences of the run, of whose events the first Ordinal have happened.
	History *History
	Ordinal uint64
	// Lost is the entry of any client's write that the property checks have found to be lost.
	Lost Entry
	// Sampled is set while busy servers report only a sample of their events.
	Sampled bool
	// Disconnected is set if the observer has lost its connection to a live cluster.
	Disconnected bool
}

// Source describes how a cluster is observed.
type Source struct {
	RealTime  bool // the events come from real servers
	Polled    bool // the servers' status is polled, so what happens between two polls is missed
	Sampled   bool // see Input
	SkipsNoop bool // a new leader appends no entry of its own
	// Library is set if the simulated servers run another Raft library. It reports neither what a
	// leader knows of its followers, nor every change between follower and learner.
	Library bool
	// InfersProgress is set if leaders do not report their matchIndex for each follower. It is then
	// inferred from messages, or unknown.
	InfersProgress bool
	// Partial is set if the observer cannot count a majority itself, because a member is not
	// visible or the voters are not known. Conclusions then rest on the members' reports.
	Partial bool
	// Disconnected is set if the observer has no connection, or had none at the moment that is
	// assessed. The state of every server is then unknown.
	Disconnected bool
	// Blind is set if the observer knows the state of no server of a live cluster, although it once
	// did. That has been so since BlindSince.
	Blind      bool
	BlindSince raft.Time
	// Observes is set if some server reports its observations; see Server.Observed.
	Observes bool
	// Infers is set instead of Observes if the cluster is polled, so that the reports are the
	// observer's own inferences.
	Infers bool
	// TracksVisitor is set if the run was followed event by event, so that a request without a
	// receipt is known to come from another client.
	TracksVisitor bool
	// Founders is the number of servers with which a simulation started. For real servers, it also
	// counts those that were added before the observer connected.
	Founders int
}

// SeesLinks reports whether the observer learns of all faults of the network.
func (s *Source) SeesLinks() bool { return !s.Polled && !s.Partial }

// Assessment is what is the case in a cluster at one moment. It holds no pointer to the state.
type Assessment struct {
	Now        raft.Time
	Source     Source
	Guarantees Guarantees
	Servers    []Server // by ID

	// Config is the cluster's configuration, and ConfigIndex the index of its entry. Config has no
	// voters if no server has reported one. Each server also has a Config of its own.
	Config      raft.Configuration
	ConfigIndex raft.Index
	// VotersDisputed is set if a running member counts other voters than Config.
	VotersDisputed bool

	// Leader leads the highest term that a server claims, or is nil. It may be paused or not
	// visible, and need not reach a majority.
	Leader *Server
	// Former led a later term than Leader, if there is one, and no longer does. It is zero if no
	// such server is known.
	Former  Leadership
	Service Service

	Settings Settings
	Forecast Forecast

	// Requests are the visitor's, oldest first. Others has the last attempts of other clients that
	// have not succeeded, newest first.
	Requests, Others []Request
	// Example is the first screen's example write while it waits for a response, or nil.
	Example *Request

	// Conditions has the conditions of a live cluster, the worst first.
	Conditions []Condition
	// Distances has one element for each link whose round trips are slow, but harmless. They have
	// the kind LinkSlow.
	Distances []Condition
	// NoCommitFor is how long a live cluster is known to have committed nothing although writes
	// have waited or failed. It is 0 unless that is an outage.
	NoCommitFor raft.Time

	Occurrences Occurrences // of the whole cluster
	Outages     Outages

	blocked   []bool // by the positions of the sender and the receiver; empty if no link is blocked
	everyone  []raft.NodeID
	lost      Entry      // see Input
	tolerance *Tolerance // nil until it is needed
	stalled   Answer     // Unknown until it is needed

	cutOnPurpose bool // some link is blocked by an injected fault
	// unexplainedLoss is set if a server that reports no observations has just lost a message with
	// its connection to a running peer.
	unexplainedLoss bool
}

// Assessor makes assessments. It reuses its memory, so that it does not allocate in the steady
// state. The zero Assessor is ready to use.
type Assessor struct {
	result  Assessment
	configs facts.Configs
	group   []*Server // see findGroup
	grouped []bool
	reports []parsedReport // by the positions of the servers
	links   []bool         // see linksWhere
}

// Of returns an assessment of a state alone. It assumes that Raft's rules are in force unless the
// state has a violation. It ignores the observations of real servers.
func Of(s *trace.State) *Assessment { return new(Assessor).AssessSimulation(Input{State: s}) }

// Assess returns the assessment of a moment. The result is valid until the Assessor is used again.
func (m *Assessor) Assess(in Input) *Assessment {
	a := m.assessService(&in)
	a.assessDetails(&in)
	m.assessConditions(&in)
	a.Forecast = m.forecast(in.State)
	return a
}

// AssessSimulation is Assess without the steps that read the observations of real servers. A
// WebAssembly program that calls only this method is smaller.
func (m *Assessor) AssessSimulation(in Input) *Assessment {
	a := m.assessServers(&in)
	a.assessLinks(in.State)
	a.assessLeader(in.State)
	a.assessDetails(&in)
	a.Forecast = m.forecast(in.State)
	return a
}

// assessDetails performs the steps that need to know the leader, except for the conditions and the
// forecast.
func (a *Assessment) assessDetails(in *Input) {
	a.Guarantees = guaranteesOf(in)
	for i := range a.Servers {
		a.Servers[i].copyProgress(&in.State.Nodes[i])
		if a.Source.Disconnected {
			a.Servers[i].Known = false
		}
	}
	a.assessMessages(in.State)
	a.assessElections()
	a.assessFormer(in)
	a.assessRequests(in)
	a.assessOccurrences(in)
	a.assessLateCommits(in.State)
	a.assessHarm(in.State.Broken)
	a.assessSettings(in)
}

// assessService performs the first steps of Assess, which decide the servers' liveness, the leader
// and Service. History needs those after every event.
func (m *Assessor) assessService(in *Input) *Assessment {
	a := m.assessServers(in)
	m.readReports(in.State)
	a.assessLinks(in.State)
	a.assessContact(in.State)
	a.assessLeader(in.State)
	a.assessProgress(in.State)
	return a
}

// assessServers starts a new assessment, with the configuration and each server's own state.
func (m *Assessor) assessServers(in *Input) *Assessment {
	a, s := &m.result, in.State
	*a = Assessment{Now: max(in.Now, s.At), Source: sourceOf(in), Requests: a.Requests[:0],
		Others: a.Others[:0], Occurrences: a.Occurrences[:0], blocked: a.blocked[:0],
		everyone: a.everyone[:0], lost: in.Lost, Conditions: a.Conditions[:0],
		Distances: a.Distances[:0],
		Outages:   Outages{Periods: a.Outages.Periods[:0]},
		Servers:   slices.Grow(a.Servers[:0], len(s.Nodes))[:len(s.Nodes)]}
	for i := range s.Nodes {
		a.everyone = append(a.everyone, s.Nodes[i].ID)
	}
	if n := configured(s); n != nil {
		a.Config, a.ConfigIndex = m.configs.Of(n), n.ConfigIndex
	}
	for i := range s.Nodes {
		a.assessServer(&a.Servers[i], &s.Nodes[i], m.configs.Of(&s.Nodes[i]))
	}
	return a
}

func sourceOf(in *Input) Source {
	source := Source{Sampled: in.Sampled, Disconnected: in.Disconnected,
		TracksVisitor: in.History != nil}
	if h := in.Header; h != nil {
		source.RealTime = h.Clock == trace.Running || h.Epoch != 0
		source.Polled, source.SkipsNoop = h.Caps&trace.Looked != 0, h.Caps&trace.SkipsNoop != 0
		source.Library = !source.RealTime && h.Engine == "etcd"
		source.InfersProgress = facts.ProgressReportsOf(h) == facts.ProgressUnreported
		source.Founders = len(h.Members)
	}

	if source.RealTime && in.History != nil {
		var isInGap bool
		source.BlindSince, isInGap = gapAt(in.History.gaps.silent, in.Now)
		source.Disconnected = source.Disconnected || isInGap

		if since, isBlind := gapAt(in.History.gaps.blind, in.Now); isBlind {
			source.Blind, source.BlindSince = true, since
		} else if in.Disconnected {
			source.BlindSince = in.History.gaps.lastAt
		}
	}
	source.Blind = source.Blind || source.Disconnected
	return source
}

// configured returns the server whose configuration is the cluster's, or nil. That is the leader,
// unless a log shows that a later term has had a leader.
func configured(s *trace.State) *trace.NodeState {
	var leader *trace.NodeState
	var newest raft.Term
	for i := range s.Nodes {
		n := &s.Nodes[i]
		newest = max(newest, n.Log.Last().Term)
		isConfiguredLeader := n.Known && n.Alive && n.Role == raft.Leader &&
			facts.Configured(n) && !facts.Stale(n)
		if isConfiguredLeader && (leader == nil || n.Term > leader.Term) {
			leader = n
		}
	}

	if leader != nil && leader.Term >= newest {
		return leader
	}
	return facts.NewestConfigured(s)
}

// Server returns the server with an ID, or nil.
func (a *Assessment) Server(id raft.NodeID) *Server {
	if i := a.position(id); i >= 0 {
		return &a.Servers[i]
	}
	return nil
}

// position returns the index of a server in a.Servers, or -1.
func (a *Assessment) position(id raft.NodeID) int {
	if i := int(id) - 1; i >= 0 && i < len(a.everyone) && a.everyone[i] == id {
		return i // IDs are usually consecutive
	}
	return slices.Index(a.everyone, id)
}

// Voters returns Config. While that is not known, all servers count as voters.
func (a *Assessment) Voters() raft.Configuration {
	if len(a.Config.Voters) == 0 {
		return raft.Configuration{Voters: a.everyone}
	}
	return a.Config
}

// Find returns the first server that matches, or nil.
func (a *Assessment) Find(matches func(*Server) bool) *Server {
	for i := range a.Servers {
		if matches(&a.Servers[i]) {
			return &a.Servers[i]
		}
	}
	return nil
}

// Count counts the voters of a configuration that match. A voter of which the observer has never
// heard does not match.
func (a *Assessment) Count(config raft.Configuration, matches func(*Server) bool) Tally {
	return facts.Count(config, func(id raft.NodeID) bool {
		s := a.Server(id)
		return s != nil && matches(s)
	})
}
