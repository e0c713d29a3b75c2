package reference

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/reference/replica"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// harness is an in-process equivalent of the harness that package mit compiles into a student's
// program: the state machine, the persister and the RPC library. Its snapshots contain only the
// last applied index, in decimal.
type harness struct {
	variant Variant
	boot    step.Boot
	result  *step.Result

	name          string
	replica       *replica.Replica // nil before init
	network       *replica.Network
	snapshotEvery int
	savedSnapshot []byte
	state         step.CourseBody // the last CourseState that was sent
	received      bool            // a message was received in this step
}

// Wake implements server.
func (h *harness) Wake() raft.Time {
	if h.replica == nil {
		return step.Never
	}
	return h.replica.Wake()
}

// Advance implements server. It is called at the end of each step.
func (h *harness) Advance(now raft.Time) error {
	if h.replica == nil {
		return nil
	}
	h.replica.Advance(now)
	h.drain(now)
	term, leader := h.replica.State()
	state := step.CourseBody{Type: step.CourseState, Term: int64(term), Leader: leader}
	changed := state.Term != h.state.Term || state.Leader != h.state.Leader
	if changed && (h.received || len(h.result.Messages) > 0) {
		h.state = state
		h.report(state)
	}
	h.received = false
	return nil
}

// Receive implements server.
func (h *harness) Receive(now raft.Time, message []byte) (err error) {
	var e replica.Envelope
	if err := json.Unmarshal(message, &e); err != nil {
		return fmt.Errorf("reading a message: %w", err)
	}

	h.received = true
	switch kind := e.Text("type"); {
	case kind == "init":
		err = h.init(now, &e)
	case h.replica == nil:
		return nil
	case kind == step.CourseStart:
		for i := range e.Int("more") + 1 {
			command := e.Int("command") + i
			index, term, leader := h.replica.Start(now, strconv.AppendInt(nil, command, 10))
			h.report(step.CourseBody{Type: step.CourseStarted, Command: command,
				Index: int64(index), Term: int64(term), Leader: leader})
		}
	case kind == step.CourseFail:
		h.network.Fail(now, h.replica, e.Int("msg_id"))
	default:
		err = h.network.Receive(now, h.replica, kind, &e)
	}

	if err == nil {
		h.drain(now)
	}
	return err
}

func (h *harness) init(now raft.Time, e *replica.Envelope) error {
	saved, err := replica.DecodeSave(h.boot.Disk)
	if err != nil {
		return err
	}
	if h.network, err = replica.NewNetwork(replica.CourseSchema(h.variant), e, 0); err != nil {
		return err
	}
	name, me, servers := h.network.Self()
	h.name, h.snapshotEvery, h.savedSnapshot = name, int(e.Int(step.SnapshotEvery)), saved.Snapshot
	if len(saved.Snapshot) > 0 {
		h.report(step.CourseBody{Type: step.CourseRestored, Holds: snapshotIndex(saved.Snapshot)})
	}
	if h.replica, err = replica.New(h.variant, me, servers, h.boot.Seed, saved, now); err != nil {
		return err
	}
	h.send(replica.Encode(name, e.Src,
		map[string]any{"type": "init_ok", "in_reply_to": e.Int("msg_id")}))
	return nil
}

// drain executes the replica's pending effects.
func (h *harness) drain(now raft.Time) {
	for effect := h.replica.Next(); effect != nil; effect = h.replica.Next() {
		switch e := effect.(type) {
		case *replica.Call:
			h.send(h.network.Request(e))
		case replica.Response:
			h.send(h.network.Reply(e))
		case replica.Save:
			h.save(e)
		case replica.Apply:
			h.apply(now, e)
		case replica.Install:
			body := step.CourseBody{Type: step.CourseInstalled, Index: int64(e.Index), Holds: -1}
			if len(e.Data) > 0 {
				body.Holds = snapshotIndex(e.Data)
			}
			h.report(body)
		case replica.Print:
			h.result.Prints = append(h.result.Prints, string(e))
		}
	}
}

func (h *harness) save(s replica.Save) {
	h.result.Disk = s.Encode()
	if !bytes.Equal(s.Snapshot, h.savedSnapshot) {
		h.savedSnapshot = s.Snapshot
		h.report(step.CourseBody{Type: step.CourseSnapshotSaved, Holds: snapshotIndex(s.Snapshot)})
	}
}

func (h *harness) apply(now raft.Time, e replica.Apply) {
	command, _ := strconv.ParseInt(string(e.Command), 10, 64) // 0 for a no-op
	h.report(step.CourseBody{Type: step.CourseApplied, Index: int64(e.Index), Command: command})
	if h.snapshotEvery > 0 && e.Index%h.snapshotEvery == 0 {
		h.report(step.CourseBody{Type: step.CourseSnapshot, Index: int64(e.Index)})
		h.replica.Snapshot(now, e.Index, strconv.AppendInt(nil, int64(e.Index), 10))
	}
}

// snapshotIndex returns the last index that a snapshot covers, or 0 for an empty snapshot.
func snapshotIndex(snapshot []byte) int64 {
	index, _ := strconv.ParseInt(string(snapshot), 10, 64)
	return index
}

func (h *harness) report(body step.CourseBody) {
	h.send(replica.Encode(h.name, step.Service, body))
}

func (h *harness) send(message []byte) { h.result.Messages = append(h.result.Messages, message) }
