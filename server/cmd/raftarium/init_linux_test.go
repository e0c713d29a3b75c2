package main

import (
	"crypto/tls"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func mustCall(t *testing.T, args ...string) string {
	t.Helper()
	out, _, err := call(args...)
	if err != nil {
		t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return out
}

func TestInitGivesEachFolderOnlyItsOwnSecrets(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "my cluster")
	out := mustCall(t, "init", dir, "DB1.example:7001,10.0.0.2:7001", "[fd00::3]:7001")
	if !strings.Contains(out, os.Args[0]+" serve --config '"+dir+"/s3/raftarium.yaml'\n") ||
		!strings.Contains(out, "/client/raftarium.yaml' --allow-control\n") {
		t.Errorf("init printed:\n%s", out)
	}
	var files []string
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, d fs.DirEntry, err error) error {
		if info, _ := d.Info(); !strings.HasSuffix(path, ".crt") && info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has the mode %v", path, info.Mode())
		}
		if !d.IsDir() {
			files = append(files, path)
		}
		return err
	})
	want := []string{"ca/ca.crt", "ca/ca.key", "ca/names.txt", "client/ca.crt", "client/raftarium.yaml", "client/token"}
	for i, host := range []string{"db1.example", "10.0.0.2", "fd00__3"} {
		for _, name := range []string{host + ".crt", host + ".key", "ca.crt", "raftarium.yaml", "secret", "token"} {
			want = append(want, fmt.Sprintf("s%d/%s", i+1, name))
		}
	}
	if slices.Sort(want); err != nil || !slices.Equal(files, want) {
		t.Errorf("the files are %v, %v", files, err)
	}
}

func TestInitNamesTheRemedyAndChangesNothing(t *testing.T) {
	used := t.TempDir()
	notes := writeFile(t, filepath.Join(used, "notes"), "mine")
	fresh := filepath.Join(t.TempDir(), "new")
	for _, c := range [][]string{
		{"name a new directory", used},
		{"is a file", notes},
		{"needs a directory", "10.0.0.1:7001", "10.0.0.2:7001"},
		{"is not host:port", fresh, "10.0.0.1"},
		{`write "a:1"`, fresh, "https://a:1"},
		{`write "a:1"`, fresh, "1=a:1"},
		{"given twice", fresh, "a:1", "A:1"},
		{"given twice", fresh, "localhost:1", "127.0.0.1:1"},
		{"can only be listened on", fresh, "0.0.0.0:7001"},
		{"can only be listened on", fresh, "a:0"},
		{"could not reach the loopback address", fresh, "127.0.0.1:1", "10.0.0.2:1"},
		{"not a host", fresh, "*.example:1"},
		{"more than 9", fresh, "a:1 a:2 a:3 a:4 a:5 a:6 a:7 a:8 a:9 a:10"},
	} {
		if _, _, err := call(append([]string{"init"}, c[1:]...)...); err == nil ||
			!strings.Contains(err.Error(), c[0]) {
			t.Errorf("%v: %v", c[1:], err)
		}
	}
	entries, _ := os.ReadDir(used)
	if _, err := os.Stat(fresh); err == nil || len(entries) != 1 {
		t.Error("a failed command has created files")
	}

	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	if out := mustCall(t, "init", fresh, taken.Addr().String()); !strings.Contains(out, "another process listens there") {
		t.Errorf("with a taken port:\n%s", out)
	}
}

func TestPathsAreRelativeToTheSettingsFileOnlyOnRequest(t *testing.T) {
	dir := t.TempDir()
	for settings, want := range map[string]string{
		"token-file: absent":                     " absent",
		"token-file: absent\nrelative-to: cwd":   " absent",
		"token-file: absent\nrelative-to: File":  " " + dir + "/absent",
		"token-file: /absent\nrelative-to: file": " /absent",
		"relative-to: here":                      "must be file",
	} {
		file := writeFile(t, filepath.Join(dir, "settings.yaml"), settings)
		if _, _, err := call("status", "--config", file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", settings, err)
		}
	}
	file := writeFile(t, filepath.Join(dir, "settings.yaml"), "relative-to: file")
	if _, _, err := call("status", "--config", file, "--token-file", "absent"); err == nil ||
		strings.Contains(err.Error(), dir) {
		t.Errorf("a path on the command line: %v", err)
	}
}

func TestDoctorAcceptsTheSettingsOfAServer(t *testing.T) {
	dir := t.TempDir()
	mustCall(t, "init", dir)
	settings := filepath.Join(dir, "s1", "raftarium.yaml")
	out, _, err := call("doctor", t.TempDir(), "--config", settings)
	if err != nil && strings.Contains(err.Error(), "need --as-learner") {
		t.Errorf("the file's id and cluster were taken for doctor's flags: %v\n%s", err, out)
	}
	if _, _, err := call("doctor", filepath.Join(dir, "s1"), "--config", settings, "--id", "4"); err == nil ||
		!strings.Contains(err.Error(), "need --as-learner") {
		t.Errorf("--id on the command line: %v", err)
	}
	if _, _, err := call("serve", "--config", dir); err == nil || !strings.Contains(err.Error(), "raftarium.yaml") {
		t.Errorf("--config with a directory: %v", err)
	}
}

// startInitialized creates a cluster, moves each folder to a directory of its own, and starts the
// servers. It returns them with their addresses and the settings file for clients.
func startInitialized(t *testing.T, flags ...string) (servers []*limited, addresses []string, client string) {
	dir, addresses := t.TempDir(), freeAddresses(t)
	mustCall(t, slices.Concat([]string{"init", dir}, addresses, flags)...)
	moved := func(folder string) string {
		to := filepath.Join(t.TempDir(), "moved")
		if err := os.Rename(filepath.Join(dir, folder), to); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(to, "raftarium.yaml")
	}
	for _, folder := range []string{"s1", "s2", "s3"} {
		servers = append(servers, startLimited(t, nil, "serve", "--config", moved(folder)))
	}
	client = moved("client")
	mustCall(t, "status", "--config", client, "--wait", "2m")
	return servers, addresses, client
}

func TestTheFoldersOfInitStartAClusterFromAnywhere(t *testing.T) {
	t.Parallel()
	servers, addresses, client := startInitialized(t, "--store", "memory")
	if out := mustCall(t, "status", "--config", client); !strings.Contains(out, "store memory") {
		t.Errorf("status printed:\n%s", out)
	}
	out, attached := attachProcess(t, "", []string{"RAFTARIUM_ALLOW_CONTROL=true"}, "--config", client)
	if !attached || !strings.Contains(out, "it is read-only") {
		t.Errorf("attach, which must ignore the variable, printed:\n%s", out)
	}
	// Another target takes precedence over the file.
	closed := freeAddresses(t)[0]
	for _, target := range [][2][]string{{nil, {closed}}, {nil, {"--endpoints", closed}},
		{{"ETCDCTL_ENDPOINTS=" + closed}, nil}, {{"RAFTARIUM_ENDPOINTS=" + closed}, nil}} {
		out, attached := attachProcess(t, "", target[0], append(target[1], "--config", client)...)
		if attached || !strings.Contains(out, closed) {
			t.Errorf("with %v, attach printed:\n%s", target, out)
		}
	}

	first, _, _ := strings.Cut(servers[0].output.String(), "\n")
	logged := regexp.MustCompile(`command="\S*raftarium\S* attach (.*)"`).FindStringSubmatch(first)
	if logged == nil {
		t.Fatalf("the first line of the log is %s", first)
	}
	if out, attached := attachProcess(t, "", nil, strings.Fields(logged[1])...); !attached {
		t.Errorf("the logged command printed:\n%s", out)
	}
	browser := http.Client{Transport: &http.Transport{DisableKeepAlives: true,
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	for accept, status := range map[string]int{"text/html,*/*": http.StatusOK, "*/*": http.StatusNotFound} {
		r, _ := http.NewRequest(http.MethodGet, "https://"+addresses[0], nil)
		r.Header.Set("Accept", accept)
		response, err := browser.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		if response.Body.Close(); response.StatusCode != status || !strings.Contains(string(body), "raftarium attach") {
			t.Errorf("/ for %s: %s %s", accept, response.Status, body)
		}
	}
}

// partitionThrough starts attach, and cuts one server off as the page does.
func partitionThrough(t *testing.T, client string, groups [][]raft.NodeID) *limited {
	attach := startLimited(t, nil, "attach", "--config", client, "--allow-control")
	attach.awaitOutput("can act")
	address := regexp.MustCompile(`http(://\S+/)#key=(\w+)`).FindStringSubmatch(attach.output.String())
	conn, _, err := websocket.Dial(t.Context(), "ws"+address[1]+"v1/watch", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.CloseNow()
	page := framing.NewRemote(1, func(frame []byte) { _ = conn.Write(t.Context(), websocket.MessageBinary, frame) })
	page.Hello(address[2])
	page.Open("")
	_ = page.Do(trace.Command{ID: 1, Kind: trace.CommandPartition, Groups: groups})
	attach.awaitOutput("links cut from the page: S1 <-> S2, S1 <-> S3")
	return attach
}

func TestCutsLastWhileAttachRunsAndExpireAfterItIsKilled(t *testing.T) {
	testenv.SkipIfShort(t) // waits for cuts to expire
	t.Parallel()
	groups := [][]raft.NodeID{{1}, {2, 3}}
	_, _, renewed := startInitialized(t, "--allow-faults")
	partitionThrough(t, renewed, groups)
	_, _, abandoned := startInitialized(t, "--allow-faults")
	partitionThrough(t, abandoned, groups).kill()
	killed := time.Now()

	const cuts = "S1 <-> S2, S1 <-> S3 (expiring within"
	isCut := func(client string) bool {
		out, _, _ := call("status", "--config", client)
		return strings.Contains(out, cuts) || !strings.Contains(out, "SERVER")
	}
	for isCut(abandoned) && time.Since(killed) < 30*time.Second {
		time.Sleep(time.Second)
	}
	if early := time.Since(killed); early < 25*time.Second {
		t.Errorf("the cuts ended after %v", early)
	}
	until(t, "the cuts have expired", func() bool { return !isCut(abandoned) })
	mustCall(t, "status", "--config", abandoned, "--wait", "2m") // S1 has caught up
	if !isCut(renewed) {
		t.Error("the older cuts, whose attach still runs, have expired too")
	}
}
