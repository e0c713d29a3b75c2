package session

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftarium/raftarium/server/internal/tools/outfile"
)

func TestEveryFormatNamesTheRaftPackagesEvenIfTheBuildFails(t *testing.T) {
	solution := &fstest.MapFile{Data: []byte("package raft\nfunc Make(p []*labrpc.ClientEnd) {}\n")}
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "") // without the go command, the build fails at once
	err := os.CopyFS("course", fstest.MapFS{
		"raft/raft.go":       solution,
		"lab3/raft.go":       solution,
		"old/src/raft1/a.go": solution,
		"kvraft/server.go":   {Data: []byte("package kvraft\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	want := filepath.FromSlash("There are 3 Raft packages. The lab tests only course/raft. " +
		"To test another, pass its directory: course/lab3, course/old/src/raft1")
	unescape := strings.NewReplacer("&#xA;", " ", `\\`, `\`)
	for _, asJSON := range []bool{false, true} {
		o := &Options{JSON: asJSON, JUnit: outfile.Target{Path: "report.xml"}}
		o.Target.Path = "course"
		var out strings.Builder
		if Run(t.Context(), o, &out, io.Discard) == nil {
			t.Fatal("the build did not fail")
		}
		junit, _ := os.ReadFile(o.JUnit.Path)
		for _, text := range []string{out.String(), string(junit)} {
			unwrapped := strings.Join(strings.Fields(unescape.Replace(text)), " ")
			if strings.Count(unwrapped, want) != 1 {
				t.Errorf("got %s\nwant it to have %s", text, want)
			}
		}
	}
}
