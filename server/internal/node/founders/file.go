package founders

import (
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/text/textfile"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/store"
)

// FileName is the name of the file in the directory of a Raft group. It looks like this:
//
//	S1                 one line for each initial voter; none if they are unknown
//	configured:1,2,3   see File.Configured
//	mismatched:yes     see File.Mismatched
//	holders:2,3        see File.Holders; also unconfirmed:yes
//	best:2,7,900       see File.Best: the server, the term and the index
//	groups:a,b         see File.Groups; also all-groups:yes and latecomer:yes
//	custom:my+counter  the machine; a name without special characters has no prefix
//
// A reader skips from the first word that it does not know to the last word, which is the machine.
// A new word must therefore be written just before the machine, so that a downgrade loses no other.
//
// A file from release 0.6 or earlier has only the voters and the unescaped machine. A file from
// releases 0.7 to 0.12 may have waiting:yes, and voters in lower case.
const FileName = "founders"

const (
	maxFileBytes = 64 << 10

	configuredPrefix = "configured:"
	customPrefix     = "custom:"
	bestPrefix       = "best:"
	holdersPrefix    = "holders:"
	groupsPrefix     = "groups:"
	allGroupsLine    = "all-groups:yes"
	latecomerLine    = "latecomer:yes"
	unconfirmedLine  = "unconfirmed:yes"
	waitingLine      = "waiting:yes"
	mismatchedLine   = "mismatched:yes"
)

// File is the content of the founders file.
type File struct {
	// Voters are the cluster's initial voters, sorted. They are empty if they are unknown.
	Voters []raft.NodeID
	// Configured are the initial voters in this server's settings when it first wrote the file.
	// They differ from Voters if the server has adopted those from a leader. They are empty in a
	// file of an earlier release, whose Voters were never compared with those of other servers.
	Configured []raft.NodeID
	// Machine is a name as in wire.Record. It is valid only if HasMachine is true.
	Machine    string
	HasMachine bool

	// Unconfirmed means that Voters come from the settings of a server that had no data. If the
	// directory has data now, it may have come from a cluster with other initial voters.
	Unconfirmed bool
	// Holders are the servers that may have data that this server lacks, sorted. The server's own
	// ID stands for unknown servers.
	Holders []raft.NodeID
	// Best is the most up-to-date log that a holder has shown in a message.
	Best LogEnd

	// Groups, AllGroups and Latecomer describe the inventory of groups, as in wire.Record.
	Groups               []string
	AllGroups, Latecomer bool

	// Mismatched means that this server is empty, and that a peer has different initial voters or
	// a different kind of state machine, so this server's settings may need to be corrected.
	Mismatched bool

	// Waiting is read, but never written. Release 0.7 stored it instead of Holders.
	Waiting bool
}

// LogEnd is the last entry of a server's log.
type LogEnd struct {
	Server raft.NodeID // 0 for none
	Term   raft.Term
	Index  raft.Index
}

func (e LogEnd) aheadOf(other LogEnd) bool {
	return e.Term > other.Term || (e.Term == other.Term && e.Index > other.Index)
}

// initialVoters returns Voters, or Configured if those are unknown.
func (f *File) initialVoters() []raft.NodeID {
	if len(f.Voters) == 0 {
		return f.Configured
	}
	return f.Voters
}

// Contradicts returns the recorded initial voters if they rule out a value of --peers, or else nil.
func (f *File) Contradicts(peers []raft.NodeID) []raft.NodeID {
	if f.Mismatched || slices.Equal(f.Voters, peers) || slices.Equal(f.Configured, peers) {
		return nil
	}
	return f.initialVoters()
}

// New returns the file of a new cluster.
func New(voters []raft.NodeID, machine string) File {
	return File{Voters: voters, Configured: voters, Machine: machine, HasMachine: true}
}

// Read reads the file in dir. It returns the zero value if there is none. machine is the name of
// the caller's state machine, or "". It resolves names that are ambiguous in an older file.
func Read(fsys store.FS, dir, machine string) (File, error) {
	path := filepath.Join(dir, FileName)
	text, err := metafile.Read(fsys, path, maxFileBytes+1)
	if err == nil && len(text) > maxFileBytes {
		err = fmt.Errorf("it is longer than the %d bytes allowed", maxFileBytes)
	}
	if err == nil {
		text, err = textfile.Decode(text)
	}
	if err != nil {
		return File{}, fmt.Errorf("reading the founders file %s: %w", path, err)
	}
	return Parse(textfile.Spaces(string(text)), machine), nil
}

// Parse parses the text of the file. machine has the same meaning as for Read.
func Parse(text, machine string) (f File) {
	text = strings.TrimSpace(text)
	// An earlier 'restore' wrote the name as it is, even if it looks like a voter.
	if rest, ok := strings.CutSuffix(text, "\n"+strings.TrimSpace(machine)); ok && machine != "" {
		f = Parse(rest, "")
		if !f.HasMachine {
			f.Machine, f.HasMachine = machine, true
			return f
		}
		f = File{}
	}

	for text != "" {
		word := strings.Fields(text)[0]
		if !f.parseWord(word) {
			if words := strings.Fields(text); len(f.Configured) > 0 {
				text = words[len(words)-1] // an operator may have appended the new machine
			}
			f.Machine, f.HasMachine = decodeMachine(text), true
			break
		}
		text = strings.TrimSpace(text[len(word):])
	}

	slices.Sort(f.Voters)
	return f
}

// parseWord reads one of the words before the machine's name. It returns false for any other word.
func (f *File) parseWord(word string) bool {
	word = strings.ToLower(word)
	switch {
	case word == waitingLine:
		f.Waiting = true
	case word == mismatchedLine:
		f.Mismatched = true
	case word == unconfirmedLine:
		f.Unconfirmed = true
	case word == latecomerLine:
		f.Latecomer = true
	case word == allGroupsLine:
		f.AllGroups = true
	case strings.HasPrefix(word, groupsPrefix):
		f.Groups = union(strings.Split(word[len(groupsPrefix):], ","))
	case strings.HasPrefix(word, configuredPrefix):
		f.Configured = parseIDs(word[len(configuredPrefix):])
	case strings.HasPrefix(word, holdersPrefix):
		f.Holders = parseIDs(word[len(holdersPrefix):])
	case strings.HasPrefix(word, bestPrefix):
		_, err := fmt.Sscanf(word, bestPrefix+"%d,%d,%d", &f.Best.Server, &f.Best.Term,
			&f.Best.Index)
		return err == nil
	default:
		id, ok := parseID(word[1:])
		if word[0] != 's' || !ok || slices.Contains(f.Voters, id) {
			return false
		}
		f.Voters = append(f.Voters, id)
	}
	return true
}

func parseIDs(list string) (ids []raft.NodeID) {
	for number := range strings.SplitSeq(list, ",") {
		if id, ok := parseID(number); ok {
			ids = append(ids, id)
		}
	}
	return union(ids)
}

func encodeIDs(ids []raft.NodeID) string {
	var numbers []string
	for _, id := range ids {
		numbers = append(numbers, strconv.FormatUint(uint64(id), 10))
	}
	return strings.Join(numbers, ",")
}

func parseID(number string) (raft.NodeID, bool) {
	id, err := strconv.ParseUint(number, 10, 32)
	return raft.NodeID(id), err == nil && id > 0 && raft.NodeID(id) < raft.FirstOutsider
}

func decodeMachine(text string) string {
	if escaped, ok := strings.CutPrefix(text, customPrefix); ok {
		if name, err := url.QueryUnescape(escaped); err == nil {
			return name
		}
	}
	if lower := strings.ToLower(text); lower == "kv" || lower == "ledger" {
		return lower
	}
	return text
}

// EncodeMachine encodes the name of a state machine as a line of the file. It escapes a name
// that Parse would read as something else.
func EncodeMachine(name string) string {
	escaped := url.QueryEscape(name)
	if name == "" || escaped != name || Parse(name, "").Machine != name {
		return customPrefix + escaped
	}
	return name
}

// Encode returns the text of the file.
func (f *File) Encode() []byte {
	var lines []string
	add := func(line string, applies bool) {
		if applies {
			lines = append(lines, line)
		}
	}

	for _, id := range f.Voters {
		lines = append(lines, id.String())
	}
	lines = append(lines, configuredPrefix+encodeIDs(f.Configured))
	add(mismatchedLine, f.Mismatched)
	add(holdersPrefix+encodeIDs(f.Holders), len(f.Holders) > 0)
	add(fmt.Sprintf(bestPrefix+"%d,%d,%d", f.Best.Server, f.Best.Term, f.Best.Index),
		f.Best.Server != 0)
	add(unconfirmedLine, f.Unconfirmed)
	add(groupsPrefix+strings.Join(f.Groups, ","), len(f.Groups) > 0)
	add(allGroupsLine, f.AllGroups)
	add(latecomerLine, f.Latecomer)
	add(EncodeMachine(f.Machine), f.HasMachine)
	return []byte(strings.Join(lines, "\n") + "\n")
}

// Write writes the file atomically, because a partial file would describe a different cluster.
func (f *File) Write(fsys store.FS, dir string) error {
	path := filepath.Join(dir, FileName)
	if err := metafile.Replace(fsys, path, f.Encode()); err != nil {
		return fmt.Errorf("writing the founders file %s: %w", path, err)
	}
	return nil
}
