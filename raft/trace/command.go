package trace

import "github.com/raftarium/raftarium/raft"

// Command is what a viewer may ask of a source. Pausing, speed and seeking are not commands: they
// belong to the player. Each kind uses the fields named at it.
type Command struct {
	ID   uint64 // the asker's ticket; it comes back in Accepted or Refused and enters no step
	Kind CommandKind

	// Node is whom kill, stop, restart, pause, resume, campaign, transfer, wipe, disk and clock are
	// about, and who is asked by propose, read and a simulated change (0 for the leader).
	Node     raft.NodeID
	From, To raft.NodeID     // cut, heal, link; message: of which messages, 0 for any
	Both     bool            // cut, heal: the other direction as well
	Groups   [][]raft.NodeID // partition: who can talk to whom; who is not named is alone
	Key      string          // propose, read
	Value    string          // propose; change: where a new member of another program is reached
	Link     Link            // link
	Change   raft.Change     // change
	Disk     Disk            // disk
	Clock    NodeClock       // clock
	Hand     Handling        // message
	Setting  Setting         // set: which setting changes
	Settings Settings        // set: its new value
}

// CommandKind says what is asked. Values are frozen.
type CommandKind uint8

// The kinds of command.
const (
	CommandKill      CommandKind = 1
	CommandRestart   CommandKind = 2
	CommandPause     CommandKind = 3
	CommandResume    CommandKind = 4
	CommandCut       CommandKind = 5
	CommandHeal      CommandKind = 6
	CommandPartition CommandKind = 7
	CommandHealAll   CommandKind = 8
	CommandPropose   CommandKind = 9
	CommandCampaign  CommandKind = 10
	CommandLink      CommandKind = 11
	CommandRead      CommandKind = 12
	CommandTransfer  CommandKind = 13 // Node shall lead; 0 for whoever is best
	CommandChange    CommandKind = 14
	CommandWipe      CommandKind = 15 // Node's data is gone; a new server takes its place
	CommandDisk      CommandKind = 16
	CommandClock     CommandKind = 17
	CommandMessage   CommandKind = 18
	CommandStop      CommandKind = 19 // Node hands over, saves what it has begun to, and ends
	CommandSnapshot  CommandKind = 20 // Node takes a snapshot and compacts its log; 0 for all
	CommandSet       CommandKind = 21 // changes a setting of a running simulation
)

// commandSpecs has each kind's name, as the page's API writes it, and what a source must be able to
// do for it.
var commandSpecs = [...]struct {
	name  string
	needs Caps
}{
	CommandKill:      {"kill", CanKill},
	CommandRestart:   {"restart", CanKill},
	CommandPause:     {"pause", CanPause},
	CommandResume:    {"resume", CanPause},
	CommandCut:       {"cut", CanCut},
	CommandHeal:      {"heal", CanCut},
	CommandPartition: {"partition", CanCut},
	CommandHealAll:   {"healAll", CanCut},
	CommandPropose:   {"propose", CanPropose},
	CommandCampaign:  {"campaign", CanCampaign},
	CommandLink:      {"link", CanLink},
	CommandRead:      {"read", CanPropose},
	CommandTransfer:  {"transfer", CanCampaign | CanAdminister | Controlled},
	CommandChange:    {"change", CanKill | CanAdminister},
	CommandWipe:      {"wipe", CanKill},
	CommandDisk:      {"disk", CanKill},
	CommandClock:     {"clock", CanKill},
	CommandMessage:   {"message", CanMessage},
	CommandStop:      {"stop", CanKill},
	CommandSnapshot:  {"snapshot", CanCampaign},
	CommandSet:       {"set", CanLink},
}

// String returns the command's name as the page's API writes it.
func (k CommandKind) String() string {
	if int(k) < len(commandSpecs) {
		return commandSpecs[k].name
	}
	return "unknown"
}

// Needs returns what lets a source take the command: each of these powers is enough.
func (k CommandKind) Needs() Caps {
	if int(k) < len(commandSpecs) {
		return commandSpecs[k].needs
	}
	return 0
}

// CommandNamed returns the kind of a name; false if there is none.
func CommandNamed(name string) (CommandKind, bool) {
	for k, spec := range commandSpecs {
		if k > 0 && spec.name == name {
			return CommandKind(k), true
		}
	}
	return 0, false
}
