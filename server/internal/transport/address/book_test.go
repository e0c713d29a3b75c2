package address

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

func testBook(dir string, changed func()) *Book {
	var kept store.FS
	if dir != "" {
		kept = store.OS()
	}
	return New(1, slog.New(slog.NewTextHandler(io.Discard, nil)), kept, dir, changed,
		map[raft.NodeID]string{1: "own:1", 2: "settled:2", 3: ""},
		map[raft.NodeID]string{4: "settled:4"})
}

// dialResult is the outcome that a link reports for an address: success, one failure, or prolonged
// failure.
type dialResult string

const (
	isThere   dialResult = "works"
	fails     dialResult = "fails"
	failsLong dialResult = "fails for long"
)

func (b *Book) try(id raft.NodeID, what dialResult) {
	addr := b.Address(id)
	switch what {
	case isThere:
		b.MarkReached(id, addr)
		return
	case failsLong:
		b.contacts[id].failingSince = time.Now().Add(-time.Hour)
	}
	b.MarkFailed(id, addr, errors.New("nobody there"))
}

// TestWhichAddressIsUsed checks which candidate address is selected after a sequence of
// announcements and dial results.
func TestWhichAddressIsUsed(t *testing.T) {
	for name, steps := range map[string][]struct {
		id     raft.NodeID
		says   string
		source Source
		try    dialResult
		want   string
	}{
		"its own address stays": {{1, "other:1", FromAdmin, "", "own:1"}},
		"a server that moved": {
			{2, "", 0, isThere, "settled:2"}, {2, "moved:2", FromPeer, "", "settled:2"},
			{2, "", 0, fails, "moved:2"}, {2, "", 0, isThere, "moved:2"}},
		"a server that moved before this one started": {
			{2, "", 0, fails, "settled:2"}, {2, "moved:2", FromPeer, "", "moved:2"}},
		"its word is wrong": {
			{2, "", 0, fails, "settled:2"}, {2, "inner:2", FromPeer, "", "inner:2"},
			{2, "", 0, fails, "inner:2"}, {2, "", 0, failsLong, "settled:2"},
			{2, "", 0, isThere, "settled:2"}, {2, "inner:2", FromPeer, "", "settled:2"},
			{2, "", 0, fails, "settled:2"}},
		"an administrator is followed at once": {
			{2, "", 0, isThere, "settled:2"}, {2, "told:2", FromAdmin, "", "told:2"}},
		"an administrator is wrong": {
			{2, "told:2", FromAdmin, "", "told:2"}, {2, "", 0, failsLong, "settled:2"}},
		"others know better": {
			{2, "heard:2", FromGossip, "", "settled:2"}, {2, "", 0, failsLong, "heard:2"},
			{2, "", 0, failsLong, "settled:2"}},
		"one of which nothing is settled": {
			{3, "heard:3", FromGossip, "", "heard:3"}, {3, "again:3", FromGossip, "", "heard:3"},
			{3, "", 0, fails, "heard:3"}, {3, "again:3", FromGossip, "", "again:3"},
			{3, "said:3", FromPeer, "", "again:3"}, {3, "", 0, fails, "said:3"},
			{3, "heard:3", FromGossip, "", "said:3"}},
		"what is no address": {
			{5, "no port", FromPeer, "", ""}, {5, "0.0.0.0:1", FromPeer, "", ""},
			{5, "here:0", FromPeer, "", ""}, {0, "nobody:1", FromPeer, "", ""},
			{raft.FirstOutsider, "outsider:1", FromPeer, "", ""}},
	} {
		t.Run(name, func(t *testing.T) {
			changes, moves := 0, 0
			b := testBook("", func() { changes++ })
			for i, step := range steps {
				was := b.Address(step.id)
				if step.says != "" {
					b.Learn(map[raft.NodeID]string{step.id: step.says}, step.source)
				} else {
					b.try(step.id, step.try)
				}
				got := b.Address(step.id)
				if got != step.want {
					t.Errorf("step %d: %v is looked for at %q, not %q", i+1, step.id, got, step.want)
				}
				if got != was {
					moves++
				}
			}
			if changes != moves {
				t.Errorf("%d changes were told, not %d", changes, moves)
			}
		})
	}
}

func TestBookSizeIsLimited(t *testing.T) {
	b := testBook("", func() {})
	for i := range 3 * MaxServers {
		b.Learn(map[raft.NodeID]string{raft.NodeID(10 + i): fmt.Sprintf("host:%d", i+1)}, FromGossip)
	}
	if n := len(b.All()); n != MaxServers {
		t.Errorf("it holds %d servers", n)
	}
}

// TestGroupsKeepOneBook saves one Book concurrently, as the Raft groups of a server do.
func TestGroupsKeepOneBook(t *testing.T) {
	const groups = 4
	dir := t.TempDir()
	b := testBook(dir, func() {})
	for round := range uint32(20) {
		var all sync.WaitGroup
		for k := range raft.NodeID(groups) {
			all.Go(func() {
				b.LearnLevel(10+k, round+1)
				b.Save()
			})
		}
		all.Wait()
		kept := testBook(dir, func() {})
		kept.Load()
		for k := range raft.NodeID(groups) {
			if level, _ := kept.Level(10 + k); level != round+1 {
				t.Fatalf("round %d: level %d of %v was kept", round, level, 10+k)
			}
		}
	}
}

// TestLevelsOutliveAServer checks that feature levels survive a restart, including the level of a
// peer with no saved address and that of a peer that was downgraded.
func TestLevelsOutliveAServer(t *testing.T) {
	dir := t.TempDir()
	b := testBook(dir, func() {})
	b.LearnLevel(2, 1)
	b.LearnLevel(3, 1)
	b.Save()
	b.LearnLevel(3, 0)
	b.Save()
	b = testBook(dir, func() {})
	b.Load()
	if level, known := b.Level(2); level != 1 || !known {
		t.Errorf("S2 has level %d, heard %v", level, known)
	}
	if level, known := b.Level(3); level != 0 || known {
		t.Errorf("S3 has level %d, heard %v", level, known)
	}
	if got := b.Address(2); got != "settled:2" {
		t.Errorf("S2 is looked for at %q", got)
	}
}

// Release 0.12 sends the plain secret to a peer whose entry lacks the field.
func TestEverySavedPeerHasTheFieldProof(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, fileName)
	const unmarked = `{"2":{"address":"moved:2","peers":"settled:2"},"3":{"address":"","level":4}}`
	if err := os.WriteFile(path, []byte(unmarked), 0o600); err != nil {
		t.Fatal(err)
	}

	b := testBook(dir, func() {})
	b.Load()
	select {
	case <-b.Unsaved():
	default:
		t.Error("the book does not ask to be saved")
	}
	b.Save()

	const want = `{"2":{"address":"moved:2","peers":"settled:2","proof":true},` +
		`"3":{"address":"","level":4,"proof":true}}` + "\n"
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("the file has %s, %v", got, err)
	}
}

// TestAddressesOutliveAServer checks that addresses survive a restart, and that a changed --peers
// flag takes precedence over a saved address.
func TestAddressesOutliveAServer(t *testing.T) {
	dir := t.TempDir()
	b := testBook(dir, func() {})
	b.Learn(map[raft.NodeID]string{2: "moved:2", 5: "new:5", 6: "never reached:6"}, FromAdmin)
	b.try(2, isThere)
	b.try(5, isThere)
	b.Save()
	for _, peers := range []string{"settled:2", "changed:2", "settled:2"} {
		b = testBook(dir, func() {})
		b.contacts[2].candidates[fromFlags] = peers
		b.Load()
		want := "moved:2"
		if peers != "settled:2" {
			want = peers
		}
		if b.Address(2) != want || b.Address(5) != "new:5" || b.Address(6) != "" {
			t.Errorf("--peers says %s: it knows %v", peers, b.All())
		}
	}
	b.try(2, failsLong)
	if got := b.Address(2); got != "settled:2" {
		t.Errorf("it is looked for at %s", got)
	}
}

func TestTheLastWorkingAddressIsSavedWhileAPeerIsDown(t *testing.T) {
	for _, test := range []struct {
		name   string
		peer   raft.NodeID
		source Source // of an address that has never worked
	}{
		{"a peer in --peers", 2, FromGossip},
		{"a later peer that another server has reported", 5, FromGossip},
		{"a later peer that an administrator has added", 5, FromAdmin},
	} {
		dir := t.TempDir()
		b := testBook(dir, func() {})
		b.Learn(map[raft.NodeID]string{test.peer: "wrong:1"}, test.source)
		b.try(test.peer, fails)
		b.Learn(map[raft.NodeID]string{test.peer: "moved:1"}, FromPeer)
		b.try(test.peer, isThere)
		b.Save()

		// The Book fails over to another address. A connection to peer 4 then triggers a save.
		b.try(test.peer, failsLong)
		b.try(4, isThere)
		b.Save()

		restarted := testBook(dir, func() {})
		restarted.Load()
		if got := restarted.Address(test.peer); got != "moved:1" {
			t.Errorf("%s: the address after a restart is %q, want moved:1", test.name, got)
		}
	}
}
