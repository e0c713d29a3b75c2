package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/store"
)

// patient writes a data directory of S2 with a few entries, and gives the path of its log's file.
func patient(t *testing.T, dir string) (segment string) {
	t.Helper()
	f, err := store.OpenFile(dir, store.Identity{Cluster: uuid.MustParse(servedCluster), Node: 2},
		store.OS())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.NextBoot(); err != nil {
		t.Fatal(err)
	}
	conf := raft.Configuration{Voters: []raft.NodeID{1, 2, 3}}
	at := raft.Mark{}
	for i, e := range []raft.Entry{{Kind: raft.EntryConfig, Data: []byte(conf.Pack())},
		{Data: []byte("first")}, {Data: []byte("second")}, {Data: []byte("third")}} {
		e.Index, e.Term, e.Pos = raft.Index(i+1), 1, at.Pos
		at = at.After(e)
		w := raft.Write{Entries: []raft.Entry{e}, Term: 1, Vote: 3, HardState: true}
		if err := f.Write([]raft.Write{w}); err != nil {
			t.Fatal(err)
		}
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	segments, _ := filepath.Glob(filepath.Join(dir, "log", "*.seg"))
	return segments[0]
}

// spoil changes a word in a file.
func spoil(t *testing.T, path, word string) {
	t.Helper()
	b, err := os.ReadFile(path)
	if err == nil {
		text := strings.Replace(string(b), word, strings.ToUpper(word), 1)
		err = os.WriteFile(path, []byte(text), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// says holds a command line to its status and to words that it says.
func says(t *testing.T, status int, args []string, words ...string) string {
	t.Helper()
	out, got, err := call(args...)
	text := fmt.Sprint(out, "\n", err)
	if got != status {
		t.Errorf("%v: status %d, want %d: %s", args, got, status, text)
	}
	for _, w := range words {
		if !strings.Contains(text, w) {
			t.Errorf("%v does not say %q:\n%s", args, w, text)
		}
	}
	return out
}

// TestWhole looks at a directory in which nothing is wrong, also while a node has it.
func TestWhole(t *testing.T) {
	dir := t.TempDir()
	patient(t, dir)
	says(t, 0, []string{"wal", "verify", dir}, "S2 of cluster "+servedCluster+": whole",
		"log from 1 to 4")
	says(t, 0, []string{"doctor", dir}, "These files are in order")
	says(t, 0, []string{"wal", "dump", dir, "--bodies"}, "configuration of 6 bytes",
		`2, term 1, command of 5 bytes "first"`, "never written")
	says(t, exit.Failed, []string{"doctor", dir, "--as-learner", "--id", "4"}, "need not be replaced")
	lines := strings.Split(strings.TrimSpace(says(t, 0, []string{"wal", "dump", dir, "--json"})), "\n")
	for _, line := range lines {
		if !json.Valid([]byte(line)) {
			t.Errorf("no JSON: %s", line)
		}
	}
	f, err := store.OpenFile(dir, store.Identity{Cluster: uuid.MustParse(servedCluster), Node: 2},
		store.OS())
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close() //nolint:errcheck // nothing was written
	says(t, 0, []string{"wal", "verify", dir}, "the server is running")
}

// TestDamaged explains a directory in which an old entry has changed, and begins it anew.
func TestDamaged(t *testing.T) {
	dir := t.TempDir()
	segment := patient(t, dir)
	spoil(t, segment, "second")
	says(t, exit.Violation, []string{"wal", "verify", dir}, "damage: "+segment,
		"the body of entry 3 (term 1), 6 bytes, has a wrong checksum", "S2 cannot start",
		"run 'raftarium doctor "+dir+"'")
	says(t, 0, []string{"wal", "dump", dir, "--bodies"}, "entry 3", `"third"`)
	says(t, exit.Violation, []string{"doctor", dir}, "as long as 2 of its 3 voters run", "--as-learner")
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(servedSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	says(t, exit.Failed, []string{"serve", "--id", "2", "--peers", "1=127.0.0.1:1,2=127.0.0.1:0",
		"--cluster", servedCluster, "--secret-file", secret, "--data", dir},
		"damage in "+segment+" at byte", "raftarium doctor "+dir)
	var v datadir.Report
	if err := json.Unmarshal([]byte(says(t, exit.Violation, []string{"wal", "verify", dir, "--json"})),
		&v); err != nil || v.Verdict != datadir.Damaged || len(v.Damage) != 1 || v.Damage[0].File != segment {
		t.Errorf("%v, %+v", err, v)
	}
	anew := func(id string) []string { return []string{"doctor", dir, "--as-learner", "--id", id} }
	says(t, exit.Usage, anew("0"), "must be the id of a node")
	for _, id := range []string{"2", "3"} {
		says(t, exit.Usage, anew(id), "that it has never used")
	}
	says(t, 0, anew("4"), "an empty store for S4", "members replace 2 4=HOST:PORT", "aside-1")
	_, err := store.OpenFile(dir, store.Identity{Cluster: uuid.MustParse(servedCluster), Node: 2},
		store.OS())
	if err == nil || !strings.Contains(err.Error(), "belongs to S4") {
		t.Errorf("the old server on the new store: %v", err)
	}
	says(t, exit.Violation, []string{"doctor", filepath.Join(dir, "aside-1")}, "entry 3")
	says(t, 0, []string{"wal", "verify", dir}, "S4 of", "log from 1 to 0")
}

// TestNamelessAndEmpty loses both copies of an identity, and of another directory the log.
func TestNamelessAndEmpty(t *testing.T) {
	dir := t.TempDir()
	patient(t, dir)
	for _, name := range []string{"meta.a", "meta.b"} {
		if err := os.WriteFile(filepath.Join(dir, name), make([]byte, 512), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	says(t, exit.Violation, []string{"doctor", dir}, "of an unknown server", "--cluster UUID",
		"2 of its 3 voters")
	anew := []string{"doctor", dir, "--as-learner", "--id", "4"}
	says(t, exit.Usage, anew, `--cluster "" is not a UUID`)
	says(t, 0, append(anew, "--cluster", servedCluster), "an empty store for S4")
	dir = t.TempDir()
	patient(t, dir)
	if err := os.RemoveAll(filepath.Join(dir, "log")); err != nil {
		t.Fatal(err)
	}
	says(t, exit.Violation, []string{"wal", "verify", dir}, "no segment of the log of S2")
}

// TestCopied explains a directory that was copied, and ends the doubt of one that was moved whole.
func TestCopied(t *testing.T) {
	old := filepath.Join(t.TempDir(), "S2")
	patient(t, old)
	dir := old + "-new"
	if out, err := exec.Command("cp", "-a", old, dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if in, err := logstore.Inspect(dir, logstore.ReadOnly()); err != nil || !in.Report.Copied {
		t.Skipf("this file system tells no file from its copy: %v", err)
	}
	moved := []string{"doctor", dir, "--moved"}
	says(t, 0, []string{"wal", "verify", dir}, "whole", "a copy")
	says(t, 0, []string{"doctor", dir}, "was copied, moved to another disk or restored",
		"counts only if every", strings.Join(moved, " "))
	id := store.Identity{Cluster: uuid.MustParse(servedCluster), Node: 2}
	f, err := store.OpenFile(dir, id, store.OS())
	if err != nil {
		t.Fatal(err)
	}
	says(t, exit.Failed, moved, "stop it first")
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	says(t, exit.Undecided, []string{"doctor", dir}, "was copied, moved to another disk or restored")
	says(t, 0, moved, "starts on it without doubt")
	says(t, 0, []string{"doctor", dir}, "These files are in order")
	says(t, 0, moved, "nothing was changed")
	says(t, exit.Usage, append(moved, "--as-learner"), "cannot be used together")
}

// Only Linux writes the origin file.
func TestDoctorSaysWhenItCannotDetectACopy(t *testing.T) {
	dir := t.TempDir()
	patient(t, dir)
	if err := os.RemoveAll(filepath.Join(dir, "origin")); err != nil {
		t.Fatal(err)
	}
	says(t, 0, []string{"doctor", dir, "--moved"}, "cannot tell whether", "nothing was changed")
	says(t, 0, []string{"doctor", dir, "--moved", "--json"}, `"copyUnknown": true`)
}

// TestDoubtful cuts the last batch.
func TestDoubtful(t *testing.T) {
	dir := t.TempDir()
	spoil(t, patient(t, dir), "third")
	says(t, exit.Undecided, []string{"wal", "verify", dir}, "doubtful", "is incomplete")
	says(t, exit.Undecided, []string{"doctor", dir}, "it catches up by itself", "every member votes")
	says(t, exit.Failed, []string{"doctor", dir, "--moved"}, "not because it was moved")
}

// TestASpoiltCopy damages one of the two identities.
func TestASpoiltCopy(t *testing.T) {
	dir := t.TempDir()
	patient(t, dir)
	if err := os.WriteFile(filepath.Join(dir, "meta.a"), make([]byte, 512), 0o600); err != nil {
		t.Fatal(err)
	}
	says(t, exit.Undecided, []string{"wal", "verify", dir}, "spoilt", "the other copy is used")
	says(t, exit.Undecided, []string{"doctor", dir}, "One of two copies of a file is damaged")
}

// TestFounders explains damage in a cluster whose members never changed: its log names nobody.
func TestFounders(t *testing.T) {
	keep := func(dir string, members map[raft.NodeID]string) error {
		file := founders.New(slices.Sorted(maps.Keys(members)), "kv")
		return file.Write(store.OS(), dir)
	}
	ask := func(members ...raft.NodeID) string {
		dir := t.TempDir()
		f, err := store.OpenFile(dir, store.Identity{Cluster: uuid.MustParse(servedCluster), Node: 2},
			store.OS())
		if err != nil {
			t.Fatal(err)
		}
		all := map[raft.NodeID]string{}
		for _, id := range members {
			all[id] = "x:1"
		}
		e := raft.Entry{Index: 1, Term: 1, Data: []byte("first")}
		again := raft.Entry{Index: 2, Term: 1, Pos: 5, Data: []byte("second")}
		for _, w := range []raft.Entry{e, again} {
			err = errors.Join(err, f.Write([]raft.Write{{Entries: []raft.Entry{w}}}))
		}
		if err := errors.Join(err, f.Close(), keep(dir, all)); err != nil {
			t.Fatal(err)
		}
		segments, _ := filepath.Glob(filepath.Join(dir, "log", "*.seg"))
		spoil(t, segments[0], "first")
		return dir
	}
	alone := ask(2)
	says(t, exit.Violation, []string{"doctor", alone}, "S2 is its only voter")
	says(t, exit.Failed, []string{"doctor", alone, "--as-learner", "--id", "4"}, "no other server has its data")
	three := ask(1, 2, 3)
	says(t, exit.Violation, []string{"doctor", three}, "as long as 2 of its 3 voters run")
	says(t, exit.Usage, []string{"doctor", three, "--as-learner", "--id", "3"}, "S3 is already a server")
}

// TestAnotherCluster starts a server on its data with other members, and another machine.
func TestAnotherCluster(t *testing.T) {
	dir, secret := t.TempDir(), filepath.Join(t.TempDir(), "secret")
	patient(t, dir)
	b := founders.New([]raft.NodeID{1, 2, 3}, "ledger")
	if err := errors.Join(b.Write(store.OS(), dir), os.WriteFile(secret, []byte(servedSecret), 0o600)); err != nil {
		t.Fatal(err)
	}
	for peers, want := range map[string]string{
		"2=127.0.0.1:0": "started with S1, S2, S3, but --peers names S2",
		"1=127.0.0.1:1,2=127.0.0.1:0,3=127.0.0.1:3": "has --machine ledger, not kv",
	} {
		says(t, exit.Usage, []string{"serve", "--id", "2", "--peers", peers, "--cluster", servedCluster,
			"--secret-file", secret, "--data", dir}, want)
	}
}

// TestADirectoryOfAnotherServer starts servers on the data of S2.
func TestADirectoryOfAnotherServer(t *testing.T) {
	dir, secret := t.TempDir(), filepath.Join(t.TempDir(), "secret")
	patient(t, dir)
	b := founders.New([]raft.NodeID{2}, "kv")
	if err := errors.Join(b.Write(store.OS(), dir), os.WriteFile(secret, []byte(servedSecret), 0o600)); err != nil {
		t.Fatal(err)
	}
	serve := func(id, cluster string) []string {
		return []string{"serve", "--id", id, "--peers", "1=127.0.0.1:1,2=127.0.0.1:0", "--cluster",
			cluster, "--secret-file", secret, "--data", dir}
	}
	says(t, exit.Failed, serve("1", servedCluster), "belongs to S2, not to S1")
	other := "6f3b2c1a-0d4e-4f5a-8b6c-7d8e9fa0b1c2"
	says(t, exit.Failed, serve("2", other), "of cluster "+servedCluster+", not to S2 of cluster "+other)
}

// TestNoStore gives what is no data directory.
func TestNoStore(t *testing.T) {
	dir := t.TempDir()
	file, empty := filepath.Join(dir, "file"), filepath.Join(dir, "empty")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(empty, 0o700); err != nil {
		t.Fatal(err)
	}
	patient(t, filepath.Join(dir, "data", "S2"))
	for path, want := range map[string]string{file: "is a file", empty: "holds no store",
		filepath.Join(dir, "none"): "no such file",
		filepath.Join(dir, "data"): "there is one in " + filepath.Join(dir, "data", "S2")} {
		for _, cmd := range [][]string{{"wal", "dump", path}, {"wal", "verify", path}, {"doctor", path}} {
			says(t, exit.Failed, cmd, want)
		}
	}
	says(t, exit.Failed, []string{"doctor", empty}, "No server has run here yet")
	says(t, exit.Usage, []string{"doctor"}, "needs the path of a data directory")
	if left, _ := os.ReadDir(empty); len(left) > 0 {
		t.Errorf("%v were made", left)
	}
}

// holds waits until a word stands in the log of a node, and gives the file.
func (s *served) holds(dir, word string) (segment string) {
	s.t.Helper()
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		segments, _ := filepath.Glob(filepath.Join(dir, "log", "*.seg"))
		for _, path := range segments {
			if b, err := os.ReadFile(path); err == nil && strings.Contains(string(b), word) {
				return path
			}
		}
	}
	s.t.Fatalf("%s does not hold %q", dir, word)
	return ""
}

// TestANewServerTakesThePlaceOfADamagedOne does what the doctor says, with real processes.
func TestANewServerTakesThePlaceOfADamagedOne(t *testing.T) {
	testenv.SkipIfShort(t)
	s := serveThree(t)
	dir := filepath.Join(s.dir, "2")
	s.put(1, "x", "a-word")
	segment := s.holds(dir, "a-word")
	s.put(1, "y", "another") // in a batch of its own, which proves the one before
	s.holds(dir, "another")
	if err := s.procs[1].Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = s.procs[1].Wait() // it was killed
	spoil(t, segment, "a-word")
	says(t, exit.Violation, []string{"doctor", dir}, "What you can do")
	says(t, 0, []string{"doctor", dir, "--as-learner", "--id", "4"}, "Next:")
	addr := freeAddresses(t)[0]
	s.start(4, 2, "--joined", "4="+addr)
	change := fmt.Sprintf(`{"vote":[4],"remove":[2],"addresses":{"4":%q}}`, addr)
	for end := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		r := s.api.Do("POST", "http://"+s.addrs[0]+"/v1/admin/change", change, "Authorization",
			"Bearer "+servedSecret)
		if r.Status == http.StatusOK {
			break
		}
		// The leader refuses the change until it has heard from S4.
		if !strings.Contains(r.Body, `"why":"wouldStall"`) || time.Now().After(end) {
			t.Fatalf("the change: %d %s", r.Status, r.Body)
		}
	}
	s.api.Must("GET", "http://"+addr+"/v1/kv/x", "")
}
