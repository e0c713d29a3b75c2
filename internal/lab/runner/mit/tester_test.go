package mit

import (
	"maps"
	"path/filepath"
	"slices"
	"testing"
)

func TestTheCheckoutDecidesHowSnapshotsAreInstalled(t *testing.T) {
	const (
		own = "package raft\nfunc Make(_ []*labrpc.ClientEnd) {}\n" +
			"func (rf *Raft) CondInstallSnapshot() {}\n"
		tester = "package raft\nfunc make_config() { "
		call   = "package raft\nfunc f() { rf.CondInstallSnapshot() }\n"
	)
	for name, c := range map[string]struct {
		files   tree
		mode    string
		ignores bool
	}{
		"no tester": {tree{}, "InstallUnknown", true},
		"2020":      {tree{"raft/config.go": tester + "}"}, "InstallUnknown", true},
		"2021": {tree{"raft/config.go": tester + "rf.CondInstallSnapshot() }"},
			"InstallAlways", true},
		"2022": {tree{"raft/config.go": tester + "rf.CondInstallSnapshot(); cfg.ingestSnap() }"},
			"InstallAlways", false},
		"2023": {tree{"raft/config.go": tester + "cfg.ingestSnap(m.SnapshotValid) }"},
			"InstallUnlessSaved", false},
		"called by Raft":      {tree{"raft/handler.go": call}, "InstallNever", true},
		"called by a service": {tree{"kvraft/server.go": call}, "InstallAlways", true},
	} {
		files := tree{"raft/raft.go": own}
		maps.Copy(files, c.files)
		dir := filepath.Join(files.write(t.TempDir()), "raft")
		p, err := readPackage(dir)
		if err != nil {
			t.Fatal(err)
		}
		if mode, ignores := p.installMode(dir), p.ignoresOvertaken(); mode != c.mode ||
			ignores != c.ignores {
			t.Errorf("%s: got %s and %v, want %s and %v", name, mode, ignores, c.mode, c.ignores)
		}
		reads := p.edition(dir).ReadsSnapshots
		if reads != (name == "2022" || name == "2023") {
			t.Errorf("%s: ReadsSnapshots is %v", name, reads)
		}
	}
}

func TestTheCheckoutRevealsTheEdition(t *testing.T) {
	for imports, lab := range map[string]string{`"6.824/labrpc"`: "2", `"6.5840/labrpc"`: "",
		`"6.5840/labrpc"; "6.5840/tester1"`: "3"} {
		p, err := readPackage(tree{
			"raft.go": "package raft\nimport (" + imports + ")\n" +
				"func Make(_ []*labrpc.ClientEnd) {}\nfunc TestOwn() {}\n",
			"test_test.go": "package raft\nfunc TestCount2B() {}\nfunc helper() {}\n",
		}.write(t.TempDir()))
		if err != nil {
			t.Fatal(err)
		}
		if got := p.edition(t.TempDir()); got.Lab != lab || !slices.Equal(got.Tests, []string{"TestCount2B"}) {
			t.Errorf("%s: got %+v, want lab %q and TestCount2B", imports, got, lab)
		}
	}
}

func TestWithoutATesterOnlyTester1ShowsThatSnapshotsAreRead(t *testing.T) {
	for imports, want := range map[string]bool{`"6.5840/labrpc"`: false,
		`"6.5840/labrpc"; "6.5840/tester1"`: true} {
		p, err := readPackage(tree{"raft.go": "package raft\nimport (" + imports + ")\n" +
			"func Make(_ []*labrpc.ClientEnd) {}\n"}.write(t.TempDir()))
		if err != nil {
			t.Fatal(err)
		}
		if got := p.edition(t.TempDir()).ReadsSnapshots; got != want {
			t.Errorf("%s: ReadsSnapshots is %v, want %v", imports, got, want)
		}
	}
}

func TestTheTesterOf2026CallsStartRemotely(t *testing.T) {
	for file, c := range map[string]struct {
		text   string
		remote bool
	}{
		"raft1/server.go":       {"package raft\ntype rfsrv struct{}\n", false},
		"raft1/proxy.go":        {"package raft\ntype Rfproxy struct{}\n", true},
		"tester1/daemonclnt.go": {"package tester\n", true},
	} {
		files := tree{"raft1/raft.go": "package raft\nfunc Make(_ []*labrpc.ClientEnd) {}\n",
			file: c.text}
		dir := filepath.Join(files.write(t.TempDir()), "raft1")
		p, err := readPackage(dir)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.edition(dir).Remote; got != c.remote {
			t.Errorf("with %s: got %v, want %v", file, got, c.remote)
		}
	}
}
