package deploy

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

var (
	execStart = regexp.MustCompile(`(?m)^ExecStart=((?:.*\\\n)*.*)$`)
	execOther = regexp.MustCompile(`(?m)^Exec(StartPre|Reload)=\+?((?:.*\\\n)*.*)$`)
	variable  = regexp.MustCompile(`(?m)^Environment=(.*)$`)
)

// TestMachinesFormACluster runs the unit's commands for three servers, restarts each server, and
// reloads a new token.
func TestMachinesFormACluster(t *testing.T) {
	t.Parallel()
	service := execStart.FindStringSubmatch(read(t, "systemd/raftarium.service"))[1]
	settings := read(t, "systemd/raftarium.conf")
	if strings.Count(settings, "\nID=1\n") != 1 {
		t.Error("the settings have no line ID=1, which docs/installing.md changes")
	}
	c := newCluster(t)
	run := t.TempDir()
	// execute runs the unit's commands for one directive, such as ExecReload, as systemd would.
	execute := func(kind string, pid int) {
		expand := strings.NewReplacer("\\\n", " ", "$$", "$", "${RUNTIME_DIRECTORY}", run,
			"${MAINPID}", fmt.Sprint(pid), "/etc/raftarium", c.dir)
		for _, m := range execOther.FindAllStringSubmatch(read(t, "systemd/raftarium.service"),
			-1) {
			if m[1] == kind {
				output(t, exec.Command("/bin/sh", "-c", expand.Replace(m[2])))
			}
		}
	}
	execute("StartPre", 0)
	for id := 1; id <= 3; id++ {
		p := serverSpec{command: []string{"/bin/sh", "-c", "exec " + service},
			env: []string{"RUNTIME_DIRECTORY=" + run}}
		for line := range strings.Lines(strings.Replace(settings, "\nID=1\n",
			fmt.Sprintf("\nID=%d\n", id), 1)) {
			if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
				p.env = append(p.env, line)
			}
		}
		for _, m := range variable.FindAllStringSubmatch(read(t, "systemd/tls.conf"), -1) {
			p.env = append(p.env, m[1])
		}
		// Admin commands run with the same environment as the server.
		p.env = append(p.env, "RAFTARIUM_ENDPOINTS="+c.addresses[id-1],
			"RAFTARIUM_TOKEN_FILE="+c.path("token"))
		var pairs []string
		for i, address := range c.addresses {
			pairs = append(pairs, fmt.Sprintf("10.0.0.%d:7001", i+1), address)
		}
		c.start(p, append(pairs, "/usr/bin/raftarium", program, "/var/lib/raftarium",
			c.path(fmt.Sprint(id)), "/run/raftarium", run)...)
	}
	c.upgrade()
	if err := os.WriteFile(c.path("token"), []byte("another-token-for-clients"),
		0o600); err != nil {
		t.Fatal(err)
	}
	pid, err := c.processes[0].PID()
	if err != nil {
		t.Fatal(err)
	}
	execute("Reload", pid)
	c.run(1, "transfer", "1") // needs the new token
	if err := c.end(1); err != nil || !strings.Contains(c.processes[0].Output(), "SIGHUP: reloaded") {
		t.Errorf("S1 was not reloaded, and ended with %v", err)
	}
}

// TestTheUnitRequiresTheMountsOfItsData reads the dependencies that systemd derives from the unit.
func TestTheUnitRequiresTheMountsOfItsData(t *testing.T) {
	analyze := testenv.Program(t, "systemd-analyze")
	for mount, where := range map[string]string{
		"var-lib-raftarium.mount":         "/var/lib/raftarium",
		"var-lib-private-raftarium.mount": "/var/lib/private/raftarium",
		"var-lib-private.mount":           "/var/lib/private",
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{
			mount: "[Mount]\nWhat=/dev/missing\nWhere=" + where + "\n",
			"raftarium.service": strings.ReplaceAll(read(t, "systemd/raftarium.service"),
				"/usr/bin/raftarium", "/bin/true"),
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}

		cmd := exec.Command(analyze, "verify", "--man=no", filepath.Join(dir, "raftarium.service"))
		cmd.Env = append(os.Environ(), "SYSTEMD_UNIT_PATH="+dir+":", "SYSTEMD_LOG_LEVEL=debug")
		dump := output(t, cmd)
		for _, dependency := range []string{"Requires: ", "After: "} {
			if !strings.Contains(dump, dependency+mount) {
				t.Errorf("the service lacks %q", dependency+mount)
			}
		}
	}
}

// TestSystemdKnowsEachSetting runs systemd-analyze, because systemd silently ignores unknown
// settings.
func TestSystemdKnowsEachSetting(t *testing.T) {
	analyze := testenv.Program(t, "systemd-analyze")
	dir := t.TempDir()
	unit := filepath.Join(dir, "raftarium.service")
	// systemd-analyze requires the executable to exist.
	text := strings.ReplaceAll(read(t, "systemd/raftarium.service"), "/usr/bin/raftarium",
		"/bin/true")
	if err := os.WriteFile(unit, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(unit+".d", 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(unit+".d", "tls.conf"), []byte(read(t,
		"systemd/tls.conf")),
		0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(analyze, "verify", "--man=no", unit)
	cmd.Env = append(os.Environ(), "SYSTEMD_UNIT_PATH="+dir+":")
	if out := output(t, cmd); strings.Contains(out, dir) {
		t.Errorf("systemd says of the unit:\n%s", out)
	}
}
