package relay

// 'raftarium record' moves between servers as the relay does, so it is tested on the same network.

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/tools/admin/recording"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

// recorder is a running recording.Recorder.
type recorder struct {
	t    *testing.T
	path string
	stop context.CancelFunc
	done chan struct{}
	err  error // valid after done is closed

	mu  sync.Mutex
	log strings.Builder
}

func addressesOf(servers []*server.Server) (addresses []string) {
	for _, s := range servers {
		addresses = append(addresses, s.Addr().String())
	}
	return addresses
}

func startRecorder(t *testing.T, endpoints []*server.Server) *recorder {
	dir := t.TempDir()
	cluster := remote.New()
	cluster.Endpoints = strings.Join(addressesOf(endpoints), ",")
	cluster.TokenFile, cluster.Timeout = filepath.Join(dir, "token"), remote.DefaultTimeout
	must(t, os.WriteFile(cluster.TokenFile, []byte(token), 0o600))

	ctx, stop := context.WithCancel(t.Context())
	r := &recorder{t: t, path: filepath.Join(dir, "r.raftrace"), stop: stop, done: make(chan struct{})}
	go func() {
		defer close(r.done)
		record := recording.Recorder{Path: r.path, Cluster: cluster, Log: r}
		r.err = record.Record(ctx)
	}()
	t.Cleanup(func() { <-r.done })
	r.awaitLog("Watching")
	return r
}

func (r *recorder) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.log.Write(p)
}

func (r *recorder) logged() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.log.String()
}

func (r *recorder) until(what string, done func() bool) {
	r.t.Helper()
	for end := time.Now().Add(time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			r.t.Fatalf("timed out waiting for %s; the log is:\n%s", what, r.logged())
		}
	}
}

func (r *recorder) awaitLog(text string) {
	r.t.Helper()
	r.until(text, func() bool { return strings.Contains(r.logged(), text) })
}

// awaitWrite writes a key through the servers, and waits until the file has it.
func (r *recorder) awaitWrite(key string, through []*server.Server) {
	r.t.Helper()
	c, err := client.New(addressesOf(through), client.Options{Token: token, Give: time.Minute})
	must(r.t, err)
	defer c.Close()
	_, err = c.Put(r.t.Context(), key, []byte("v"))
	must(r.t, err)

	r.until("the key "+key, func() bool {
		file, _ := os.ReadFile(r.path) // it may not exist yet
		return bytes.Contains(file, []byte(key))
	})
}

// finish stops the recorder, and checks that its file is valid.
func (r *recorder) finish() {
	r.t.Helper()
	r.stop()
	<-r.done
	must(r.t, r.err)
	file, err := recording.Open(r.path)
	must(r.t, err)
	if !file.Complete {
		r.t.Errorf("the recording is incomplete: %v", file.Lost)
	}

	for latest := raft.Time(0); ; {
		ev, err := file.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		must(r.t, err)
		if ev.At < latest || ev.Body.Kind() == trace.KindViolation {
			r.t.Errorf("after the time %v: %+v", latest, ev)
		}
		latest = ev.At
	}
}

func TestARecorderLeavesAnIsolatedServer(t *testing.T) {
	t.Parallel()
	n := startNetwork(t)
	n.watch() // all links are up, so the recorder starts at the first endpoint
	r := startRecorder(t, n.servers)
	r.awaitWrite("before the cut", n.servers)

	n.set(false, 1, 2, 3)
	r.awaitLog("leaving " + n.servers[0].Addr().String())
	r.awaitWrite("during the cut", n.servers[1:])

	late := startRecorder(t, n.servers)
	late.awaitWrite("for the late recorder", n.servers[1:])
	if strings.Contains(late.logged(), "leaving") {
		t.Errorf("a new recorder has started at the isolated server:\n%s", late.logged())
	}
	r.finish()
}

func TestARecorderFailsOverWhenItsServerStops(t *testing.T) {
	t.Parallel()
	for name, endpoints := range map[string]int{"to an endpoint": 3, "to another member": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			servers := startServers(t, 3, hub.Mount)
			r := startRecorder(t, servers[:endpoints])
			r.awaitWrite("before the stop", servers)

			must(t, servers[0].Shutdown(t.Context()))
			r.awaitWrite("after the stop", servers[1:])
			r.finish()
		})
	}
}

func TestARecorderNeverMovesToAnotherCluster(t *testing.T) {
	t.Parallel()
	servers := startServers(t, 2, hub.Mount)
	r := startRecorder(t, servers[:1])
	r.awaitWrite("in the first cluster", servers)
	address := servers[1].Addr().String()
	must(t, servers[0].Shutdown(t.Context()))
	r.awaitLog("connected to " + address)

	// Another cluster takes over the address of that member, which is not an endpoint.
	must(t, servers[1].Shutdown(t.Context()))
	startServers(t, 1, hub.Mount, func(cfg *server.Config) {
		must(t, cfg.Listener.Close())
		listener, err := net.Listen("tcp", address)
		must(t, err)
		cfg.Listener, cfg.Members[1] = listener, address
	})

	r.until("the recorder to end", func() bool { return strings.Contains(r.logged(), "Open it") })
	<-r.done
	if !remote.IsClusterError(r.err) || strings.Count(r.logged(), "connected to "+address) != 1 {
		t.Errorf("the recorder ends with %v after:\n%s", r.err, r.logged())
	}
}
