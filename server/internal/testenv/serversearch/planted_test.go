package serversearch

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var planted = flag.Bool("planted", false, "build and search a program with each planted bug")

const (
	repository      = "../../../.."
	maxPlantedSeeds = 200
)

// plantedBug is a text replacement in one file of the product. It is applied with the go command's
// flag -overlay, so the file does not change.
type plantedBug struct {
	name, file     string
	correct, wrong string
	violation      string // a regular expression for the report that counts as finding it
	fullDisks      bool   // it needs TestSearchWithFullDisks
}

var plantedBugs = []plantedBug{
	{
		// A forwarded write that got no response is reported as refused.
		name: "forwarding", file: "server/internal/node/api/forward.go",
		correct:   "if !sent || authz.IsRead(r) {",
		wrong:     "if true {",
		violation: `"safe".*(a refused write was applied|not linearizable)`,
	}, {
		// The core is not informed of a deleted log.
		name: "deletion", file: "server/internal/node/loop/deleted_log.go",
		correct:   "n.host.LogDeleted()",
		wrong:     "",
		violation: `"safe".*no quorum has on a disk`,
	}, {
		// The directory of an unfinished restore is accepted before the first one is complete.
		name: "restore", file: "server/internal/node/unfinished/unfinished.go",
		correct:   "return r, err != nil || first.Cluster != r.Cluster",
		wrong:     "return r, err == nil && first.Cluster != r.Cluster",
		violation: `"safe".*does not refuse an unfinished restore`,
	}, {
		// A server ignores its data marker.
		name: "marker", file: "server/internal/node/founders/steer.go",
		correct:   "case g.waiting(), g.isMissingData():",
		wrong:     "case g.waiting():",
		violation: `"safe".*no server has its volume`,
	}, {
		// The client forgets that an earlier attempt may have been applied.
		name: "retry", file: "server/client/request.go",
		correct:   "if doubt != nil {\n\t\treturn doubt",
		wrong:     "if false {\n\t\treturn doubt",
		violation: `"safe".*(a refused write was applied|not linearizable)`,
	}, {
		// A watch skips an index when it reconnects.
		name: "watch", file: "server/client/watch.go",
		correct:   "last, pause, rejected = addr,",
		wrong:     "w.opt.From++\nlast, pause, rejected = addr,",
		violation: `"safe".*the watch missed`,
	}, {
		// A group's leader copies its own view of the first group, however old that is.
		name: "members", file: "server/internal/node/groups/members.go",
		correct:   "if want == nil {\n\t\treturn\n",
		wrong:     "if want = s.ownConfig(); len(want.Outgoing) > 0 {\n\t\treturn\n",
		violation: `"no stale decision".*undoes a change`,
	}, {
		// Without --wait, 'status' looks only at the first group.
		name: "status", file: "server/internal/cluster/survey/wait.go",
		correct:   "!s.split && !c.NamesGroup() {",
		wrong:     "!s.split && !c.NamesGroup() && wait > 0 {",
		violation: `"honest": writes fail in .* exits with 0`,
	}, {
		// With this bug, a barrier returns before the machine has applied its read index.
		name: "barrier", file: "raft/host/barrier.go",
		correct:   " && b.barriers[done].Index <= h.applied",
		wrong:     "",
		violation: `"safe".*a read missed a committed entry`,
	}, {
		// With this bug, a machine resumes from a position that is older than the snapshot.
		name: "outdated", file: "raft/host/resume.go",
		correct:   "case at.Index < im.Snapshot.Index:",
		wrong:     "case false:",
		violation: `"safe".*applies entry \d+ after entry`,
	}, {
		// With this bug, a server also skips the first entry after its stored position.
		name: "skipping", file: "raft/host/resume.go",
		correct:   "min(h.backlog.committed, h.resumed.Index)",
		wrong:     "min(h.backlog.committed, h.resumed.Index+1)",
		violation: `"safe".*applies entry \d+ after entry`,
	}, {
		// With this bug, a learner takes over from a voter whose volume is only unmounted.
		name: "takeover", file: "server/internal/node/founders/learner.go",
		correct:   "!r.HasData && !r.Memory",
		wrong:     "r == nil",
		violation: `"safe".*(was lost|not linearizable)`,
	}, {
		// With this bug, a backup has only the first group and those in the catalog.
		name: "backup", file: "server/internal/node/backup/discover.go",
		correct:   "f.Known...",
		wrong:     "f.Known[:0]...",
		violation: `"success is true".*a backup lacks the group`,
	}, {
		// With this bug, the log may use the space that the next snapshot needs.
		name: "headroom", file: "server/internal/node/diskspace/totals.go", fullDisks: true,
		correct:   "t.spare -= headroom",
		wrong:     "",
		violation: `"(writes go on|deletes recover|followers catch up)"`,
	}, {
		// With this bug, a leader removes the snapshot that it is sending as soon as space is low.
		name: "sending", file: "server/internal/node/diskspace/budget.go", fullDisks: true,
		correct:   "a.State = s",
		wrong:     "a.State = s\na.Sending = false",
		violation: `"followers catch up".*under load`,
	}, {
		// With this bug, a server that refuses a snapshot does not report a full disk.
		name: "refusal", file: "server/internal/node/diskspace/plan.go", fullDisks: true,
		correct:   "margin <= 0 || a.refusesOffer()",
		wrong:     "margin <= 0",
		violation: `"honest".*does not log why`,
	},
}

// Without -planted, this test checks only that each bug still fits the product's source.
func TestPlantedBugsAreFound(t *testing.T) {
	for _, bug := range plantedBugs {
		t.Run(bug.name, func(t *testing.T) {
			overlay := bug.writeOverlay(t)
			if !*planted {
				return
			}
			program := filepath.Join(t.TempDir(), "search.exe")
			build := exec.Command("go", "test", "-C", repository, "-c", "-vet=off", "-overlay", overlay,
				"-o", program, "./server/cmd/raftarium")
			if out, err := build.CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			bug.search(t, program)
		})
	}
}

func (b *plantedBug) writeOverlay(t *testing.T) string {
	source, err := os.ReadFile(filepath.Join(repository, b.file))
	if err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(string(source), b.correct); n != 1 {
		t.Fatalf("%s contains %q %d times; adapt the planted bug", b.file, b.correct, n)
	}
	dir := t.TempDir()
	changed, overlay := filepath.Join(dir, "planted.go"), filepath.Join(dir, "overlay.json")
	err = errors.Join(
		os.WriteFile(changed, []byte(strings.Replace(string(source), b.correct, b.wrong, 1)), 0o600),
		os.WriteFile(overlay, fmt.Appendf(nil, `{"Replace": {%q: %q}}`, b.file, changed), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	return overlay
}

// search runs the seeds from 1 on, until one reports the bug's violation.
func (b *plantedBug) search(t *testing.T, program string) {
	test := "TestSearch"
	if b.fullDisks {
		test = "TestSearchWithFullDisks"
	}
	cmd := exec.Command(program, "-test.v", "-test.run=^"+test+"$", "-search.keep-going",
		fmt.Sprint("-search.seeds=", maxPlantedSeeds))
	cmd.Env, cmd.Stderr = append(os.Environ(), "TMPDIR="+t.TempDir()), t.Output()
	out, err := cmd.StdoutPipe()
	if err = errors.Join(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	defer cmd.Process.Kill()
	report := regexp.MustCompile(`seed (\d+) violates ` + b.violation)
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if match := report.FindStringSubmatch(lines.Text()); match != nil {
			t.Logf("found after %s seeds: %.300s", match[1], match[0])
			return
		}
	}
	t.Errorf("not found within %d seeds", maxPlantedSeeds)
}
