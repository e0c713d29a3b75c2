package founders

import (
	"reflect"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

var names = []string{"kv", "ledger", "counter", "my counter", "my kv", "KV", "S3", "S9", "S3store",
	"s4", "S3 store", "two\nlines", "计数器", "100%", "a+b", "custom:x", "waiting:yes"}

func TestEveryMachineNameIsReadAsItWasWritten(t *testing.T) {
	for _, name := range append(names, "", " padded ") {
		f := File{Voters: []raft.NodeID{1, 3}, Configured: []raft.NodeID{1, 2}, Machine: name,
			HasMachine: true, Mismatched: true, Unconfirmed: true,
			Best: LogEnd{3, 7, 900}, Holders: []raft.NodeID{3, 4},
			Groups: []string{"kv", "s2"}, AllGroups: true, Latecomer: true}
		text := string(f.Encode())
		for _, hint := range []string{"", name, "kv"} {
			if got := Parse(text, hint); !reflect.DeepEqual(got, f) {
				t.Errorf("%q, read for the machine %q, is %+v", text, hint, got)
			}
		}
	}
}

func TestAFileWithoutAMachineKeepsTheWaitAndTheInventory(t *testing.T) {
	f := File{Configured: three, Holders: one, Groups: []string{"kv"}, AllGroups: true}
	if got := Parse(string(f.Encode()), "kv"); !reflect.DeepEqual(got, f) {
		t.Errorf("%q is read as %+v", f.Encode(), got)
	}
}

func TestAFileOfRelease012IsRead(t *testing.T) {
	got := Parse("s1\nconfigured:1,2,3\nwaiting:yes\nmismatched:yes\nholders:1\ncustom:Store\n", "")
	want := File{Voters: one, Configured: three, Waiting: true, Mismatched: true, Holders: one,
		Machine: "Store", HasMachine: true}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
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
