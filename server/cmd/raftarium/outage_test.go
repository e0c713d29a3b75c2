package main

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/server/wire"

	"github.com/raftarium/raftarium/internal/system/childproc"
	"github.com/raftarium/raftarium/internal/testenv"
)

// inNamespace is the environment variable that marks the test process inside the network namespace.
const inNamespace = "RAFTARIUM_TEST_NETWORK"

// The outage constant is how long all packets are dropped, and soon is the time within which writes
// must succeed afterwards. TCP's own backoff would retry the old connections only after 10 to 13 s.
// Recovery usually takes 1 s; the margin is for busy machines.
const (
	outage = 15 * time.Second
	soon   = 8 * time.Second
)

// TestAClusterSurvivesASilentNetwork silently drops all packets, inside a network namespace. It is
// skipped if namespaces are unavailable; package server tests the same case with a relay.
func TestAClusterSurvivesASilentNetwork(t *testing.T) {
	if os.Getenv(inNamespace) == "" {
		cmd := exec.Command("unshare", "--map-root-user", "--net", os.Args[0], "-test.v",
			"-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), inNamespace+"=1")
		// Start before t.Parallel, so that the outage overlaps with the sequential tests.
		var output bytes.Buffer
		cmd.Stdout, cmd.Stderr = &output, &output
		err := cmd.Start()
		t.Parallel()
		if err == nil {
			err = cmd.Wait()
		}
		out := output.String()
		switch {
		case strings.Contains(out, "--- FAIL"), strings.Contains(out, "panic: "):
			t.Errorf("%s", out)
		case err != nil || !strings.Contains(out, "--- PASS"):
			t.Log(err, out)
			testenv.Missing(t, "ip, unshare and permission to create a network namespace")
		}
		return
	}
	ip(t, "link", "set", "lo", "up")
	for _, dev := range []string{"all", "default", "lo"} {
		for _, what := range []string{"disable_policy", "disable_xfrm"} {
			path := "/proc/sys/net/ipv4/conf/" + dev + "/" + what
			if err := os.WriteFile(path, []byte("0"), 0); err != nil {
				t.Skip(err)
			}
		}
	}
	silence := strings.Fields("src 127.0.0.0/8 dst 127.0.0.0/8 dir in action block")
	ip(t, append([]string{"xfrm", "policy", "add"}, silence...)...)
	ip(t, append([]string{"xfrm", "policy", "del"}, silence[:6]...)...)

	s := serveThree(t)
	for node := range s.addrs {
		s.put(node+1, "x", "before") // open the connections that forward requests to the leader
	}
	ip(t, append([]string{"xfrm", "policy", "add"}, silence...)...)
	time.Sleep(outage)
	ip(t, append([]string{"xfrm", "policy", "del"}, silence[:6]...)...)
	back := time.Now()
	s.api.HTTP.CloseIdleConnections()
	for node := range s.addrs {
		s.put(node+1, "x", "after")
	}
	if took := time.Since(back); took > soon {
		t.Errorf("all servers take writes %v after the network is back", took)
	}
}

// ip configures the network of the namespace, or skips the test.
func ip(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command("ip", args...).CombinedOutput(); err != nil {
		t.Skipf("ip %s: %v %s", strings.Join(args, " "), err, out)
	}
}

// status returns a server's /v1/status response.
func (s *served) status(node int) (m wire.Metadata) {
	s.t.Helper()
	res, err := http.Get("http://" + s.addrs[node-1] + "/v1/status")
	if err != nil {
		s.t.Fatal(err)
	}
	defer res.Body.Close()
	if err := json.NewDecoder(res.Body).Decode(&m); err != nil {
		s.t.Fatal(err)
	}
	return m
}

// TestAPausedServerIsTakenBack suspends a follower until the other servers have closed their
// connections to it. After it resumes, it must reconnect without causing an election.
func TestAPausedServerIsTakenBack(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	s.put(1, "x", "1")
	before := s.status(1)
	leader := int(*before.Leader)
	follower := leader%3 + 1
	process := s.procs[follower-1].Process
	if err := childproc.Suspend(process, true); err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(patience); ; time.Sleep(10 * time.Millisecond) {
		if m := s.status(leader); m.Members[follower-1].Unreachable != "" {
			break
		}
		if time.Now().After(end) {
			t.Error("its connection is kept for ever")
			break
		}
	}
	if err := childproc.Suspend(process, false); err != nil {
		t.Fatal(err)
	}
	s.put(follower, "x", "2")
	if after := s.status(leader); after.Term != before.Term {
		t.Errorf("there was an election: term %d, then %d", before.Term, after.Term)
	}
}
