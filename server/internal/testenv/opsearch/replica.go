package opsearch

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/wire"
)

// replica is one Raft group on a running server. It is the environment of its host.
type replica struct {
	*cluster
	server *server
	group  int
	dir    *directory
	host   *host.Host
	gate   *gate

	status   raft.Status
	config   raft.Configuration // status.Config, unpacked
	members  []raft.NodeID      // of config
	incoming []byte             // the received part of a snapshot
	syncing  bool               // see syncMembers

	// answers has the reply to each request. A pending write has the zero value.
	answers map[raft.Ref]trace.Answered
}

var _ host.Env = (*replica)(nil)

// open starts a replica, and returns the initial voters that its core uses.
func (s *server) open(group int, list []raft.NodeID, isNew bool) []raft.NodeID {
	c, d := s.cluster, &s.dirs[group]
	r := &replica{cluster: c, server: s, group: group, dir: d,
		answers: map[raft.Ref]trace.Answered{}}
	d.used = true

	im := d.image
	im.Entries = slices.Clone(im.Entries)
	if im.Term == 0 && !isNew {
		im.AddDamage(raft.DamageEmpty)
	}
	if d.lastIndex() > 0 {
		r.createMarker()
	}

	cfg := host.ServerConfig(raft.DefaultConfig())
	cfg.Group, cfg.ID, cfg.Boot = raft.GroupID(group+1), s.id, s.boot
	cfg.Members, cfg.Seed = list, c.Seed<<1|uint64(group)
	// Small batches let a restart leave a server with a part of the log.
	cfg.MaxBatch, cfg.MaxInflight, cfg.KeepBytes = 1, 1, 0
	cfg.Heartbeat, cfg.CatchUp = 50*raft.Millisecond, 2*raft.Second
	r.gate = openGate(r, &cfg, &im)

	var err error
	r.host, err = host.New(cfg, host.Options{}, im, d.snapshot, machine.NewKV(), r)
	if err != nil {
		panic(err)
	}
	s.replicas[group] = r

	r.observe()
	r.gate.update()
	for id, h := range s.hellos {
		if h != nil {
			r.meet(raft.NodeID(id), h)
		}
	}
	r.gate.update()

	r.host.Start(c.now, &im)
	if s.logDeleted {
		s.noticeDeletion()
	}
	return cfg.Members
}

func (r *replica) step() {
	r.gate.update()
	r.host.Do(r.now)
	r.observe()
	r.gate.update()
	if r.hasWrongList() && r.gate.view.Holders == nil {
		r.exclude(wrongList)
	}
}

func (r *replica) observe() {
	role, term, commit, config := r.status.Role, r.status.Term, r.status.Commit, r.status.Config
	r.status = r.host.Status()
	if r.status.Config != config {
		r.config, _ = r.status.Config.Unpack() // the core has validated it
		r.members = r.config.Members()
	}
	if r.status.Role == raft.Leader && role != raft.Leader {
		r.checkMarkers()
		r.checkElection()
	}
	// A leader commits its own removal and steps down in one step.
	led := r.status.Role == raft.Leader || (role == raft.Leader && r.status.Term == term)
	if led && r.status.Commit > commit {
		r.checkCommit()
	}
}

// follows reports whether the replica has fully caught up with a leader, which may be itself.
func (r *replica) follows(leader *replica) bool {
	reachesLeader := r == leader || r.connected(r.server.id, leader.server.id)
	return reachesLeader && !r.status.Doubtful &&
		r.status.Leader == leader.server.id && r.status.Commit == leader.status.Last.Index
}

// hasGivenUp reports whether more time would change nothing for a replica that is not a member. An
// empty one has a term only after its campaign was rejected.
func (r *replica) hasGivenUp() bool {
	isStrayWithLeader := r.server.stray && r.status.Leader != 0
	wasRejected := r.status.Last.Index == 0 && r.status.Term > 0 && r.status.Vote == 0
	return !r.config.Member(r.server.id) || isStrayWithLeader || wasRejected
}

func (r *replica) reachesQuorum() bool {
	reached := 0
	for _, id := range r.config.Voters {
		if id == r.server.id || r.connected(id, r.server.id) {
			reached++
		}
	}
	return 2*reached > len(r.config.Voters)
}

func (r *replica) meet(id raft.NodeID, h *hello) {
	record := h.records[r.group]
	if r.group == 0 {
		record = founders.WithGroups(record, map[string]*wire.Record{groupName: h.records[1]})
	}
	r.gate.Meet(id, h.boot, record)
	if record != nil && record.HasData {
		r.noteContact(id)
	}
}

func (r *replica) receive(m *raft.Message) {
	if vote, ok := m.Body.(*raft.RequestVote); ok && vote.LastIndex > 0 {
		r.noteContact(m.From)
		r.noteCandidate(m.From, vote)
	} else if fromLeader(m) {
		r.noteContact(m.From)
	}
	if r.gate.Admit(m) == founders.Deliver {
		r.checkSender(m)
		r.gate.update()
		r.host.Deliver(r.now, *m, 0)
	}
	r.step()
}

func fromLeader(m *raft.Message) bool {
	return m.Body.Kind() == raft.KindAppendEntries || m.Body.Kind() == raft.KindInstallSnapshot
}

// write proposes a command.
func (r *replica) write() raft.Ref {
	command := machine.Command{Op: machine.OpPut, Key: "writer", Value: r.server.id.String()}
	request := r.host.Request(r.now, trace.EventID{}, "put", "", "", command.Encode())
	r.answers[request] = trace.Answered{}
	r.step()
	return request
}

// later calls f and steps the host after a delay, unless the server has stopped by then.
func (r *replica) later(delay raft.Time, f func()) {
	r.after(delay, func() {
		if r.server.replicas[r.group] == r {
			f()
			r.step()
		}
	})
}

// Send implements host.Env.
func (r *replica) Send(m raft.Message) raft.Time {
	r.transmit(m.From, m.To, networkDelay, func() {
		if to := r.cluster.server(m.To).replicas[r.group]; to != nil &&
			(r.group > 0 || !to.server.lagging) {
			to.receive(&m)
		}
	})
	return 0
}

// Save implements host.Env.
func (r *replica) Save(w raft.Write) {
	r.later(logWriteDelay, func() {
		if w.Chunk != nil {
			r.incoming = slices.Concat(r.incoming[:w.Chunk.Offset], w.Chunk.Data)
		}
		if w.Finish != nil {
			r.dir.snapshot = r.incoming
		}
		r.dir.image.Save(&w)
		r.recordSaved(&w)
		if founders.NeedsMarker(&w) {
			r.createMarker()
		}
		r.server.noticeDeletion()
		r.host.Saved(r.now, w.ID)
		r.writesLeft--
	})
}

// SaveSnapshot implements host.Env.
func (r *replica) SaveSnapshot(ref raft.SnapshotRef, data []byte) {
	r.later(logWriteDelay, func() {
		if ref.Index > r.dir.image.Snapshot.Index {
			r.dir.image.Snapshot, r.dir.snapshot = ref, data
		}
		r.host.Snapshotted(r.now, ref)
		r.writesLeft--
	})
}

// Fetch implements host.Env. Every snapshot fits into one chunk.
func (r *replica) Fetch(ref raft.ChunkRef) {
	r.later(logWriteDelay, func() {
		chunk := raft.Chunk{ChunkRef: ref, Gone: ref.Snapshot != r.dir.image.Snapshot}
		if !chunk.Gone {
			chunk.Data = r.dir.snapshot[ref.Offset:]
		}
		r.host.Fetched(r.now, chunk)
	})
}

// Load implements host.Env.
func (r *replica) Load(raft.SnapshotRef) ([]byte, error) { return r.dir.snapshot, nil }

// Record implements host.Env.
func (r *replica) Record(trace.Event) {}

// Answer implements host.Env. The search treats every committed entry as acknowledged.
func (r *replica) Answer(request raft.Ref, a trace.Answered, _ []byte) raft.Time {
	if _, isWrite := r.answers[request]; isWrite && a.Outcome == raft.OutcomeOK {
		r.checkAcknowledged(&a)
	}
	r.answers[request] = a
	return 0
}

// Broken implements host.Env.
func (r *replica) Broken(b raft.Broken) {
	if !r.server.stray {
		r.fail("safe", "%v has stopped: %s", b.Node, b.What)
	}
}
