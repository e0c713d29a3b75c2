package released

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

func TestInitFolderOfRelease012OpensWhole(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(v012.unpack(t), "init")
	c := newCluster(t, t.TempDir(), 3, 3)
	completeInitFolder(t, dir, c.addresses)

	for i, s := range c.servers {
		settings := filepath.Join(dir, fmt.Sprint("s", i+1), "raftarium.yaml")
		if err := s.Start([]string{currentBinary, "serve", "--config", settings}); err != nil {
			t.Fatal(err)
		}
	}
	config := "--config=" + filepath.Join(dir, "client", "raftarium.yaml")
	run(t, "status", config, "--wait", waitTimeout.String())

	values := map[string]string{"colour": "blue", "owner": "bob", "jobs/1": "done", "jobs/2": "new"}
	for key, want := range values {
		if got := run(t, "get", config, key); got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
	for i := range 20 {
		index, want := fmt.Sprint(i+2), fmt.Sprint("body ", i)
		if got := run(t, "read", config, "--group", "log", index); got != want {
			t.Errorf("entry %s of the ledger is %q, want %q", index, got, want)
		}
	}
	run(t, "put", config, "new", "written by this version")
}

// completeInitFolder gives the sample in dir new addresses and credentials. It takes nothing else
// from today's 'raftarium init', so that the folder has only the files that 0.12 created.
func completeInitFolder(t *testing.T, dir string, addresses []string) {
	t.Helper()
	fresh := t.TempDir()
	run(t, append([]string{"init", fresh}, addresses...)...)
	relocate := strings.NewReplacer("127.0.0.1:21001", addresses[0], "127.0.0.1:21002", addresses[1],
		"127.0.0.1:21003", addresses[2])

	write := func(folder, name, text string) {
		if err := os.WriteFile(filepath.Join(dir, folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, folder := range []string{"s1", "s2", "s3", "client"} {
		settings := readFile(t, filepath.Join(dir, folder, "raftarium.yaml"))
		write(folder, "raftarium.yaml", relocate.Replace(settings))

		credentials := []string{"token", "ca.crt"}
		if folder != "client" {
			credentials = append(credentials, "secret", "127.0.0.1.crt", "127.0.0.1.key")
		}
		for _, name := range credentials {
			write(folder, name, readFile(t, filepath.Join(fresh, folder, name)))
		}
	}
}

func TestBackupOfRelease012IsRestored(t *testing.T) {
	t.Parallel()
	restore(t, filepath.Join(v012.unpack(t), "all.backup.gz"), "kv").hasBackupOfRelease012()
}

func TestDirectoriesThatRelease012RestoredOpenWhole(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(v012.unpack(t), "restored"), 3, 3)
	c.flags = []string{"--cluster", "2617b3a1-4980-48f3-b362-6bbfcae641ea"}
	c.startAll(currentBinary)
	c.hasBackupOfRelease012()
}

// hasBackupOfRelease012 checks that every server has the keys, the lock and the ledger of that
// release's backup. It releases the lock, and checks the fencing token of the next holder.
func (c *cluster) hasBackupOfRelease012() {
	c.t.Helper()
	const (
		lockKey      = "jobs/report"
		lockPath     = "/v1/kv/" + lockKey
		holder       = "a07de4ef-6a94-42f1-afc4-e9a175caf5f8 host=vm pid=18407"
		holdersToken = 9
	)
	for id := 1; id <= len(c.servers); id++ {
		if got := c.do(id, "GET", lockPath, ""); got != holder {
			c.t.Errorf("the lock at S%d is held by %q, want %q", id, got, holder)
		}
		c.hasTTL(id, lockPath, true)
		c.hasLedger(id, "/v1/groups/log")
	}

	c.do(1, "DELETE", lockPath, "")
	for id := 1; id <= len(c.servers); id++ {
		c.hasFirstGroup(id)
	}

	cl, err := client.New(c.addresses, client.Options{})
	if err != nil {
		c.t.Fatal(err)
	}
	defer cl.Close()
	lock, err := cl.Lock(c.t.Context(), lockKey, waitTimeout)
	if err != nil {
		c.t.Fatal(err)
	}
	if lock.Token() <= holdersToken {
		c.t.Errorf("the next fencing token is %d, want more than %d", lock.Token(), holdersToken)
	}
}

// The run has other events with the settings for the recovery from lost data, which were off in
// that release's simulations.
func TestLinkOfRelease012ReplaysItsRecording(t *testing.T) {
	sample := filepath.Join(v012.unpack(t), "shared")
	readRecording(t, sample, 0)

	link := strings.TrimSpace(readFile(t, sample+".link"))
	replay := filepath.Join(t.TempDir(), "replay.raftrace")
	const want = "1774 events, hash eecca5970fabe799"
	if out := run(t, "sim", "--link", link, "--out", replay); !strings.Contains(out, want) {
		t.Errorf("the run does not have %s:\n%s", want, out)
	}

	// The first line is the header, which a later release may extend.
	_, replayed, _ := strings.Cut(run(t, "export", "--as", "ndjson", replay), "\n")
	_, recorded, _ := strings.Cut(readFile(t, sample+".ndjson"), "\n")
	if replayed != recorded {
		t.Error("the link's events differ from those that the release recorded")
	}
}

func TestHealthyRecordingsOfRelease012Hold(t *testing.T) {
	dir := v012.unpack(t)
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

func TestSymptomsOfRelease012AreDecoded(t *testing.T) {
	sample := filepath.Join(v012.unpack(t), "symptoms")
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

func TestStatusOfRelease012IsDecoded(t *testing.T) {
	dir := v012.unpack(t)
	read := func(name string) (wire.NodeStatus, *observation.Report) {
		var status wire.Metadata
		err := json.Unmarshal([]byte(readFile(t, filepath.Join(dir, name))), &status)
		if err != nil || len(status.Nodes) != 1 {
			t.Fatalf("%s does not describe one server: %v", name, err)
		}
		return status.Nodes[0], decodeReport(t, status.Nodes[0].Observations)
	}

	_, blocked := read("symptoms.json")
	want := observation.NoCommit{For: 4 * raft.Second, Commit: 14, PendingFor: 5 * raft.Second}
	if !blocked.Symptoms || blocked.Ready || blocked.NoCommit != want {
		t.Errorf("the server without a quorum reports %+v, want the blockage %+v", blocked, want)
	}

	if node, report := read("deleted.json"); !node.LogDeleted || !report.LogDeleted {
		t.Errorf("the status does not report the deleted log: %+v", node)
	}
}

func TestEtcdRecordingOfRelease012HasItsConditions(t *testing.T) {
	sample := filepath.Join(v012.unpack(t), "etcd")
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
