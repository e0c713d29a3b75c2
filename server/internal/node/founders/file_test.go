package founders

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

var names = []string{"kv", "ledger", "counter", "my counter", "my kv", "KV", "S3", "S9", "S3store",
	"s4", "S3 store", "two\nlines", "计数器", "100%", "a+b", "custom:x", "waiting:yes"}

// parseAs06 is the parser of release 0.6.
func parseAs06(text string) (voters []raft.NodeID, machine string) {
	for _, word := range strings.Fields(text) {
		var id uint32
		if n, _ := fmt.Sscanf(word, "S%d", &id); n == 1 {
			voters = append(voters, raft.NodeID(id))
		} else {
			machine = word
		}
	}
	return voters, machine
}

func TestEveryMachineNameSurvivesThisAndTheEarlierParser(t *testing.T) {
	for _, name := range append(names, "", " padded ") {
		f := File{Voters: []raft.NodeID{1, 3}, Configured: []raft.NodeID{1, 3}, Machine: name,
			HasMachine: true, Waiting: true, Mismatched: true, Unconfirmed: true,
			Best: LogEnd{3, 7, 900}, Holders: []raft.NodeID{3, 4},
			Groups: []string{"kv", "s2"}, AllGroups: true, Latecomer: true}
		text := string(f.Encode())
		for _, hint := range []string{"", name, "kv"} {
			if got := Parse(text, hint); !reflect.DeepEqual(got, f) {
				t.Errorf("%q, read for the machine %q, is %+v", text, hint, got)
			}
		}
		voters, machine := parseAs06(text)
		if builtIn := name == "kv" || name == "ledger"; !slices.Equal(voters, f.Voters) ||
			builtIn != (machine == "kv" || machine == "ledger") || builtIn && machine != name {
			t.Errorf("0.6 reads %q as %v and %q", text, voters, machine)
		}
	}
}

func TestAdoptedVotersAreHiddenFromRelease06(t *testing.T) {
	f := File{Voters: one, Configured: three, Machine: "kv", HasMachine: true}
	text := string(f.Encode())
	if voters, machine := parseAs06(text); voters != nil || machine != "kv" ||
		!reflect.DeepEqual(Parse(text, ""), f) {
		t.Errorf("%q is read as %+v, and by 0.6 as %v and %q", text, Parse(text, ""), voters, machine)
	}
}

func TestTheFileOfAnEarlierRestoreIsReadForEveryMachineName(t *testing.T) {
	for _, name := range names {
		got := Parse("S1\nS2\nS3\n"+name+"\n", name)
		want := File{Voters: []raft.NodeID{1, 2, 3}, Machine: name, HasMachine: true}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%q is read as %+v", name, got)
		}
	}
}

func TestAnEditedFileIsRead(t *testing.T) {
	for _, text := range []string{"S2 S1 ledger", "s1\r\ns2\r\nLedger\r\n\r\n",
		"S1\nS2\nconfigured:1,2\ncounter\nledger\n"} {
		if f := Parse(text, "ledger"); f.Machine != "ledger" ||
			!slices.Equal(f.Voters, []raft.NodeID{1, 2}) {
			t.Errorf("%q is read as %+v", text, f)
		}
	}
}
