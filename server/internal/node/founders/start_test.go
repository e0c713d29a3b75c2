package founders

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func TestTheVotersOfAnOlderDirectoryAreRecordedOnlyIfTheLogProvesThem(t *testing.T) {
	const served, embedded = "S1\nS2\nS3\nkv\n", "\n"
	noop := []raft.Entry{{Index: 1, Term: 1, Kind: raft.EntryNoop}}
	snapshot := raft.SnapshotRef{Index: 9, Term: 1,
		Config: (&raft.Configuration{Voters: three}).Pack()}
	for name, test := range map[string]struct {
		file  string
		image raft.Image
		want  []raft.NodeID
	}{
		"caught up":      {served, raft.Image{Entries: noop}, three},
		"catching up":    {served, raft.Image{Entries: noop, Forgot: true}, nil},
		"a change":       {served, raft.Image{Entries: []raft.Entry{{Kind: raft.EntryConfig}}}, nil},
		"a snapshot":     {served, raft.Image{Base: snapshot.Mark, Snapshot: snapshot}, nil},
		"a voter":        {embedded, raft.Image{Entries: noop, Term: 1, Vote: 1}, three},
		"maybe with New": {embedded, raft.Image{Entries: noop, Term: 1}, nil},
	} {
		g := openGate(t, wire.Record{Voters: three, Machine: "kv", HasData: true}, test.file,
			func(s *Start, _ *raft.Status) { s.Image = &test.image })
		if f := Parse(save(g), ""); !slices.Equal(f.Voters, test.want) ||
			!slices.Equal(f.Configured, three) {
			t.Errorf("%s: the file is %+v", name, f)
		}
	}
}
