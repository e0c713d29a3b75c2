package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
)

var rewrite = flag.Bool("rewrite", false, "write what is said into the golden file")

// asProgram makes the test binary be the program itself, for the tests that start processes.
const asProgram = "RAFTARIUM_TEST_AS_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		main()
		return
	}
	// A shell ignores SIGINT in background jobs, and nohup ignores SIGHUP. The programs that the
	// tests start would inherit that, unless this process handles the signals instead.
	for _, s := range []os.Signal{syscall.SIGINT, syscall.SIGHUP} {
		if signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
	os.Exit(m.Run())
}

// call runs a command line within this process and gives what it writes, and how it ends.
func call(args ...string) (out string, status int, err error) {
	root := command()
	var b bytes.Buffer
	root.SetOut(&b)
	root.SetErr(&b)
	root.SetArgs(append([]string{}, args...)) // cobra replaces nil with os.Args
	err = root.Execute()
	return b.String(), exit.Status(err), err
}

// TestWhatIsRefused holds the sentence and the status for command lines that are no good.
func TestWhatIsRefused(t *testing.T) {
	testenv.SkipIfShort(t)
	dir := t.TempDir()
	secret := filepath.Join(dir, "secret")
	short := filepath.Join(dir, "short")
	if err := errors.Join(os.WriteFile(secret, []byte("0123456789abcdef0123456789abcdef\n"), 0o600),
		os.WriteFile(short, []byte("hush"), 0o600)); err != nil {
		t.Fatal(err)
	}
	foreign, aquarium := filepath.Join(dir, "foreign"), filepath.Join(dir, "aquarium")
	if err := errors.Join(os.MkdirAll(filepath.Join(foreign, "src"), 0o755),
		os.Mkdir(aquarium, 0o755),
		os.WriteFile(filepath.Join(aquarium, "cluster.json"), nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	const peers = "1=127.0.0.1:7001,2=127.0.0.1:7002"
	const id = "5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11"
	serve := func(args ...string) []string {
		return append([]string{"serve", "--id", "1", "--peers", peers, "--cluster", id,
			"--secret-file", secret}, args...)
	}
	bare := func(peers string, args ...string) []string {
		return append(serve("--store", "memory", "--peers", peers), args...)
	}
	var got strings.Builder
	for _, args := range [][]string{
		{"aquarium"}, {"--what"}, {"sim", "now"}, {"check"}, {"check", "a", "b"},
		{"sim", "--nodes", "0"}, {"sim", "--nodes", "102"}, {"sim", "--for", "0s"},
		{"sim", "--for", "1ns"}, {"sim", "--for", "999ns"},
		{"sim", "--for", "soon"}, {"sim", "--for", "10000h"}, {"sim", "--seed", "-1"},
		{"sim", "--scenario", "flood"}, {"sim", "--store", "tape"}, {"sim", "--machine", "coffee"},
		{"sim", "--json", "--events"}, {"sim", "--for", "1s", "--out", dir},
		{"serve"}, bare("1"), bare("0=h:1"),
		bare("1=h"), bare("1=h:1,1=h:2"),
		bare("1=h:1/"), bare("1=http://h:1/x"),
		bare("1=h:170022"), bare("1=h:"),
		bare("1=h:nowhere"), bare("1=::1:7001"),
		bare("1=h:1,2=H:1"), bare("1=a b:1"),
		bare("1=h:1,,2=h:2"), bare("1=h:1;2=h:2"),
		{"check", ""}, {"sim", "--seed", "8.0"}, bare(" 1=h:1, 2=h:2,", "--id", "3"),
		{"serve", "--peers", peers, "--id", "7"},
		{"serve", "--peers", peers, "--id", "7", "--joined", "8=127.0.0.1:1"},
		{"serve", "--peers", peers, "--id", "7", "--joined", "7="},
		{"run", "--preferred", "4"}, {"run", "--preferred", "2,2"},
		serve("--store", "memory", "--preferred", "3"),
		serve("--store", "memory", "--joined", "2=127.0.0.1:1"),
		{"serve", "--peers", peers, "--id", "1", "--cluster", "mine"},
		{"serve", "--peers", peers, "--id", "1", "--cluster", id},
		{"serve", "--peers", peers, "--id", "1", "--cluster", id, "--store", "memory"},
		serve("--secret-file", filepath.Join(dir, "none")), serve("--secret-file", short),
		serve(), serve("--store", "tape"), serve("--machine", "coffee", "--store", "memory"),
		serve("--store", "memory", "--listen", "0.0.0.0:0"), serve("--log-level", "loud"),
		serve("--data", secret), serve("--store", "memory", "--cut", "2"),
		serve("--store", "memory", "--cut", "1", "--allow-faults"),
		serve("--data", foreign), serve("--data", aquarium), serve("--id", "S1", "--listen", "8080"),
		{"serv"}, {"Serve"}, {" rnu"}, {"serv", "--id", "3"}, {"help", "nosuch"},
		{"help", "wal", "dmp"}, {"wal", "dmp"}, {"completion", "tcsh"}, {"completion", "bash", "x"},
		{"run", "-nodes", "3"}, {"run", "--Nodes", "3"}, {"run", "\u2013-nodes", "3"},
		{"run", "nodes=3"}, {"run", "--lease-reads", "no"}, {"run", "--lease-reads=maybe"},
		{"run", "--retain-age", "7w"}, {"run", "--retain-age", "5h"}, {"run", "--data", ""},
		{"run", "--election-timeout", "1000"}, {"run", "--election-timeout", "1ms"},
		{"run", "--heartbeat-interval", "100ms"},
		serve("--store", "memory", "--election-timeout", "2m"),
		{"sim", "--nodes", "three"}, {"sim", "--nodes", "99999999999999999999"}, {"sim", "--nodes"},
		{"sim", "--seed", "seven"}, {"sim", "--for", "5"}, {"sim", "--link", ""},
		{"swarm", "--seeds", "1", "--out", secret}, {"scenario", "a", "b"}, {"scenario", "Figur8"},
		{"scenario", "./none.txt"}, {"doctor", dir, "--id", "x"}, {"wal", "dump", "a", "b"},
		{"put"}, {"put", ""}, {"put", "a", "b", "c"}, {"put", "a", "-5"}, {"get"}, {"read", "first"},
		{"get", "a", "--endpoints", "10.0.0.1"}, {"get", "a", "--endpoints", "ftp://h:1"},
		{"get", "a", "--token-file", short}, {"get", "a", "--timeout", "0"}, {"get", "a", "--timeout", "5"},
		{"members", "ad"}, {"members", "add"}, {"transfer", "two"}, {"bench", "--clients", "0"},
		{"bench", "--reads", "101"}, {"watch"}, {"watch", "k", "--from", "0"},
		{"endpoint", "status"}, {"move-leader"}, {"txn"},
		{"get", "a", "--prefix"}, {"members", "add", "4", "--peer-urls=http://h:1"},
		{"del", "--prefix", "a", "--if-value", ""},
		{"lock"}, {"lock", "k"}, {"lock", "k", "--"}, {"lock", "--", "true"}, {"lock", "k", "sleep", "1"},
		{"lock", "k", "ls", "-l"}, {"lock", "", "--", "true"}, {"lock", "a", "b", "--", "true"},
		{"lock", "k", "--ttl", "0", "--wait", "-1s", "--", "true"},
		{"lock", "k", "--", "./no-such-program"}, {"lock", "k", "--", secret},
		{"cas", "a", "b"}, {"cas", "--absent", "a", "b", "c"},
		{"backup"}, {"backup", dir}, {"backup", secret}, {"restore"}, {"restore", "a.backup"},
		{"restore", "a.backup", "d1"}, {"restore", "-", "--data", "d1"},
		{"restore", "none.backup", "--data", "d1", "d1"}, {"restore", "none.backup", "--data", "d1"},
		{"restore", secret, "--data", "d1"}, {"restore", "a.backup", "--data", foreign},
		{"restore", "a.backup", "--data", "d1", "--lost", "2"},
		{"restore", "--from-node", foreign, "--data", "d1"},
	} {
		out, status, err := call(args...)
		if err == nil || out != "" {
			t.Errorf("%v: it says %q and %v", args, out, err)
		}
		fmt.Fprintf(&got, "%s\n%d %v\n\n", strings.Join(args, " "), status, err)
	}
	text := strings.ReplaceAll(got.String(), strings.Join(serve(), " "), "serve ...")
	text = strings.ReplaceAll(text, dir, "DIR")
	golden := filepath.Join("testdata", "refused.txt")
	if *rewrite {
		if err := os.WriteFile(golden, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if text != string(want) {
		t.Errorf("what is said differs from %s; it is\n%s", golden, text)
	}
}

func TestHelpTellsOfEveryCommand(t *testing.T) {
	for _, args := range [][]string{{}, {"--help"}, {"help"}} {
		out, status, err := call(args...)
		for _, name := range []string{"run", "serve", "sim", "check"} {
			if !strings.Contains(out, "\n  "+name+" ") {
				t.Errorf("%v: %s is missing in %q (%d, %v)", args, name, out, status, err)
			}
		}
	}
}

func TestRunCreatesNothingIfItsPortIsTaken(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	_, _, err := call("run", "--data", dir, "--listen", frozenEndpoint(t).Addr().String())
	if _, missing := os.Stat(dir); missing == nil || !strings.HasPrefix(fmt.Sprint(err), "--listen") {
		t.Errorf("the error is %v; the data directory: %v", err, missing)
	}
}
