package released

import (
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/trace/ndjson"
)

// recordedEvents returns the events of a recording in JSON. TestRecordingsOpenWhole checks that the
// binary recording has the same ones.
func recordedEvents(t *testing.T, path string) (events []trace.Event) {
	t.Helper()
	r, err := ndjson.NewReader(strings.NewReader(readFile(t, path)))
	if err != nil {
		t.Fatal(err)
	}

	for {
		var ev trace.Event
		err := r.Next(&ev)
		if errors.Is(err, io.EOF) {
			return events
		}
		if err != nil {
			t.Fatal(err)
		}
		events = append(events, ev)
	}
}

func TestObservationsOfRelease011AreDecoded(t *testing.T) {
	var reports []*observation.Report // of S3
	for _, ev := range recordedEvents(t, filepath.Join(v011.unpack(t), "run.ndjson")) {
		measured, _ := ev.Body.(trace.Measured)
		for _, fact := range measured.Facts {
			if measured.Node == 3 && fact.Name == observation.FactName {
				reports = append(reports, observation.Parse(fact.Value))
			}
		}
	}
	i := slices.IndexFunc(reports, func(r *observation.Report) bool { return r.Stalls.Count > 0 })
	if i < 0 {
		t.Fatalf("none of the %d reports of S3 has a stall", len(reports))
	}

	report := reports[i]
	if report.Stalls.Count != 1 || report.Stalls.Total != 2*raft.Second {
		t.Errorf("the stalls of S3 are %+v, want one of 2 s", report.Stalls)
	}
	if link := report.Link(1); link == nil || link.Restarts != 1 {
		t.Errorf("the link from S3 to S1 is %+v, want one restart", link)
	}
}

func TestFollowersOfRelease011ReportThatTheyWaitForSpace(t *testing.T) {
	var waiting []raft.NodeID
	for _, ev := range recordedEvents(t, filepath.Join(v011.unpack(t), "run.ndjson")) {
		sent, _ := ev.Body.(trace.Sent)
		reply, ok := sent.Message.Body.(*raft.AppendEntriesReply)
		if ok && reply.Success && reply.Why == raft.WhyWaitsForDisk {
			waiting = append(waiting, sent.Message.From)
		}
	}

	slices.Sort(waiting)
	if got := slices.Compact(waiting); !slices.Equal(got, []raft.NodeID{2, 3}) {
		t.Errorf("the servers %v wait for disk space, want S2 and S3", got)
	}
}

func TestRecordingOfRelease011HasTheMeasurementsOfAFailover(t *testing.T) {
	var elections []history.Event
	for _, ev := range recordedEvents(t, filepath.Join(v011.unpack(t), "run.ndjson")) {
		e, ok := history.FromTrace(&ev)
		if ok && e.Kind == history.Elected && e.Term == 3 {
			elections = append(elections, e)
		}
	}
	if len(elections) == 0 {
		t.Fatal("the history has no election of term 3")
	}

	e := elections[len(elections)-1]
	if e.Node != 3 || e.SinceContact != 208_800 || e.SinceCommit != 2_129_051 || e.Voters != 3 {
		t.Errorf("the election of term 3 is %+v, want the measurements of S3", e)
	}
}
