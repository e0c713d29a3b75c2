package opsearch

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/mismatch"
	"github.com/raftarium/raftarium/server/wire"
)

// gate07 models founders.Gate of release 0.7, including its bugs, for one kind of state machine.
type gate07 struct {
	r                  *replica
	voters, configured []raft.NodeID
	waiting, hasData   bool
	peers              [maxServers + 1]*wire.Record

	saved   string // the encoding of the state that is on the disk
	changed bool   // update has work to do
}

func open07(r *replica, cfg *raft.Config) gate {
	if r.group > 0 && r.Start.Catalog {
		return noGate{}
	}
	g := &gate07{r: r, hasData: r.dir.lastIndex() > 0, changed: true}
	g.parse(r.dir.founders)
	g.saved = g.encode()
	if r.checksFlags() && len(g.voters)+len(g.configured) > 0 &&
		!slices.Equal(g.voters, cfg.Members) && !slices.Equal(g.configured, cfg.Members) {
		r.refuseFlags()
	}
	switch {
	case !g.hasData && !slices.Equal(g.configured, cfg.Members):
		g.voters, g.configured, g.waiting = cfg.Members, cfg.Members, false
	case g.configured == nil:
		g.guess(cfg.Members)
	}
	g.waiting = g.waiting && !g.hasData
	if g.voters != nil {
		cfg.Members = g.voters
		r.guessed = r.guessed ||
			(g.hasData && !slices.Equal(g.voters, r.histories[r.group].founders))
	}
	return g
}

// guess takes the listed servers as the initial voters, unless the data shows another
// configuration.
func (g *gate07) guess(list []raft.NodeID) {
	g.voters, g.configured = list, list
	im, initial := &g.r.dir.image, raft.Configuration{Voters: list}
	isChange := func(e raft.Entry) bool { return e.Kind == raft.EntryConfig }
	if (im.Snapshot.Config != "" && im.Snapshot.Config != initial.Pack()) ||
		slices.ContainsFunc(im.Entries, isChange) {
		g.voters = nil
	}
}

// parse reads a founders file up to the first word that release 0.7 does not know.
func (g *gate07) parse(text string) {
	for word := range strings.FieldsSeq(strings.ToLower(text)) {
		id, err := strconv.Atoi(strings.TrimPrefix(word, "s"))
		switch list, isList := strings.CutPrefix(word, "configured:"); {
		case err == nil:
			g.voters = append(g.voters, raft.NodeID(id))
		case isList:
			for number := range strings.SplitSeq(list, ",") {
				id, _ := strconv.Atoi(number)
				g.configured = append(g.configured, raft.NodeID(id))
			}
		case word == "waiting:yes":
			g.waiting = true
		case word != "mismatched:yes":
			return
		}
	}
}

func (g *gate07) encode() string {
	var numbers []string
	for _, id := range g.configured {
		numbers = append(numbers, strconv.Itoa(int(id)))
	}
	text := voterLines(g.voters) + "configured:" + strings.Join(numbers, ",")
	if g.waiting {
		text += "\nwaiting:yes\nmismatched:yes"
	}
	return text + "\nkv\n"
}

func (g *gate07) record() *wire.Record {
	return &wire.Record{Voters: g.voters, Machine: "kv", HasData: g.hasData}
}

func (g *gate07) meet(id raft.NodeID, _ uint32, record *wire.Record) {
	g.peers[id] = record
	if !g.hasData && !g.waiting && g.differs(id) && record.HasData {
		g.waiting, g.changed = true, true
	}
}

func (g *gate07) differs(id raft.NodeID) bool {
	return g.peers[id] != nil && mismatch.VotersDiffer(g.record(), g.peers[id])
}

func (g *gate07) refuses(id raft.NodeID) bool {
	return g.hasData && g.differs(id) && g.peers[id].HasData
}

func (g *gate07) first() *gate07 { return g.r.server.replicas[0].gate.(*gate07) }

func (g *gate07) admit(m *raft.Message) bool {
	if g.refuses(m.From) || g.first().refuses(m.From) {
		return false
	}
	peer := g.peers[m.From]
	if fromLeader(m) && !g.hasData {
		g.voters = nil
		if peer != nil {
			g.voters = peer.Voters
		}
		g.hasData, g.waiting, g.changed = true, false, true
	}
	if !g.differs(m.From) {
		return true
	}
	switch body := m.Body.(type) {
	case *raft.RequestVote:
		return !g.hasData && body.LastIndex == 0
	case *raft.RequestVoteReply:
		return !g.hasData && !peer.HasData
	}
	return !fromLeader(m)
}

func (g *gate07) update() {
	r := g.r
	if !g.hasData && r.status.Last.Index > 0 {
		g.hasData, g.waiting, g.changed = true, false, true
	}
	if !g.changed {
		return
	}
	g.changed = false
	if text := g.encode(); text != g.saved {
		g.saved, r.dir.founders, r.dir.writer = text, text, Release07
	}
	if g.waiting || (!g.hasData && g.first().waiting) {
		r.host.Abstain()
	} else {
		r.host.Join(g.voters)
	}
	r.server.announce()
	if next := r.server.replicas[1]; r.group == 0 && next != nil && !r.Start.Catalog {
		added := next.gate.(*gate07)
		added.changed = true
		if g.hasData && !added.hasData && g.voters != nil {
			added.voters = g.voters
		}
	}
}

// mismatches returns no texts, because release 0.7 advises only to erase or to add a server.
func (g *gate07) mismatches() (all []wire.Mismatch) {
	for _, s := range g.r.servers {
		if g.refuses(s.id) && g.r.connected(s.id, g.r.server.id) {
			all = append(all, wire.Mismatch{Peer: s.id, Refused: true})
		}
	}
	return all
}
