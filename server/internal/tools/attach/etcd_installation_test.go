package attach

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig/tlstest"
)

// installation is a real three-member etcd cluster (m1 to m3) with options that are common in
// production.
type installation struct {
	tls      bool // require TLS client certificates
	grpcOnly bool // HTTP is served on another port, as in k3s
	flags    []string
	// announce returns the client URLs that a member advertises. If it is nil, members advertise
	// their real URLs.
	announce func(member int) string

	t         *testing.T
	dir       string
	clients   []string // the URLs that serve gRPC
	webs      []string // the URLs that serve HTTP
	peers     []string
	metrics   []string
	processes map[int]*exec.Cmd
	// certificate is the client's TLS configuration, or nil without TLS. Like most real client
	// certificates, its certificate has a common name.
	certificate *tls.Config
	admin       *http.Client
}

// start starts the members and waits for a leader. It also reserves ports for a fourth member.
func (in *installation) start(t *testing.T) {
	if in.grpcOnly {
		testenv.EtcdFlag(t, "--listen-client-http-urls")
	}
	in.t, in.dir, in.processes = t, t.TempDir(), map[int]*exec.Cmd{}
	scheme, transport := "http://", &http.Transport{DisableKeepAlives: true}
	if in.tls {
		ca := tlstest.Authority(t)
		issue := func(commonName string) *tls.Config {
			cert := ca.Issue(t, func(c *x509.Certificate) {
				c.Subject = pkix.Name{CommonName: commonName}
			})
			conf, err := (&tlsconfig.Files{CA: ca.Cert, Cert: cert.Cert, Key: cert.Key}).Client()
			if err != nil {
				t.Fatal(err)
			}
			return conf
		}
		server := ca.Issue(t)
		scheme, in.certificate, transport.TLSClientConfig = "https://", issue("watcher"), issue("")
		in.flags = append(in.flags, "--client-cert-auth", "--trusted-ca-file", ca.Cert,
			"--cert-file", server.Cert, "--key-file", server.Key)
	}
	in.admin = &http.Client{Transport: transport, Timeout: testTimeout}
	for range 4 {
		in.clients = append(in.clients, scheme+reservePort(t))
		in.webs = append(in.webs, in.clients[len(in.webs)])
		if in.grpcOnly {
			in.webs[len(in.webs)-1] = scheme + reservePort(t)
		}
		in.peers = append(in.peers, "http://"+reservePort(t))
		in.metrics = append(in.metrics, "http://"+reservePort(t))
	}
	for i := range 3 {
		in.run(i)
	}
	in.leader()
}

// run starts a member, or restarts it.
func (in *installation) run(i int, flags ...string) {
	var cluster []string
	for k := range max(3, i+1) {
		cluster = append(cluster, fmt.Sprintf("m%d=%s", k+1, in.peers[k]))
	}
	announced, name := in.clients[i], fmt.Sprintf("m%d", i+1)
	if in.announce != nil {
		announced = in.announce(i)
	}
	flags = append(flags, "--name", name, "--data-dir", filepath.Join(in.dir, name),
		"--listen-client-urls", in.clients[i], "--advertise-client-urls", announced,
		"--listen-peer-urls", in.peers[i], "--initial-advertise-peer-urls", in.peers[i],
		"--listen-metrics-urls", in.metrics[i], "--initial-cluster", strings.Join(cluster, ","),
		"--bcrypt-cost", "4", "--election-timeout", "2000", "--unsafe-no-fsync")
	if in.grpcOnly {
		flags = append(flags, "--listen-client-http-urls", in.webs[i])
	}
	in.processes[i] = runEtcd(in.t, append(flags, in.flags...)...)
}

func (in *installation) kill(i int) {
	_ = in.processes[i].Process.Kill()
	_ = in.processes[i].Wait()
	delete(in.processes, i)
}

// runEtcd runs etcd until the test ends. Its output is shown if the test fails.
func runEtcd(t *testing.T, args ...string) *exec.Cmd {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(testenv.Etcd(t), args...)
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		_ = log.Close()
		if text, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("etcd %s ended with:\n%s", args[:2], text[max(0, len(text)-600):])
		}
	})
	return cmd
}

// reservePort returns a free address for a process to listen on. It leaves a connection in
// TIME_WAIT there, so that the kernel does not assign the port to another test in the meantime.
func reservePort(t *testing.T) string {
	l := listen(t)
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	_ = server.Close() // the side that closes first enters TIME_WAIT
	return l.Addr().String()
}

func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(testTimeout); !ok(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// page returns the response to a GET request, or "" after an error.
func (in *installation) page(url string) string {
	res, err := in.admin.Get(url)
	if err != nil {
		return ""
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	return string(body)
}

// leader waits until all running members serve clients and have a leader, and returns the leader's
// index. It reads /metrics, so that the result is independent of the endpoints that package attach
// uses.
func (in *installation) leader() (leader int) {
	eventually(in.t, "a leader", func() bool {
		leader = -1
		for i := range in.processes {
			metrics := in.page(in.webs[i] + "/metrics")
			if !strings.Contains(metrics, "\netcd_server_has_leader 1") {
				return false
			}
			if strings.Contains(metrics, "\netcd_server_is_leader 1") {
				leader = i
			}
		}
		return leader >= 0
	})
	return leader
}

// loseMajority kills m2 and m3, and waits until m1 has noticed.
func (in *installation) loseMajority() {
	in.kill(1)
	in.kill(2)
	eventually(in.t, "the loss of the leader", func() bool {
		return strings.Contains(in.page(in.webs[0]+"/metrics"), "\netcd_server_has_leader 0")
	})
}

// post calls the JSON gateway of m1, and returns the token in the response if it has one.
func (in *installation) post(path, token, body string) string {
	r, _ := http.NewRequest(http.MethodPost, in.webs[0]+"/v3/"+path, strings.NewReader(body))
	if token != "" {
		r.Header.Set("Authorization", token)
	}
	res, err := in.admin.Do(r)
	if err != nil {
		in.t.Fatal(err)
	}
	defer res.Body.Close()
	var answer struct{ Token, Message string }
	if err := json.NewDecoder(res.Body).Decode(&answer); err != nil || answer.Message != "" {
		in.t.Fatalf("%s: %s, %s, %v", path, res.Status, answer.Message, err)
	}
	return answer.Token
}

// enableUsers adds two users, root and an unprivileged user named watcher, and enables
// authentication.
func (in *installation) enableUsers() {
	in.post("auth/user/add", "", `{"name":"root","password":"secret"}`)
	in.post("auth/user/add", "", `{"name":"watcher","password":"secret"}`)
	in.post("auth/role/add", "", `{"name":"root"}`)
	in.post("auth/user/grant", "", `{"user":"root","role":"root"}`)
	in.post("auth/enable", "", `{}`)
}

// forwarder is a TCP load balancer. It picks a random backend for each connection, but never the
// same backend twice in a row. Otherwise a run of identical picks could make the load balancer look
// like a single member.
type forwarder struct {
	net.Listener
	grpcOnly bool // HTTP/1 connections are closed
}

func listen(t *testing.T) *forwarder {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return &forwarder{Listener: l}
}

// to starts forwarding, and returns the forwarder's URL.
func (f *forwarder) to(urls ...string) string {
	go func() {
		for k := 0; ; k += 1 + rand.IntN(max(1, len(urls)-1)) {
			conn, err := f.Accept()
			if err != nil {
				return
			}
			target, _ := url.Parse(urls[k%len(urls)])
			go f.forward(conn, target.Host)
		}
	}()
	scheme, _, _ := strings.Cut(urls[0], "://")
	return scheme + "://" + f.Addr().String()
}

func (f *forwarder) forward(conn net.Conn, target string) {
	defer conn.Close()
	in := bufio.NewReader(conn)
	if start, err := in.Peek(3); err != nil || f.grpcOnly && string(start) != "PRI" {
		return
	}
	out, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(out, in)
		_ = out.Close()
	}()
	_, _ = io.Copy(conn, out)
}
