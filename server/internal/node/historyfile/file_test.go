package historyfile

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/historyjson"
	"github.com/raftarium/raftarium/store"
)

func all(r *history.Ring) []history.Event {
	events, _ := r.Since(0)
	return events
}

// counted is a file system that counts calls to Create.
type counted struct {
	store.FS
	made int
}

func (c *counted) Create(name string) (store.Handle, error) { c.made++; return c.FS.Create(name) }

func TestOnlyNewEventsAreWritten(t *testing.T) {
	disk := &counted{FS: store.OS()}
	f := File{Ring: &history.Ring{}, FS: disk, Dir: t.TempDir()}
	n := uint64(0)
	tell := func(body trace.Body) {
		n++
		f.Ring.Observe(&trace.Event{ID: trace.EventID{Node: 1, Boot: 1, N: n}, Body: body},
			raft.Time(n)*raft.Millisecond, nil)
	}
	asks := trace.Decided{Note: raft.Note{Kind: raft.NoteBecamePreCand, Term: 2,
		Why: raft.WhyTimeout}}
	keep := func() {
		t.Helper()
		if err := f.Save(); err != nil {
			t.Fatal(err)
		}
	}
	keep()
	if disk.made != 0 {
		t.Error("nothing was written down")
	}
	tell(asks)
	for range 100 {
		keep()
		tell(asks) // a repeated pre-vote must not cause another write
		tell(trace.Saved{Write: 1})
	}
	if disk.made != 1 {
		t.Errorf("one new event was written %d times", disk.made)
	}
	tell(trace.DiskSet{Node: 1, Disk: trace.Disk{Full: true}})
	keep()
	again := File{Ring: &history.Ring{}, FS: disk, Dir: f.Dir}
	if err := again.Load(); err != nil {
		t.Fatal(err)
	}
	got, want := historyjson.Encode(all(again.Ring)), historyjson.Encode(all(f.Ring))
	if !bytes.Equal(got, want) || len(want) == 0 {
		t.Errorf("kept was\n%s, and read\n%s", want, got)
	}
}

func TestADamagedFileIsReadAsFarAsItGoes(t *testing.T) {
	f := File{Ring: &history.Ring{}, FS: store.OS(), Dir: t.TempDir()}
	text := "\x00\x00\n" + `{"id":[1,1,1],"at":5,"icon":"leader","text":"leads","later":{"a":1}}` +
		"\n{}\n" + `{"id":[1,1,2],"at":6,"icon":"ki`
	if err := os.WriteFile(filepath.Join(f.Dir, fileName), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := f.Load(); err != nil {
		t.Fatal(err)
	}
	if events := all(f.Ring); len(events) != 1 || events[0].Text != "leads" {
		t.Errorf("%+v", events)
	}
}

// testdata/past-0.10 is from a server of release 0.10 that has seen three leaders.
func TestTheEventsOfRelease010StayPlainRows(t *testing.T) {
	text, err := os.ReadFile("testdata/past-0.10")
	if err != nil {
		t.Fatal(err)
	}
	events := historyjson.Decode(text)
	if got := historyjson.Encode(events); !bytes.Equal(got, text) {
		t.Errorf("the file is rewritten as\n%s", got)
	}
	episodes := history.Episodes(events, history.Viewpoint{Now: 1 << 60, State: &trace.State{}})
	listed := 0
	for _, p := range episodes {
		listed += len(p.Events)
		if p.Title != "" {
			t.Errorf("%q has the title %q", p.Events[0].Text, p.Title)
		}
	}
	if listed != len(events) || len(episodes) < 5 {
		t.Errorf("%d episodes have %d of %d events", len(episodes), listed, len(events))
	}
}

// testdata/past-0.11 is from S3 of release 0.11. It took over when S1 was killed, handed leadership
// back to S1, and was then paused for two seconds.
func TestTheEventsOfRelease011FormEpisodes(t *testing.T) {
	text, err := os.ReadFile("testdata/past-0.11")
	if err != nil {
		t.Fatal(err)
	}
	events := historyjson.Decode(text)
	if got := historyjson.Encode(events); !bytes.Equal(got, text) {
		t.Errorf("the file is rewritten as\n%s", got)
	}

	var titles []string
	for _, p := range history.Episodes(events, history.Viewpoint{Now: 1 << 60, State: &trace.State{}}) {
		titles = append(titles, p.Title)
	}
	for _, want := range []string{"S3 took over from S1 in term 3.", "S3 could not reach S1.",
		"S1 took over from S3 in term 4.", "The process of S3 did not run for about 2 s."} {
		if !slices.Contains(titles, want) {
			t.Errorf("no episode has the title %q: %q", want, titles)
		}
	}
}
