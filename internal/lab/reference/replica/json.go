package replica

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/raft"
)

// Envelope is a message in Maelstrom's format, with the fields of its body still encoded.
type Envelope struct {
	Src  string                     `json:"src"`
	Body map[string]json.RawMessage `json:"body"`
}

// Int returns a field of the body, or 0 if it is not an integer.
func (e *Envelope) Int(name string) int64 {
	n, _ := strconv.ParseInt(string(e.Body[name]), 10, 64)
	return n
}

// Text returns a field of the body, or "" if it is not a string.
func (e *Envelope) Text(name string) (text string) {
	_ = json.Unmarshal(e.Body[name], &text) // on error, text stays empty
	return text
}

// Encode returns a JSON message. The body may be any value that encoding/json accepts.
func Encode(src, dest string, body any) []byte {
	line, err := json.Marshal(struct {
		Src  string `json:"src"`
		Dest string `json:"dest"`
		Body any    `json:"body"`
	}{src, dest, body})
	if err != nil {
		panic(err)
	}
	return line
}

// Network exchanges a replica's RPCs as JSON messages, and pairs replies with their requests.
type Network struct {
	schema *Schema
	names  []string
	me     int
	lastID int64
	calls  map[int64]*Call
}

// token identifies the request that a Response answers.
type token struct {
	server int
	id     int64
	method *Method
}

// maxCalls limits the number of calls that await a reply. Maelstrom never reports a lost message,
// so the number would otherwise grow forever.
const maxCalls = 4096

// idFields returns the names of the fields that pair a request with its reply. ReadIndex is paired
// by raft.Node's read ID instead of a unique message ID. Otherwise the planted bug that reuses read
// IDs would never receive a stale reply, and could cause no harm.
func idFields(kind Kind) (request, reply string) {
	if kind == ReadIndex {
		return "id", "id"
	}
	return "msg_id", "in_reply_to"
}

// NewNetwork returns the Network for the server named in an init message. Its request IDs start
// after lastID.
func NewNetwork(schema *Schema, init *Envelope, lastID int64) (*Network, error) {
	n := &Network{schema: schema, lastID: lastID, calls: map[int64]*Call{}}
	if err := json.Unmarshal(init.Body["node_ids"], &n.names); err != nil {
		return nil, fmt.Errorf("reading node_ids: %w", err)
	}
	n.me = slices.Index(n.names, init.Text("node_id"))
	if n.me < 0 {
		return nil, fmt.Errorf("node_id %q is not among node_ids", init.Text("node_id"))
	}
	return n, nil
}

// Self returns the server's name, its number, and the size of the cluster.
func (n *Network) Self() (name string, me, servers int) { return n.names[n.me], n.me, len(n.names) }

// Request returns the message for a call, and remembers the call until its reply arrives.
func (n *Network) Request(call *Call) []byte {
	n.lastID++
	delete(n.calls, n.lastID-maxCalls)
	id, m := n.lastID, n.schema.method(call.Request.Kind)
	if read, ok := call.body.(*raft.ReadIndex); ok {
		id = -int64(read.ID) // negative, to differ from all message IDs
	}
	n.calls[id] = call
	idField, _ := idFields(m.Kind)
	return n.encode(call.To, m.Name, idField, id, m.Args, call.Request)
}

// Reply returns the message for a response. If raft.Node ignored the request, Reply returns nil for
// Maelstrom. For the MIT lab it returns a zero-valued reply, because an RPC handler must return.
func (n *Network) Reply(response Response) []byte {
	to, reply := response.Token.(*token), response.Reply
	if reply == nil {
		if n.schema.maelstrom {
			return nil
		}
		reply = &RPC{}
	}
	_, idField := idFields(to.method.Kind)
	return n.encode(to.server, to.method.ReplyName, idField, to.id, to.method.Reply, reply)
}

// Fail tells the replica that a call has failed.
func (n *Network) Fail(now raft.Time, r *Replica, id int64) {
	if call := n.calls[id]; call != nil {
		delete(n.calls, id)
		r.Replied(now, call, nil)
	}
}

// Receive passes a request or a reply to the replica. It ignores all other messages.
func (n *Network) Receive(now raft.Time, r *Replica, kind string, e *Envelope) error {
	from := slices.Index(n.names, e.Src)
	for i := range n.schema.Methods {
		m := &n.schema.Methods[i]
		switch requestID, replyID := idFields(m.Kind); {
		case from < 0:
		case kind == m.Name:
			request, err := n.decode(m.Kind, m.Args, e)
			if err != nil {
				return err
			}
			request.From = from
			r.Request(now, request, &token{server: from, id: e.Int(requestID), method: m})
		case kind == m.ReplyName:
			id := e.Int(replyID)
			call := n.calls[id]
			if call == nil || call.To != from || call.Request.Kind != m.Kind {
				return nil
			}
			delete(n.calls, id)
			reply, err := n.decode(m.Kind, m.Reply, e)
			if err != nil {
				return err
			}
			r.Replied(now, call, reply)
		}
	}
	return nil
}

func (n *Network) encode(to int, kind, idName string, id int64, fields []Field, m *RPC) []byte {
	b := fmt.Appendf(make([]byte, 0, 256), `{"src":"%s","dest":"%s","body":{"type":"%s","%s":%d`,
		n.names[n.me], n.names[to], kind, idName, id)
	for _, f := range fields {
		b = appendName(append(b, ','), f.Name)
		switch value := m.slot(f.Slot).(type) {
		case *int:
			if f.Slot == "From" && n.schema.maelstrom {
				b = strconv.AppendQuote(b, n.names[*value])
			} else {
				b = strconv.AppendInt(b, int64(*value), 10)
			}
		case *bool:
			b = strconv.AppendBool(b, *value)
		case *[]byte:
			b = append(base64.StdEncoding.AppendEncode(append(b, '"'), *value), '"')
		case *[]Entry:
			b = n.appendEntries(b, *value)
		}
	}
	return append(b, "}}"...)
}

func appendName(b []byte, name string) []byte {
	return append(append(append(b, '"'), name...), `":`...)
}

func (n *Network) appendEntries(b []byte, entries []Entry) []byte {
	if len(entries) == 0 {
		if n.schema.maelstrom {
			return append(b, "[]"...)
		}
		return append(b, "null"...) // a nil slice
	}
	for i, e := range entries {
		b = append(b, "[,"[min(i, 1)])
		for k, f := range n.schema.Entry {
			b = appendName(append(b, "{,"[min(k, 1)]), f.Name)
			switch {
			case f.Slot == "Index":
				b = strconv.AppendInt(b, int64(e.Index), 10)
			case f.Slot == "Term":
				b = strconv.AppendInt(b, int64(e.Term), 10)
			case len(e.Command) == 0:
				b = append(b, "null"...)
			default:
				b = append(b, e.Command...)
			}
		}
		b = append(b, '}')
	}
	return append(b, ']')
}

func (n *Network) decode(kind Kind, fields []Field, e *Envelope) (m *RPC, err error) {
	m = &RPC{Kind: kind}
	for _, f := range fields {
		raw := e.Body[f.Name]
		switch value := m.slot(f.Slot).(type) {
		case *int:
			if f.Slot != "From" {
				*value, err = strconv.Atoi(string(raw))
			}
		case *bool:
			*value, err = strconv.ParseBool(string(raw))
		case *[]byte:
			err = json.Unmarshal(raw, value)
		case *[]Entry:
			*value, err = n.decodeEntries(raw)
		}
		if err != nil {
			return nil, fmt.Errorf("reading %s in a message from %s: %w", f.Name, e.Src, err)
		}
	}
	return m, nil
}

func (n *Network) decodeEntries(raw []byte) ([]Entry, error) {
	var objects []map[string]json.RawMessage
	err := json.Unmarshal(raw, &objects)
	entries := make([]Entry, len(objects))
	for i, object := range objects {
		for _, f := range n.schema.Entry {
			switch value := object[f.Name]; {
			case f.Slot == "Term" && err == nil:
				entries[i].Term, err = strconv.Atoi(string(value))
			case f.Slot == "Command" && string(value) != "null":
				entries[i].Command = value
			}
		}
	}
	return entries, err
}

// slot returns a pointer to the field that Field.Slot names.
func (m *RPC) slot(name string) any {
	switch name {
	case "Term":
		return &m.Term
	case "From":
		return &m.From
	case "Pre":
		return &m.Pre
	case "OK":
		return &m.OK
	case "Index":
		return &m.Index
	case "LogTerm":
		return &m.LogTerm
	case "Entries":
		return &m.Entries
	case "Commit":
		return &m.Commit
	case "Match":
		return &m.Match
	case "Data":
		return &m.Data
	}
	panic("an RPC has no field " + name)
}
