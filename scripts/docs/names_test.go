package docs

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

var (
	flag     = regexp.MustCompile("(?m)[ `]--([a-z][a-z-]+)")
	metric   = regexp.MustCompile(`\braftarium_([a-z_]+)`)
	part     = regexp.MustCompile(`_(bucket|count|sum)$`) // suffix of a histogram series
	scenario = regexp.MustCompile(`\bscenario=([a-z0-9-]+)`)
	// logged matches a log message that is quoted in a table: four or more lower-case words,
	// without server names or numbers.
	logged = regexp.MustCompile("(?m)^\\|[^`\n]*`([a-z]+(?: [a-z]+){3,})`")
)

// foreignFlags lists the flags in the docs that belong to curl, kubectl, docker, systemctl or
// etcdctl, and not to raftarium.
var foreignFlags = []string{"path-as-is", "fail-with-body", "from-file", "from-literal", "replicas",
	"no-deps", "now", "consistency", "cacert", "cert", "key", "ssl-no-revoke", "data-dir", "wal-dir",
	"quota-backend-bytes", "etcd-expose-metrics", "raft-read-timeout", "unsafe-no-fsync"}

// TestTheNamesOfThePagesExist fails if the docs name a flag, metric, scenario or log message that
// does not exist in the code.
func TestTheNamesOfThePagesExist(t *testing.T) {
	testenv.Slow(t)
	help, code := helps(t), sources(t)
	for _, path := range append(pages(t), exampleFiles(t)...) {
		text := read(t, path)
		for _, m := range flag.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(help, "--"+m[1]) && !slices.Contains(foreignFlags, m[1]) {
				t.Errorf("%s: no command has the flag --%s", path, m[1])
			}
		}
		for _, m := range metric.FindAllStringSubmatch(text, -1) {
			name := part.ReplaceAllString(m[1], "")
			if !strings.Contains(code, `"`+name) && !strings.Contains(code, `"_`+name) {
				t.Errorf("%s: there is no metric %s", path, m[0])
			}
		}
		for _, m := range scenario.FindAllStringSubmatch(text, -1) {
			_, err := os.Stat(checkout + "/internal/runs/scenario/library/" + m[1] + ".txt")
			if err != nil && !strings.Contains(code, `"`+m[1]+`"`) {
				t.Errorf("%s: there is no scenario %s", path, m[1])
			}
		}
		for _, m := range logged.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(code, m[1]) {
				t.Errorf("%s: no log has the line %q", path, m[1])
			}
		}
	}
}

// TestTheFlagsOfSkippedCommandsExist checks the `sh skip` blocks. It appends --help to each
// raftarium command, which makes the command parse its flags and exit without running.
func TestTheFlagsOfSkippedCommandsExist(t *testing.T) {
	testenv.Slow(t)
	const only = `command_not_found_handle() { :; }
raftarium() {
	local own=()
	for word; do [ "$word" != -- ] || break; own+=("$word"); done # another command follows --
	case $1 in
	put | cas) own=("$1" --help "${own[@]:1}") ;; # they refuse --help in the place of a value
	*) own+=(--help) ;;
	esac
	command raftarium "${own[@]}" >/dev/null 2>>wrong
}
source() { :; }
`
	for _, path := range pages(t) {
		for _, b := range blocks(t, path) {
			if !b.is("sh skip") {
				continue
			}
			cmd := exec.Command("/bin/bash", "-c", only+b.text)
			cmd.Dir, cmd.Env = t.TempDir(), []string{"PATH=" + program}
			_ = cmd.Run() // most commands fail, because only raftarium is on the PATH
			wrong, err := os.ReadFile(filepath.Join(cmd.Dir, "wrong"))
			if err == nil && len(wrong) > 0 {
				t.Errorf("%s: %s", place(path, b), wrong)
			}
		}
	}
}

// helps returns the help text of a command and of all its subcommands.
func helps(t *testing.T, command ...string) string {
	ask := func(args ...string) string {
		out, err := exec.Command(filepath.Join(program, "raftarium"), args...).Output()
		if err != nil {
			t.Fatal(err)
		}
		return string(out)
	}
	all := ask(append([]string{"help"}, command...)...)
	for line := range strings.Lines(ask(slices.Concat([]string{"__complete", "help"}, command,
		[]string{""})...)) {
		if name, _, is := strings.Cut(line, "\t"); is {
			all += helps(t, append(slices.Clone(command), name)...)
		}
	}
	return all
}

// sources returns the non-test source code of the server and the Raft core, with concatenated
// string literals joined.
func sources(t *testing.T) string {
	var all strings.Builder
	add := func(path string, _ fs.DirEntry, err error) error {
		if err == nil && strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") {
			all.WriteString(read(t, path))
		}
		return err
	}
	for _, dir := range []string{"server", "store", "raft", "internal"} {
		if err := filepath.WalkDir(filepath.Join(checkout, dir), add); err != nil {
			t.Fatal(err)
		}
	}
	return joint.ReplaceAllString(all.String(), "")
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
