package main

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
)

// forLinux builds the binary for a Linux release. It changes to the repository root, where the
// release code expects to run.
func forLinux(t *testing.T) *binary {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("the package is for Linux")
	}
	t.Chdir("../..")
	b := &binary{os: "linux", arch: runtime.GOARCH, program: filepath.Join(t.TempDir(), "raftarium"),
		version: "1.2.3-rc.1", time: time.Unix(1_800_000_000, 0)}
	output(t, exec.Command("go", "build", "-o", b.program, "./server/cmd/raftarium"))
	return b
}

// output runs cmd and returns its output.
func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd.Args, err, out)
	}
	return string(out)
}

// unpacked builds the Debian package, extracts it with dpkg-deb, and returns the directory.
func unpacked(t *testing.T, b *binary) (root string) {
	t.Helper()
	testenv.Program(t, "dpkg-deb")
	defer func(level int) { gzipLevel = level }(gzipLevel)
	gzipLevel = gzip.BestSpeed
	var packed bytes.Buffer
	if err := b.writeDeb(&packed); err != nil {
		t.Fatal(err)
	}
	name, root := filepath.Join(t.TempDir(), "raftarium.deb"), filepath.Join(t.TempDir(), "root")
	if err := os.WriteFile(name, packed.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	output(t, exec.Command("dpkg-deb", "--raw-extract", name, root))
	return root
}

// script runs one of the package's maintainer scripts as dpkg would.
func script(t *testing.T, root, name string, args ...string) {
	t.Helper()
	cmd := exec.Command(filepath.Join(root, "DEBIAN", name), args...)
	cmd.Env = append(os.Environ(), "DPKG_ROOT="+root)
	output(t, cmd)
}

var execStart = regexp.MustCompile(`(?m)^ExecStart=((?:.*\\\n)*.*)$`)

// start runs the systemd unit's command with the installed settings on a free port, and returns the
// server's URL.
func start(t *testing.T, root string) (url string, stop func()) {
	t.Helper()
	unit, err := os.ReadFile(filepath.Join(root, "usr/lib/systemd/system/raftarium.service"))
	if err != nil {
		t.Fatal(err)
	}
	line := string(execStart.FindSubmatch(unit)[1])
	line = strings.NewReplacer("/usr/bin", root+"/usr/bin",
		"/var/lib", root+"/var/lib").Replace(line)
	settings, err := os.ReadFile(filepath.Join(root, "etc/raftarium/raftarium.conf"))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("sh", "-c", "exec "+line)
	cmd.Env = []string{"RUNTIME_DIRECTORY=" + root + "/etc/raftarium"}
	for l := range strings.Lines(string(settings)) {
		if l = strings.TrimSpace(l); l != "" && l[0] != '#' {
			cmd.Env = append(cmd.Env, l)
		}
	}
	cmd.Env = append(cmd.Env, "OPTIONS=--listen 127.0.0.1:0")
	cmd.Stderr = t.Output()
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	said, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("%s\nsays %q: %v", line, said, err)
	}
	return regexp.MustCompile(`http://[\d.:]+`).FindString(said), func() {
		if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
			t.Error(err)
		}
		if err := cmd.Wait(); err != nil {
			t.Errorf("the server ended with %v", err)
		}
	}
}

// request retries an HTTP request until the server has a leader, and returns the response body.
// It sends the token of the installation at root.
func request(t *testing.T, root, method, url, body string) string {
	t.Helper()
	token, err := os.ReadFile(filepath.Join(root, "etc/raftarium/token"))
	if err != nil {
		t.Fatal(err)
	}
	for range time.Tick(50 * time.Millisecond) {
		req, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer "+string(token))
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		switch {
		case err != nil || resp.StatusCode != http.StatusOK && resp.StatusCode != 503:
			t.Fatalf("%s %s: %s %s %v", method, url, resp.Status, text, err)
		case resp.StatusCode == http.StatusOK:
			return string(text)
		}
	}
	return ""
}

// Installing the package and starting the unit must yield a working server, whose data survives an
// upgrade and the removal of the package.
func TestPackage(t *testing.T) {
	root := unpacked(t, forLinux(t))
	script(t, root, "postinst", "configure", "")
	settings := filepath.Join(root, "etc/raftarium/raftarium.conf")
	before, err := os.ReadFile(settings)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"secret", "token"} {
		info, err := os.Stat(filepath.Join(root, "etc/raftarium", name))
		if err != nil || info.Mode() != 0o600 || info.Size() != 64 {
			t.Errorf("%s: %v, %v; only root may read its 64 digits", name, info, err)
		}
	}
	url, stop := start(t, root)
	request(t, root, http.MethodPut, url+"/v1/kv/x", "7")
	anonymous, err := http.Get(url + "/v1/kv/x")
	if err != nil {
		t.Fatal(err)
	}
	_ = anonymous.Body.Close()
	if anonymous.StatusCode != http.StatusUnauthorized {
		t.Errorf("a read without the token got %s", anonymous.Status)
	}
	stop()

	script(t, root, "prerm", "remove")
	script(t, root, "postrm", "remove")
	script(t, root, "postinst", "configure", "1.2.2")
	after, err := os.ReadFile(settings)
	if err != nil || !bytes.Equal(before, after) {
		t.Errorf("an upgrade changed the settings from\n%s\nto\n%s\n%v", before, after, err)
	}
	url, stop = start(t, root)
	if got := request(t, root, http.MethodGet, url+"/v1/kv/x", ""); got != "7" {
		t.Errorf("after an upgrade x is %q, not 7", got)
	}
	stop()
	script(t, root, "postrm", "purge")
	for _, dir := range []string{"etc/raftarium", "var/lib/raftarium"} {
		if _, err := os.Stat(filepath.Join(root, dir)); !os.IsNotExist(err) {
			t.Errorf("a purge left /%s: %v", dir, err)
		}
	}
}

func TestPackageLists(t *testing.T) {
	b := &binary{os: "linux", arch: "arm64", program: "release_test.go", version: "1.2.3-rc.1"}
	b.program = mustAbs(t, b.program)
	t.Chdir("../..")
	installed, err := b.installed()
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, f := range withFolders(installed) {
		// TestTheShippedLinksAndPicturesLead checks the manual.
		isManual := strings.HasPrefix(f.name, docDir+"/") && f.name != docDir+"/copyright"
		if !isManual {
			names = append(names, f.name)
		}
	}
	want := []string{"usr/", "usr/bin/", "usr/bin/raftarium", "usr/lib/", "usr/lib/systemd/",
		"usr/lib/systemd/system/", "usr/lib/systemd/system/raftarium.service", "usr/share/",
		"usr/share/raftarium/", "usr/share/raftarium/raftarium.conf", "usr/share/doc/",
		"usr/share/doc/raftarium/copyright"}
	if !slices.Equal(names, want) {
		t.Errorf("the package installs\n%q, not\n%q", names, want)
	}
	control, err := b.control(installed)
	if err != nil {
		t.Fatal(err)
	}
	text := string(control[0].body)
	for _, line := range []string{"Version: 1.2.3~rc.1\n", "Architecture: arm64\n"} {
		if !strings.Contains(text, line) || strings.Contains(text, "@VERSION@") {
			t.Errorf("the control file has no line %q:\n%s", line, text)
		}
	}
}

// The Linux archive must contain the deployment files that docs/installing.md mentions, but not
// their tests.
func TestArchiveHasDeployment(t *testing.T) {
	b := &binary{os: "linux", program: mustAbs(t, "release_test.go")}
	t.Chdir("../..")
	files, err := b.archive()
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, f := range files {
		if name, ok := strings.CutPrefix(f.name, "deploy/"); ok {
			names = append(names, name)
		}
	}
	want := []string{"alerts.yaml", "compose.yaml", "dashboard.json", "kubernetes.yaml",
		"systemd/raftarium.conf", "systemd/raftarium.service", "systemd/tls.conf"}
	if !slices.Equal(names, want) {
		t.Errorf("deploy has %q, not %q", names, want)
	}
}

func TestDebianVersions(t *testing.T) {
	for version, want := range map[string]string{
		"1.2.3":                               "1.2.3",
		"1.2.3-rc.1":                          "1.2.3~rc.1",
		"1.2.4-0.20261222120000-0123456789ab": "1.2.4~0.20261222120000.0123456789ab",
		"0.0.0-20261222120000-0123456789ab+dirty": "0.0.0~20261222120000.0123456789ab+dirty",
	} {
		if got := debianVersion(version); got != want {
			t.Errorf("%s became %s, not %s", version, got, want)
		}
	}
}

var (
	copies = regexp.MustCompile(`(?m)^COPY (?:--\S+ )*(.*) \S+$`)
	starts = regexp.MustCompile(`(?m)^CMD \[(.*)\]$`)
)

// The Containerfile must build from the unpacked archive and use only flags that exist.
func TestContainerfile(t *testing.T) {
	b := forLinux(t)
	files, err := b.archive()
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filesDir + "Containerfile")
	if err != nil {
		t.Fatal(err)
	}
	found := copies.FindAllSubmatch(text, -1)
	if len(found) != 2 {
		t.Errorf("%d lines copy files, not 2", len(found))
	}
	for _, m := range found {
		for name := range strings.FieldsSeq(string(m[1])) {
			is := func(f file) bool { return strings.Trim(f.name, "/") == name }
			if !slices.ContainsFunc(files, is) {
				t.Errorf("the image needs %s, which the archive does not have", name)
			}
		}
	}
	args := strings.Split(strings.ReplaceAll(string(starts.FindSubmatch(text)[1]), `"`, ""), ", ")
	output(t, exec.Command(b.program, append(args, "--help")...))
}

func mustAbs(t *testing.T, name string) string {
	abs, err := filepath.Abs(name)
	if err != nil {
		t.Fatal(err)
	}
	return abs
}
