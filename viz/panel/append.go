package panel

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/labels"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Append writes the view as one JSON object behind b.
func (v *View) Append(b []byte) []byte {
	w := &writer{b: b}
	w.b = append(w.b, '{')
	v.Source.write(w) // before the names are set, because it has the name of the user's program
	w.names, w.own = v.names, v.own
	if v.own.Indexes != nil || v.own.Terms != nil {
		writeNumbers(w, "indexLabels", v.own.Indexes)
		writeNumbers(w, "termLabels", v.own.Terms)
	}
	v.Time.write(w)
	summary, steady := v.summaryText()
	writeStrings(w, "summary", summary, "steady", steady)
	v.Checks.write(w)
	v.Service.write(w)
	writeIncident(w, &v.Incident)
	writeNodes(w, v.Nodes)
	v.Group.write(w)
	v.Bears.write(w)
	v.Story.write(w)
	writeSettings(w, &v.Settings, v.Source.Engine)
	writeLinks(w, v.Links)
	writeViolations(w, v.Violations)
	v.Why.write(w)
	v.Log.write(w)
	v.Events.write(w)
	v.Lanes.write(w)
	writeSides(w, v.Sides)
	writeRequests(w, v.Requests)
	w.list("clients")
	for i := range v.Clients {
		w.text(v.Clients[i].Text())
	}
	w.close(']')
	writeBranches(w, v.Branches)
	// Inspect compares numbers that Relabel cannot recognize, so replace only names.
	w.own = labels.Labels{Names: v.own.Names}
	v.Message.write(w)
	writeInspect(w, v.Inspect, v.commands)
	w.own = labels.Labels{} // an answer may contain a link, which must not change
	writeAnswers(w, v.Answers)
	writeActs(w, v.Acts)
	w.close('}')
	return w.b
}

func writeNumbers(w *writer, key string, numbers []int) {
	w.list(key)
	for _, n := range numbers {
		w.number(int64(n))
	}
	w.close(']')
}

var capNames = [...]struct {
	cap  trace.Caps
	name string
}{
	{trace.CanKill, "kill"}, {trace.CanPause, "pause"}, {trace.CanCut, "cut"},
	{trace.CanLink, "link"}, {trace.CanPropose, "propose"}, {trace.CanCampaign, "campaign"},
	{trace.CanFork, "fork"}, {trace.CanShare, "share"}, {trace.CanMessage, "message"},
	{trace.CanAdminister, "administer"}, {trace.Controlled, "control"},
}

func (s *Source) write(w *writer) {
	w.object("source")
	w.textAt("kind", s.Kind.String())
	w.textAt("title", s.Title)
	w.textAt("uri", s.URI)
	w.textAt("engine", s.Engine)
	w.textAt("seed", s.Seed)
	w.textAt("store", s.Store)
	w.textAt("machine", s.Machine)
	if s.Epoch != 0 {
		numberAt(w, "epoch", s.Epoch)
	}
	numberAt(w, "rules", s.Rules)
	w.list("caps")
	for _, c := range capNames {
		if s.Caps&c.cap != 0 {
			w.text(c.name)
		}
	}
	w.close(']')
	if s.Looked {
		w.boolAt("looked", true)
	}
	if s.Sampled {
		w.boolAt("sampled", true)
	}
	if s.Tapped {
		w.boolAt("tapped", true)
	}
	if isUnowned(s.Kind, s.Caps, s.Why) {
		w.boolAt("unowned", true)
	}
	w.textAt("why", s.Why)
	w.boolAt("connected", s.Connected)
	w.boolAt("retrying", s.Retrying)
	w.textAt("error", s.Error)
	if denial.Is(s.Error) {
		w.boolAt("denied", true)
	}
	if denial.NeedsKey(s.Error) {
		w.boolAt("needsKey", true)
	}
	if s.Replacement != 0 {
		numberAt(w, "replacement", s.Replacement)
	}
	w.close('}')
}

func (c *Clock) write(w *writer) {
	w.object("time")
	numberAt(w, "at", c.At)
	numberAt(w, "edge", c.Edge)
	numberAt(w, "start", c.Start)
	w.boolAt("folded", c.Folded)
	w.boolAt("live", c.Live)
	w.boolAt("playing", c.Playing)
	w.floatAt("speed", c.Speed)
	w.boolAt("auto", c.Auto)
	numberAt(w, "lag", c.Lag)
	numberAt(w, "events", c.Events)
	w.key("hash")
	if c.Hashed {
		w.text(trace.HashText(c.Hash))
	} else {
		w.null()
	}
	w.boolAt("seeking", c.Seeking)
	if c.Until != "" {
		w.textAt("until", c.Until)
	}
	w.boolAt("frozen", c.Frozen)
	numberAt(w, "goal", c.Goal)
	if e := &c.Election; e.Winner != 0 {
		w.object("election")
		numberAt(w, "winner", e.Winner)
		numberAt(w, "at", e.At)
		numberAt(w, "took", e.Took)
		numberAt(w, "failover", e.Failover)
		w.boolAt("replaying", e.Replaying)
		w.close('}')
	}
	if c.Replay != nil {
		c.Replay.write(w)
	}
	w.close('}')
}

func (c *Checks) write(w *writer) {
	w.object("checks")
	numberAt(w, "holds", c.Holds)
	numberAt(w, "gravest", c.Gravest)
	if note := cmp.Or(c.Loss.Sentence(), c.Note); note != "" {
		w.textAt("note", note)
	}
	w.list("broken")
	for i := range c.List {
		if k := &c.List[i]; k.Status == Broken {
			w.open('{')
			w.textAt("check", k.Name)
			w.textAt("text", k.Broken)
			w.textAt("section", k.Section)
			w.close('}')
		}
	}
	w.close(']')
	w.list("list")
	for i := range c.List {
		k := &c.List[i]
		w.open('{')
		w.textAt("name", k.Name)
		w.textAt("title", k.Title)
		w.textAt("section", k.Section)
		w.textAt("text", k.Text)
		w.textAt("status", k.Status.String())
		if k.Why != "" {
			w.textAt("why", k.Why)
		}
		w.close('}')
	}
	w.close(']')
	w.close('}')
}

func writeNodes(w *writer, ns []Node) {
	w.list("nodes")
	for i := range ns {
		ns[i].write(w)
	}
	w.close(']')
}

// writeSeen writes what the leader knows of a follower. The state is "" if only Match is known.
func writeSeen(w *writer, p *trace.Progress) {
	state := ""
	if p.Next > 0 {
		state = p.State.String()
	}
	w.object("seen")
	w.textAt("state", state)
	numberAt(w, "match", p.Match)
	numberAt(w, "next", p.Next)
	w.close('}')
}

func (n *Node) write(w *writer) {
	w.open('{')
	numberAt(w, "id", n.ID)
	w.textAt("name", n.Name)
	w.textAt("role", n.Role.String())
	numberAt(w, "term", n.Term)
	w.key("votedFor")
	if n.VotedFor == 0 {
		w.null()
	} else {
		w.number(int64(n.VotedFor))
	}
	numberAt(w, "commitIndex", n.CommitIndex)
	numberAt(w, "lastApplied", n.LastApplied)
	if n.Untold {
		w.boolAt("untold", true)
	}
	numberAt(w, "lastIndex", n.LastIndex)
	numberAt(w, "snapshotIndex", n.SnapshotIndex)
	if n.Compacted > 0 {
		numberAt(w, "compactedIndex", n.Compacted)
	}
	numberAt(w, "lastTerm", n.LastTerm)
	numberAt(w, "savedIndex", n.Saved)
	if n.Lag.Kind != nil {
		numberAt(w, "lag", n.Lag.Number)
	}
	numberAt(w, "leader", n.Leader)
	w.boolAt("silent", n.Silent)
	if len(n.NotVisible.Facts) > 0 {
		w.textAt("notVisible", n.NotVisible.Text())
		w.boolAt("reportedDown", n.ReportedDown)
	}
	if n.Followed {
		writeSeen(w, &n.Seen)
	}
	n.writeProcess(w)
	w.textAt("caption", n.Caption.Wording(nil).Detail)
	w.boolAt("canRestart", n.CanRestart)
	w.textAt("whyNot", n.WhyNot)
	w.boolAt("selected", n.Selected)
	writeConfig(w, &n.Config)
	w.textAt("groupText", n.GroupText)
	w.boolAt("member", n.Member)
	w.boolAt("gone", n.Gone)
	w.boolAt("isolated", n.Isolated)
	w.boolAt("doubtful", n.Doubtful)
	w.boolAt("diskFull", n.Disk.Full)
	numberAt(w, "diskMicros", n.Disk.Slow)
	numberAt(w, "skewMicros", n.Clock.Skew)
	numberAt(w, "drift", int64(n.Clock.Drift))
	numberAt(w, "handsTo", n.HandsTo)
	writeFacts(w, n.Facts)
	if n.Leased {
		numberAt(w, "leaseMicros", n.Lease)
	}
	w.floatAt("x", float64(n.X))
	w.floatAt("y", float64(n.Y))
	w.floatAt("r", float64(n.R))
	for i, name := range [...]string{"left", "top", "width", "height"} {
		w.floatAt(name, float64(n.Box[i]))
	}
	w.close('}')
}

// writeProcess writes whether a server runs, and if it does not, why.
func (n *Node) writeProcess(w *writer) {
	w.boolAt("alive", n.Alive)
	w.boolAt("paused", n.Paused)
	w.textAt("store", n.Store)
	w.boolAt("known", n.Known)
	w.boolAt("stays", n.Stays)
	w.textAt("down", n.Down)
	if n.DataLost {
		w.boolAt("dataLost", true)
	}
}

func writeFacts(w *writer, facts []trace.Fact) {
	shown := func(f trace.Fact) bool {
		return f.Name != trace.FactChecksum && f.Name != observation.FactName
	}
	if slices.ContainsFunc(facts, shown) {
		w.list("facts")
		for _, f := range facts {
			if !shown(f) {
				continue
			}
			w.open('{')
			w.textAt("name", f.Name)
			w.textAt("value", f.Value)
			w.boolAt("bad", f.Bad)
			w.close('}')
		}
		w.close(']')
	}
}

func writeLinks(w *writer, ls []trace.LinkState) {
	w.list("links")
	for i := range ls {
		l := &ls[i]
		w.open('{')
		numberAt(w, "from", l.From)
		numberAt(w, "to", l.To)
		w.boolAt("cut", l.Link.Cut)
		numberAt(w, "loss", l.Link.Loss)
		numberAt(w, "delayMicros", l.Link.Delay)
		numberAt(w, "jitterMicros", l.Link.Jitter)
		numberAt(w, "duplicate", l.Link.Duplicate)
		numberAt(w, "reorder", l.Link.Reorder)
		w.boolAt("clog", l.Link.Clog)
		w.close('}')
	}
	w.close(']')
}

func writeViolations(w *writer, vs []Violation) {
	w.list("violations")
	for i := range vs {
		w.open('{')
		w.textAt("check", vs[i].Check)
		w.textAt("text", vs[i].Text)
		w.textAt("section", vs[i].Section)
		numberAt(w, "at", vs[i].At)
		w.close('}')
	}
	w.close(']')
}

func writeSides(w *writer, ss []Side) {
	w.list("sides")
	for i := range ss {
		s := &ss[i]
		w.open('{')
		w.ids("nodes", s.Nodes)
		numberAt(w, "up", s.Up)
		numberAt(w, "of", s.Of)
		w.boolAt("can", s.Can)
		w.textAt("text", s.Text)
		w.textAt("verdict", s.Verdict)
		w.close('}')
	}
	w.close(']')
}

func (w *writer) texts(key string, all []string) {
	w.list(key)
	for _, s := range all {
		w.text(s)
	}
	w.close(']')
}

func (w *writer) ids(key string, ids []raft.NodeID) {
	w.list(key)
	for _, id := range ids {
		w.number(int64(id))
	}
	w.close(']')
}

func writeConfig(w *writer, c *raft.Configuration) {
	w.object("config")
	w.ids("voters", c.Voters)
	w.ids("outgoing", c.Outgoing)
	w.ids("learners", c.Learners)
	w.close('}')
}

func (g *Group) write(w *writer) {
	w.object("group")
	writeConfig(w, &g.Config)
	numberAt(w, "index", g.Index)
	w.textAt("text", g.Text)
	numberAt(w, "leader", g.Leader)
	w.boolAt("leaderRuns", g.LeaderRuns)
	w.boolAt("outdated", g.Outdated)
	numberAt(w, "majority", g.Majority)
	numberAt(w, "oldMajority", g.OldMajority)
	w.close('}')
}
