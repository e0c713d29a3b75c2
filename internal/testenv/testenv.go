package testenv

// This file skips the tests that need a program or a feature that the machine lacks.

import (
	"cmp"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
)

// Missing skips the test because the machine lacks what, such as "a network namespace".
func Missing(t testing.TB, what string) {
	t.Helper()
	t.Skip("needs " + what)
}

// Program returns the path of the first of the given programs that is installed. If there is none,
// it skips the test and names the first one.
func Program(t testing.TB, names ...string) string {
	t.Helper()
	path := find(names...)
	if path == "" {
		Missing(t, names[0])
	}
	return path
}

func find(names ...string) string {
	for _, name := range names {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	return ""
}

// Etcd returns the etcd binary that $ETCD names, or else the one on the PATH.
func Etcd(t testing.TB) string {
	t.Helper()
	if named := os.Getenv("ETCD"); named != "" {
		return named
	}
	return Program(t, "etcd")
}

// EtcdFlag skips the test unless the binary that Etcd returns has a flag, such as "--pre-vote".
func EtcdFlag(t testing.TB, flag string) {
	t.Helper()
	help, err := exec.Command(Etcd(t), "--help").CombinedOutput()
	if err != nil {
		t.Fatalf("etcd --help: %v: %s", err, help)
	}
	if !slices.Contains(strings.Fields(string(help)), flag) {
		Missing(t, "a newer etcd, which has "+flag)
	}
}

// Chromium returns the path of Chromium or Google Chrome, or "" if neither is installed.
func Chromium() string {
	return find("chromium", "chromium-browser", "google-chrome", "google-chrome-stable",
		"/Applications/Chromium.app/Contents/MacOS/Chromium",
		"/Applications/Google Chrome.app/Contents/MacOS/Google Chrome")
}

// HeadlessChromium returns the path of Chromium's headless shell, which has the same engine but
// none of the browser's own windows. If that is not installed, it returns what Chromium returns.
func HeadlessChromium() string {
	return cmp.Or(find("chromium-headless-shell", "chrome-headless-shell"), Chromium())
}

// Node returns the path of Node.js, and skips the test unless that is version 26 or later.
func Node(t testing.TB) string {
	t.Helper()
	if !hasNode() {
		Missing(t, "Node.js 26 or later")
	}
	return find("node")
}

var hasNode = sync.OnceValue(func() bool {
	const script = "process.exit(+(parseInt(process.versions.node) < 26))"
	return exec.Command("node", "-e", script).Run() == nil
})

// Python returns the path of the Python interpreter, and skips the test unless that is version 3.8
// or later. The path is that of the interpreter itself, because the wrapper scripts of version
// managers start slowly.
func Python(t testing.TB) string {
	t.Helper()
	if python() == "" {
		Missing(t, "Python 3.8 or later")
	}
	return python()
}

var python = sync.OnceValue(func() string {
	const script = "import sys; print(sys.executable if sys.version_info >= (3, 8) else '')"
	out, _ := exec.Command("python3", "-c", script).Output() // no output if it is missing
	return strings.TrimSpace(string(out))
})

// History skips the test unless git is installed and the checkout has the given commit.
func History(t testing.TB, commit string) {
	t.Helper()
	if exec.Command("git", "cat-file", "-e", commit).Run() != nil {
		Missing(t, "git and a clone with the whole history")
	}
}
