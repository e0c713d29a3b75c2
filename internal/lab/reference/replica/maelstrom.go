package replica

import (
	"encoding/base64"
	"encoding/json"
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// Maelstrom is a server for Maelstrom's lin-kv workload.
type Maelstrom struct {
	variant     Variant
	seed        uint64
	send, print func([]byte)

	name    string
	replica *Replica // nil before init
	network *Network
	store   *store

	waiting   map[raft.Ref]waiter
	results   map[int]result // results of the entries applied in the current call, by index
	forwarded []forwarding   // ordered by retry time
}

// waiter is an operation whose raft.Answer is outstanding.
type waiter struct {
	op  *operation
	via string // the server that forwarded the operation; empty if the client sent it
}

const (
	snapshotEvery = 10 // entries
	// idsPerBoot is the size of the range of message IDs that each start of the server uses. IDs
	// must be unique across restarts, because a reply can arrive after a restart.
	idsPerBoot = 1_000_000_000
)

// NewMaelstrom returns a server that waits for its init message. It calls send with each message
// and print with each line of debug output, both without a trailing newline.
func NewMaelstrom(v Variant, seed uint64, send, print func([]byte)) *Maelstrom {
	return &Maelstrom{variant: v.withDefaults(), seed: seed, send: send, print: print,
		waiting: map[raft.Ref]waiter{}, results: map[int]result{}}
}

// Wake returns the time at which Advance must be called next.
func (m *Maelstrom) Wake() raft.Time {
	if m.replica == nil {
		return never
	}
	if len(m.forwarded) > 0 {
		return min(m.replica.Wake(), m.forwarded[0].retryAt)
	}
	return m.replica.Wake()
}

// Advance runs the timers, disk writes and retries that are due.
func (m *Maelstrom) Advance(now raft.Time) error {
	if m.replica == nil {
		return nil
	}
	m.replica.Advance(now)
	m.retry(now)
	return m.drain(now)
}

// Receive handles a message.
func (m *Maelstrom) Receive(now raft.Time, line []byte) (err error) {
	var e Envelope
	if err := json.Unmarshal(line, &e); err != nil {
		return fmt.Errorf("reading a message: %w", err)
	}

	switch kind := e.Text("type"); {
	case kind == "init":
		err = m.init(now, &e)
	case m.replica == nil:
		return nil
	case kind == "read" || kind == "write" || kind == "cas":
		m.submit(now, waiter{op: &operation{Type: kind, Key: e.Body["key"], Value: e.Body["value"],
			From: e.Body["from"], To: e.Body["to"], Client: e.Src, ID: e.Int("msg_id")}})
	case kind == "forward":
		w := waiter{op: &operation{}, via: e.Src}
		if err = json.Unmarshal(e.Body["op"], w.op); err == nil {
			m.submit(now, w)
		}
	case kind == "forwarded":
		err = m.relay(&e)
	default:
		err = m.network.Receive(now, m.replica, kind, &e)
	}

	if err != nil {
		return err
	}
	return m.drain(now)
}

func (m *Maelstrom) init(now raft.Time, e *Envelope) error {
	disk, err := base64.StdEncoding.DecodeString(e.Text("disk"))
	if err != nil {
		return fmt.Errorf("reading the saved state: %w", err)
	}
	saved, err := DecodeSave(disk)
	if err != nil {
		return err
	}
	if m.store, err = restoreStore(saved.Snapshot); err != nil {
		return fmt.Errorf("reading the saved snapshot: %w", err)
	}
	m.network, err = NewNetwork(maelstromSchema(m.variant), e, int64(saved.State.Boot)*idsPerBoot)
	if err != nil {
		return err
	}
	name, me, servers := m.network.Self()
	if m.replica, err = New(m.variant, me, servers, m.seed, saved, now); err != nil {
		return err
	}
	m.name = name
	m.send(Encode(name, e.Src, result{Type: "init_ok", InReplyTo: e.Int("msg_id")}))
	return nil
}

// submit starts an operation on this server, forwards it to the leader, or rejects it.
func (m *Maelstrom) submit(now raft.Time, w waiter) {
	v, leader := m.variant, m.replica.Leader()
	_, leads := m.replica.State()
	switch {
	case v.Stage == ElectionsOnly:
		m.respond(w, w.op.failure(codeUnavailable, "there is no log yet"))
	case w.op.Type == "read" && !v.LogReads && (leads || v.FollowerReads):
		m.waiting[m.replica.Read(now)] = w
	case leads:
		command, err := json.Marshal(w.op)
		if err != nil {
			panic(err) // cannot happen: the fields were decoded from JSON
		}
		m.waiting[m.replica.Propose(now, command)] = w
	case v.Forward && leader >= 0 && w.via == "":
		m.forward(now, forwarding{op: w.op})
	default:
		m.respond(w, w.op.failure(codeUnavailable, "not the leader"))
	}
}

func (m *Maelstrom) respond(w waiter, r result) {
	if w.via == "" {
		m.send(Encode(m.name, w.op.Client, r))
		return
	}
	// Do not report a rejection to the server that forwarded the request. That server would tell
	// the client that the request failed, although one of its retries may still be executed.
	if r.Code != codeUnavailable && r.Code != codeCrash {
		m.send(Encode(m.name, w.via,
			forwardBody{Type: "forwarded", Client: w.op.Client, Result: &r}))
	}
}

// drain executes the replica's pending effects.
func (m *Maelstrom) drain(now raft.Time) (err error) {
	defer clear(m.results)
	for effect := m.replica.Next(); effect != nil && err == nil; effect = m.replica.Next() {
		switch e := effect.(type) {
		case *Call:
			m.send(m.network.Request(e))
		case Response:
			if line := m.network.Reply(e); line != nil {
				m.send(line)
			}
		case Save:
			m.send(fmt.Appendf(nil, `{"src":"%s","dest":"disk","body":{"type":"save","data":"%s"}}`,
				m.name, base64.StdEncoding.EncodeToString(e.Encode())))
		case Apply:
			err = m.apply(now, e)
		case Install:
			m.store, err = restoreStore(e.Data)
		case Print:
			m.print([]byte(e))
		case raft.Answer:
			m.answer(e)
		}
	}
	return err
}

func (m *Maelstrom) apply(now raft.Time, e Apply) error {
	if len(e.Command) > 0 {
		var op operation
		if err := json.Unmarshal(e.Command, &op); err != nil {
			return fmt.Errorf("reading entry %d: %w", e.Index, err)
		}
		if m.variant.Forward {
			m.results[e.Index] = m.store.executeOnce(&op)
		} else {
			m.results[e.Index] = m.store.execute(&op)
		}
	}
	if e.Index%snapshotEvery != 0 || m.variant.Stage >= NoSnapshots {
		return nil
	}
	saved := *m.store
	if m.variant.Bug == bugForgetsSessions {
		saved.Sessions = map[string]result{}
	}
	snapshot, err := json.Marshal(saved)
	if err == nil {
		m.replica.Snapshot(now, e.Index, snapshot)
	}
	return err
}

func (m *Maelstrom) answer(a raft.Answer) {
	w := m.waiting[a.Ref]
	delete(m.waiting, a.Ref)
	r, applied := m.results[int(a.Index)]
	switch {
	case a.Outcome == raft.OutcomeRefused:
		r = w.op.failure(codeUnavailable, "not the leader")
	case a.Outcome == raft.OutcomeOK && w.op.Type == "read" && !m.variant.LogReads:
		r = m.store.execute(w.op)
	case a.Outcome != raft.OutcomeOK || !applied:
		r = w.op.failure(codeCrash, "lost leadership")
	}
	r.InReplyTo = w.op.ID
	m.respond(w, r)
}
