package deploy

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/raftarium/raftarium/internal/testenv"
)

// TestContainersFormACluster starts the servers of compose.yaml and restarts them.
func TestContainersFormACluster(t *testing.T) {
	t.Parallel()
	var file struct {
		Services map[string]struct {
			Command     []string
			Environment map[string]string
			Volumes     []string
		}
	}
	if err := yaml.Unmarshal([]byte(read(t, "compose.yaml")), &file); err != nil {
		t.Fatal(err)
	}
	c := newCluster(t)
	for id := 1; id <= 3; id++ {
		s := file.Services[fmt.Sprintf("raftarium-%d", id)]
		if want := fmt.Sprintf("data-%d:/data", id); len(s.Volumes) != 1 || s.Volumes[0] != want {
			t.Errorf("S%d has the volumes %q, not %s", id, s.Volumes, want)
		}
		p := serverSpec{command: append([]string{program}, s.Command...)}
		for name, value := range s.Environment {
			p.env = append(p.env, name+"="+value)
		}
		var pairs []string
		for i, address := range c.addresses {
			pairs = append(pairs, fmt.Sprintf("raftarium-%d:7001", i+1), address)
		}
		c.start(p, append(pairs, "127.0.0.1:7001", c.addresses[id-1], ":7001", c.addresses[id-1],
			"/data", c.path(fmt.Sprint(id)), "/run/secrets", c.dir)...)
	}
	if len(file.Services) != 3 {
		t.Errorf("there are %d services", len(file.Services))
	}
	c.upgrade()
}

// TestComposeKnowsEachField validates compose.yaml with Compose, which needs no container engine
// for that.
func TestComposeKnowsEachField(t *testing.T) {
	compose := []string{"docker-compose"}
	if exec.Command("docker", "compose", "version").Run() == nil {
		compose = []string{"docker", "compose"}
	}
	testenv.Program(t, compose[0])
	if version := output(t, exec.Command(compose[0], append(compose[1:], "version",
		"--short")...)); strings.HasPrefix(version, "1.") {
		t.Skipf("compose.yaml needs Compose 2, and this is %s", version)
	}
	dir := t.TempDir()
	for name, text := range map[string]string{"compose.yaml": read(t, "compose.yaml"), "secret": "",
		"token": ""} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.Command(compose[0], append(compose[1:], "config", "--quiet")...)
	cmd.Dir = dir
	if said := output(t, cmd); said != "" {
		t.Errorf("Compose says:\n%s", said)
	}
}
