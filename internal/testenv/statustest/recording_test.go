package statustest

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// recordings calls sample for each moment of the recordings in testdata: after every event, and
// every 100 ms. check returns ErrNoCheck for a statement that the known faults cannot decide.
func recordings(t *testing.T,
	sample func(name string, a *assessment.Assessment, check func(status.Statement) error)) {
	files, _ := filepath.Glob("testdata/*.raftrace") // the pattern is valid
	if len(files) == 0 {
		t.Fatal("testdata has no recordings")
	}
	for _, file := range files {
		source, err := trace.OpenRecording(readFile(t, file))
		if err != nil {
			t.Fatal(err)
		}
		faults, err := ParseFaults(string(readFile(t,
			strings.TrimSuffix(file, "raftrace")+"faults")))
		if err != nil {
			t.Fatal(err)
		}
		reader := NewReader(t, source)
		moment := func() {
			sample(file, reader.Assess(), func(s status.Statement) error {
				return faults.Check(s, reader.now)
			})
		}
		moment()
		reader.observe = func(ev *trace.Event) {
			if eventtext.Icon(ev) != "" || reader.events < 20 {
				moment()
			}
		}
		end := faults.phases[len(faults.phases)-1].settled + 5*raft.Second
		for at := raft.Time(0); at < end; at += 100 * raft.Millisecond {
			reader.Seek(at)
			moment()
		}
	}
}

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestStatementsAreTrueInRecordings(t *testing.T) {
	t.Parallel()
	failed, checked := map[string]bool{}, 0
	recordings(t, func(name string, a *assessment.Assessment, check func(status.Statement) error) {
		for _, s := range Statements(a, status.Kinds()) {
			err := check(s)
			if errors.Is(err, ErrNoCheck) {
				continue
			}
			if checked++; err != nil && !failed[name+s.Kind.Name()] {
				failed[name+s.Kind.Name()] = true
				t.Errorf("%s at %d µs: %v", name, a.Now, err)
			}
		}
	})
	if checked == 0 {
		t.Fatal("no statement was checked")
	}
}
