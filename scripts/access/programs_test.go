//go:build linux

package access

// This file starts the programs, and states for each what the rule makes of its flags.

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	storedValue = "correct-horse-battery"
	publicName  = "school.example"
)

type credential struct {
	name, value string
	level       level
}

var (
	noCredential = credential{"no credential", "", noLevel}
	wrongToken   = credential{"a wrong token", "not-the-token-of-anybody", noLevel}
	wrongKey     = credential{"a wrong key", "owner" + strings.Repeat("A", 26), noLevel}
	fullToken    = credential{"the token", "the-token-of-this-test", fullLevel}
	readToken    = credential{"the read-only token", "the-read-only-token-of-this-test", readLevel}
	secret       = credential{"the secret", "the-secret-of-this-test", secretLevel}
)

type program struct {
	name string
	kind kind

	trustsLocal   bool // local clients need no credential
	hasToken      bool // it refuses wrong tokens instead of ignoring them
	takesCommands bool // its event stream can act on the cluster
	hasValue      bool // its cluster has storedValue in each group
	onNetwork     bool // it listens on all addresses
	allowsHost    bool // it allows publicName

	port        string
	credentials []credential
	paths       []path
	openCluster string // the address of a server that needs no credential
	labRun      string // the ID of the run that the lab shows
}

// bestCredential returns the credential that allows the most.
func (p *program) bestCredential() credential {
	return slices.MaxFunc(p.credentials, func(a, b credential) int { return int(a.level - b.level) })
}

var lastPort = 20000 // the namespace has no other programs

func nextPort() string {
	lastPort++
	return strconv.Itoa(lastPort)
}

// launcher starts programs in one directory, which has a file for each credential.
type launcher struct {
	t   *testing.T
	dir string
	all []*program
}

func startPrograms(t *testing.T) []*program {
	l := &launcher{t: t, dir: t.TempDir()}
	for name, c := range map[string]credential{"token": fullToken, "read-token": readToken, "secret": secret} {
		must(t, os.WriteFile(filepath.Join(l.dir, name), []byte(c.value), 0o600))
	}

	const tokens = "--token-file token --read-token-file read-token"
	open := l.serve(program{trustsLocal: true}, "")
	protected := l.serve(program{hasToken: true}, tokens, fullToken, readToken)
	l.serve(program{hasToken: true}, "--read-token-file read-token", readToken)
	l.serve(program{hasToken: true, trustsLocal: true}, tokens+" --require-token=false", fullToken, readToken)
	l.serve(program{trustsLocal: true, allowsHost: true}, "")
	l.serve(program{hasToken: true, onNetwork: true}, tokens+" --allow-plaintext --require-token=false", fullToken, readToken)

	unguarded := func(s *server.Server, events *hub.Hub) error {
		return s.Mount("GET /v1/watch", sameForAllGroups{events})
	}
	l.library(program{name: "hub.Mount", trustsLocal: true}, nil)
	l.library(program{name: "hub.Mount with a token", hasToken: true}, nil)
	l.library(program{name: "a mounted hub without a guard", hasToken: true}, unguarded)
	l.bareHub(protected)

	l.run(program{trustsLocal: true}, "")
	l.run(program{onNetwork: true}, "")
	l.run(program{allowsHost: true}, "")
	l.run(program{}, "--allow-origin http://page.example")
	l.run(program{}, "--read-token-file read-token", readToken)

	at := func(p *program) string { return "attach 127.0.0.1:" + p.port }
	l.page(program{kind: relay, trustsLocal: true, hasValue: true}, at(open))
	l.page(program{kind: relay, hasValue: true, onNetwork: true}, at(open))
	l.page(program{kind: relay, hasValue: true}, at(protected)+" --token-file read-token")
	l.page(program{kind: relay, hasValue: true, takesCommands: true}, at(protected)+" --token-file token --allow-control")

	for _, p := range []program{{trustsLocal: true}, {onNetwork: true}, {allowsHost: true}} {
		p.kind, p.takesCommands = foreign, true
		clients, advertised, peers := nextPort(), nextPort(), nextPort()
		l.etcd(clients, advertised, peers)
		l.page(p, "tap "+advertised+"="+peers)
		l.page(p, "attach 127.0.0.1:"+clients+" --allow-admin")
		l.page(p, "run --engine etcd --nodes 1 --etcd "+testenv.Etcd(t)+" --data etcd"+nextPort())
	}

	l.lab(program{trustsLocal: true})
	l.lab(program{onNetwork: true})

	for _, p := range l.all {
		p.openCluster = "127.0.0.1:" + open.port
	}
	return l.all
}

// add registers a program that is about to be started, and returns its listen address.
func (l *launcher) add(p *program, credentials ...credential) (address string) {
	p.port = nextPort()
	p.credentials = append([]credential{noCredential, wrongToken, wrongKey}, credentials...)
	l.all = append(l.all, p)
	if p.onNetwork {
		return "0.0.0.0:" + p.port
	}
	return "127.0.0.1:" + p.port
}

// command starts raftarium with the flags that p implies. The command line becomes p's name.
func (l *launcher) command(p *program, line, address string, more ...string) *harness.Process {
	if p.allowsHost {
		line += " --allow-host " + publicName
	}
	p.name = strings.Join(strings.Fields(line+" --listen "+address), " ")
	return start(l.t, l.dir, slices.Concat([]string{os.Getenv(programVariable)}, strings.Fields(p.name), more)...)
}

func (l *launcher) serve(p program, flags string, credentials ...credential) *program {
	p.kind = serve
	address := l.add(&p, append(credentials, secret)...)
	process := l.command(&p, "serve "+flags, address, "--id", "1", "--peers", "1=127.0.0.1:"+p.port,
		"--cluster", uuid.NewString(), "--data", "d"+p.port, "--secret-file", "secret", "--groups", "other", "--allow-faults")
	l.store(&p, process)
	return &p
}

// store writes storedValue to each group.
func (l *launcher) store(p *program, process *harness.Process) {
	p.hasValue = true
	for _, prefix := range []string{"/v1", "/v1/groups/other"} {
		await(l.t, process, "a write to "+p.name, func() bool {
			req, _ := http.NewRequest("PUT", "http://127.0.0.1:"+p.port+prefix+"/kv/password", strings.NewReader(storedValue))
			req.Header.Set("Authorization", "Bearer "+p.bestCredential().value)
			response, err := client.Do(req)
			return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
		})
	}
}

// library starts a server in this process. If mount is nil, it uses hub.Mount.
func (l *launcher) library(p program, mount func(*server.Server, *hub.Hub) error) {
	p.kind = serve
	address := l.add(&p, secret)
	cfg := server.Config{ID: 1, Members: map[raft.NodeID]string{1: address}, Cluster: uuid.New(),
		Secret: secret.value, Dir: l.t.TempDir(), Groups: []string{"other"}, AllowFaults: true, Log: quiet}
	if p.hasToken {
		cfg.Token, cfg.ReadToken = fullToken.value, readToken.value
		p.credentials = append(p.credentials, fullToken, readToken)
	}

	s, err := server.New(cfg)
	must(l.t, err)
	if mount == nil {
		must(l.t, hub.Mount(s))
	} else {
		must(l.t, mount(s, l.newHub(cfg.Cluster, address)))
	}
	must(l.t, s.Start(l.t.Context()))
	l.t.Cleanup(func() { _ = s.Shutdown(context.Background()) })
	l.store(&p, &harness.Process{})
}

var quiet = slog.New(slog.DiscardHandler)

// newHub returns a hub without a guard, for a cluster of one server.
func (l *launcher) newHub(cluster uuid.UUID, address string) *hub.Hub {
	h := hub.New(hub.Config{Cluster: cluster, Secret: secret.value, Log: quiet,
		Members: []trace.Member{{ID: 1, Name: "S1", Address: address}}})
	l.t.Cleanup(h.Close)
	return h
}

// sameForAllGroups mounts one handler in every group.
type sameForAllGroups struct{ http.Handler }

func (h sameForAllGroups) OfGroup(string) http.Handler { return h.Handler }

// bareHub serves a hub for another program's cluster on all addresses, without a server or a guard.
func (l *launcher) bareHub(of *program) {
	p := &program{name: "a hub without a guard", kind: bareHub, trustsLocal: true, onNetwork: true, hasValue: true}
	listener, err := net.Listen("tcp", l.add(p))
	must(l.t, err)
	web := &http.Server{Handler: l.newHub(uuid.MustParse(l.status(of).Cluster), "127.0.0.1:"+of.port)}
	go web.Serve(listener)
	l.t.Cleanup(func() { _ = web.Close() })
}

func (l *launcher) status(p *program) (status wire.Metadata) {
	v := &visit{program: p, path: p.directPath(), credential: p.bestCredential()}
	response, err := client.Do(v.request(l.t, "GET", "/v1/status"))
	must(l.t, err)
	defer response.Body.Close()
	must(l.t, json.NewDecoder(response.Body).Decode(&status))
	return status
}

// run starts 'raftarium run'. Its server is a program too, because clients follow it to its port.
func (l *launcher) run(p program, flags string, credentials ...credential) {
	data := "run" + nextPort()
	p.kind, p.takesCommands = run, true
	entry, process := l.page(p, "run "+flags, "--nodes", "1", "--groups", "other", "--data", data)

	for name, c := range map[string]credential{"token": fullToken, "secret": secret} {
		text, err := os.ReadFile(filepath.Join(l.dir, data, name))
		must(l.t, err)
		c.value = strings.TrimSpace(string(text))
		credentials = append(credentials, c)
	}
	entry.hasToken, entry.credentials = true, append(entry.credentials, credentials...)
	l.store(entry, process)

	_, port, err := net.SplitHostPort(l.status(entry).Members[0].Address)
	must(l.t, err)
	l.all = append(l.all, &program{name: "the server of " + entry.name, kind: serve, port: port, hasValue: true,
		hasToken: true, trustsLocal: p.trustsLocal, credentials: entry.credentials})
}

var (
	ownerLine  = regexp.MustCompile(`(?m)^Raftarium: http://[\d.:]+(?:/#key=(\w+))?$`)
	viewerLine = regexp.MustCompile(`(?m)^  to let others watch: http://\S+#key=(\w+)$`)
)

// page starts a program that serves the web UI, and takes the keys from the URLs that it prints.
func (l *launcher) page(p program, line string, more ...string) (*program, *harness.Process) {
	process := l.command(&p, line, l.add(&p), more...)
	admitsOthers := p.onNetwork || strings.Contains(p.name, "--allow-host") || strings.Contains(p.name, "--allow-origin")
	hasViewerKey := admitsOthers && p.kind != relay
	await(l.t, process, "the URLs of "+p.name, func() bool {
		return ownerLine.MatchString(process.Output()) && (!hasViewerKey || viewerLine.MatchString(process.Output()))
	})

	key := ownerLine.FindStringSubmatch(process.Output())[1]
	if (key == "") != p.trustsLocal {
		l.t.Fatalf("%s has printed:\n%s", p.name, process.Output())
	}
	if key != "" {
		p.hasToken, p.credentials = true, append(p.credentials, credential{"the owner key", key, fullLevel})
	}
	if hasViewerKey {
		key := viewerLine.FindStringSubmatch(process.Output())[1]
		p.credentials = append(p.credentials, credential{"the viewer key", key, readLevel})
	}
	if p.kind == relay && key != "" { // the cluster's tokens are not those of attach
		p.credentials = append(p.credentials, credential{"the cluster's token", fullToken.value, noLevel})
	}
	return &p, process
}

// etcd starts a cluster of one member, which advertises another peer port than it listens on.
func (l *launcher) etcd(clients, advertised, peers string) {
	url := func(port string) string { return "http://127.0.0.1:" + port }
	start(l.t, l.dir, testenv.Etcd(l.t), "--name", "a", "--data-dir", "etcd"+clients, "--initial-cluster", "a="+url(advertised),
		"--listen-client-urls", url(clients), "--advertise-client-urls", url(clients),
		"--listen-peer-urls", url(peers), "--initial-advertise-peer-urls", url(advertised))
}

func start(t *testing.T, dir string, command ...string) *harness.Process {
	p := &harness.Process{Dir: dir, Log: filepath.Join(dir, "log"+nextPort()), StopTimeout: 10 * time.Second}
	must(t, p.Start(command))
	t.Cleanup(func() { _ = p.Stop(syscall.SIGTERM) })
	return p
}

// await polls until done returns true. It fails if the process exits.
func await(t *testing.T, p *harness.Process, what string, done func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	err := harness.Poll(ctx, 10*time.Millisecond, func() bool { return p.ExitError() != nil || done() })
	if err = errors.Join(err, p.ExitError()); err != nil {
		t.Fatalf("waiting for %s: %v\n%s", what, err, p.Output())
	}
}
