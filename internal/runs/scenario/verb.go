package scenario

import (
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// verb is how a kind of command is written. Its word is the kind's name, or that of what is done to
// messages; a test holds that each has a row.
type verb struct {
	kind trace.CommandKind
	form string // what stands behind the word
	text string // what it does, for people
	read func(*line, *sim.Config) ([]trace.Command, error)
	// write gives what stands behind the word.
	write func(*trace.Command, *sim.Config) string
}

func verbs() []verb { return append(plainVerbs(), handVerbs()...) }

func plainVerbs() []verb {
	return []verb{
		ofServer(trace.CommandKill,
			"crashes a server; it loses whatever it has not synced to disk"),
		ofServer(trace.CommandStop,
			"shuts a server down gracefully; a leader first transfers leadership"),
		ofServer(trace.CommandRestart, "starts a server that is down, with the data on its disk"),
		ofServer(trace.CommandPause, "freezes a server; it keeps its memory"),
		ofServer(trace.CommandResume, "continues a paused server"),
		ofLink(trace.CommandCut,
			"cuts the link between two servers; with >, in one direction only"),
		ofLink(trace.CommandHeal, "restores a cut link; with >, in one direction only"),
		{trace.CommandPartition, "S1 S2 | S3 S4 S5",
			"splits the network into groups; a server that is not listed is isolated",
			readGroups, writeGroups},
		{trace.CommandHealAll, "", "restores all cut links",
			func(*line, *sim.Config) ([]trace.Command, error) {
				return []trace.Command{{Kind: trace.CommandHealAll}}, nil
			}, func(*trace.Command, *sim.Config) string { return "" }},
		{trace.CommandPropose, "x=1 [at S2]",
			"a client sends a write to the leader, or to the given server", readProposal,
			writeProposal},
		ofServer(trace.CommandCampaign, "makes a server start an election now"),
		{trace.CommandLink, "S1 S2 delay=80ms or S1 > S2 loss=5% clog or all jitter=9ms",
			"changes a link; omitted options return to the values of the settings",
			readLink, writeLink},
		{trace.CommandRead, "x [at S2]",
			"a client sends a read to the leader, or to the given server",
			readRead, writeRead},
		ofOptionalServer(trace.CommandTransfer,
			"transfers leadership to S1, or to the most suitable server"),
		ofOptionalServer(trace.CommandSnapshot,
			"S1, or every running server, takes a snapshot and discards the entries in it"),
		{trace.CommandChange, "vote S4 S5 learn S6 remove S1 [joint]",
			"adds voters and learners, or removes members; joint uses joint consensus",
			readChange, writeChange},
		ofServer(trace.CommandWipe, "erases a server's data; a server with the next free "+
			"number replaces it"),
		{trace.CommandDisk, "S1 slow=50ms stuck full failing damage=tail",
			"sets the faults of a disk; omitted faults are cleared", readDisk, writeDisk},
		{trace.CommandClock, "S1 skew=80ms drift=-0.5%",
			"sets the faults of a clock; omitted faults are cleared",
			readClock, writeClock},
		{trace.CommandSet, "roundTrip 500ms or loss 5% or electionTimeout 1s 2s or " +
			"elections manual or elections timer or clients 2",
			"changes a setting of the running cluster", readSet, writeSet},
	}
}

// verbNamed finds the verb that a word is; false if it is none.
func verbNamed(word string) (verb, bool) {
	for _, v := range plainVerbs() {
		if v.kind.String() == word {
			return v, true
		}
	}
	if act, ok := trace.HandActNamed(word); ok {
		return handVerb(act, ""), true
	}
	return verb{}, false
}

// wordOf gives the word of a command.
func wordOf(cmd *trace.Command) string {
	if cmd.Kind == trace.CommandMessage {
		return cmd.Hand.Act.String()
	}
	return cmd.Kind.String()
}

// commandText writes a command as a step.
func commandText(cmd *trace.Command, cfg *sim.Config) string {
	word := wordOf(cmd)
	v, ok := verbNamed(word)
	if !ok { // a colleague has added a kind and no row here
		return "# " + word
	}
	return strings.TrimSpace(word + " " + v.write(cmd, cfg))
}

func ofServer(kind trace.CommandKind, text string) verb {
	return verb{kind, "S1", text, func(l *line, _ *sim.Config) ([]trace.Command, error) {
		id, err := l.server()
		if err == nil && l.atServer() {
			err = l.errorf("%v takes one server; write a line for each", kind)
		}
		return []trace.Command{{Kind: kind, Node: id}}, err
	}, func(cmd *trace.Command, _ *sim.Config) string { return cmd.Node.String() }}
}

func ofLink(kind trace.CommandKind, text string) verb {
	return verb{kind, "S1 S2 or S1 > S2", text,
		func(l *line, _ *sim.Config) ([]trace.Command, error) {
			from, to, both, err := l.link()
			return []trace.Command{{Kind: kind, From: from, To: to, Both: both}}, err
		}, func(cmd *trace.Command, _ *sim.Config) string {
			return writePair(cmd.From, cmd.To, cmd.Both)
		}}
}

// link takes two servers: S1 S2 for both ways, S1 > S2 for one.
func (l *line) link() (from, to raft.NodeID, both bool, err error) {
	if from, err = l.server(); err != nil {
		return 0, 0, false, err
	}
	both = !l.accept(">")
	if to, err = l.server(); err == nil && from == to {
		err = l.errorf("there is no link from %v to itself", from)
	}
	return from, to, both, err
}

func writePair(from, to raft.NodeID, both bool) string {
	if both {
		return from.String() + " " + to.String()
	}
	return from.String() + " > " + to.String()
}

func readGroups(l *line, _ *sim.Config) ([]trace.Command, error) {
	cmd := trace.Command{Kind: trace.CommandPartition}
	seen := make([]bool, l.nodes+1)
	for {
		ids, err := l.servers()
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			if seen[id] {
				return nil, l.errorf("%v is listed twice", id)
			}
			seen[id] = true
		}
		cmd.Groups = append(cmd.Groups, ids)
		if l.peek() == "," || l.peek() == "and" {
			return nil, l.errorf(`separate the groups with "|", as in "partition S1 S2 | S3"`)
		}
		if !l.accept("|") {
			return []trace.Command{cmd}, nil
		}
	}
}

func writeGroups(cmd *trace.Command, _ *sim.Config) string {
	var groups []string
	for _, g := range cmd.Groups {
		if len(g) > 0 {
			groups = append(groups, serverNames(g))
		}
	}
	return strings.Join(groups, " | ")
}

func readProposal(l *line, _ *sim.Config) ([]trace.Command, error) {
	w := l.next()
	key, value, ok := parseWrite(w)
	if !ok {
		return nil, l.expected("a write such as x=5", w)
	}
	cmd := trace.Command{Kind: trace.CommandPropose, Key: key, Value: value}
	var err error
	if l.accept("at") {
		cmd.Node, err = l.server()
	}
	return []trace.Command{cmd}, err
}

func writeProposal(cmd *trace.Command, _ *sim.Config) string {
	text := formatWrite(cmd.Key, cmd.Value)
	if cmd.Node != 0 {
		text += " at " + cmd.Node.String()
	}
	return text
}

func readRead(l *line, _ *sim.Config) ([]trace.Command, error) {
	cmd := trace.Command{Kind: trace.CommandRead, Key: parseKey(l.next())}
	if cmd.Key == "" {
		return nil, l.expected("a key such as x", "")
	}
	var err error
	if l.accept("at") {
		cmd.Node, err = l.server()
	}
	return []trace.Command{cmd}, err
}

func writeRead(cmd *trace.Command, _ *sim.Config) string {
	if cmd.Node == 0 {
		return formatKey(cmd.Key)
	}
	return formatKey(cmd.Key) + " at " + cmd.Node.String()
}

// ofOptionalServer returns the verb for a command whose server may be omitted, which means 0.
func ofOptionalServer(kind trace.CommandKind, text string) verb {
	return verb{kind, "[S1]", text, func(l *line, _ *sim.Config) ([]trace.Command, error) {
		cmd := trace.Command{Kind: kind}
		var err error
		if l.peek() != "" {
			cmd.Node, err = l.server()
		}
		return []trace.Command{cmd}, err
	}, func(cmd *trace.Command, _ *sim.Config) string {
		if cmd.Node == 0 {
			return ""
		}
		return cmd.Node.String()
	}}
}

// maxNew is how many new servers a change may name.
const maxNew = 16

// readChange takes who shall be what, at least one of it.
func readChange(l *line, _ *sim.Config) ([]trace.Command, error) {
	cmd := trace.Command{Kind: trace.CommandChange}
	ch := &cmd.Change
	l.nodes = min(l.nodes+maxNew, sim.MaxNodes)
	for {
		var err error
		switch word := l.peek(); word {
		case "vote":
			ch.Vote, err = l.skip().servers()
		case "learn":
			ch.Learn, err = l.skip().servers()
		case "remove":
			ch.Remove, err = l.skip().servers()
		case "joint":
			ch.Joint = true
			l.skip()
		default:
			if len(ch.Vote)+len(ch.Learn)+len(ch.Remove) == 0 {
				err = l.choice("change", word, []string{"vote S4", "learn S4", "remove S4"})
			}
			return []trace.Command{cmd}, err
		}
		if err != nil {
			return nil, err
		}
	}
}

func writeChange(cmd *trace.Command, _ *sim.Config) string {
	ch := &cmd.Change
	var words []string
	add := func(word string, ids []raft.NodeID) {
		if len(ids) > 0 {
			words = append(words, word, serverNames(ids))
		}
	}
	add("vote", ch.Vote)
	add("learn", ch.Learn)
	add("remove", ch.Remove)
	if ch.Joint {
		words = append(words, "joint")
	}
	return strings.Join(words, " ")
}

// serverNames writes servers as line.servers reads them.
func serverNames(ids []raft.NodeID) string {
	var names []string
	for _, id := range ids {
		names = append(names, id.String())
	}
	return strings.Join(names, " ")
}
