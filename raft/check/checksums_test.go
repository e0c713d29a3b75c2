package check_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

func checksumOf(id raft.NodeID, index raft.Index, log raft.Digest, sum uint64) trace.Measured {
	return trace.Measured{Node: id,
		Facts: []trace.Fact{trace.StateChecksum{Index: index, Log: log, Sum: sum}.Fact()}}
}

// keyFrameWith returns a key frame of servers at index 5. A sum of 0 stands for no checksum.
func keyFrameWith(sums ...uint64) trace.KeyFrame {
	state := &trace.State{}
	for i, sum := range sums {
		n := trace.NodeState{ID: raft.NodeID(i + 1), Boot: 1, Known: true, Alive: true, Applied: 5,
			LastN: 1}
		if sum != 0 {
			n.Facts = checksumOf(n.ID, 5, 1, sum).Facts
		}
		state.Nodes = append(state.Nodes, n)
	}
	return trace.KeyFrame{State: state}
}

func TestSameStateOnRealServers(t *testing.T) {
	type bodies = []trace.Body
	equal, applied := keyFrameWith(7, 7), trace.Applied{From: 6, To: 6}
	first := checksumOf(1, 6, 2, 8)
	ahead := bodies{equal}
	for index := raft.Index(6); index < 50_000; index++ {
		ahead = append(ahead, checksumOf(1, index, 2, 8))
	}
	for _, c := range []struct {
		name   string
		events bodies // of S2, unless they name a server
		want   check.Status
	}{
		{"idle and equal", bodies{equal}, check.Holds},
		{"idle and different", bodies{keyFrameWith(7, 8)}, check.Broken},
		{"older servers", bodies{keyFrameWith(0, 0)}, check.Partial},
		{"a mixed cluster", bodies{keyFrameWith(7, 7, 0)}, check.Partial},
		{"a difference in a mixed cluster", bodies{keyFrameWith(7, 0, 8)}, check.Broken},
		{"a write", bodies{equal, first, checksumOf(2, 6, 2, 8), applied}, check.Holds},
		{"a different result", bodies{equal, first, checksumOf(2, 6, 2, 9)}, check.Broken},
		{"a different log", bodies{equal, first, checksumOf(2, 6, 3, 9)}, check.Holds},
		{"a write without a checksum", bodies{equal, applied, checksumOf(2, 7, 2, 9)}, check.Partial},
		{"a downgrade", bodies{equal, trace.Started{}}, check.Partial},
		{"a restart", bodies{equal, trace.Started{}, checksumOf(2, 0, 0, 0)}, check.Holds},
		{"a difference during sampling", bodies{equal, first, trace.Missed{Why: trace.WhySampled},
			checksumOf(2, 6, 2, 9)}, check.Broken},
		{"a server far behind", append(ahead, checksumOf(2, 1024, 2, 9)), check.Broken},
		{"a malformed checksum", bodies{keyFrameWith(7, 0), trace.Measured{Node: 2,
			Facts: []trace.Fact{{Name: trace.FactChecksum, Value: "5 1"}}}}, check.Partial},
	} {
		checker := check.New(trace.Header{Kind: trace.Recording, Epoch: 1})
		for i, body := range c.events {
			checker.Observe(&trace.Event{ID: trace.EventID{Node: 2, Boot: 1, N: uint64(i + 1)},
				Body: body})
		}
		if r := checker.Report()[slices.Index(check.Names(), "sameState")]; r.Status != c.want {
			t.Errorf("%s: sameState is %q, want %q. %s", c.name, r.Status, c.want, r.Why)
		}
	}
}

func TestChecksWithoutEvidenceArePartlyChecked(t *testing.T) {
	current := check.NewCoverage(trace.Header{Epoch: 1}).Limits()
	const adapted = "logMatching matchTrue commitRule stateMachineSafety "
	for _, c := range []struct {
		name, engine string
		hub          check.Limits
		want         string
	}{
		{"our servers", "", current, "damageTold"},
		{"an older hub", "", check.Reported, "damageTold sameState"},
		{"older servers earlier in the run", "", current | check.NoChecksums, "damageTold sameState"},
		{"withheld configurations", "", current | check.NoConfigs,
			"damageTold snapshotsTrue configInForce"},
		{"no digests", "", current | check.NoDigests,
			"stateMachineSafety restartsTrue damageTold snapshotsTrue"},
		{"etcd's library", "go.etcd.io/raft", current,
			adapted + "damageTold snapshotsTrue sameState transferClean"},
		{"hashicorp's library", "github.com/hashicorp/raft", current,
			adapted + "marksInOrder damageTold sameState transferClean"},
	} {
		coverage := check.NewViewerCoverage(trace.Header{Kind: trace.Live, Epoch: 1,
			Engine: c.engine, CheckLimits: uint32(c.hub)})
		coverage.Observe(&trace.Event{Body: keyFrameWith(7, 7)})
		partial := slices.DeleteFunc(check.Names(), func(name string) bool {
			status, _ := coverage.Limits().Status(name)
			return status != check.Partial
		})
		if got := strings.Join(partial, " "); got != c.want {
			t.Errorf("%s: partly checked are %q, want %q", c.name, got, c.want)
		}
	}
}
