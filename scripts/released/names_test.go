package released

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var add = flag.Bool("add", false, "add new names to testdata/names; nothing is removed")

// removedNames are listed names that were removed on purpose. The latest release's manual shows none
// of them.
var removedNames = []string{
	// One function in package authz decides all access, and a token is required by default.
	"Guard.Accepts func(string) bool",
	"Guard.Near func(*http.Request) bool",
	"Guard.RequireToken bool",
	"Guard.Trusted func(*http.Request) bool",
}

// checkNames compares names with the list in a file under testdata/names, which records the names
// that users may rely on. what describes the names in error messages.
func checkNames(t *testing.T, file, what string, names []string) {
	t.Helper()
	path := filepath.Join("testdata", "names", file)
	text, err := os.ReadFile(path)
	if err != nil && !*add {
		t.Fatal(err)
	}
	released := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	for _, name := range released {
		if !slices.Contains(names, name) && !slices.Contains(removedNames, name) {
			t.Errorf("%s: %q is gone, or has another type. Programs of users rely on it, and "+
				"docs/compatibility.md promises that it stays: bring it back, beside what is new.",
				what, name)
		}
	}
	for _, name := range names {
		if !slices.Contains(released, name) && !*add {
			t.Errorf("%s: %q is new. From its first release on it has to stay (see "+
				"docs/compatibility.md). If you are sure of the name, add it with: "+
				"go test ./scripts/released -run NamesOf -args -add", what, name)
		}
	}
	if *add {
		all := slices.Concat(released, names)
		slices.Sort(all)
		all = slices.Compact(all)
		if err := os.WriteFile(path, []byte(strings.Join(all, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// TestNamesOfTheServersStay checks the routes, metrics, headers and JSON fields of a 'raftarium
// serve' cluster and of a 'raftarium run' cluster.
func TestNamesOfTheServersStay(t *testing.T) {
	programs := map[string]*cluster{"serve": servers(t, currentBinary), "run": local(t, currentBinary)}
	t.Run("routes", func(t *testing.T) {
		found := routes(t, programs)
		checkNames(t, "routes.txt", "routes", found)
		checkRoutesDocumented(t, found)
	})
	t.Run("headers", func(t *testing.T) { checkNames(t, "headers.txt", "HTTP headers", headers(t)) })
	t.Run("metrics", func(t *testing.T) { checkNames(t, "metrics.txt", "metrics", metrics(programs)) })
	t.Run("json", func(t *testing.T) {
		checkNames(t, "json.txt", "JSON fields", fields())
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
