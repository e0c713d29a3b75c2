package historyfile

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/historyjson"
	"github.com/raftarium/raftarium/store"
)

// testdata/past-0.12 is from S1 of release 0.12. It lost its quorum while clients wrote and read,
// and then had no free connections. Later it restarted alone, and its certificate expired.
func TestTheEventsOfRelease012FormEpisodes(t *testing.T) {
	text, err := os.ReadFile("testdata/past-0.12")
	if err != nil {
		t.Fatal(err)
	}
	events := historyjson.Decode(text)
	if got := historyjson.Encode(events); !bytes.Equal(got, text) {
		t.Errorf("the file is rewritten as\n%s", got)
	}

	for _, kind := range []history.Kind{history.Blocked, history.KindOf(condition.WritesFail),
		history.KindOf(condition.ReadsFail)} {
		if !slices.ContainsFunc(events, func(e history.Event) bool { return e.Kind == kind }) {
			t.Errorf("no event has the kind %q", kind)
		}
	}

	var titles []string
	for _, p := range history.Episodes(events, history.Viewpoint{Now: 1 << 60, State: &trace.State{}}) {
		titles = append(titles, p.Title)
	}
	for _, want := range []string{"S2 shut down.", "S1 was elected again in term 2.",
		"S1 could not accept some connections.", "S1 was not ready."} {
		if !slices.Contains(titles, want) {
			t.Errorf("no episode has the title %q: %q", want, titles)
		}
	}
}

// testdata/alive-0.12 is from the same server, after a clean shutdown.
func TestTheAliveRecordOfRelease012IsRead(t *testing.T) {
	text, err := os.ReadFile("testdata/alive-0.12")
	if err != nil {
		t.Fatal(err)
	}
	f := File{FS: store.OS(), Dir: t.TempDir()}
	if err := os.WriteFile(filepath.Join(f.Dir, AliveName), text, 0o600); err != nil {
		t.Fatal(err)
	}

	want := AliveRecord{Process: 1799419791, At: 1799419801725836, Stopped: true,
		Boot: "1399954a-61b2-451d-9e12-f3b8fc408df3", Elapsed: 570615091}
	if got := f.ReadAlive(); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
