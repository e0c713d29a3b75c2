package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"flag"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/scripts/internal/relay"
	"github.com/raftarium/raftarium/server/client"
)

var embeddedFor = flag.Duration("embedded-for", 0,
	"how long to repeat the faults of TestEmbeddedServersSurviveFaults; by default each runs once")

// TestEmbeddedServersSurviveFaults kills, stops, partitions and replaces three processes that embed
// the server with a custom state machine, and makes their machines hang. They run this test binary,
// so -race applies to them too. There is no seed: the order of the faults is fixed, and the rest
// depends on the timing of real processes.
func TestEmbeddedServersSurviveFaults(t *testing.T) {
	testenv.SkipIfShort(t)
	e := startEmbedded(t)
	ctx, cancel := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	stopClients := func() { cancel(); clients.Wait() }
	defer stopClients()
	for i := range 18 {
		clients.Go(func() {
			for harness.Sleep(ctx, rand.N(20*time.Millisecond)) == nil {
				all := e.cluster.all()
				e.request(all[i%len(all)])
			}
		})
	}
	faults := []func(){
		func() { e.partition(e.leader()) },
		func() { e.restart(syscall.SIGKILL, e.leader()) },
		func() { e.partition(e.follower()) },
		func() { e.restart(syscall.SIGKILL, e.follower()) },
		func() { e.restart(syscall.SIGTERM, e.leader()) },
		func() { e.restart(syscall.SIGKILL, e.cluster.all()...) },
		func() { e.hang(e.leader()) },
		func() { e.replace(e.leader()) },
	}
	if !testenv.Short() {
		faults = append(faults,
			func() { e.hang(e.follower()) },
			func() { e.restart(syscall.SIGTERM, e.follower()) },
			func() { e.replace(e.follower()) },
			func() { e.restart(syscall.SIGTERM, e.cluster.all()...) })
	}
	n := 0
	e.awaitCommands(50)
	for start := time.Now(); n < len(faults) || time.Since(start) < *embeddedFor; n++ {
		faults[n%len(faults)]()
		e.awaitCommands(1 + rand.Uint64N(100))
	}
	stopClients()
	if err := e.history.verify(e.finalState()); err != nil {
		t.Error(err)
	}
	for _, s := range e.cluster.all() {
		e.stop(syscall.SIGTERM, s)
	}
	installs := 0
	for _, s := range e.launcher.Servers() {
		installs += strings.Count(s.Output(), installedLine)
	}
	counts := e.history.counts
	t.Logf("%d faults, %d snapshot installs; commands: %d acknowledged, %d refused, %d unknown",
		n, installs, counts[done], counts[refused], counts[unknown])
}

// embedded is a cluster of serveEmbedded processes, and the history of its clients.
type embedded struct {
	t        *testing.T
	cluster  *cluster
	launcher *harness.Cluster       // also has the servers that were replaced
	members  map[raft.NodeID]string // the initial voters
	history  journalHistory
	lastID   atomic.Uint64
}

func startEmbedded(t *testing.T) *embedded {
	launcher, err := harness.NewCluster(harness.Config{Dir: t.TempDir(), Founders: 3, Relayed: true})
	if err != nil {
		t.Fatal(err)
	}
	c := &cluster{id: uuid.New(), network: relay.New(sender), servers: map[raft.NodeID]*server{}}
	t.Cleanup(c.network.Close)
	if c.program, err = os.Executable(); err != nil {
		t.Fatal(err)
	}
	e := &embedded{t: t, cluster: c, launcher: launcher, members: map[raft.NodeID]string{},
		history: journalHistory{calls: map[uint64]journalCall{}, counts: map[outcome]int{}}}
	for _, s := range launcher.Servers() {
		e.members[s.ID] = s.Address
		e.register(s)
	}
	e.start(c.all()...)
	return e
}

// register adds a process to the cluster's servers, without starting it.
func (e *embedded) register(s *harness.Server) *server {
	s.Env = append(os.Environ(), "GORACE=halt_on_error=1 atexit_sleep_ms=0")
	s.StopTimeout = time.Minute
	e.t.Cleanup(func() {
		s.Kill()
		log := s.Output()
		if _, race, found := strings.Cut(log, "WARNING: DATA RACE"); found {
			e.t.Errorf("%v has a data race:%.8000s", s.ID, race)
		} else if e.t.Failed() {
			e.t.Logf("the log of %v ends with:\n%s", s.ID, log[max(0, len(log)-4000):])
		}
	})
	e.cluster.mu.Lock()
	defer e.cluster.mu.Unlock()
	e.cluster.servers[s.ID] = &server{Server: s}
	return e.cluster.servers[s.ID]
}

func (e *embedded) start(servers ...*server) {
	for _, s := range servers {
		cfg := embeddedConfig{ID: s.ID, Members: maps.Clone(e.members), Cluster: e.cluster.id,
			Listen: s.Listen, Dir: s.Data, Joined: map[raft.NodeID]string{}}
		for _, other := range e.cluster.all() {
			switch {
			case e.members[other.ID] != "":
			case s.ID%2 == 0 && e.members[s.ID] == "": // the mistake of editing Members
				cfg.Members[other.ID] = other.Address
			default:
				cfg.Joined[other.ID] = other.Address
			}
		}
		settings, err := json.Marshal(cfg)
		if err == nil {
			err = s.Start([]string{e.cluster.program, embeddedArg, string(settings)})
		}
		if err == nil {
			err = s.openProxy(e.cluster.network)
		}
		if err != nil {
			e.t.Fatal(err)
		}
	}
}

func (e *embedded) stop(sig syscall.Signal, s *server) {
	if err := s.ExitError(); err != nil {
		e.t.Fatal(err)
	}
	if err := s.Stop(sig); err != nil && sig != syscall.SIGKILL {
		e.t.Fatalf("shutting down %v: %v", s.ID, err)
	}
	s.closeProxy()
	s.proxy = nil
}

// await polls until reached returns true. It ends the test if a server exits by itself.
func (e *embedded) await(what string, reached func() bool) {
	ctx, cancel := context.WithTimeout(e.t.Context(), 2*time.Minute)
	defer cancel()
	err := harness.Poll(ctx, 10*time.Millisecond, func() bool {
		for _, s := range e.cluster.all() {
			if s.proxy != nil && !s.Running() {
				e.t.Fatalf("%v: %v", s.ID, s.ExitError())
			}
		}
		return e.t.Failed() || reached()
	})
	if err != nil {
		e.t.Errorf("waiting for %s: %v", what, err)
	}
	if e.t.Failed() {
		e.t.FailNow()
	}
}

// awaitCommands waits until n more commands have been applied.
func (e *embedded) awaitCommands(n uint64) {
	target := e.history.length() + n
	e.await("commands to be applied", func() bool { return e.history.length() >= target })
}

func (e *embedded) leader() (s *server) {
	e.await("a leader", func() bool {
		s = e.cluster.servers[e.cluster.leader()]
		return s != nil
	})
	return s
}

func (e *embedded) follower() *server {
	leader := e.leader()
	others := slices.DeleteFunc(e.cluster.all(), func(s *server) bool { return s == leader })
	return others[rand.N(len(others))]
}

// outageCommands is how many commands a server misses in a fault. They span several snapshots.
const outageCommands = 150

// partition separates s from the other servers. Its clients can still reach it.
func (e *embedded) partition(s *server) {
	e.cluster.network.Silence(func(from, _ raft.NodeID) bool { return from == s.ID })
	defer e.cluster.network.Silence(nil)
	e.awaitCommands(outageCommands)
}

func (e *embedded) restart(sig syscall.Signal, servers ...*server) {
	for _, s := range servers {
		e.stop(sig, s)
	}
	if len(servers) == 1 {
		e.awaitCommands(outageCommands)
	}
	e.start(servers...)
}

// hang blocks Apply on a server. The others must go on serving clients.
func (e *embedded) hang(s *server) {
	set := func(body string) {
		e.await("the handler that blocks Apply", func() bool {
			_, err := e.call(s, "hang", []byte(body))
			return err == nil
		})
	}
	set("on")
	defer set("off")
	e.awaitCommands(outageCommands)
}

// replace adds a new server through the Go client, and then removes and stops s.
func (e *embedded) replace(s *server) {
	process, err := e.launcher.Add()
	if err != nil {
		e.t.Fatal(err)
	}
	var addresses []string
	for _, member := range e.cluster.all() {
		addresses = append(addresses, member.Address)
	}
	c, err := client.New(addresses, client.Options{Token: token})
	if err != nil {
		e.t.Fatal(err)
	}
	defer c.Close()
	added := e.register(process)
	e.start(added)
	for _, change := range []func(context.Context) error{
		func(ctx context.Context) error { return c.AddMember(ctx, added.ID, added.Address) },
		func(ctx context.Context) error { return c.RemoveMember(ctx, s.ID) },
	} {
		e.await("a membership change", func() bool { // an election leaves its outcome unknown
			if err = change(e.t.Context()); err != nil {
				e.t.Log(err)
			}
			return err == nil || strings.Contains(err.Error(), s.ID.String()+" is not a member")
		})
	}
	e.stop(syscall.SIGTERM, s)
	e.cluster.mu.Lock()
	defer e.cluster.mu.Unlock()
	delete(e.cluster.servers, s.ID)
}

func (e *embedded) call(s *server, handler string, body []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(e.t.Context(), 10*time.Second)
	defer cancel()
	return rawRequest(ctx, http.MethodPost, s.Listen, "/v1/call/"+handler, body)
}

// request sends one command or read, and checks that its result is not stale.
func (e *embedded) request(s *server) {
	handler := []string{"append", "append", "append", "read"}[rand.N(4)]
	id, before := e.lastID.Add(1), e.history.length()
	out, err := e.call(s, handler, binary.BigEndian.AppendUint64(nil, id))
	var length uint64
	if err == nil {
		if _, err := binary.Decode(out, binary.BigEndian, &length); err != nil || length < before {
			e.t.Errorf("%s on %v returned the length %d (%x), after a client had seen %d",
				handler, s.ID, length, out, before)
		}
		e.history.observe(length)
	}
	if handler == "append" {
		e.history.record(id, journalCall{outcome: outcomeOf(err), position: length, err: err})
	}
}

// finalState waits until all servers have the same journal, and returns it. A command with an
// unknown outcome may still commit between two reads, but each read must extend the previous one.
func (e *embedded) finalState() (state []byte) {
	e.await("equal states", func() bool {
		equal := true
		for _, s := range e.cluster.all() {
			next, err := e.call(s, "read", []byte("all"))
			if err != nil {
				return false
			}
			if !bytes.HasPrefix(next, state) {
				e.t.Fatalf("the journal of %v (%d commands) differs from the one read before (%d)",
					s.ID, len(next)/idSize, len(state)/idSize)
			}
			equal, state = equal && len(next) == len(state), next
		}
		return equal
	})
	return state
}
