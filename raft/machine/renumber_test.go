package machine

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// randomEntry returns a write, a retry or an expiry whose effect depends on earlier indexes.
func randomEntry(r *rand.Rand, index raft.Index) raft.Entry {
	key := fmt.Sprint(r.IntN(2))
	recent := index - raft.Index(r.IntN(min(int(index), 9))) - 1
	put := Command{Op: OpPut, Key: key, Value: fmt.Sprint(index), TTL: raft.Second,
		Session: [16]byte{byte(r.IntN(9))}, Seq: 1 + uint64(index)/8}.Encode()
	commands := [][]byte{put, Guard(recent, put), Guard(recent, put),
		ExpireCommand([]Expiry{{Key: key, Renewed: recent}})}
	return raft.Entry{Index: index, Kind: raft.EntryCommand, Data: commands[r.IntN(len(commands))]}
}

func TestRenumberedEntriesKeepTheirEffect(t *testing.T) {
	expiredKeys, expiredSessions := 0, 0
	for seed := range uint64(2000) {
		r := rand.New(rand.NewPCG(seed, 0))
		original, moved := NewKV(), NewKV()
		original.LimitSessions(3)
		moved.LimitSessions(3)

		gap := Renumbering{From: raft.Index(r.IntN(20)), To: 32e12}
		for index := range gap.From {
			original.Apply(randomEntry(r, index+1))
		}
		snapshot := original.Snapshot()
		cut := min(SnapshotPrefixBytes, len(snapshot))
		start, err := gap.Snapshot(snapshot[:cut])
		if err == nil {
			err = moved.Restore(append(start, snapshot[cut:]...))
		}
		if first := moved.History().First; err != nil || first != gap.To+1 {
			t.Fatalf("seed %d: the history starts at %d: %v", seed, first, err)
		}

		for index := gap.From + 1; index < gap.From+20; index++ {
			e := randomEntry(r, index)
			keys, want := original.Len(), original.Apply(e)
			e.Index, e.Data = gap.Index(index), gap.Command(e.Data)
			if got := moved.Apply(e); !bytes.Equal(got, want) || moved.Checksum() != original.Checksum() {
				t.Fatalf("seed %d: entry %d returns %q, want %q, or the keys differ", seed, index,
					got, want)
			}

			if original.Len() < keys {
				expiredKeys++
			}
			if IsSessionExpired(want) {
				expiredSessions++
			}
		}
	}
	if expiredKeys == 0 || expiredSessions == 0 {
		t.Errorf("%d keys and %d sessions have expired", expiredKeys, expiredSessions)
	}
}

func TestRenumberingLeavesOtherCommandsAlone(t *testing.T) {
	put := Command{Op: OpPut, Key: "k", TTL: 1}.Encode()
	for _, command := range [][]byte{nil, {200}, {byte(OpExpire), 200}, {byte(OpGuard)}, put,
		Guard(1<<64-2, put), Guard(1<<64-1, put)} {
		if got := (Renumbering{From: 1, To: 32e12}).Command(command); !bytes.Equal(got, command) {
			t.Errorf("%q becomes %q", command, got)
		}
	}
}
