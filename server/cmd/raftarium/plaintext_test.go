package main

import (
	"bytes"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/wiretap"
)

func TestNoCommandSendsItsTokenInPlainTextToAPortWithTLS(t *testing.T) {
	const token = "the-token-of-a-cluster-with-tls"
	dir := t.TempDir()
	tokenFile := filepath.Join(dir, "token")
	if err := os.WriteFile(tokenFile, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	encrypted := httptest.NewUnstartedServer(nil)
	encrypted.Config.ErrorLog = log.New(io.Discard, "", 0)
	encrypted.StartTLS()
	defer encrypted.Close()

	for _, command := range []string{
		"get x", "put x 1", "delete x", "list", "watch x", "lock x -- true", "append x", "read 1",
		"status", "members list", "members remove 2", "groups list", "transfer 2", "bench", "events",
		"backup " + filepath.Join(dir, "backup"), "record " + filepath.Join(dir, "recording"),
	} {
		args := strings.Fields(command)
		t.Run(args[0], func(t *testing.T) {
			tap := wiretap.New(t, encrypted.Listener.Addr().String())
			t.Setenv("RAFTARIUM_ENDPOINTS", tap.Address)
			t.Setenv("RAFTARIUM_TOKEN_FILE", tokenFile)

			out, _, err := call(args...)
			if err == nil || !strings.Contains(out+err.Error(), "it uses TLS") {
				t.Errorf("got the error %v\n%s", err, out)
			}
			if sent := tap.Sent(); len(sent) == 0 || bytes.Contains(sent, []byte(token)) {
				t.Errorf("the command sent\n%s", sent)
			}
		})
	}
}

func TestServeRefusesANetworkAddressWithoutTLS(t *testing.T) {
	for _, c := range []struct{ refused, flags string }{
		{"10.0.0.1:7001", "--peers 1=10.0.0.1:7001"},
		{":7001", "--peers 1=127.0.0.1:7001 --listen :7001"},
		{"db2:7001", "--peers 1=127.0.0.1:7001,2=db2:7001"},
		{"db2:7001", "--peers 1=127.0.0.1:7001 --joined 2=db2:7001"},
	} {
		// The other flags are missing, so the server does not start in either case.
		args := strings.Fields("serve --id 1 " + c.flags)
		want := "--tls-cert is missing: " + c.refused + " is not a loopback address"
		if _, status, err := call(args...); status != 2 || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got status %d and the error %v", c.flags, status, err)
		}
		if _, _, err := call(append(args, "--allow-plaintext")...); strings.Contains(err.Error(), want) {
			t.Errorf("%s --allow-plaintext: got the error %v", c.flags, err)
		}
	}
}
