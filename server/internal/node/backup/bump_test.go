package backup

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
)

// today is 365 days after indexEpoch, and todayIndex is its index.
var today = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

const todayIndex = 31_536_000_000_000

// bumped returns the index at which a backup with the given last index and time continues.
func bumped(last raft.Index, saved, now time.Time, atLeast uint64) (raft.Index, error) {
	plan := &Plan{Parts: []Part{{Name: "first", From: &Checked{Name: "b"}, Summary: &Summary{
		Machine: "kv", Last: last, Time: saved.Truncate(time.Second)}}}}
	err := plan.BumpIndex(now, atLeast)
	return plan.Parts[0].BumpedIndex, err
}

func TestTheIndexOfARestoredGroup(t *testing.T) {
	const hour = 3_600_000_000
	hourAgo, unset := today.Add(-time.Hour-time.Second), time.Unix(1000, 0)
	for name, test := range map[string]struct {
		last       raft.Index
		saved, now time.Time
		atLeast    uint64
		want       raft.Index
		says       string
	}{
		"the default":            {4, hourAgo, today, 0, todayIndex, ""},
		"a small bump":           {4, hourAgo, today, 1, todayIndex, ""},
		"a large bump":           {4, hourAgo, today, 5e14, 5e14 + 4 + hour + 1e6, ""},
		"just after the backup":  {4, today, today.Add(time.Millisecond), 5e14, 5e14 + 4 + 1000, ""},
		"a restored cluster":     {todayIndex - 2*hour, hourAgo, today, 0, todayIndex, ""},
		"ahead of the clock":     {5e14, hourAgo, today, 0, todayIndex + 469e12, ""},
		"close to the limit":     {9999e11, hourAgo, today, 0, 9999e11 + 1 + hour, ""},
		"a backup without time":  {4, time.Time{}, today, 0, todayIndex, ""},
		"a server without clock": {4, unset, today, 0, todayIndex, ""},
		"some clock skew":        {4, today.Add(time.Minute), today, 0, todayIndex, ""},
		"no clock at all":        {4, unset, unset.Add(time.Hour), 0, 775_400e6 + hour, ""},
		"a clock that is behind": {4, today, unset, 0, 0, "clock shows 1970-01-01 00:16 UTC"},
		"a server in the future": {4, today.AddDate(50, 0, 0), today, 1, todayIndex, ""},
		"a clock in the future":  {4, today, today.AddDate(400, 0, 0), 0, 0, "clock (2427-"},
		"no indexes left":        {1e15 - 1000, hourAgo, today, 0, 0, "--bump-index 0"},
		"an absurd index":        {math.MaxUint64, hourAgo, today, 1, 0, "--bump-index 0"},
		"the largest bump":       {4, hourAgo, today, 1e15 - 5, 1e15 - 1, ""},
		"too large a bump":       {4, today, today, 1e15 - 4, 0, "at most 999999999999995"},
		"an absurd bump":         {4, today, today, math.MaxUint64, 0, "at most 999999999999995"},
	} {
		got, err := bumped(test.last, test.saved, test.now, test.atLeast)
		if got != test.want || !strings.Contains(fmt.Sprint(err), test.says) {
			t.Errorf("%s: %d, %v; want %d, %q", name, got, err, test.want, test.says)
		}
	}
}

// Each cluster writes up to a million entries a second, and is replaced by a restore of any earlier
// backup. The first one is new, or was restored by release 0.12 with a large --bump-index.
func TestNoSequenceOfRestoresRepeatsAnIndex(t *testing.T) {
	type backup struct {
		last  raft.Index
		saved time.Time
	}
	for seed := range uint64(500) {
		r := rand.New(rand.NewPCG(seed, 0))
		now, index := today, []raft.Index{0, 1e9, 5e14}[seed%3]
		longest := []time.Duration{time.Millisecond, time.Second, 24 * time.Hour}[r.IntN(3)]
		if index == 5e14 {
			longest = min(longest, time.Hour) // its lead shrinks by a step every 11.6 days
		}
		write := func() {
			elapsed := time.Microsecond + time.Duration(r.Int64N(int64(longest)))
			now = now.Add(elapsed)
			index += raft.Index(elapsed.Microseconds()-1) / []raft.Index{1, 1, 1000}[r.IntN(3)]
		}

		var backups []backup
		for range 50 {
			write()
			backups = append(backups, backup{index, now})
			write()

			b := backups[r.IntN(len(backups))]
			next, err := bumped(b.last, b.saved, now, 0)
			if err != nil || next <= index {
				t.Fatalf("seed %d: index %d follows %d: %v", seed, next, index, err)
			}
			index = next
		}
	}
}

// restoreBumped restores a backup with the default bump, and returns the contents of each new store.
func restoreBumped(t *testing.T, b []byte) map[string]*memorySink {
	t.Helper()
	plan, dir := planOf(t, b), t.TempDir()
	if err := errors.Join(plan.BumpIndex(today, 0), plan.Restore(t.Context(), targetOf(dir))); err != nil {
		t.Fatal(err)
	}

	groups := map[string]*memorySink{}
	for _, p := range plan.Parts {
		saved, err := logstore.OpenSaved(catalog.Dir(dir, p.Name), logstore.ReadOnly())
		if err != nil {
			t.Fatal(err)
		}
		groups[p.Name] = &memorySink{}
		source, err := Saved(saved, p.Name, p.Machine)
		if err == nil {
			err = source(groups[p.Name])
		}
		if err = errors.Join(err, saved.Close()); err != nil {
			t.Fatal(err)
		}
	}
	return groups
}

// withCommands appends log entries to a group, as in the data directory of a survivor.
func withCommands(g *memorySink, commands ...[]byte) *memorySink {
	last := g.header.After.mark()
	for _, c := range commands {
		e := raft.Entry{Index: last.Index + 1, Term: 3, Kind: raft.EntryCommand, Pos: last.Pos, Data: c}
		g.entries, last = append(g.entries, e), last.After(e)
	}
	g.header.Last = last.Index
	return g
}

func TestOnlyKeyValueGroupsAreBumped(t *testing.T) {
	t.Parallel()
	groups := threeGroups(oldCluster)
	c := &fakeCluster{t: t, groups: groups}
	got := restoreBumped(t, c.backup(""))
	for name, want := range map[string]raft.Index{"first": todayIndex, "orders": todayIndex,
		"log": groups["log"].header.After.Index} {
		if after := got[name].header.After.Index; after != want {
			t.Errorf("the snapshot of %s is at index %d, want %d", name, after, want)
		}
	}
	if es := got["first"].entries; len(es) != 2 || es[0].Index != todayIndex+1 {
		t.Errorf("the list of groups is written as %+v", es)
	}

	custom := kvGroup(oldCluster, "first", machine.Command{Key: "x"})
	custom.header.Machine = "counter"
	got = restoreBumped(t, custom.bytes(t))
	if got["first"].header.Last != 1 || !bytes.Equal(got["first"].state, custom.state) {
		t.Errorf("a custom machine is restored as %+v", got["first"])
	}
}

// The expiry command names the index of an earlier entry, so it must be renumbered too.
func TestABumpKeepsTheEffectOfTheLog(t *testing.T) {
	t.Parallel()
	big := machine.Command{Key: "big", Value: strings.Repeat("v", 700<<10)}
	bigger := machine.Command{Key: "bigger", Value: big.Value}
	for _, inSnapshot := range [][]machine.Command{nil, {{Key: "x"}}, {big, bigger}} {
		g := kvGroup(oldCluster, "first", inSnapshot...)
		base := g.header.Last
		if base == 0 {
			g.state, g.header.After = nil, Mark{}
		}
		withCommands(g,
			machine.Command{Op: machine.OpPut, Key: "lock", Value: "first", TTL: 1}.Encode(),
			machine.ExpireCommand([]machine.Expiry{{Key: "lock", Renewed: base + 1}}),
			[]byte{200}, // no release knows this command
			machine.Command{Op: machine.OpCreate, Key: "lock", Value: "second"}.Encode())

		got, kv := restoreBumped(t, g.bytes(t))["first"], machine.NewKV()
		if err := kv.Restore(got.state); err != nil {
			t.Fatal(err)
		}
		kv.KeepHistory(1 << 20)
		for _, e := range got.entries {
			kv.Apply(e)
		}

		value, _ := kv.Get("lock")
		history := kv.History()
		if value != "second" || kv.Len() != len(inSnapshot)+1 || history.First != todayIndex+1 ||
			history.Last != todayIndex+4 {
			t.Errorf("the lock is %q; the history is from %d to %d", value, history.First, history.Last)
		}
	}
}
