package historyfile

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

func TestTheLastRecordIsReadBack(t *testing.T) {
	f := File{FS: store.OS(), Dir: t.TempDir()}
	alive := f.Alive()
	defer alive.Close()
	for _, record := range []AliveRecord{{Process: 1234567, At: 1e15, Stopped: true}, {Process: 2, At: 5}} {
		if err := alive.Update(record); err != nil {
			t.Fatal(err)
		}
		if got := f.ReadAlive(); got != record {
			t.Errorf("got %+v, want %+v", got, record)
		}
	}

	if err := os.WriteFile(filepath.Join(f.Dir, AliveName), []byte(`{"process":2,"a`), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := f.ReadAlive(); got != (AliveRecord{}) {
		t.Errorf("a torn file is read as %+v", got)
	}
}

func TestTheBoundsOfADowntime(t *testing.T) {
	const s = raft.Second
	record := func(at raft.Time, boot string, uptime raft.Time) AliveRecord {
		return AliveRecord{At: at, Boot: boot, Elapsed: uptime}
	}
	killed, stopped := record(100*s, "a", 50*s), record(100*s, "a", 50*s)
	stopped.Stopped = true

	for name, test := range map[string]struct {
		last, next AliveRecord
		want       observation.Downtime
	}{
		"killed":              {killed, record(120*s, "a", 70*s), observation.Downtime{AtLeast: 20*s - aliveSlack, AtMost: 20 * s}},
		"the clock jumped":    {killed, record(900*s, "a", 70*s), observation.Downtime{AtLeast: 20*s - aliveSlack, AtMost: 20 * s}},
		"the machine crashed": {killed, record(120*s, "b", 5*s), observation.Downtime{AtMost: 20 * s}},
		"a clean reboot":      {stopped, record(120*s, "b", 5*s), observation.Downtime{AtLeast: 20 * s, AtMost: 20 * s}},
	} {
		if got, ok := test.last.DowntimeUntil(&test.next); !ok || got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
	if got, ok := killed.DowntimeUntil(new(record(90*s, "b", 5*s))); ok {
		t.Errorf("after the clock was set back, the downtime is %+v", got)
	}
}
