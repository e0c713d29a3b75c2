package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func scenarioOutput(t *testing.T, args ...string) (string, error) {
	t.Helper()
	var out bytes.Buffer
	cmd := scenarioCommand()
	cmd.SetOut(&out)
	cmd.SetErr(&out)
	cmd.SetArgs(append([]string{}, args...)) // cobra replaces nil with os.Args
	err := cmd.Execute()
	return out.String(), err
}

func TestScenarios(t *testing.T) {
	list, err := scenarioOutput(t)
	if err != nil || !strings.Contains(list, "figure8") {
		t.Fatalf("the list says %q, %v", list, err)
	}
	text, err := scenarioOutput(t, "election")
	if err != nil || !strings.Contains(text, "all as expected") {
		t.Errorf("an election says %q, %v", text, err)
	}
	if text, err := scenarioOutput(t, "--grammar"); err != nil || !strings.Contains(text, "expect") {
		t.Errorf("the grammar says %q, %v", text, err)
	}
}

func TestScenariosOfOnesOwn(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	wrong := write("wrong.txt", "title A wish\nnodes 3\n\nexpect leader S3\n")
	for arg, want := range map[string]string{
		wrong:                              "wrong.txt:4: expect leader S3",
		write("odd.txt", "title x\nfly\n"): "odd.txt:2",
		filepath.Join(dir, "none.txt"):     "there is no file",
		write("empty.txt", ""):             "has no steps",
		write("comment.txt", "\ufeff# later\r\ntitle T\r\n"):      "has no steps",
		write("week3.md", "nodes 3\nkil S1\n"):                    filepath.Join(dir, "week3.md") + ":2: ",
		write("wish", "expect leader"):                            filepath.Join(dir, "wish") + ":1: ",
		write("full.txt", strings.Repeat("#\n", maxScenario/2)):   "full.txt:1: the script has no steps",
		write("huge.txt", strings.Repeat("#\n", maxScenarioFile)): "a script can have 256 KiB",
		"nothing": "there is no scenario",
		write("big.txt", strings.Repeat("#\n", maxScenario)): "a script can have 256 KiB",
	} {
		if _, err := scenarioOutput(t, arg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s is refused with %v, want %q", filepath.Base(arg), err, want)
		}
	}
}

func TestAScenarioIsSharedAsALink(t *testing.T) {
	file := filepath.Join(t.TempDir(), "mine.txt")
	for _, c := range []struct{ script, flag, want, failure string }{
		{"expect no leader", "--share", "http://127.0.0.1:8080/?script#v1=", ""},
		{"expect leader", "--share=https://example.org/raft", "https://example.org/raft/?script#v1=", "mine.txt:1:"},
		{"", "--share", "Error", "has no steps"},
		{"kil S1", "--share", "Error", `did you mean "kill"`},
		{"nodes 26", "--share", "Error", "at most 25 servers"},
		{"nodes 3", "--share=example.org", "Error", "give the web UI's address"},
	} {
		if err := os.WriteFile(file, []byte(c.script), 0o644); err != nil {
			t.Fatal(err)
		}
		out, err := scenarioOutput(t, file, c.flag)
		if !strings.HasPrefix(out, c.want) || (err == nil) != (c.failure == "") ||
			err != nil && !strings.Contains(err.Error(), c.failure) {
			t.Errorf("%q with %s prints %q and returns %v", c.script, c.flag, out, err)
		}
	}
}
