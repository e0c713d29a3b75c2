package export

import (
	"io"
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/traces/ndjson"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The processes of a trace: what they are called there, and what stands in them.
const (
	clusterProcess = 1 // a track a server: what it is, and what it sends and takes
	networkProcess = 2 // links that are cut or not as usual
	clientProcess  = 3 // requests
)

// touch is how long a message's leaving and arriving lasts in the trace, in microseconds: an arrow
// needs something to begin and end at.
const touch = 1

// writePerfetto writes the run as a trace of Chrome's JSON form, which Perfetto opens: roles and
// terms as spans, messages as arrows, faults, violations, and how far each server has committed.
func writePerfetto(w io.Writer, r *Recording) error {
	p := perfetto{out: sink{w: w}}
	p.text(`{"displayTimeUnit":"ms","otherData":{"recording":` + quoted(r.header.URI) +
		`},"traceEvents":[`)
	p.names(&r.header)
	err := r.each(func(ev *trace.Event) error {
		p.before(ev)
		world.Apply(&p.state, nil, ev)
		p.last = max(p.last, ev.At)
		p.after(ev)
		return nil
	})
	if err != nil {
		return err
	}
	p.close()
	p.text("\n]}\n")
	return p.out.flush()
}

// perfetto is a trace in the making.
type perfetto struct {
	out   sink
	some  bool // an event was written
	state trace.State
	last  raft.Time
	nodes []nodeTrack // by their order of appearance
	links []linkSpan  // that are not as usual
	asked []trace.Event

	arrows arrows
	labels servernames.Names
}

// nodeTrack is what a server is since when.
type nodeTrack struct {
	id     raft.NodeID
	what   string
	since  raft.Time
	commit raft.Index
}

// linkSpan is a direction of a link that is not as usual.
type linkSpan struct {
	from, to raft.NodeID
	what     string
}

func (p *perfetto) text(s string) { p.out.text(s) }

// quoted writes a text as JSON.
func quoted(s string) string { return string(ndjson.AppendText(nil, s)) }

func number[N ~int | ~int64 | ~uint32 | ~uint64](n N) string {
	return strconv.FormatInt(int64(n), 10)
}

// event writes one: its phase, name, process, track and time, and what else there is of it.
func (p *perfetto) event(phase, name string, process, track uint64, at raft.Time, more string) {
	if p.some {
		p.text(",")
	}
	p.some = true
	p.text("\n" + `{"ph":"` + phase + `","name":` + quoted(p.labels.Relabel(name)) +
		`,"pid":` + number(process) + `,"tid":` + number(track) + `,"ts":` + number(at) + more +
		"}")
}

func (p *perfetto) names(h *trace.Header) {
	p.labels = servernames.Of(h)
	name := func(kind string, process, track uint64, name string) {
		p.event("M", kind, process, track, 0, `,"args":{"name":`+quoted(name)+`}`)
	}
	name("process_name", clusterProcess, 0, "cluster")
	name("process_name", networkProcess, 0, "network")
	name("process_name", clientProcess, 0, "clients")
	for _, m := range h.Members {
		name("thread_name", clusterProcess, uint64(m.ID), m.Name)
		p.track(m.ID)
	}
}

func (p *perfetto) track(id raft.NodeID) *nodeTrack {
	for i := range p.nodes {
		if p.nodes[i].id == id {
			return &p.nodes[i]
		}
	}
	p.nodes = append(p.nodes, nodeTrack{id: id})
	return &p.nodes[len(p.nodes)-1]
}

// before writes what an event itself is.
func (p *perfetto) before(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.Sent:
		m := &b.Message
		name := trace.ClassOf(m).String() + " to " + m.To.String()
		p.message("s", name, ev.ID, 0, m.From, ev.At)
	case trace.Delivered:
		p.arrive(ev, b.Msg, b.Copy)
	case trace.Duplicated:
		if f := p.flight(b.Msg, 0); f != nil {
			p.message("s", "copy of "+trace.ClassOf(&f.Message).String(), b.Msg, b.Copy,
				f.Message.From, ev.At)
		}
	case trace.Dropped:
		p.arrows.end(arrow{b.Msg, b.Copy})
		if f := p.flight(b.Msg, b.Copy); f != nil {
			p.mark(trace.ClassOf(&f.Message).String()+" to "+f.Message.To.String()+" is lost: "+
				b.Why.String(), f.Message.From, ev.At)
		}
	case trace.LinkSet:
		p.setLink(ev.At, &b)
	case trace.Invoked:
		p.asked = append(p.asked, *ev)
		p.request("b", ev, ev.At, "")
	case trace.Returned:
		p.returned(ev, &b)
	case trace.Printed:
		p.mark("prints: "+trace.PlainText(b.Text), b.Node, ev.At)
	case trace.NewHistory:
		p.event("i", "new history", clusterProcess, 0, ev.At,
			`,"s":"g","args":{"text":`+quoted(b.Why)+`}`)
	case trace.Violation:
		p.event("i", "broken: "+b.Check, clusterProcess, 0, ev.At,
			`,"s":"g","args":{"text":`+quoted(p.labels.Relabel(b.Text))+`}`)
	}
}

// flight finds a message that is on its way.
func (p *perfetto) flight(msg trace.EventID, number uint32) *trace.Flight {
	for i := len(p.state.Flights) - 1; i >= 0; i-- {
		if f := &p.state.Flights[i]; f.Msg == msg && f.Copy == number {
			return f
		}
	}
	return nil
}

func (p *perfetto) arrive(ev *trace.Event, msg trace.EventID, number uint32) {
	name := "a message from " + msg.Node.String()
	if f := p.flight(msg, number); f != nil {
		name = trace.ClassOf(&f.Message).String() + " from " + msg.Node.String()
	}
	p.message("f", name, msg, number, ev.ID.Node, ev.At)
}

// message writes an end of a message: something that lasts a moment, and the arrow's end in it.
func (p *perfetto) message(phase, name string, msg trace.EventID, copied uint32, node raft.NodeID,
	at raft.Time) {
	id := ""
	if phase == "s" {
		id = p.arrows.begin(arrow{msg, copied})
	} else {
		id = p.arrows.end(arrow{msg, copied})
	}
	p.event("X", name, clusterProcess, uint64(node), at, `,"dur":`+number(touch))
	p.event(phase, "message", clusterProcess, uint64(node), at,
		`,"cat":"message","bp":"e","id":`+quoted(id))
}

func (p *perfetto) mark(name string, node raft.NodeID, at raft.Time) {
	p.event("i", name, clusterProcess, uint64(node), at, `,"s":"t"`)
}

// setLink ends what a link was, and begins what it is now, unless that is as usual.
func (p *perfetto) setLink(at raft.Time, b *trace.LinkSet) {
	name := b.From.String() + " → " + b.To.String()
	kept := p.links[:0]
	for _, l := range p.links {
		if l.from == b.From && l.to == b.To {
			p.linkEvent("e", name+" "+l.what, b.From, b.To, at)
			continue
		}
		kept = append(kept, l)
	}
	p.links = kept
	if what := b.Link.Fault(); what != "" {
		p.links = append(p.links, linkSpan{b.From, b.To, what})
		p.linkEvent("b", name+" "+what, b.From, b.To, at)
	}
}

func (p *perfetto) linkEvent(phase, name string, from, to raft.NodeID, at raft.Time) {
	p.event(phase, name, networkProcess, 0, at,
		`,"cat":"link","id":`+quoted(from.String()+"-"+to.String()))
}

func (p *perfetto) request(phase string, asked *trace.Event, at raft.Time, more string) {
	b := asked.Body.(trace.Invoked)
	p.event(phase, b.Op+" "+b.Key, clientProcess, uint64(b.Client), at, `,"cat":"request","id":`+
		quoted(number(b.Client)+"."+number(asked.ID.Boot)+"."+number(asked.ID.N))+more)
}

func (p *perfetto) returned(ev *trace.Event, b *trace.Returned) {
	for i := range p.asked {
		if p.asked[i].ID == b.Request {
			p.request("e", &p.asked[i], ev.At,
				`,"args":{"outcome":`+quoted(b.Outcome.String())+`}`)
			p.asked = append(p.asked[:i], p.asked[i+1:]...)
			return
		}
	}
}

// after writes what the servers have become by an event.
func (p *perfetto) after(ev *trace.Event) {
	if _, all := ev.Body.(trace.KeyFrame); all {
		for i := range p.state.Nodes {
			p.follow(&p.state.Nodes[i], ev.At)
		}
		return
	}
	id := eventtext.Subject(ev)
	if id == 0 {
		id = ev.ID.Node
	}
	if n := p.state.Node(id); n != nil {
		p.follow(n, ev.At)
	}
}

// follow begins a new span when a server is something else than before.
func (p *perfetto) follow(n *trace.NodeState, at raft.Time) {
	t := p.track(n.ID)
	if what := standing(n); what != t.what {
		p.span(t, at)
		t.what, t.since = what, at
	}
	if n.Commit != t.commit {
		t.commit = n.Commit
		p.event("C", n.ID.String()+" committed to", clusterProcess, 0, at,
			`,"args":{"index":`+number(n.Commit)+`}`)
	}
}

// span writes what a server was up to a moment.
func (p *perfetto) span(t *nodeTrack, at raft.Time) {
	if t.what != "" && at > t.since {
		p.event("X", t.what, clusterProcess, uint64(t.id), t.since,
			`,"dur":`+number(at-t.since))
	}
}

// standing says what a server is.
func standing(n *trace.NodeState) string {
	switch {
	case facts.NotVisible(n) && (n.Silent || !n.Known):
		return "not visible from here"
	case !n.Known:
		return ""
	case !n.Alive && n.Down != "":
		return "down: " + n.Down
	case !n.Alive:
		return "down"
	case n.Paused:
		return "paused"
	case n.Silent:
		return "silent"
	}
	what := n.Role.String()
	if n.Role != raft.Leader && n.Leader != 0 {
		what += " of " + n.Leader.String()
	}
	return what + ", term " + number(n.Term)
}

// close ends what goes on beyond the recording.
func (p *perfetto) close() {
	for i := range p.nodes {
		p.span(&p.nodes[i], p.last)
	}
	for _, l := range p.links {
		p.linkEvent("e", l.from.String()+" → "+l.to.String()+" "+l.what, l.from, l.to, p.last)
	}
	for i := range p.asked {
		p.request("e", &p.asked[i], p.last, `,"args":{"outcome":"open"}`)
	}
}
