package cmdflag

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// choice is a pflag.Value that accepts one of a fixed list of words.
type choice struct {
	to    *string
	words []string
}

// Choice registers a flag that accepts one of the given words, with shell completion.
func Choice(cmd *cobra.Command, to *string, name, value string, words []string, text string) {
	*to = value
	cmd.Flags().Var(choice{to, words}, name, text)
	_ = cmd.RegisterFlagCompletionFunc(name,
		// fails only if registered twice
		cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp))
}

// String implements pflag.Value.
func (c choice) String() string { return *c.to }

// Type implements pflag.Value. The help shows the result as the flag's placeholder.
func (c choice) Type() string { return strings.Join(c.words, "|") }

// Set implements pflag.Value.
func (c choice) Set(text string) error {
	word := strings.ToLower(strings.TrimSpace(text))
	if !slices.Contains(c.words, word) {
		return errors.New("must be " + Or(c.words))
	}
	*c.to = word
	return nil
}

// Or joins words as in "a, b or c".
func Or(words []string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

// ID is a pflag.Value for a node ID, written as 2 or S2.
type ID raft.NodeID

// String implements pflag.Value.
func (id *ID) String() string {
	if *id == 0 {
		return ""
	}
	return strconv.FormatUint(uint64(*id), 10)
}

// Type implements pflag.Value.
func (*ID) Type() string { return "id" }

// Set implements pflag.Value.
func (id *ID) Set(text string) error {
	n, err := ParseID(text)
	*id = ID(n)
	return err
}

// IDs is a pflag.Value for a list of node IDs, written as 2,3 or S2,S3. The flag may be
// repeated.
type IDs []raft.NodeID

// String implements pflag.Value.
func (l *IDs) String() string { return strings.Join(l.GetSlice(), ",") }

// Type implements pflag.Value.
func (*IDs) Type() string { return "ids" }

// Set implements pflag.Value.
func (l *IDs) Set(text string) error {
	for part := range strings.SplitSeq(text, ",") {
		id, err := ParseID(part)
		if err != nil {
			return errors.New("must be ids of nodes, as 2,3")
		}
		*l = append(*l, id)
	}
	return nil
}

// GetSlice implements cobra.SliceValue, so that shell completion offers the flag more than once.
func (l *IDs) GetSlice() []string {
	texts := make([]string, len(*l))
	for i, id := range *l {
		texts[i] = strconv.FormatUint(uint64(id), 10)
	}
	return texts
}

// ParseID parses a node ID, written as 2 or S2.
func ParseID(text string) (raft.NodeID, error) {
	number := strings.TrimPrefix(strings.ToUpper(strings.TrimSpace(text)), "S")
	n, err := strconv.ParseUint(number, 10, 32)
	if err != nil || n == 0 || n >= uint64(raft.FirstOutsider) {
		return 0, errors.New("must be the id of a node, as 2")
	}
	return raft.NodeID(n), nil
}

// integerValue wraps the pflag.Value of an integer. It trims and lowercases the text before it is
// parsed, and removes leading zeros, which pflag takes for the prefix of an octal number.
type integerValue struct{ pflag.Value }

var leadingZeros = regexp.MustCompile(`^([-+]?)0[0_]*([0-9][0-9_]*)$`)

// Set implements pflag.Value.
func (v integerValue) Set(text string) error { return v.Value.Set(NormalizeInteger(text)) }

// NormalizeInteger returns the text of an integer as pflag must see it.
func NormalizeInteger(text string) string {
	return leadingZeros.ReplaceAllString(strings.ToLower(strings.TrimSpace(text)), "$1$2")
}

// durationValue wraps the pflag.Value of a duration, so that it has the same syntax as a TTL in the
// HTTP API.
type durationValue struct{ pflag.Value }

// Set implements pflag.Value.
func (v durationValue) Set(text string) error {
	d, err := timeutil.ParseDuration(text)
	if err != nil {
		return err
	}
	return v.Value.Set(d.String())
}

// Normalize makes the integer and duration flags of a command and all its subcommands ignore
// surrounding spaces and letter case. Integers may have leading zeros, and durations also accept
// days, as in 7d.
func Normalize(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		switch f.Value.Type() {
		case "int", "int32", "int64", "uint", "uint32", "uint64":
			f.Value = integerValue{f.Value}
		case "duration":
			f.Value = durationValue{f.Value}
			if f.DefValue == "0s" {
				f.DefValue = "0" // pflag omits a default of "0" from the help, but not "0s"
			}
		}
	})
	for _, c := range cmd.Commands() {
		Normalize(c)
	}
}

// ParsePeers parses a list such as 1=host:port,2=host:port, tolerating spaces and a trailing comma.
// If allowEmpty is set, an entry may omit its address, as in "3=" for a server that was removed.
func ParsePeers(flag, text string, allowEmpty bool) (map[raft.NodeID]string, error) {
	peers, owner := map[raft.NodeID]string{}, map[string]raft.NodeID{}
	text = strings.TrimSuffix(strings.TrimSpace(text), ",")
	for part := range strings.SplitSeq(text, ",") {
		name, addr, ok := strings.Cut(part, "=")
		name, addr = strings.TrimSpace(name), strings.TrimSpace(addr)
		n, err := strconv.ParseUint(strings.TrimPrefix(strings.ToUpper(name), "S"), 10, 31)
		id := raft.NodeID(n)
		if !ok || err != nil || n == 0 {
			return nil, fmt.Errorf("%s: %q must be id=host:port, as 1=10.0.0.1:7001",
				flag, strings.TrimSpace(part))
		}
		if strings.Contains(addr, "=") {
			return nil, fmt.Errorf("%s: %q names several servers: put commas between them, as "+
				"1=host:port,2=host:port", flag, strings.TrimSpace(part))
		}

		if _, twice := peers[id]; twice {
			return nil, fmt.Errorf("%s names server %d twice", flag, n)
		}
		peers[id] = addr

		if allowEmpty && addr == "" {
			continue
		}
		if err := address.Check(addr); err != nil {
			return nil, fmt.Errorf("%s: the address %q of server %d %w", flag, addr, n, err)
		}
		if other, twice := owner[strings.ToLower(addr)]; twice {
			return nil, fmt.Errorf("%s: servers %d and %d have the same address, %s", flag, other,
				n, addr)
		}
		owner[strings.ToLower(addr)] = id
	}

	return peers, nil
}
