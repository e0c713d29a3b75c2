package released

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// checkNames checks that names includes every line of a file in testdata/names. Those files list
// names that the last release's manual shows. Any other name may be added or removed.
func checkNames(t *testing.T, file string, names []string) {
	t.Helper()
	path := filepath.Join("testdata", "names", file)
	for line := range strings.Lines(readFile(t, path)) {
		name := strings.TrimSpace(line)
		if !strings.HasPrefix(name, "#") && !slices.Contains(names, name) {
			t.Errorf("%q is missing or has changed, but release %s relies on it or documents it. "+
				"Restore it, or add an upgrade step to CHANGELOG.md and update %s.",
				name, lastVersion, path)
		}
	}
}

// TestDocumentedNamesOfTheServersWork checks the routes, metrics, headers and JSON fields of a
// 'raftarium serve' cluster and of a 'raftarium run' cluster.
func TestDocumentedNamesOfTheServersWork(t *testing.T) {
	programs := map[string]*cluster{"serve": servers(t, currentBinary), "run": local(t, currentBinary)}
	t.Run("routes", func(t *testing.T) {
		found := routes(t, programs)
		checkNames(t, "routes.txt", found)
		checkRoutesDocumented(t, found)
		checkClientRoutesForwarded(t, found)
	})
	t.Run("headers", func(t *testing.T) { checkNames(t, "headers.txt", headers(t)) })
	t.Run("metrics", func(t *testing.T) {
		found := metrics(programs)
		checkNames(t, "metrics.txt", found)
		checkMetricsDocumented(t, found)
	})
	t.Run("json", func(t *testing.T) {
		checkNames(t, "json.txt", fields())
		checkResponseTypes(t, programs["serve"])
	})
}

// servers starts two servers with 'raftarium serve', and returns when both can serve clients.
func servers(t *testing.T, program string) *cluster {
	c := newCluster(t, t.TempDir(), 2, 2)
	c.startAll(program)
	for id := 1; id <= 2; id++ {
		c.do(id, "PUT", "/v1/kv/x", "1")
	}
	return c
}

// local starts a cluster with 'raftarium run', and returns when it can serve clients. The returned
// cluster has one address, that of the supervisor.
func local(t *testing.T, program string) *cluster {
	c := newCluster(t, t.TempDir(), 1, 1)
	if err := c.servers[0].Start([]string{program, "run", "--nodes", "2", "--listen",
		c.addresses[0], "--data", filepath.Join(c.dir, "run")}); err != nil {
		t.Fatal(err)
	}
	c.api.Must("PUT", "http://"+c.addresses[0]+"/v1/kv/x", "1") // the token does not exist yet
	token, err := os.ReadFile(filepath.Join(c.dir, "run", "token"))
	if err != nil {
		t.Fatal(err)
	}
	c.token = strings.TrimSpace(string(token))
	return c
}
