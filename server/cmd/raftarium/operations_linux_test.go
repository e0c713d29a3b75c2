package main

import (
	"bufio"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/coder/websocket"
	"golang.org/x/sys/unix"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/apitest"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig/tlstest"
)

// limited is a raftarium process with a limit of 128 open files.
type limited struct {
	*exec.Cmd
	t      *testing.T
	output lines
	exited chan struct{}
}

// startLimited starts the program. terminal becomes its controlling terminal unless it is nil.
func startLimited(t *testing.T, terminal *os.File, args ...string) *limited {
	t.Helper()
	p := &limited{t: t, exited: make(chan struct{}), Cmd: exec.Command("/bin/sh", append([]string{
		"-c", `ulimit -n 128 && exec "$0" "$@"`, os.Args[0]}, args...)...)}
	p.Env, p.Stdout, p.Stderr = append(os.Environ(), asProgram+"=1"), &p.output, &p.output
	if terminal != nil {
		p.Stdin, p.SysProcAttr = terminal, &syscall.SysProcAttr{Setsid: true, Setctty: true}
		// Under nohup the child would inherit an ignored SIGHUP, and outlive its terminal. A
		// handled signal is reset to its default by exec.
		_, stop := notifyHangup()
		defer stop()
	}
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		_ = p.Wait() // the test inspects ProcessState
		close(p.exited)
	}()
	t.Cleanup(func() {
		if p.kill(); t.Failed() {
			t.Logf("output of %v:\n%s", args[:3], p.output.String())
		}
	})
	return p
}

func (p *limited) kill() {
	_ = p.Process.Kill() // it may have exited
	<-p.exited
}

func (p *limited) awaitOutput(text string) {
	p.t.Helper()
	until(p.t, "it prints "+text, func() bool { return strings.Contains(p.output.String(), text) })
}

// forceSnapshot writes to the server at address until it has taken a snapshot.
func (p *limited) forceSnapshot(address string) {
	t := p.t
	t.Helper()
	c, err := client.New([]string{address}, client.Options{Give: patience})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	var writers sync.WaitGroup
	for range 200 { // a snapshot is taken every 10,000 entries
		writers.Go(func() {
			for range 51 {
				if _, err := c.Put(t.Context(), "x", nil); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	writers.Wait()
	p.awaitOutput("a snapshot was taken")
}

func writeFile(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// serveLimited starts one member of a cluster whose servers have the given addresses.
func serveLimited(t *testing.T, dir string, id int, addrs []string, args ...string) *limited {
	t.Helper()
	var peers []string
	for i, addr := range addrs {
		peers = append(peers, fmt.Sprintf("%d=%s", i+1, addr))
	}
	p := startLimited(t, nil, append([]string{"serve", "--id", fmt.Sprint(id), "--peers",
		strings.Join(peers, ","), "--cluster", servedCluster, "--secret-file",
		writeFile(t, filepath.Join(dir, fmt.Sprint("secret", id)), servedSecret), "--data",
		filepath.Join(dir, fmt.Sprint(id))}, args...)...)
	p.awaitOutput("is listening")
	return p
}

// leakConnections opens n connections of each kind that clients leak, and leaves them idle.
func leakConnections(t *testing.T, addr string, n int) {
	t.Helper()
	for _, request := range []string{"GET /v1/status HTTP/1.1\r\n", "GET /v1/pipe HTTP/1.1\r\n" +
		"Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n" +
		"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n", ""} {
		for range n {
			conn, err := net.Dial("tcp", addr)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = conn.Close() })
			if request == "" {
				continue
			}
			fmt.Fprintf(conn, "%sHost: %s\r\n\r\n", request, addr)
			_ = conn.SetDeadline(time.Now().Add(patience))
			if resp, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil ||
				resp.StatusCode >= http.StatusInternalServerError {
				t.Fatalf("%q: %v, %v", request, resp, err)
			}
		}
	}
}

func TestIdleConnectionsStopNeitherSnapshotsNorPeers(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	dir, addrs, api := t.TempDir(), freeAddresses(t)[:2], apitest.New(t)
	first, second := serveLimited(t, dir, 1, addrs), serveLimited(t, dir, 2, addrs)
	url := "http://" + addrs[0]
	api.Must("PUT", url+"/v1/kv/x", "1")
	second.kill()
	leakConnections(t, addrs[0], 140)
	first.awaitOutput("too many connections")
	serveLimited(t, dir, 2, addrs) // needed for a quorum
	first.forceSnapshot(addrs[0])
	metrics := api.Must("GET", url+"/metrics", "").Body
	shed := regexp.MustCompile(`(?m)^raftarium_connections_shed_total\{.*why="idle".* (\d+)$`)
	if n, _ := strconv.Atoi(shed.ReplaceAllString(shed.FindString(metrics), "$1")); n < 300 {
		t.Errorf("the metrics do not count the closed connections:\n%s", metrics)
	}
	if strings.Contains(first.output.String(), "too many open files") {
		t.Error("the server ran out of files")
	}
}

func TestSIGHUPReloadsServe(t *testing.T) {
	t.Parallel()
	dir, addrs, api := t.TempDir(), freeAddresses(t)[:1], apitest.New(t)
	const oldToken, newToken = "the-old-token-0123456789", "the-new-token-9876543210"
	file := writeFile(t, filepath.Join(dir, "token"), oldToken)
	p := serveLimited(t, dir, 1, addrs, "--token-file", file)
	for _, step := range []struct{ token, log string }{{oldToken, "SIGHUP: reloaded"},
		{"", "SIGHUP: could not reload"}, {newToken, "read a new credential"}} {
		writeFile(t, file, step.token)
		if err := p.Process.Signal(syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		p.awaitOutput(step.log)
		for token, want := range map[string]bool{oldToken: true, newToken: step.token == newToken,
			"": false} {
			a := api.Once("GET", "http://"+addrs[0]+"/debug/pprof/", "", "Authorization",
				"Bearer "+token)
			if (a.Status == http.StatusOK) != want {
				t.Errorf("with %q in the file, %q gets %d", step.token, token, a.Status)
			}
		}
	}
}

func TestExpiringCertificatesAreReported(t *testing.T) {
	t.Parallel()
	dir, addrs := t.TempDir(), freeAddresses(t)[:1]
	ca := tlstest.Authority(t, tlstest.Valid(-time.Hour, 100*time.Hour))
	cert := ca.Issue(t, tlstest.Valid(-time.Hour, time.Hour))
	p := serveLimited(t, dir, 1, addrs, "--tls-ca", ca.Cert, "--tls-cert", cert.Cert, "--tls-key",
		cert.Key)
	p.awaitOutput("the certificate expires on")
	status := []string{"status", "--endpoints", addrs[0], "--tls-ca", ca.Cert}
	for flag, pattern := range map[string]string{
		"--json=false": `Warning: the certificate of S1 expires .*\nWarning: .* authority .* 4 days`,
		"--json":       `"warnings": \[\s+"the certificate of S1 expires .*\s+".* authority expires`,
	} {
		out, _, err := call(append(status, flag, "--wait", patience.String())...)
		if err != nil || !regexp.MustCompile(pattern).MatchString(out) {
			t.Errorf("status %s: %v\n%s", flag, err, out)
		}
	}
	// The server must load a certificate that expires soon afterwards. The certificate may expire
	// before the server has read it, so the loop below retries with longer lifetimes.
	probe := &http.Client{Transport: &http.Transport{DisableKeepAlives: true,
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	for life := time.Second; !strings.Contains(p.output.String(), "read new cert"); life *= 2 {
		brief, reloads := ca.Issue(t, tlstest.Valid(-time.Hour, life)),
			strings.Count(p.output.String(), "SIGHUP")
		if err := errors.Join(os.Rename(brief.Key, cert.Key), os.Rename(brief.Cert, cert.Cert),
			p.Process.Signal(syscall.SIGHUP)); err != nil {
			t.Fatal(err)
		}
		until(t, "it reloads", func() bool {
			return strings.Count(p.output.String(), "SIGHUP") > reloads
		})
	}
	p.awaitOutput("and new connections fail")
	for _, args := range [][]string{status, append([]string{"put", "x", "1"}, status[1:]...)} {
		if _, _, err := call(args...); err == nil || strings.Contains(err.Error(), "start the") ||
			!strings.Contains(err.Error(), "its certificate expired on") {
			t.Errorf("%s: %v", args[0], err)
		}
	}
	resp, err := probe.Get("https://" + addrs[0] + "/readyz")
	if err != nil || resp.Body.Close() != nil || resp.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("/readyz: %v, %v", resp, err)
	}
}

// openTerminal returns both ends of a new pseudo-terminal.
func openTerminal(t *testing.T) (window, terminal *os.File) {
	t.Helper()
	window, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	n, err := unix.IoctlGetInt(int(window.Fd()), unix.TIOCGPTN)
	if err := errors.Join(err, unix.IoctlSetPointerInt(int(window.Fd()), unix.TIOCSPTLCK,
		0)); err != nil {
		t.Fatal(err)
	}
	terminal, err = os.OpenFile(fmt.Sprint("/dev/pts/", n), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = window.Close(), terminal.Close() })
	return window, terminal
}

func TestRunRotatesCredentialsAndStopsWithItsTerminal(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	const readToken, newToken = "a-token-that-only-reads", "the-new-token-9876543210"
	dir, api := t.TempDir(), apitest.New(t)
	window, terminal := openTerminal(t)
	p := startLimited(t, terminal, "run", "--listen", "127.0.0.1:0", "--nodes", "1", "--data", dir,
		"--read-token-file", writeFile(t, filepath.Join(dir, "read-token"), readToken))
	p.awaitOutput("live cluster")
	ownerURL := regexp.MustCompile(`http://([\d.:]+)/#key=(\w+)\n`)
	printed := ownerURL.FindStringSubmatch(p.output.String())
	addr, url := printed[1], "http://"+printed[1]
	api.Must("PUT", url+"/v1/kv/x", "1", "Authorization", "Bearer "+printed[2])
	leakConnections(t, addr, 50)
	writeFile(t, filepath.Join(dir, "token"), newToken)
	writeFile(t, filepath.Join(dir, "secret"), "the-new-secret-9876543210")
	if err := p.Process.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	p.awaitOutput("SIGHUP: reloaded")
	api.Must("POST", url+"/v1/admin/transfer", `{"node":1}`, "Authorization", "Bearer "+newToken)
	p.awaitOutput("the token has changed; your new URL is")
	newKey := ownerURL.FindAllStringSubmatch(p.output.String(), -1)[1][2]
	if h := ownPageHeader(t, addr, newKey); newKey == printed[2] || h.Why != "" {
		t.Errorf("the key was %s and is now %s, whose page is told %q", printed[2], newKey, h.Why)
	}
	reader := []string{"Authorization", "Bearer " + readToken}
	if a := api.Must("GET", url+"/metrics", "", reader...); !strings.Contains(a.Body,
		`raftarium_up{node="S1"} 1`) {
		t.Errorf("the node does not return its metrics:\n%s", a.Body)
	}
	if a := api.Once("PUT", url+"/v1/kv/x", "2", reader...); a.Status != http.StatusForbidden {
		t.Errorf("a write with the read-only token: %d %s", a.Status, a.Body)
	}
	if h := ownPageHeader(t, addr, readToken); h.Caps != 0 || !strings.Contains(h.Why,
		"read-only") {
		t.Errorf("a page with the read-only token is told %q and may do %b", h.Why, h.Caps)
	}
	if err := window.Close(); err != nil {
		t.Fatal(err)
	}
	p.awaitOutput("stopping the cluster")
	if <-p.exited; !p.ProcessState.Success() {
		t.Errorf("it ended with %v", p.ProcessState)
	}
}

// ownPageHeader connects to the event stream of 'raftarium run' with a token, as its page does, and
// returns the stream's header.
func ownPageHeader(t *testing.T, addr, token string) trace.Header {
	t.Helper()
	conn, _, err := websocket.Dial(t.Context(), "ws://"+addr+"/v1/watch",
		&websocket.DialOptions{HTTPHeader: http.Header{"Origin": {"http://" + addr}}})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.CloseNow() //nolint:errcheck // nothing waits for the end
	conn.SetReadLimit(framing.MaxDown)
	remote := framing.NewRemote(1, func(b []byte) {
		// a failed write also fails the next read
		_ = conn.Write(t.Context(), websocket.MessageBinary, b)
	})
	remote.Hello(token)
	remote.Open("")
	for !remote.Ready() {
		_, frame, err := conn.Read(t.Context())
		if err := errors.Join(err, remote.Feed(frame)); err != nil {
			t.Fatal(err)
		}
	}
	return remote.Header()
}
