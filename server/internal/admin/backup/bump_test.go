package backup

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/catalog"
	"github.com/raftarium/raftarium/store"
)

// restoreBumped restores a backup with Plan.BumpIndex, and returns the contents of each new store.
func restoreBumped(t *testing.T, dir string, b []byte, n uint64) (map[string]*memorySink, error) {
	t.Helper()
	plan := planOf(t, b)
	if err := plan.BumpIndex(n); err != nil {
		return nil, err
	}
	if err := plan.Restore(t.Context(), targetOf(dir), func(string) error { return nil }); err != nil {
		return nil, err
	}
	groups := map[string]*memorySink{}
	for _, p := range plan.Parts {
		saved, err := store.OpenSaved(catalog.Dir(dir, p.Name), store.ReadOnly())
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
	return groups, nil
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
	got, err := restoreBumped(t, t.TempDir(), c.backup(""), 1000)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]raft.Index{"first": 1003, "orders": 1002,
		"log": groups["log"].header.After.Index} {
		if after := got[name].header.After.Index; after != want {
			t.Errorf("the snapshot of %s is at index %d, want %d", name, after, want)
		}
	}
	if es := got["first"].entries; len(es) != 2 || es[0].Index != 1004 {
		t.Errorf("the list of groups is written as %+v", es)
	}
	custom := kvGroup(oldCluster, "first", machine.Command{Key: "x"})
	custom.header.Machine = "counter"
	got, err = restoreBumped(t, t.TempDir(), custom.bytes(t), 1000)
	if err != nil || got["first"].header.Last != 1 || !bytes.Equal(got["first"].state, custom.state) {
		t.Errorf("a custom machine is restored as %+v, %v", got["first"], err)
	}
}

// The expiry command names the index of an earlier entry, so it would have no effect if the restore
// renumbered the entries.
func TestABumpKeepsTheEffectOfTheLog(t *testing.T) {
	t.Parallel()
	const bump = 1 << 40
	big := machine.Command{Key: "big", Value: strings.Repeat("v", 300<<10)}
	for _, inSnapshot := range [][]machine.Command{nil, {big}} {
		g := kvGroup(oldCluster, "first", inSnapshot...)
		base := g.header.Last
		if base == 0 {
			g.state, g.header.After = nil, Mark{}
		}
		create := machine.Command{Op: machine.OpCreate, Key: "lock", Value: "second",
			TTL: raft.Second, Session: [16]byte{1}, Seq: 1}.Encode()
		withCommands(g,
			machine.Command{Op: machine.OpPut, Key: "lock", Value: "first", TTL: 1}.Encode(),
			machine.ExpireCommand([]machine.Expiry{{Key: "lock", Renewed: base + 1}}), create)
		got, err := restoreBumped(t, t.TempDir(), g.bytes(t), bump)
		kv := machine.NewKV()
		if err == nil {
			err = kv.Restore(got["first"].state)
		}
		if err != nil {
			t.Fatal(err)
		}
		kv.KeepHistory(1 << 10)
		next := base + 3 + bump + 1
		value, _ := kv.Get("lock")
		expiry, _ := kv.Expiry("lock")
		if value != "second" || expiry.TTL != raft.Second || kv.Len() != len(inSnapshot)+1 ||
			kv.History().First != next || got["first"].header.After.Term != 3 {
			t.Errorf("the lock is %q, %+v; the history starts at %d; the header is %+v", value,
				expiry, kv.History().First, got["first"].header)
		}
		retry, err := machine.DecodeResult(kv.Apply(raft.Entry{Index: next,
			Data: machine.Guard(base, create)}))
		if err != nil || !retry.Done || kv.FirstApplied() != base+3 {
			t.Errorf("a retry returns %+v for index %d, %v", retry, kv.FirstApplied(), err)
		}
		kv.Apply(raft.Entry{Index: next + 1, Data: machine.ExpireCommand([]machine.Expiry{expiry})})
		if _, found := kv.Get("lock"); found {
			t.Error("the lock does not expire")
		}
	}
}

func TestABumpThatWouldBeWrongCreatesNothing(t *testing.T) {
	t.Parallel()
	group := func(commands ...[]byte) []byte {
		return withCommands(kvGroup(oldCluster, "first", machine.Command{Key: "x"}),
			commands...).bytes(t)
	}
	for _, test := range []struct {
		backup []byte
		bump   uint64
		says   string
	}{
		{group(), MaxBumpedIndex, "at most 999999999999999"},
		{group(), math.MaxUint64, "at most 999999999999999"},
		{group([]byte{200}), 1, "operation 200 is unknown"},
		{group([]byte{byte(machine.OpBatch), 200}), 1, "cannot apply"},
		{group([]byte{byte(machine.OpExpire), 200}), 1, "cannot apply"},
	} {
		dir := filepath.Join(t.TempDir(), "new")
		_, err := restoreBumped(t, dir, test.backup, test.bump)
		if _, missing := os.Stat(dir); !strings.Contains(fmt.Sprint(err), test.says) || missing == nil {
			t.Errorf("a bump by %d: %v; the directory: %v", test.bump, err, missing)
		}
	}
}

func TestAWriteThatItsSessionRejectedDoesNotPreventABump(t *testing.T) {
	session := [16]byte{1}
	g := withCommands(kvGroup(oldCluster, "first", machine.Command{Key: "x"}),
		machine.Command{Op: machine.OpPut, Key: "k", Session: session, Seq: 3}.Encode(),
		machine.Command{Op: machine.OpPut, Key: "k", Session: session, Seq: 2, TTL: 1}.Encode(),
		machine.Batch{Writes: []machine.Write{{Key: "k"}}, Session: session, Seq: 1}.Encode())
	if _, err := restoreBumped(t, t.TempDir(), g.bytes(t), 1); err != nil {
		t.Error(err)
	}
}
