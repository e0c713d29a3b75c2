package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/wire"
)

// clusterCommands has a command line for each command that talks to a cluster. FILE stands for a
// new file. Every test in this file runs all of them.
var clusterCommands = []string{
	"put k v", "get k", "get k --stale", "del k", "del --prefix k", "list", "cas k a b",
	"append body", "read 1", "read 0 --follow", "status", "events", "record FILE", "bench",
	"members list", "members add 4=127.0.0.1:1", "members promote 2", "members remove 2",
	"members replace 2 4=127.0.0.1:1", "transfer", "groups list", "groups add orders",
	"backup FILE", "renew k", "watch k", "lock k -- true",
}

// otherCommands are the top-level commands that are not clients of a Raftarium cluster.
var otherCommands = strings.Fields(`run init serve attach tap certs restore lab sim scenario swarm check
	export doctor wal version licenses help completion`)

func TestEveryClusterCommandHasTheCommonFlags(t *testing.T) {
	root, listed := command(), map[*cobra.Command]bool{}
	for _, line := range clusterCommands {
		cmd, _, err := root.Find(strings.Fields(line))
		if err != nil {
			t.Fatal(err)
		}
		listed[cmd] = true
		for _, flag := range []string{"endpoints", "timeout", "token-file", "tls-ca", "json",
			"cluster"} {
			if cmd.Flags().Lookup(flag) == nil {
				t.Errorf("%s has no --%s", cmd.CommandPath(), flag)
			}
		}
	}
	var visit func(*cobra.Command)
	visit = func(parent *cobra.Command) {
		for _, cmd := range parent.Commands() {
			switch {
			case parent == root && slices.Contains(otherCommands, cmd.Name()):
			case cmd.HasSubCommands():
				visit(cmd)
			case !listed[cmd]:
				t.Errorf("add %s to clusterCommands or to otherCommands", cmd.CommandPath())
			}
		}
	}
	visit(root)
}

// concurrently calls f for all command lines at once, because the commands mostly wait.
func concurrently(lines []string, f func(line string)) {
	var wait sync.WaitGroup
	for _, line := range lines {
		wait.Go(func() { f(line) })
	}
	wait.Wait()
}

// execute runs a command line in this process. A command that hangs fails the test.
func execute(t *testing.T, out io.Writer, line string, flags ...string) error {
	own, program, hasProgram := strings.Cut(line, " -- ")
	args := append(strings.Fields(own), flags...)
	if hasProgram {
		args = append(args, "--", program)
	}
	if i := slices.Index(args, "FILE"); i >= 0 {
		args[i] = filepath.Join(t.TempDir(), "file")
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	root := command()
	root.SetOut(out)
	root.SetErr(io.Discard)
	root.SetArgs(args)
	err := root.ExecuteContext(ctx)
	if ctx.Err() != nil {
		t.Errorf("%s did not end by itself", line)
	}
	return err
}

// frozenEndpoint returns a listener that behaves like a server after SIGSTOP: the kernel completes
// the TCP handshake, but the server never reads or writes.
func frozenEndpoint(t *testing.T) net.Listener {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

const otherCluster = "77777777-6a59-4a0c-9a57-0d8b0c7a4a11"

// mockCluster starts a server that calls identity() on every request and reports the result as its
// cluster UUID. carriedOut counts the requests, other than status requests, that a real server
// would have executed.
func mockCluster(t *testing.T, identity func() string, carriedOut *atomic.Int32) (address string) {
	leader := raft.NodeID(1)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		cluster := identity()
		w.Header().Set(wire.HeaderCluster, cluster)
		switch named := r.Header.Get(wire.HeaderCluster); {
		case r.URL.Path == "/v1/status":
			_ = json.NewEncoder(w).Encode(wire.Metadata{ID: leader, Cluster: cluster, Term: 1,
				Leader: &leader, Machine: "kv", Members: []wire.MemberStatus{{ID: 1}, {ID: 2}},
				Configuration: wire.Configuration{Voters: []raft.NodeID{1, 3},
					Learners: []raft.NodeID{2}}})
		case r.URL.Path == "/metrics":
		case named == "" || named == cluster:
			carriedOut.Add(1)
			fallthrough
		default:
			w.WriteHeader(http.StatusConflict)
		}
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

// failureStatus returns the exit status of a command line whose request is not carried out.
func failureStatus(line string) int {
	switch strings.Fields(line)[0] {
	case "get", "put", "cas", "del", "renew", "append", "read", "lock", "list", "watch":
		return exit.NotDone
	}
	return exit.Failed
}

func namesBothClusters(text string) bool {
	return strings.Contains(text, servedCluster) && strings.Contains(text, otherCluster)
}

func TestEveryClusterCommandRefusesEndpointsOfTwoClusters(t *testing.T) {
	var carriedOut atomic.Int32
	endpoints := mockCluster(t, func() string { return servedCluster }, &carriedOut) + "," +
		mockCluster(t, func() string { return otherCluster }, &carriedOut)
	for _, line := range slices.Concat(clusterCommands, []string{"status --json"}) {
		var out lines
		err := execute(t, &out, line, "--endpoints", endpoints)
		if exit.Status(err) != failureStatus(line) || !namesBothClusters(err.Error()) {
			t.Errorf("%s: %v", line, err)
		}
		if strings.HasPrefix(line, "status") != namesBothClusters(out.String()) {
			t.Errorf("%s prints %q", line, out.String())
		}
		if carriedOut.Swap(0) > 0 {
			t.Errorf("%s has sent a request to one of the clusters", line)
		}
	}
}

func TestEveryClusterCommandRefusesAClusterOtherThanTheNamedOne(t *testing.T) {
	var carriedOut atomic.Int32
	address := mockCluster(t, func() string { return otherCluster }, &carriedOut)
	concurrently(clusterCommands, func(line string) {
		var out lines
		err := execute(t, &out, line, "--endpoints", address, "--cluster", servedCluster)
		if exit.Status(err) != failureStatus(line) || !namesBothClusters(err.Error()) ||
			!strings.Contains(err.Error(), "--cluster") || out.String() != "" {
			t.Errorf("%s: %v, after the output %q", line, err, out.String())
		}
	})
	t.Setenv("RAFTARIUM_CLUSTER", servedCluster)
	if err := execute(t, io.Discard, "watch k", "--endpoints", address); !remote.IsClusterError(err) {
		t.Errorf("with RAFTARIUM_CLUSTER: %v", err)
	}
	for _, bad := range []string{"", "production", "00000000-0000-0000-0000-000000000000"} {
		err := execute(t, io.Discard, "put k v", "--endpoints", address, "--cluster", bad)
		refusedWith(t, err, exit.Usage, "must be the UUID")
	}
	if carriedOut.Load() > 0 {
		t.Error("a request has reached the other cluster")
	}
}

func TestEveryClusterCommandFailsWhenTheIdentityChanges(t *testing.T) {
	concurrently(clusterCommands, func(line string) {
		if line == "members list" {
			return // this command requests the status only once
		}
		var requests, carriedOut atomic.Int32
		address := mockCluster(t, func() string {
			if requests.Add(1) == 1 {
				return servedCluster
			}
			return otherCluster
		}, &carriedOut)
		if line == "status" {
			line += " --wait 1h"
		}
		err := execute(t, io.Discard, line, "--endpoints", address)
		if exit.Status(err) != failureStatus(line) || !namesBothClusters(err.Error()) || carriedOut.Load() > 0 {
			t.Errorf("%s: %v, after %d requests to the new cluster", line, err, carriedOut.Load())
		}
	})
}

func TestEveryClusterCommandEndsAtItsTimeout(t *testing.T) {
	address := frozenEndpoint(t).Addr().String()
	concurrently(clusterCommands, func(line string) {
		begun := time.Now()
		err := execute(t, io.Discard, line, "--endpoints", address, "--timeout", "100ms")
		if took := time.Since(begun); exit.Status(err) != failureStatus(line) || took >= remote.DefaultTimeout ||
			!strings.Contains(err.Error(), address+" does not answer") {
			t.Errorf("%s: %v, after %v", line, err, took)
		}
	})
}

func TestEveryClusterCommandEndsWhenItsPipeIsClosed(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows reports a closed pipe only at the next write")
	}
	address := frozenEndpoint(t).Addr().String()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close() //nolint:errcheck // nothing is written
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	concurrently(clusterCommands, func(line string) {
		if strings.HasPrefix(line, "lock") {
			return // its output belongs to the command that it runs
		}
		err := execute(t, w, line, "--endpoints", address, "--timeout", "1h")
		if strings.Contains(fmt.Sprint(err), "does not answer") {
			t.Errorf("%s blames the server: %v", line, err)
		}
	})
}

func TestNoClusterCommandAdvisesToStartAClusterAfterATLSError(t *testing.T) {
	testenv.SkipIfShort(t)
	s := httptest.NewUnstartedServer(http.NotFoundHandler())
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.StartTLS()
	defer s.Close()
	concurrently(clusterCommands, func(line string) {
		for _, scheme := range []string{"", "https://"} {
			err := execute(t, io.Discard, line, "--endpoints", scheme+s.Listener.Addr().String())
			if text := fmt.Sprint(err); !strings.Contains(text, "--tls-ca") ||
				strings.Contains(text, "start the cluster") {
				t.Errorf("%s with %q: %v", line, scheme, err)
			}
		}
	})
}
