package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
)

// publish starts a reverse proxy that publishes one server under the prefix /raft, and returns its
// URL. Like nginx, it normalizes paths. It also replaces the members' addresses in the status with
// one that drops connections, as if they were in another network.
func (s *served) publish(node int, members []string) string {
	blocked := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		panic(http.ErrAbortHandler)
	}))
	s.t.Cleanup(blocked.Close)
	var hidden []string
	for i, addr := range members {
		hidden = append(hidden, addr, fmt.Sprintf("%s/%d", blocked.Listener.Addr(), i))
	}
	proxy := httptest.NewServer(http.StripPrefix("/raft", &httputil.ReverseProxy{
		ErrorLog: log.New(io.Discard, "", 0),
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Path, r.Out.URL.RawPath = path.Clean(r.In.URL.Path), ""
			r.SetURL(&url.URL{Scheme: "http", Host: s.addrs[node-1]})
			r.SetXForwarded()
		},
		ModifyResponse: func(r *http.Response) error {
			if !strings.HasSuffix(r.Request.URL.Path, "/status") {
				return nil
			}
			body, err := endpoint.ReadBody(r.Body)
			r.Body = io.NopCloser(strings.NewReader(strings.NewReplacer(hidden...).Replace(string(body))))
			r.Header.Del("Content-Length")
			return err
		}}))
	s.t.Cleanup(proxy.Close)
	return proxy.URL + "/raft/"
}

// background starts a command, and returns its output and a function that stops it.
func (s *served) background(args ...string) (out, errOut *lines, stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	out, errOut = &lines{}, &lines{}
	root, ended := command(), make(chan error, 1)
	root.SetOut(out)
	root.SetErr(errOut)
	root.SetArgs(append(args, "--endpoints", strings.Join(s.addrs, ","), "--token-file", s.secret))
	go func() { ended <- root.ExecuteContext(ctx) }()
	return out, errOut, func() {
		cancel()
		if err := <-ended; err != nil {
			s.t.Errorf("%v: %v", args, err)
		}
	}
}

func TestCommandsWorkThroughAProxyToOneFollower(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s, fourth := serveThree(t), freeAddresses(t)[0]
	s.must("status", "--wait", patience.String())
	follower := int(decoded[survey.Survey](s, "status").Leader)%3 + 1
	far := *s
	far.addrs = []string{s.publish(follower, append([]string{fourth}, s.addrs...))}

	far.must("status", "--wait", patience.String())
	for _, r := range decoded[survey.Survey](&far, "status").Servers {
		if r.Role == "" || r.DiskFreeBytes == nil || r.Problem != "" {
			t.Errorf("the status of a healthy member is %+v", r)
		}
	}
	events, _, stopEvents := far.background("events")
	changes, _, stopWatch := far.background("watch", "small", "--from", "1", "--cluster", servedCluster)
	far.must("put", "small", "1")
	large := strings.Repeat("x", 100_000) // is sent as plain HTTP instead of over the websocket
	far.must("put", "a//b/../c", large)
	if got := far.must("get", "a//b/../c"); got != large {
		t.Errorf("a key that looks like a path has a value of %d bytes", len(got))
	}
	if got := decoded[struct{ Cluster string }](&far, "list"); got.Cluster != servedCluster {
		t.Errorf("list names the cluster %q", got.Cluster)
	}
	far.must("groups", "add", "g")
	group := decoded[survey.Survey](&far, "status", "--group", "g", "--wait", patience.String())
	far.must("backup", filepath.Join(t.TempDir(), "b"), "--group", "g", "--cluster", group.Cluster)
	until(t, "the streams have output", func() bool {
		return events.String() != "" && strings.Contains(changes.String(), "put small 1")
	})
	stopEvents()
	stopWatch()

	s.start(4, 4, "--joined", "4="+fourth)
	if got := far.must("members", "add", "4="+fourth); got != "4 voters: S1, S2, S3, S4\n" {
		t.Errorf("after adding a member: %q", got)
	}
	far.must("transfer", "4")
	if got := far.must("members", "remove", fmt.Sprint(follower)); !strings.HasPrefix(got, "3 voters") {
		t.Errorf("after removing the member behind the proxy: %q", got)
	}
}

func TestThroughAProxyALostQuorumIsReported(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	far := *s
	far.addrs = []string{s.publish(1, s.addrs)}
	far.must("status", "--wait", patience.String())
	changes, notices, stop := far.background("watch", "k", "--from", "1")
	defer stop()
	far.must("put", "k", "before")
	until(t, "the watch has started", func() bool { return changes.String() != "" })
	for _, p := range s.procs[1:] {
		if err := p.Process.Kill(); err != nil {
			t.Fatal(err)
		}
	}
	until(t, "the watch reports the outage", func() bool {
		return strings.Contains(notices.String(), "lost the connection to the cluster")
	})
	out, status, err := far.operate("", "status")
	if status != exit.Failed || !strings.Contains(out, "The cluster cannot commit.") {
		t.Errorf("without a majority: %d, %v\n%s", status, err, out)
	}
	s.start(2, 2)
	s.start(3, 3)
	s.put(1, "k", "after")
	until(t, "the watch continues", func() bool { return strings.Contains(changes.String(), "after") })
	if strings.Count(changes.String(), "\n") != 2 || !strings.Contains(notices.String(), "reconnected") {
		t.Errorf("the watch has printed %q, and reported %q", changes, notices)
	}
}
