package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestAClusterFromInitRequiresItsTokenOnLoopback(t *testing.T) {
	t.Parallel()
	_, addresses, client := startInitialized(t, "--store", "memory")
	mustCall(t, "put", "x", "1", "--config", client)
	for _, command := range [][]string{{"get", "x"}, {"put", "x", "2"}, {"status"}, {"events"}} {
		_, _, err := call(append(command, "--endpoints", addresses[0],
			"--tls-ca", filepath.Join(filepath.Dir(client), "ca.crt"))...)
		if err == nil || !strings.Contains(err.Error(), "--token-file") {
			t.Errorf("%s without the token: %v", command[0], err)
		}
	}
}

func TestRequireTokenNeedsATokenFile(t *testing.T) {
	t.Parallel()
	_, _, err := call("serve", "--require-token")
	if err == nil || !strings.Contains(err.Error(), "--token-file is missing: --require-token") {
		t.Errorf("the error is %v", err)
	}
}
