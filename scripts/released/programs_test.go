package released

import (
	"context"
	"encoding/json"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/apitest"
	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// This file builds and runs the Go programs that the last release's manual shows or links to. Every
// Go block of that manual is an excerpt of one of these programs.
//
// If a change breaks one of them on purpose, add an upgrade step to CHANGELOG.md. Then make the test
// apply exactly that step to its copy of the program, and name the step in a comment. No program of
// release 0.12 needs a step.

// libraryExamples lists the examples of the supported packages. A key is the directory of a package
// in the user's module.
var libraryExamples = map[string][]string{
	"server":   {"server/example_test.go", "server/example_mount_test.go"},
	"gobstore": {"server/gobstore_test.go"},
	"client": {"server/client/example_test.go", "server/client/example_keys_test.go",
		"server/client/example_members_test.go", "server/client/example_watch_test.go",
		"server/client/processes_test.go"},
	"machinetest": {"server/machinetest/counter_test.go"},
	"hub":         {"server/hub/example_test.go"},
	"static":      {"static/example_test.go"},
	"raft":        {"raft/example_step_test.go", "raft/example_test.go"},
	"sim":         {"raft/sim/example_test.go"},
	"counter": {"server/example/counter/counter.go", "server/example/counter/main.go",
		"server/example/counter/counter_test.go"},
}

// With -short, this test only compiles the examples.
func TestDocumentedExamplesPass(t *testing.T) {
	t.Parallel()
	m := newUserModule(t)
	for dir, files := range libraryExamples {
		m.copyReleased(dir, files...)
	}
	m.copyTestdata("client")
	m.copyTestdata("names")

	if testenv.Short() {
		m.goCommand("list", "-export", "-test", "./...")
		return
	}
	m.test("./...")
}

// test runs the tests and examples of packages, which must pass.
func (m *userModule) test(packages ...string) {
	m.t.Helper()
	out := m.goCommand(append([]string{"test", "-count=1", "-vet=off"}, packages...)...)
	if strings.Contains(out, "no tests to run") {
		m.t.Errorf("a package has run no test:\n%s", out)
	}
	m.t.Log("\n" + out)
}

func TestExportedGoTestsPass(t *testing.T) {
	testenv.SkipIfShort(t)
	old := releasedBinary(t)
	t.Parallel()
	m := newUserModule(t)
	export := func(name, recording string) {
		m.write(name+"/run_test.go", m.output(nil, old, "export", "--as", "gotest", recording))
	}

	export("link", filepath.Join(unpack(t, "0.12"), "shared.raftrace"))
	for name, flags := range map[string]string{
		"first":  "--seed 7",
		"ledger": "--nodes 3 --machine ledger --store memory --scenario away",
		"swarm":  "--scenario swarm --seed 48", // this run differs with the five fixes
	} {
		recording := name + ".raftrace"
		m.output(nil, old, strings.Fields("sim --for 4s --out "+recording+" "+flags)...)
		export(name, recording)
	}
	m.test("./...")
}

// The steps are those of "Run three servers" in docs/embedding.md.
func TestTheCounterSurvivesAFailover(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	m := newUserModule(t)
	m.copyReleased(".", libraryExamples["counter"]...)
	m.write("secret", secret)
	counter := m.build(".")

	env := []string{"RAFTARIUM_ENDPOINTS=" + strings.Join(ports.MustReserve(t, 3), ",")}
	servers := map[string]*harness.Process{}
	for _, id := range []string{"1", "2", "3"} {
		servers[id] = m.start(env, counter, "serve", id)
	}
	const alice, bob = `{"client":"alice","seq":1,"add":10}`, `{"client":"bob","seq":1,"add":5}`
	got := m.output(env, counter, "add", alice)

	status := m.output(env, currentBinary, "status", "--wait", waitTimeout.String())
	leader := regexp.MustCompile(`(?m)^S(.) leads`).FindStringSubmatch(status)
	if leader == nil {
		t.Fatalf("the status names no leader:\n%s", status)
	}
	servers[leader[1]].Kill()

	got += m.output(env, counter, "add", alice)
	got += m.output(env, counter, "add", bob)
	got += m.output(env, counter, "total")
	if want := "10\n10\n15\n15\n"; got != want {
		t.Errorf("the counter printed %q, want %q", got, want)
	}

	m.start(env, counter, "serve", leader[1])
	m.output(env, currentBinary, "status", "--wait", waitTimeout.String())
}

// The program is that of "Grow a cluster" in docs/embedding.md.
func TestAnEmbeddedClusterGrows(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	_, rest, _ := strings.Cut(releasedFile(t, "docs/embedding.md"), "```go grow.go\n")
	source, rest, _ := strings.Cut(rest, "```")
	_, rest, _ = strings.Cut(rest, "```text exact\n")
	want, _, found := strings.Cut(rest, "```")
	if !found {
		t.Fatal("docs/embedding.md lacks grow.go or its output")
	}

	m := newUserModule(t)
	m.copyReleased("grow", "server/example/counter/counter.go")
	m.write("grow/grow.go", source)
	m.write("grow/token", "the-token-of-the-clients")
	m.write("secret", secret)
	fixed := []string{"127.0.0.1:7011", "127.0.0.1:7012", "127.0.0.1:7013"}
	for i, address := range m.reassignPorts("grow/grow.go", fixed...) {
		want = strings.ReplaceAll(want, fixed[i]+" ", address+" ")
	}

	if got := m.goCommand("run", "-C", "grow", "."); got != want {
		t.Errorf("grow.go printed\n%swant\n%s", got, want)
	}
}

// The steps are those of "Run the example" in docs/database.md.
func TestTheDatabaseExampleResumes(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	const dir = "server/example"
	m := copyOfExampleModule(t, dir)
	m.copyReleased(".", releasedSources(t, dir)...)
	m.copyReleased("boltkv", releasedSources(t, dir+"/boltkv")...)
	m.copyReleased("boltkv", dir+"/boltkv/replicas_test.go")
	m.write("secret", secret)
	m.test("./boltkv")

	example, members := m.build("."), strings.Join(ports.MustReserve(t, 3), ",")
	var logs string
	for _, want := range []string{"1\n", "2\n"} {
		var servers []*harness.Process
		for _, id := range []string{"1", "2", "3"} {
			servers = append(servers, m.start(nil, example, "-members", members, "-cluster", clusterID,
				"-id", id, "-dir", "raft"+id, "-db", id+".db", "serve"))
		}
		m.output(nil, currentBinary, "status", "--wait", waitTimeout.String(), "--endpoints", members)
		if got := m.output(nil, example, "-members", members, "increment", "visits"); got != want {
			t.Errorf("the increment printed %q, want %q", got, want)
		}
		for _, s := range servers {
			s.Kill()
			logs += s.Output()
		}
	}
	if !strings.Contains(logs, "resumes from its stored position") {
		t.Error("no server has resumed from its stored position")
	}
}

// The programs are those of docs/your-own-raft.md.
func TestTheAdapterExamplesServeTheirStatus(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	const dir = "server/adapter"
	m := copyOfExampleModule(t, dir+"/example", dir+"/etcdraft", dir+"/hashicorpraft")
	m.copyReleased("etcdraft", dir+"/etcdraft/example_test.go")
	m.copyReleased("hashicorpraft", dir+"/hashicorpraft/example_test.go")
	m.copyTestdata("adapternames")
	m.test("./...")

	api := apitest.New(t)
	web := []string{"127.0.0.1:8001", "127.0.0.1:8002", "127.0.0.1:8003"}
	for name, fixed := range map[string][]string{
		"etcdkv":      web,
		"hashicorpkv": append(web, "127.0.0.1:9001", "127.0.0.1:9002", "127.0.0.1:9003"),
	} {
		m.copyReleased(name, releasedSources(t, dir+"/example/"+name)...)
		url := "http://" + m.reassignPorts(name+"/main.go", fixed...)[0]
		process := m.start([]string{"TMPDIR=" + t.TempDir()}, m.build(name))

		ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
		err := harness.Poll(ctx, pollInterval, func() bool {
			api.Once("PUT", url+"/colour", "blue") // fails until there is a leader
			return strings.TrimSpace(api.Once("GET", url+"/colour", "").Body) == "blue"
		})
		cancel()
		if err != nil {
			t.Fatalf("%s does not store a key: %v", name, err)
		}

		var status struct{ Members []any }
		body := api.Must("GET", url+"/raftarium/", "").Body
		if err := json.Unmarshal([]byte(body), &status); err != nil || len(status.Members) != 3 {
			t.Errorf("the adapter of %s does not report three members: %v: %s", name, err, body)
		}
		process.Kill()
	}
}
