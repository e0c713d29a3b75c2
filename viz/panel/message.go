package panel

import (
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Message is the card of a message on its way.
type Message struct {
	Node     raft.NodeID // who sent it
	Boot     uint32
	N        uint64
	Copy     uint32
	From, To string
	Class    trace.Class
	Term     raft.Term
	Title    string // what kind of message it is
	Text     string // what it says
	Bytes    uint32
	SentAt   raft.Time
	Left     raft.Time // until it arrives; -1 when that is not known
	Took     raft.Time // how long it took; -1 unless it has arrived and is still shown
	Held     bool      // somebody holds it
	Waits    string    // why it does not go on though nobody holds it
	Open     bool      // the card shall be open
	Rest     bool      // the time stands still for it
	X, Y     float32   // CSS pixels
}

// NewMessage makes the card of a flight at a moment.
func NewMessage(h trace.Header, s *trace.State, f *trace.Flight, now raft.Time) *Message {
	m := &f.Message
	v := &Message{Node: f.Msg.Node, Boot: f.Msg.Boot, N: f.Msg.N, Copy: f.Copy,
		From: name(&h, m.From), To: name(&h, m.To), Class: trace.ClassOf(m), Term: m.Term,
		Title: eventtext.MessageName(m), Text: eventtext.MessageText(m), Bytes: f.Bytes,
		SentAt: f.SentAt, Held: f.Held, Left: -1, Took: -1}
	if v.From == "" {
		v.From = m.From.String()
	}
	if f.Fate == trace.Arrived {
		v.Took = max(f.FateAt-f.SentAt, 0)
	}
	if f.Held || f.Due <= f.SentAt {
		return v
	}
	if v.Left = max(f.Due-now, 0); v.Left > 0 {
		return v
	}
	if to := s.Node(m.To); to != nil && to.Paused {
		v.Waits = v.To + " is paused: it will receive the message when it resumes."
	}
	if s.Link(m.From, m.To).Clog {
		v.Waits = "The link is clogged: the message is waiting at its end."
	}
	return v
}

func (m *Message) write(w *writer) {
	w.key("message")
	if m == nil {
		w.null()
		return
	}
	w.open('{')
	numberAt(w, "node", m.Node)
	numberAt(w, "boot", m.Boot)
	numberAt(w, "n", m.N)
	numberAt(w, "copy", m.Copy)
	w.textAt("from", m.From)
	w.textAt("to", m.To)
	w.textAt("class", m.Class.String())
	numberAt(w, "term", m.Term)
	w.textAt("title", m.Title)
	w.textAt("text", m.Text)
	numberAt(w, "bytes", m.Bytes)
	numberAt(w, "sentAt", m.SentAt)
	numberAt(w, "left", m.Left)
	numberAt(w, "took", m.Took)
	w.boolAt("held", m.Held)
	w.textAt("waits", m.Waits)
	w.boolAt("open", m.Open)
	w.boolAt("rest", m.Rest)
	w.floatAt("x", float64(round(m.X)))
	w.floatAt("y", float64(round(m.Y)))
	w.close('}')
}
