package saveddisks

import (
	"bytes"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// watch applies a source's events up to a time, as a viewer does.
func watch(t *testing.T, src trace.Source, until raft.Time) (state trace.State, bodies trace.Bodies) {
	t.Helper()
	for reached := raft.Time(0); reached < until; {
		var events []trace.Event
		var err error
		if events, reached, err = src.Next(until, nil); err != nil {
			t.Fatal(err)
		}
		for i := range events {
			world.Apply(&state, &bodies, &events[i])
		}
	}
	return state, bodies
}

func TestAViewerGetsTheContentsOfStoredEntries(t *testing.T) {
	const address = "sim:?nodes=3&seed=1&store=browser"
	files := &memory{room: 1 << 30}
	first := begin(t, address, files, new([]string))
	watch(t, first, 3*raft.Second)
	disks := first.Disks()

	state, bodies := watch(t, begin(t, address, files, new([]string)), 2*raft.Second)
	commands := 0
	for _, stored := range disks[0].Image.Entries {
		got, known := bodies.Get(stored.Index, stored.Term)
		if !known || got.Kind != stored.Kind || !bytes.Equal(got.Data, stored.Data) {
			t.Errorf("the viewer has %+v for the entry %+v", got, stored)
		}
		if stored.Kind == raft.EntryCommand {
			commands++
		}
	}
	if commands == 0 {
		t.Fatal("the first run has stored no write")
	}

	plain, err := branch.Revive(address, func(*sim.Config) ([]sim.Disk, error) { return disks, nil })
	if err != nil {
		t.Fatal(err)
	}
	if want, _ := watch(t, plain, 2*raft.Second); state.Events != want.Events || state.Hash != want.Hash {
		t.Errorf("the run has %d events and the hash %x, want %d and %x", state.Events, state.Hash,
			want.Events, want.Hash)
	}
}

func TestOnlyTheNewestStoredEntriesAreSent(t *testing.T) {
	const address = "sim:?nodes=3&seed=1&clients=0&store=browser"
	files := &memory{room: 1 << 30}
	first := begin(t, address, files, new([]string))
	now := 2 * raft.Second
	watch(t, first, now)
	for range 4 {
		write := trace.Command{Kind: trace.CommandPropose, Key: "k", Value: strings.Repeat("v", 400<<10)}
		if err := first.Do(write); err != nil {
			t.Fatal(err)
		}
		now += raft.Second
		watch(t, first, now)
	}

	events, _, err := begin(t, address, files, new([]string)).Next(0, nil)
	if err != nil {
		t.Fatal(err)
	}
	key, _ := events[0].Body.(trace.KeyFrame)
	if len(key.Bodies) != 2 || key.Bodies[0].Index != 5 || key.Bodies[1].Index != 4 {
		t.Errorf("the first event has %d entries, want the entries 5 and 4", len(key.Bodies))
	}
}
