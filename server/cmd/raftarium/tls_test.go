package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
)

// certify creates certificates for servers on loopback, and returns the TLS flags for servers and
// for clients.
func certify(t *testing.T) (servers, clients []string) {
	t.Helper()
	dir := t.TempDir()
	if out, _, err := call("certs", dir, "127.0.0.1"); err != nil || !strings.Contains(out, "Next:") {
		t.Fatalf("certs: %v\n%s", err, out)
	}
	clients = []string{"--tls-ca", filepath.Join(dir, "ca.crt")}
	return append([]string{"--tls-cert", filepath.Join(dir, "127.0.0.1.crt"), "--tls-key",
		filepath.Join(dir, "127.0.0.1.key")}, clients...), clients
}

// TestCommandsUseTLS runs commands against a TLS cluster, with and without the CA certificate.
func TestCommandsUseTLS(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	servers, clients := certify(t)
	s := serveThree(t, servers...)
	with := func(args ...string) (string, error) {
		out, _, err := s.operate("", append(args, clients...)...)
		return out, err
	}
	until(t, "a write is committed", func() bool {
		_, err := with("put", "x", "1")
		return err == nil
	})
	for _, args := range [][]string{{"get", "x"}, {"status"}, {"members", "list"}, {"transfer"},
		{"backup", filepath.Join(s.dir, "b")}} {
		if out, err := with(args...); err != nil || out == "" {
			t.Errorf("%v: %q, %v", args, out, err)
		}
	}
	says(t, 0, []string{"restore", filepath.Join(s.dir, "b"), "--data", t.TempDir()}, certFlags)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	said, ended := &lines{}, make(chan error, 1)
	go func() { ended <- s.command(ctx, said, nil, append([]string{"events"}, clients...)...) }()
	until(t, "events of all servers come", func() bool {
		_, _ = with("transfer") // may fail while another transfer is in progress
		return strings.Contains(said.String(), "leader")
	})
	cancel()
	if err := <-ended; err != nil {
		t.Errorf("events end with %v", err)
	}

	for _, args := range [][]string{{"get", "x"}, {"status"}, {"backup", filepath.Join(s.dir, "c")}} {
		_, _, err := s.operate("", args...)
		refusedWith(t, err, failureStatus(args[0]), "it uses TLS: name the certificate of its authority")
	}
	_, _, err := call("status", "--endpoints", "https://"+s.addrs[0], "--token-file", s.secret)
	refusedWith(t, err, exit.Failed, "name the certificate of its authority with --tls-ca")
	_, _, err = call(append([]string{"status", "--endpoints", oneServer(t)}, clients...)...)
	refusedWith(t, err, exit.Failed, "it does not use TLS")
}

// TestAServerCanWantACertificate connects to servers that require a client certificate, with and
// without one.
func TestAServerCanWantACertificate(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	servers, clients := certify(t)
	s := serveThree(t, append([]string{"--tls-require-cert"}, servers...)...)
	until(t, "a write is committed", func() bool {
		_, _, err := s.operate("", append([]string{"put", "x", "1"}, servers...)...)
		return err == nil
	})
	for _, args := range [][]string{{"get", "x"}, {"status"}, {"events"}} {
		_, _, err := s.operate("", append(args, clients...)...)
		refusedWith(t, err, failureStatus(args[0]), "name one with --tls-cert and --tls-key")
	}
}

func TestRunServesThePageWithTLS(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	servers, clients := certify(t)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0], append([]string{"run", "--listen", "127.0.0.1:0",
		"--data", t.TempDir()}, servers[:4]...)...)
	cmd.Env = append(os.Environ(), asProgram+"=1")
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 10 * time.Second
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	said := bufio.NewReader(out)
	var url string
	if _, err := fmt.Fscanf(said, "Raftarium: %s\n", &url); err != nil ||
		!strings.HasPrefix(url, "https://") {
		t.Fatalf("it says %q: %v", url, err)
	}
	go func() { _, _ = io.Copy(io.Discard, said) }() // keep the process from blocking on its output
	until(t, "a write is committed", func() bool {
		_, _, err := call(append([]string{"put", "x", "1", "--endpoints", url}, clients...)...)
		return err == nil
	})
	if got, _, err := call(append([]string{"get", "x", "--endpoints", url}, clients...)...); err != nil ||
		got != "1" {
		t.Errorf("x is %q, %v", got, err)
	}
	cancel()
	_ = cmd.Wait() // it was interrupted
}
