package released

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/wire"
)

func TestDataDirectoriesOpenWhole(t *testing.T) {
	t.Parallel()
	dir := v01.unpack(t)
	t.Run("key-value cluster with a snapshot and a server that joined", func(t *testing.T) {
		c := newCluster(t, filepath.Join(dir, "kv"), 4, 3)
		c.startAll(currentBinary)
		for i := range 50 {
			want := fmt.Sprintf("last %d", i)
			if got := c.do(1+i%4, "GET", fmt.Sprintf("/v1/kv/key%d", i), ""); got != want {
				t.Errorf("key%d is %q, want %q", i, got, want)
			}
		}
		if got := c.do(4, "GET", "/v1/kv/after", ""); got != "after" {
			t.Errorf("the key after is %q, want the value written after S4 joined", got)
		}
		c.do(2, "PUT", "/v1/kv/new", "written by this version")
	})
	t.Run("ledger", func(t *testing.T) {
		c := newCluster(t, filepath.Join(dir, "ledger"), 1, 1)
		c.flags = []string{"--machine", "ledger"}
		c.start(currentBinary, 1)
		seen := map[string]bool{}
		for index := 2; index <= 61; index++ {
			seen[c.do(1, "GET", fmt.Sprintf("/v1/ledger/%d", index), "")] = true
		}
		for i := range 60 {
			if body := fmt.Sprintf("body %d", i); !seen[body] {
				t.Errorf("%q is not in the ledger any more", body)
			}
		}
	})
}

// The servers are started without flags for the groups, so they must find them in their data
// directories.
func TestDataDirectoriesWithGroupsOpenWhole(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(v02.unpack(t), "groups"), 3, 3)
	c.startAll(currentBinary)
	for id := 1; id <= 3; id++ {
		c.hasFirstGroup(id)
		c.hasLedger(id, "/v1/groups/log")
		c.hasLastValues(id, orders)
	}
	if got := c.do(1, "GET", "/v1/groups/orders/kv?prefix=gone", ""); strings.Contains(got, "soon") {
		t.Errorf("a deleted key is back: %s", got)
	}
	c.do(2, "PUT", "/v1/groups/orders/kv/new", "written by this version")
	c.do(3, "POST", "/v1/groups/log/ledger", "appended by this version")
}

func TestDataAndBackupOfRelease04OpenWhole(t *testing.T) {
	t.Parallel()
	dir := v04.unpack(t)
	opened := newCluster(t, filepath.Join(dir, "groups"), 3, 3)
	opened.startAll(currentBinary)
	for _, c := range []*cluster{opened, restore(t, filepath.Join(dir, "all.backup.gz"), "kv")} {
		for id := 1; id <= len(c.servers); id++ {
			c.hasFirstGroup(id)
			c.hasLedger(id, "/v1/groups/log")
			c.hasLastValues(id, orders)
			c.remembersSession(id, orders, "2")
			c.hasTTL(id, "/v1/kv/owner", true)
			c.hasTTL(id, orders+"/kv/lease", true)
			c.hasTTL(id, orders+"/kv/key0", false)
		}
	}
}

// Each server starts with its original flags. Those of S4 differ from the voters that it recorded.
func TestFoundersAndAgesOfRelease07OpenWhole(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(v07.unpack(t), "ledger"), 4, 3)
	c.flags = []string{"--machine", "ledger", "--retain-age", "876000h"}
	var peers []string
	for id := 1; id <= 4; id++ {
		peers = append(peers, fmt.Sprintf("%d=%s", id, c.addresses[id-1]))
		if id == 4 {
			c.flags = append(c.flags, "--peers", strings.Join(peers, ","), "--joined=")
		}
		c.start(currentBinary, id)
	}
	for id := 1; id <= 4; id++ {
		for i := range 20 {
			path, want := fmt.Sprint("/v1/ledger/", i+4), fmt.Sprint("body ", i)
			if got := c.do(id, "GET", path, ""); got != want {
				t.Errorf("%s at S%d is %q, want %q", path, id, got, want)
			}
		}
		var status wire.Metadata
		err := json.Unmarshal([]byte(c.do(id, "GET", "/v1/status", "")), &status)
		if err != nil || status.Record == nil || fmt.Sprint(status.Record.Voters) != "[S1 S2 S3]" {
			t.Errorf("the record of S%d is %+v, want the voters S1 to S3: %v", id, status.Record, err)
		}
		if strings.Contains(c.servers[id-1].Output(), "could not read the ages") {
			t.Errorf("S%d could not read the file ages", id)
		}
	}
	c.do(4, "POST", "/v1/ledger", "appended by this version")
}

func TestHoldersOfRelease08AreRemembered(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(v08.unpack(t), "holders"), 3, 3)
	c.start(currentBinary, 3)
	c.do(3, "GET", "/v1/status", "") // waits for the start
	file := readFile(t, filepath.Join(c.servers[2].Data, "founders"))
	if !strings.Contains(file, "holders:1,2\nbest:1,1,7\n") {
		t.Errorf("S3 no longer records which servers have its data:\n%s", file)
	}
	c.start(currentBinary, 1)
	c.start(currentBinary, 2)
	c.awaitGroup(3, "orders")
	for path, want := range map[string]string{"/v1/kv/colour": "blue", orders + "/kv/order": "1"} {
		if got := c.do(3, "GET", path, ""); got != want {
			t.Errorf("%s at S3 is %q, want %q", path, got, want)
		}
	}
}

// Certificates expire, so the test puts the released settings beside new ones.
func TestSettingsOfRelease08FindTheirFiles(t *testing.T) {
	t.Parallel()
	dir, samples := t.TempDir(), filepath.Join(v08.unpack(t), "settings")
	c := newCluster(t, t.TempDir(), 1, 1)
	run(t, "init", dir, "127.0.0.1:7001")
	install := func(folder string) string {
		path := filepath.Join(dir, folder, "raftarium.yaml")
		text := readFile(t, filepath.Join(samples, folder, "raftarium.yaml"))
		text = strings.ReplaceAll(text, "127.0.0.1:7001", c.addresses[0])
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	serve := []string{currentBinary, "serve", "--config", install("s1")}
	if err := c.servers[0].Start(serve); err != nil {
		t.Fatal(err)
	}
	run(t, "status", "--wait", waitTimeout.String(), "--config", install("client"))
	readFile(t, filepath.Join(dir, "s1", "data", "founders"))
}

func TestBackupsAreRestored(t *testing.T) {
	t.Parallel()
	dir := v02.unpack(t)
	restore(t, filepath.Join(dir, "first.backup"), "kv").hasFirstGroup(1)
	restore(t, filepath.Join(dir, "log.backup"), "ledger").hasLedger(1, "/v1")
}

func TestBackupOfRelease06KeepsItsTLSSettings(t *testing.T) {
	t.Parallel()
	backup := filepath.Join(v06.unpack(t), "tls.backup")
	if got := restore(t, backup, "kv").do(1, "GET", "/v1/kv/colour", ""); got != "blue" {
		t.Errorf("colour is %q, want blue", got)
	}
	out := run(t, "restore", backup, "--data", t.TempDir())
	if !strings.Contains(out, "--tls-require-cert") {
		t.Errorf("the instructions omit the client certificates:\n%s", out)
	}
}

// restore starts a single server from a backup. machine is the state machine of its first group.
func restore(t *testing.T, backup, machine string, flags ...string) *cluster {
	t.Helper()
	c := newCluster(t, t.TempDir(), 1, 1)
	out := run(t, append([]string{"restore", backup, "--data", c.servers[0].Data}, flags...)...)
	id := regexp.MustCompile(`--cluster (\S+)`).FindStringSubmatch(out)
	if id == nil {
		t.Fatalf("restore does not name the new cluster:\n%s", out)
	}
	c.flags = []string{"--cluster", id[1], "--machine", machine}
	c.start(currentBinary, 1)
	return c
}

// hasFirstGroup checks that a server has exactly the keys that releases 0.2 and 0.4 wrote to the
// first Raft group.
func (c *cluster) hasFirstGroup(id int) {
	c.t.Helper()
	const want = `{"keys":[{"key":"colour","value":"blue"},{"key":"jobs/1","value":"done"},` +
		`{"key":"jobs/2","value":"new"},{"key":"owner","value":"bob"}]}`
	if got := strings.TrimSpace(c.do(id, "GET", "/v1/kv", "")); got != want {
		c.t.Errorf("the keys at S%d are %s, want %s", id, got, want)
	}
}

// hasLedger checks that a server has the ledger entries that releases 0.2 to 0.4 appended, at
// their original indexes.
func (c *cluster) hasLedger(id int, prefix string) {
	c.t.Helper()
	for i := range 20 {
		path, want := fmt.Sprintf("%s/ledger/%d", prefix, i+2), fmt.Sprintf("body %d", i)
		if got := c.do(id, "GET", path, ""); got != want {
			c.t.Errorf("%s at S%d is %q, want %q", path, id, got, want)
		}
	}
}

func TestRecordingsOpenWhole(t *testing.T) {
	const violation, undecided = 3, 4 // exit statuses of 'raftarium check'
	for _, r := range releases {
		status := 0
		if r == v011 { // its recording lacks the events of S1 up to a restart
			status = undecided
		}
		t.Run(r.version, func(t *testing.T) { readRecording(t, filepath.Join(r.unpack(t), "run"), status) })
	}
	t.Run("0.3 lab", func(t *testing.T) {
		readRecording(t, filepath.Join(v03.unpack(t), "lab"), violation)
	})
	t.Run("0.5 attach", func(t *testing.T) { // polling shows too little to check most properties
		readRecording(t, filepath.Join(v05.unpack(t), "attach"), undecided)
	})
	t.Run("0.6 descriptions", func(t *testing.T) {
		readRecording(t, filepath.Join(v06.unpack(t), "described"), 0)
	})
	t.Run("0.5 checksums", func(t *testing.T) {
		out := run(t, "check", filepath.Join(v05.unpack(t), "run.raftrace"))
		if !regexp.MustCompile(`(?m)^sameState +holds`).MatchString(out) {
			t.Errorf("the state checksums were not compared:\n%s", out)
		}
	})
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

// Share links that a release created must replay to the same run hashes.
func TestLinksShowTheSameRun(t *testing.T) {
	const page = "http://127.0.0.1:8080/?"
	for _, l := range []struct{ link, hash string }{
		{"nodes=5&seed=7&store=file&machine=kv&scenario=quiet&at=5000000&" +
			"run=AQTID8CWsQIAA9gGgIl6HwAJAAAAAApncsO8biAmPSslDWEgYnxjIjzDvD7pjbWhAsDPJAMAAQH5A8C" +
			"5VQYABQABAgEF2QPGNLSeXxS0bs8ET5PAsT1zL_n3A4yb6--ur1FPqQNlDKuILbHr5QBlDKuILbHr5U0Syos", "e5ebb12d88ab0c65"},
		{"nodes=5&seed=7&store=file&machine=kv&scenario=first&at=5000000", "e7e1d871c63c0214"},
		{"nodes=5&seed=8&store=file&machine=kv&scenario=swarm&at=12000000", "3070b7dc9769fa3d"},
		{"nodes=3&seed=9&store=memory&machine=ledger&scenario=away&at=4000000&clients=3&" +
			"loss=20000&preVote=off", "060bc74997a56302"},
		// Release 0.3 added the reaches 5 and 6. With this seed, each changes the run.
		{"nodes=5&seed=21&store=file&machine=kv&scenario=swarm&reach=5&at=12000000", "82370158383b7c93"},
		{"nodes=5&seed=21&store=file&machine=kv&scenario=swarm&reach=6&at=12000000", "7eb8b2a65a733195"},
		// Release 0.4 added reach 7.
		{"nodes=5&seed=21&store=file&machine=kv&scenario=swarm&reach=7&at=12000000", "64692c81d1aba247"},
		// Release 0.5 added reach 8. With these seeds, the data grows and shrinks.
		{"nodes=5&seed=5&store=file&machine=kv&scenario=swarm&reach=8&at=12000000", "50dbad1c1e065994"},
		{"nodes=5&seed=31&store=file&machine=kv&scenario=swarm&reach=8&at=12000000", "9cfac3fab09b7b7c"},
		{"nodes=5&seed=33&store=file&machine=kv&scenario=swarm&reach=8&at=12000000", "ac8ace6b8f197c91"},
		// Release 0.6 added the reaches 9 and 10. With these seeds, each changes the run.
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=9&at=12000000", "b3d89e7d6a5ee227"},
		{"nodes=5&seed=6&store=file&machine=kv&scenario=swarm&reach=9&at=12000000", "c628ad42d27e16e7"},
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=10&at=12000000", "d28cf544d89f103d"},
		{"nodes=5&seed=6&store=file&machine=kv&scenario=swarm&reach=10&at=12000000", "080e614db7e4ca18"},
		// It also added the settings 49, 50 and 60, and the commands snapshot and set.
		{"nodes=3&seed=6&store=file&machine=kv&scenario=first&clients=1&at=1600000&" +
			"run=AQQAAA83oMIeOwEx0A88ATLAzyQE3AGA6jACABQAABgAFQAAAAAAAAAAAAAAAAMIAADAmgyAtRgDABYAFQAA" +
			"AAAAAAAAAAAAAAUGAAAAAAACrAHgpxIDAAEBAfUD1AG4YecgqAKCmPdN", "2ea5f9b29e76b099"},
		// Release 0.7 added reach 11. With these seeds, it changes the run.
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=11&at=12000000", "2ffc130365f3a335"},
		{"nodes=5&seed=6&store=file&machine=kv&scenario=swarm&reach=11&at=12000000", "7afa605b81c000fd"},
		// Release 0.8 added the reaches 12 to 14. Reach 13 changes seed 8, and reach 14 seed 2.
		{"nodes=5&seed=8&store=file&machine=kv&scenario=swarm&reach=12&at=12000000", "f2abdb1226a68406"},
		{"nodes=5&seed=8&store=file&machine=kv&scenario=swarm&reach=13&at=12000000", "b821d538009a804e"},
		{"nodes=5&seed=8&store=file&machine=kv&scenario=swarm&reach=14&at=12000000", "b821d538009a804e"},
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=13&at=12000000", "2ffc130365f3a335"},
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=14&at=12000000", "d5462f2f74f1686f"},
		// Release 0.9 added reach 15.
		{"nodes=5&seed=2&store=file&machine=kv&scenario=swarm&reach=15&at=12000000", "d5462f2f74f1686f"},
	} {
		if out := run(t, "sim", "--link", page+l.link); !strings.Contains(out, "hash "+l.hash) {
			t.Errorf("%s: the hash is not %s:\n%.200s", l.link, l.hash, out)
		}
	}
}
