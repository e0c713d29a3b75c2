package released

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/traces/ndjson"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestRecordingsOpenWhole(t *testing.T) {
	const violation, undecided = 3, 4 // exit statuses of 'raftarium check'
	for _, version := range versions {
		status := 0
		if version == "0.11" { // its recording lacks the events of S1 up to a restart
			status = undecided
		}
		t.Run(version, func(t *testing.T) {
			readRecording(t, filepath.Join(unpack(t, version), "run"), status)
		})
	}
	t.Run("0.3 lab", func(t *testing.T) {
		readRecording(t, filepath.Join(unpack(t, "0.3"), "lab"), violation)
	})
	t.Run("0.5 attach", func(t *testing.T) { // polling shows too little to check most properties
		readRecording(t, filepath.Join(unpack(t, "0.5"), "attach"), undecided)
	})
	t.Run("0.6 descriptions", func(t *testing.T) {
		readRecording(t, filepath.Join(unpack(t, "0.6"), "described"), 0)
	})
	t.Run("0.5 checksums", func(t *testing.T) {
		out := run(t, "check", filepath.Join(unpack(t, "0.5"), "run.raftrace"))
		if !regexp.MustCompile(`(?m)^sameState +holds`).MatchString(out) {
			t.Errorf("the state checksums were not compared:\n%s", out)
		}
	})
}

func TestHealthyRecordingsOfRelease012Hold(t *testing.T) {
	dir := unpack(t, "0.12")
	for _, name := range []string{"run", "ledger"} {
		path := filepath.Join(dir, name)
		readRecording(t, path, 0)

		var result struct{ Verdict string }
		out := run(t, "check", "--json", path+".raftrace")
		if err := json.Unmarshal([]byte(out), &result); err != nil || result.Verdict != "holds" {
			t.Errorf("the verdict on %s is %q, want holds: %v", name, result.Verdict, err)
		}
	}
}

func TestObservationsOfRelease011AreDecoded(t *testing.T) {
	var reports []*observation.Report // of S3
	for _, ev := range recordedEvents(t, filepath.Join(unpack(t, "0.11"), "run.ndjson")) {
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
	for _, ev := range recordedEvents(t, filepath.Join(unpack(t, "0.11"), "run.ndjson")) {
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
	for _, ev := range recordedEvents(t, filepath.Join(unpack(t, "0.11"), "run.ndjson")) {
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

func TestSymptomsOfRelease012AreDecoded(t *testing.T) {
	sample := filepath.Join(unpack(t, "0.12"), "symptoms")
	if run(t, "export", "--as", "ndjson", sample+".raftrace") != readFile(t, sample+".ndjson") {
		t.Error("the recording as ndjson differs from what the release wrote")
	}

	ofS1 := recordedReports(t, sample+".ndjson", 1)
	for _, kind := range []condition.Kind{condition.WritesFail, condition.ReadsFail,
		condition.OutOfSync, condition.Refusing} {
		if !reportsProblem(ofS1, kind) {
			t.Errorf("S1 never reports the problem %v", kind)
		}
	}

	ofS3 := recordedReports(t, sample+".ndjson", 3)
	hasSlowWrites := func(r *observation.Report) bool {
		return r.Write.Took == 300*raft.Millisecond && r.KnownSlowDisk.OutsideFsync
	}
	if !slices.ContainsFunc(ofS3, hasSlowWrites) {
		t.Error("S3 never reports writes of 300 ms outside fsync")
	}
	if !slices.ContainsFunc(ofS3, func(r *observation.Report) bool { return r.LogDeleted }) {
		t.Error("S3 never reports its deleted log")
	}
}

func TestEtcdRecordingOfRelease012HasItsConditions(t *testing.T) {
	sample := filepath.Join(unpack(t, "0.12"), "etcd")
	const undecided = 4 // polling shows too little to check most properties
	readRecording(t, sample, undecided)

	events := recordedEvents(t, sample+".ndjson")
	conditions := map[raft.NodeID]condition.Kind{1: condition.NoSpaceAlarm, 3: condition.NotResponding}
	for id, kind := range conditions {
		if !reportsProblem(recordedReports(t, sample+".ndjson", id), kind) {
			t.Errorf("no report on %v has the problem %v", id, kind)
		}

		isInHistory := slices.ContainsFunc(events, func(ev trace.Event) bool {
			e, ok := history.FromTrace(&ev)
			return ok && e.Node == id && e.Kind == history.KindOf(kind)
		})
		if !isInHistory {
			t.Errorf("the history of %v has no event of the kind %v", id, kind)
		}
	}
}

func TestControlledRecordingOfRelease012StartsWithItsCuts(t *testing.T) {
	sample := filepath.Join(unpack(t, "0.12"), "controlled")
	const undecided = 4 // the recording starts in the middle of the run
	readRecording(t, sample, undecided)

	r, err := ndjson.NewReader(strings.NewReader(readFile(t, sample+".ndjson")))
	if err != nil {
		t.Fatal(err)
	}
	if caps := r.Header().Caps; caps&trace.Controlled == 0 {
		t.Errorf("the header's capabilities %v lack Controlled", caps)
	}

	var links []trace.LinkState
	for _, ev := range recordedEvents(t, sample+".ndjson") {
		if frame, ok := ev.Body.(trace.KeyFrame); ok {
			links = append(links, frame.State.Links...)
		}
	}
	cut := trace.Link{Cut: true}
	want := []trace.LinkState{{From: 2, To: 3, Link: cut}, {From: 3, To: 2, Link: cut}}
	if !slices.Equal(links, want) {
		t.Errorf("the key frames have the links %+v, want %+v", links, want)
	}
}

// readRecording checks both formats of the recording at path, which has no extension. status is
// the expected exit status of 'raftarium check'.
func readRecording(t *testing.T, path string, status int) {
	text := readFile(t, path+".ndjson")
	want := fmt.Sprintf("%d events", strings.Count(text, "\n")-1)
	for _, file := range []string{path + ".raftrace", path + ".ndjson"} {
		check := exec.Command(currentBinary, "check", file)
		out, err := check.CombinedOutput()
		if check.ProcessState.ExitCode() != status || !strings.Contains(string(out), want) {
			t.Errorf("raftarium check %s: %v, want %s and status %d:\n%s", file, err, want, status, out)
		}
		if run(t, "export", "--as", "ndjson", file) != text {
			t.Errorf("%s as ndjson differs from what the release wrote", file)
		}
	}
}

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

// recordedReports returns one server's reports in a recording. It fails the test if decoding loses
// a part of any server's report.
func recordedReports(t *testing.T, path string, id raft.NodeID) (reports []*observation.Report) {
	t.Helper()
	for _, ev := range recordedEvents(t, path) {
		measured, _ := ev.Body.(trace.Measured)
		for _, fact := range measured.Facts {
			if fact.Name != observation.FactName {
				continue
			}
			if report := decodeReport(t, fact.Value); measured.Node == id {
				reports = append(reports, report)
			}
		}
	}
	return reports
}

// decodeReport decodes a report, and fails the test if that loses a part of it.
func decodeReport(t *testing.T, text string) *observation.Report {
	t.Helper()
	report := observation.Parse(text)
	if report == nil || report.Encode() != text {
		t.Fatalf("the report %q is decoded as %+v", text, report)
	}
	return report
}

func reportsProblem(reports []*observation.Report, kind condition.Kind) bool {
	return slices.ContainsFunc(reports, func(r *observation.Report) bool {
		return r.Problem(kind) != nil
	})
}
