package docs

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
)

//go:embed prelude.sh
var prelude string

// checkout is the root of the repository.
const checkout = "../.."

// program is the directory that contains the raftarium binary which the examples run.
var program string

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "docs")
	if err == nil {
		program = dir
		err = testenv.BuildRaftarium(checkout, dir)
	}
	status := 1
	if err == nil {
		status = m.Run()
	} else {
		fmt.Fprintln(os.Stderr, "building the program:", err)
	}
	_ = os.RemoveAll(dir)
	os.Exit(status)
}

// pages returns the paths of the README and of all pages under docs/.
func pages(t *testing.T) []string {
	t.Helper()
	all, err := filepath.Glob(checkout + "/docs/*.md")
	if err != nil || len(all) == 0 {
		t.Fatalf("found no pages under docs/: %v", err)
	}
	return append(all, checkout+"/README.md", checkout+"/CONTRIBUTING.md")
}

// exampleFiles returns the paths of the examples that are too long for a page.
func exampleFiles(t *testing.T) []string {
	t.Helper()
	all, err := filepath.Glob(checkout + "/docs/examples/*")
	if err != nil || len(all) == 0 {
		t.Fatalf("found no files under docs/examples/: %v", err)
	}
	return all
}

// slowPages are the pages whose commands run only in 'make check' and 'make test FULL=1'.
var slowPages = []string{"build-api.md", "compatibility.md", "data.md", "database.md", "embedding.md",
	"go-packages.md", "groups.md", "http-api.md", "your-own-raft.md"}

func TestTheCommandsOfThePagesWork(t *testing.T) {
	testenv.Slow(t)
	testenv.Program(t, "bash")
	testenv.Program(t, "curl")
	for _, path := range pages(t) {
		all := blocks(t, path)
		t.Run(filepath.Base(path), func(t *testing.T) {
			if slices.Contains(slowPages, filepath.Base(path)) {
				testenv.SkipIfShort(t) // starts several clusters, or builds programs
			}
			t.Parallel()
			runPage(t, path, all)
		})
	}
}

// mark is the prefix of the separator line that the test prints before each block's output.
const mark = "== block "

// runPage runs the shell blocks of a page in one shell, and compares their output with the expected
// output on the page.
func runPage(t *testing.T, path string, all []block) {
	at := &ports{t: t, free: map[string]string{}}
	shown := outputs(all)
	script := strings.Builder{}
	script.WriteString(prelude)
	if slices.ContainsFunc(all, block.usesClone) {
		script.WriteString(modulePrelude)
	}
	for i, b := range all {
		if b.isFile() {
			script.WriteString(at.replace(b.saveCommand()))
		}
		if !b.is("sh") {
			continue
		}
		commands := at.replace(b.text)
		if _, ok := shown[i]; ok {
			commands = "set +e\n" + commands + "set -e\n"
		}
		fmt.Fprintf(&script, "echo; echo '%s%d'\n%s", mark, i, commands)
	}
	if !strings.Contains(script.String(), mark) {
		return
	}
	root, err := filepath.Abs(checkout)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", script.String())
	// Send SIGTERM instead of killing the shell, so that it can stop its servers.
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = 10 * time.Second
	cmd.Dir = t.TempDir()
	logs := t.TempDir()
	cmd.Env = append(os.Environ(), "PATH="+program+":"+os.Getenv("PATH"), "CHECKOUT="+root,
		"LOGS="+logs, "DEFAULT_LISTEN="+at.at("127.0.0.1:8080"),
		"GOGC=") // the examples' servers use their own default
	out, failed := cmd.CombinedOutput()
	printed := split(at.restore(string(out)))
	for i, accepted := range shown {
		said, ran := printed[i]
		matches := func(b block) bool {
			if b.is("text exact") {
				return strings.TrimSpace(b.text) == strings.TrimSpace(said)
			}
			return outputMatches(b.text, said)
		}
		if b := accepted[0]; ran && !slices.ContainsFunc(accepted, matches) {
			t.Errorf("%s: the page shows\n%s\nand the commands print\n%s", place(path, b), b.text,
				said)
		}
	}
	if failed != nil {
		i := lastBlock(printed)
		t.Errorf("%s: %v\n%s\n%s", place(path, all[i]), failed, all[i].text, printed[i])
	}
	t.Logf("%s", out)
	if t.Failed() {
		printServerLogs(t, logs)
	}
}

// printServerLogs prints the end of the log of each server that a page has started.
func printServerLogs(t *testing.T, dir string) {
	paths, _ := filepath.Glob(filepath.Join(dir, "*"))
	for _, path := range paths {
		log, _ := os.ReadFile(path)
		t.Logf("the log of a server ends with:\n%s", log[max(0, len(log)-1000):])
	}
}

// outputs returns the blocks of expected output, keyed by the index of the shell block that each
// belongs to.
func outputs(all []block) map[int][]block {
	shown := map[int][]block{}
	commands := -1
	for i, b := range all {
		switch {
		case b.is("sh"):
			commands = i
		case b.is("text", "text exact", "json") && commands >= 0 && shown[commands] == nil,
			b.is("text alternative") && shown[commands] != nil:
			shown[commands] = append(shown[commands], b)
		default:
			commands = -1
		}
	}
	return shown
}

// split splits the shell's output at the separator lines, and returns each part keyed by its block
// index.
func split(output string) map[int]string {
	printed := map[int]string{}
	for _, part := range strings.Split("\n"+output, "\n"+mark)[1:] {
		number, said, _ := strings.Cut(part, "\n")
		if i, err := strconv.Atoi(number); err == nil {
			printed[i] = said
		}
	}
	return printed
}

// lastBlock returns the index of the last block that ran.
func lastBlock(printed map[int]string) (last int) {
	for i := range printed {
		last = max(last, i)
	}
	return last
}

var (
	number = regexp.MustCompile(`\d+`)
	blank  = regexp.MustCompile(`\s+`)
)

// outputMatches reports whether the actual output matches the expected output on a page. Numbers
// and white space may differ, and ... matches any text.
func outputMatches(shown, printed string) bool {
	var parts []string
	for part := range strings.SplitSeq(shown, "...") {
		part = regexp.QuoteMeta(blank.ReplaceAllString(part, " "))
		parts = append(parts, number.ReplaceAllString(part, `\d+`))
	}
	pattern := `(?s)^\s*` + strings.TrimSpace(strings.Join(parts, ".*")) + `\s*$`
	return regexp.MustCompile(pattern).MatchString(blank.ReplaceAllString(printed, " "))
}
