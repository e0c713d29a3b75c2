package released

import (
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Certificates expire, so the test uses the settings files of 0.8 with newly issued certificates.
func TestSettingsOfRelease08FindTheirFiles(t *testing.T) {
	t.Parallel()
	dir, samples := t.TempDir(), filepath.Join(unpack(t, "0.8"), "settings")
	c := newCluster(t, t.TempDir(), 1, 1)
	run(t, "init", dir, "127.0.0.1:7001")
	install := func(folder string) string {
		path := filepath.Join(dir, folder, "raftarium.yaml")
		text := readFile(t, filepath.Join(samples, folder, "raftarium.yaml"))
		text = strings.ReplaceAll(text, "127.0.0.1:7001", c.addresses[0])
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	serve := []string{currentBinary, "serve", "--config", install("s1")}
	if err := c.servers[0].Start(serve); err != nil {
		t.Fatal(err)
	}
	run(t, "status", "--wait", waitTimeout.String(), "--config", install("client"))
	readFile(t, filepath.Join(dir, "s1", "data", "founders"))
}

func TestCertificateNamesOfRelease09SurviveARenewal(t *testing.T) {
	dir := t.TempDir()
	run(t, "certs", dir, "other.example")
	sample := filepath.Join(unpack(t, "0.9"), "names.txt")
	if err := os.Rename(sample, filepath.Join(dir, "names.txt")); err != nil {
		t.Fatal(err)
	}
	run(t, "certs", dir, "db1.example")
	path := filepath.Join(dir, "db1.example")
	pair, err := tls.LoadX509KeyPair(path+".crt", path+".key")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"10.0.0.1", "any.db.example"} {
		if err := pair.Leaf.VerifyHostname(name); err != nil {
			t.Error(err)
		}
	}
}

func TestInitFolderOfRelease012OpensWhole(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(unpack(t, "0.12"), "init")
	c := newCluster(t, t.TempDir(), 3, 3)
	completeInitFolder(t, dir, c.addresses)

	for i, s := range c.servers {
		settings := filepath.Join(dir, fmt.Sprint("s", i+1), "raftarium.yaml")
		if err := s.Start([]string{currentBinary, "serve", "--config", settings}); err != nil {
			t.Fatal(err)
		}
	}
	config := "--config=" + filepath.Join(dir, "client", "raftarium.yaml")
	run(t, "status", config, "--wait", waitTimeout.String())

	values := map[string]string{"colour": "blue", "owner": "bob", "jobs/1": "done", "jobs/2": "new"}
	for key, want := range values {
		if got := run(t, "get", config, key); got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
	for i := range 20 {
		index, want := fmt.Sprint(i+2), fmt.Sprint("body ", i)
		if got := run(t, "read", config, "--group", "log", index); got != want {
			t.Errorf("entry %s of the ledger is %q, want %q", index, got, want)
		}
	}
	run(t, "put", config, "new", "written by this version")
}

// completeInitFolder replaces the addresses and credentials of the sample in dir. It copies nothing
// else from today's 'raftarium init', so that the folder has only the files that 0.12 created.
func completeInitFolder(t *testing.T, dir string, addresses []string) {
	t.Helper()
	fresh := t.TempDir()
	run(t, append([]string{"init", fresh}, addresses...)...)
	relocate := strings.NewReplacer("127.0.0.1:21001", addresses[0], "127.0.0.1:21002", addresses[1],
		"127.0.0.1:21003", addresses[2])

	write := func(folder, name, text string) {
		if err := os.WriteFile(filepath.Join(dir, folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, folder := range []string{"s1", "s2", "s3", "client"} {
		settings := readFile(t, filepath.Join(dir, folder, "raftarium.yaml"))
		write(folder, "raftarium.yaml", relocate.Replace(settings))

		credentials := []string{"token", "ca.crt"}
		if folder != "client" {
			credentials = append(credentials, "secret", "127.0.0.1.crt", "127.0.0.1.key")
		}
		for _, name := range credentials {
			write(folder, name, readFile(t, filepath.Join(fresh, folder, name)))
		}
	}
}
