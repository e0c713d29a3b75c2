package install

import (
	"bufio"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

const module = "github.com/raftarium/raftarium"

// user is the environment of a user who has Go and git, but no checkout of the project.
type user struct {
	t    *testing.T
	home string
	env  []string
}

// newUser creates a home directory whose git configuration redirects the project's URL to a bare
// clone of this checkout. Dependencies come from this machine's module cache, so nothing is
// downloaded again, and -trimpath lets the builds use the existing build cache.
func newUser(t *testing.T) *user {
	u := &user{t: t, home: t.TempDir()}
	clone := filepath.Join(u.home, "raftarium.git")
	output(t, exec.Command("git", "clone", "--quiet", "--bare", "../..", clone))
	cache := output(t, exec.Command("go", "env", "GOMODCACHE"))
	build := output(t, exec.Command("go", "env", "GOCACHE"))
	config := "[url \"file://" + clone + "\"]\n\tinsteadOf = https://" + module + "\n"
	if err := os.WriteFile(filepath.Join(u.home, ".gitconfig"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	proxy := output(t, exec.Command("go", "env", "GOPROXY"))
	u.env = append(os.Environ(), "HOME="+u.home, "XDG_CACHE_HOME=", "CGO_ENABLED=0",
		"GOPATH="+filepath.Join(u.home, "go"), "GOMODCACHE=", "GOCACHE="+build, "GOBIN=",
		"GOFLAGS=-modcacherw -trimpath "+os.Getenv("GOFLAGS"), "GOPRIVATE="+module,
		"GOPROXY=file://"+filepath.Join(cache, "cache", "download")+","+proxy)
	return u
}

// breakNPM installs an npm that always fails, so that the page must be built with Go alone.
func (u *user) breakNPM() {
	dir := u.t.TempDir()
	script := "#!/bin/sh\necho no network\nexit 1\n"
	if err := os.WriteFile(filepath.Join(dir, "npm"), []byte(script), 0o700); err != nil {
		u.t.Fatal(err)
	}
	u.env = append(u.env, "PATH="+dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}

// command returns a command that runs in the user's environment, in an empty directory.
func (u *user) command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.Env, cmd.Dir = u.env, u.t.TempDir()
	return cmd
}

// output runs cmd and returns its output.
func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	var said strings.Builder
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd.Args, err, said.String())
	}
	return strings.TrimSpace(string(out))
}

func TestAnInstalledProgramHasAPage(t *testing.T) {
	t.Parallel()
	// Go cannot fetch a module from a shallow clone or from a directory that is not a git
	// repository.
	shallow, _ := exec.Command("git", "rev-parse", "--is-shallow-repository").Output()
	if strings.TrimSpace(string(shallow)) != "false" {
		t.Skip("go install needs git and a clone with its whole history")
	}
	u := newUser(t)
	u.breakNPM()
	commit := output(t, exec.Command("git", "rev-parse", "HEAD"))
	output(t, u.command("go", "install", module+"/server/cmd/raftarium@"+commit))
	program := filepath.Join(u.home, "go", "bin", "raftarium")
	if v := output(t, u.command(program, "version")); !strings.Contains(v, commit[:12]) {
		t.Errorf("raftarium version does not name the commit %s:\n%s", commit, v)
	}
	for _, built := range []string{"builds it", "has it from then on"} {
		t.Run(built, func(t *testing.T) {
			cmd := u.command(program, "run", "--listen", "127.0.0.1:0")
			out, err := cmd.StdoutPipe()
			if err == nil {
				err = cmd.Start()
			}
			if err != nil {
				t.Fatal(err)
			}
			defer func() {
				_ = cmd.Process.Signal(syscall.SIGTERM) // the process may already have exited
				_ = cmd.Wait()
			}()
			lines := bufio.NewReader(out)
			first, err := lines.ReadString('\n')
			if err != nil {
				t.Fatalf("raftarium run says %q: %v", first, err)
			}
			url := strings.TrimSpace(first[strings.Index(first, "http://"):])
			said := make(chan string, 1)
			go func() {
				rest, _ := io.ReadAll(lines) // returns when the process exits
				said <- string(rest)
			}()
			if status, body := page(t, url); status != http.StatusOK {
				t.Errorf("the page answers %d: %s", status, body)
			}
			_ = cmd.Process.Signal(syscall.SIGTERM)
			text := <-said
			if strings.Contains(text, "is built now") != (built == "builds it") {
				t.Errorf("the second start must not build, the first must:\n%s", text)
			}
			for _, want := range []string{"is a plain text box", "no network", "delete " + u.home} {
				if built == "builds it" && !strings.Contains(text, want) {
					t.Errorf("the notice about the code editor lacks %q:\n%s", want, text)
				}
			}
		})
	}
}

// page polls url until the page has been built or its build has failed, and returns the response.
func page(t *testing.T, url string) (status int, body string) {
	again := time.NewTicker(200 * time.Millisecond)
	defer again.Stop()
	for range again.C {
		resp, err := http.Get(url)
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		if err != nil {
			t.Fatal(err)
		}
		if resp.StatusCode == http.StatusOK || strings.Contains(string(b), "There is no page") {
			return resp.StatusCode, string(b)
		}
	}
	return 0, ""
}
