package coach

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Move is one action of the visitor:
//
//	timeout S1              S1 starts an election, after a restart if it is down
//	kill S1, restart S1
//	cut S1, reconnect S1    cuts or repairs the links of S1
//	write S1, read S1       sends S1 a request for the key x; each write has a new value
//	heal                    repairs all links
//	wait                    lets time pass until an election starts or a client retries
//	do COMMAND; COMMAND     issues commands of the simulator (see parseCommand)
type Move string

const (
	notPossible = "That move is not possible here."
	// maxCampaigns limits the elections that one "timeout" move starts. A rejection carries the
	// voter's term, so the second election normally has a fresh term.
	maxCampaigns = 3
	// requestSettle is long enough for a request to be refused when there is no leader.
	requestSettle = 44 * raft.Millisecond
)

// opposites has the verbs that share a button with the verb that reverts them.
var opposites = map[string]string{"kill": "restart", "cut": "reconnect"}

func needsServer(verb string) bool {
	return slices.Contains([]string{"timeout", "kill", "restart", "cut", "reconnect", "write",
		"read"}, verb)
}

func on(verb string, id raft.NodeID) Move { return Move(verb + " " + id.String()) }

// parts returns the move's verb, and its server or 0.
func (m Move) parts() (verb string, id raft.NodeID) {
	verb, name, _ := strings.Cut(string(m), " ")
	return verb, parseServer(name)
}

// parseServer returns 0 unless the text is a name such as "S1".
func parseServer(name string) raft.NodeID {
	if len(name) != 2 || name[0] != 'S' || name[1] < '1' || name[1] > '9' {
		return 0
	}
	return raft.NodeID(name[1] - '0')
}

// toggle returns the opposite of a move whose effect is already in place.
func (p *position) toggle(m Move) Move {
	verb, id := m.parts()
	n := p.judge.State().Node(id)
	if n == nil {
		return m
	}

	isAlreadyDown := verb == "kill" && !n.Alive
	if isAlreadyDown || (verb == "cut" && p.isolated(id)) {
		return on(opposites[verb], id)
	}
	return m
}

// refusal returns the reason why a move cannot be made, or "".
func (p *position) refusal(m Move) string {
	verb, id := m.parts()
	s := p.judge.Assess().Server(id)
	switch {
	case verb == "heal" && p.cuts(0) == 0:
		return "No link is cut."
	case verb == "heal" || verb == "wait" || verb == "do":
	case !needsServer(verb) || s == nil, verb == "restart" && !s.IsDown(),
		verb == "cut" && p.isolated(id), verb == "reconnect" && !p.isolated(id):
		return notPossible
	case s.IsDown() && (verb == "kill" || verb == "write" || verb == "read"):
		return fmt.Sprintf("%v is down, and cannot answer.", id)
	case verb == "timeout" && !s.IsDown() && s.Role == raft.Leader:
		return fmt.Sprintf("%v is a leader, and leaders do not time out.", id)
	case verb == "timeout":
		if config := p.judge.State().Node(id).Configuration(); !config.Voter(id) {
			return fmt.Sprintf("%v is not a voter, and cannot be elected.", id)
		}
	}
	return ""
}

// after returns the position after a move. If the move is not possible, it returns nil and the
// reason.
func (p *position) after(m Move) (*position, string) {
	if why := p.refusal(m); why != "" {
		return nil, why
	}
	next := p.clone()
	next.run(raft.Microsecond) // keeps the move out of the picture of the previous position
	next.apply(m)
	if next.refused {
		return nil, notPossible
	}
	return next, ""
}

func (p *position) apply(m Move) {
	switch verb, id := m.parts(); verb {
	case "timeout":
		p.timeOut(id)
	case "kill":
		p.issue(trace.Command{Kind: trace.CommandKill, Node: id})
	case "restart":
		p.issue(trace.Command{Kind: trace.CommandRestart, Node: id})
	case "cut":
		p.issue(p.forLinks(trace.CommandCut, id)...)
	case "reconnect":
		p.issue(p.reconnection(id)...)
	case "write":
		p.issue(trace.Command{Kind: trace.CommandPropose, Node: id, Key: "x", Value: p.nextValue()})
	case "read":
		p.issue(trace.Command{Kind: trace.CommandRead, Node: id, Key: "x"})
	case "heal":
		p.issue(trace.Command{Kind: trace.CommandHealAll})
	case "wait":
		for spent := tick; spent <= maxWait && p.starts == 0 && !p.mustStop(); spent += tick {
			p.run(tick)
		}
		p.settle(requestSettle)
	case "do":
		var commands []trace.Command
		for text := range strings.SplitSeq(strings.TrimPrefix(string(m), "do "), "; ") {
			c := parseCommand(text)
			if c.Kind == trace.CommandChange {
				c.Node = p.leaderReaching(c.Change.Vote[0])
			}
			commands = append(commands, c)
		}
		p.issue(commands...)
	}
}

// issue sends commands to the cluster, and lets it settle.
func (p *position) issue(commands ...trace.Command) {
	least := minSettle
	for _, c := range commands {
		p.do(c)
		switch c.Kind {
		case trace.CommandRestart, trace.CommandResume, trace.CommandHeal, trace.CommandHealAll,
			trace.CommandChange:
			least = p.nextHeartbeat()
		case trace.CommandPropose, trace.CommandRead:
			least = requestSettle
		}
	}
	p.settle(least)
}

// timeOut lets a server campaign. If its term turns out to be used up, it campaigns again, as it
// would at its next timeout. The exception is a goal about two leaders in one term, where that
// refusal is what the visitor has to see.
func (p *position) timeOut(id raft.NodeID) {
	state := p.judge.State()
	if !state.Node(id).Alive {
		p.do(trace.Command{Kind: trace.CommandRestart, Node: id})
	}
	// The terms up to that of a reachable leader are skipped at once. Waiting for their refusals
	// would give that leader time to repair the candidate's log.
	var term raft.Term
	for _, leader := range slices.Clone(p.judge.Assess().Servers) {
		if !leader.Leads() || p.aboutOneTerm() || !facts.Delivers(state, leader.ID, id) {
			continue
		}
		for next := state.Node(id).Term + 1; next <= leader.Term; next++ {
			p.do(trace.Command{Kind: trace.CommandCampaign, Node: id})
			term = next
		}
	}
	for i := 0; i < maxCampaigns && state.Node(id).Alive; i++ {
		p.usedTerm, term = term, state.Node(id).Term+1
		p.issue(trace.Command{Kind: trace.CommandCampaign, Node: id})
		if p.aboutOneTerm() || p.judge.Reached() || !p.judge.TermWasUsed(id) {
			return
		}
	}
}

func (p *position) forLinks(kind trace.CommandKind, id raft.NodeID) (commands []trace.Command) {
	for peer := raft.NodeID(1); int(peer) <= p.cluster.Servers(); peer++ {
		if peer != id {
			commands = append(commands, trace.Command{Kind: kind, From: id, To: peer, Both: true})
		}
	}
	return commands
}

// reconnection returns the commands that reconnect a server. Other servers that are cut off stay
// so, unless there is no other server to connect to.
func (p *position) reconnection(id raft.NodeID) []trace.Command {
	commands := slices.DeleteFunc(p.forLinks(trace.CommandHeal, id),
		func(c trace.Command) bool { return p.isolated(c.To) })
	if len(commands) == 0 {
		return p.forLinks(trace.CommandHeal, id)
	}
	return commands
}

// nextValue returns the value of the next write. It skips 5 and 7, which the captions use.
func (p *position) nextValue() string {
	p.lastValue++
	if p.lastValue == 5 || p.lastValue == 7 {
		p.lastValue++
	}
	return strconv.Itoa(p.lastValue)
}

// parseCommand parses the name of a command and its servers: "pause S1", "cut S1 S2" (one
// direction), "partition S1 S2 | S3", or "change S4 S5", which makes them voters. The simulator
// refuses the result if the text is malformed.
func parseCommand(text string) (c trace.Command) {
	name, rest, _ := strings.Cut(text, " ")
	var groups [][]raft.NodeID
	for group := range strings.SplitSeq(rest, "|") {
		var ids []raft.NodeID
		for server := range strings.FieldsSeq(group) {
			ids = append(ids, parseServer(server))
		}
		groups = append(groups, ids)
	}
	c.Kind, _ = trace.CommandNamed(name)
	switch ids := groups[0]; {
	case len(ids) == 0:
		return trace.Command{}
	case c.Kind == trace.CommandPartition:
		c.Groups = groups
	case c.Kind == trace.CommandChange:
		c.Change.Vote = ids
	case len(ids) == 2:
		c.From, c.To = ids[0], ids[1]
	default:
		c.Node = ids[0]
	}
	return c
}
