package replica

import (
	"encoding/json"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// forwarding is an operation that was sent to the leader and has no result yet.
type forwarding struct {
	op      *operation
	tries   int
	retryAt raft.Time
}

// forwardBody carries an operation to the leader, or its result back.
type forwardBody struct {
	Type   string     `json:"type"`
	Op     *operation `json:"op,omitempty"`
	Client string     `json:"client,omitempty"`
	Result *result    `json:"result,omitempty"`
}

const (
	retryInterval = 400 * raft.Millisecond
	maxTries      = 8
)

// forward sends an operation to the current leader, if one is known, and schedules a retry. After
// an election the leader may be this server.
func (m *Maelstrom) forward(now raft.Time, f forwarding) {
	if leader := m.replica.Leader(); leader >= 0 {
		m.send(Encode(m.name, m.network.names[leader], forwardBody{Type: "forward", Op: f.op}))
	}
	f.tries, f.retryAt = f.tries+1, now+retryInterval
	m.forwarded = append(m.forwarded, f)
}

// retry forwards each operation again whose result is overdue, and fails it after maxTries
// attempts.
func (m *Maelstrom) retry(now raft.Time) {
	for len(m.forwarded) > 0 && m.forwarded[0].retryAt <= now {
		f := m.forwarded[0]
		m.forwarded = m.forwarded[1:]
		if f.tries < maxTries {
			m.forward(now, f)
		} else {
			m.send(Encode(m.name, f.op.Client, f.op.failure(codeCrash, "no leader has responded")))
		}
	}
}

// relay sends the first result of a forwarded operation to its client.
func (m *Maelstrom) relay(e *Envelope) error {
	var r result
	if err := json.Unmarshal(e.Body["result"], &r); err != nil {
		return err
	}
	client := e.Text("client")
	if i := slices.IndexFunc(m.forwarded, func(f forwarding) bool {
		return f.op.Client == client && f.op.ID == r.InReplyTo
	}); i >= 0 {
		m.forwarded = slices.Delete(m.forwarded, i, i+1)
		m.send(Encode(m.name, client, r))
	}
	return nil
}
