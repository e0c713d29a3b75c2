package main

import (
	"crypto/tls"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestAClusterFromInitRequiresItsTokenOnLoopback(t *testing.T) {
	t.Parallel()
	_, addresses, client := startInitialized(t, "--store", "memory")
	mustCall(t, "put", "x", "1", "--config", client)
	local := http.Client{Transport: &http.Transport{
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	defer local.CloseIdleConnections()
	routes := routeAccess["serve"]
	for _, route := range slices.Concat(routes[anyone], routes[withReadToken], routes[withFullToken]) {
		if route == "GET /v1/watch" {
			continue // a websocket, which 'events' opens below
		}
		parts := strings.Split(route, ", ")
		for _, request := range parts[min(1, len(parts)-1):] {
			method, path, _ := strings.Cut(wildcard.ReplaceAllString(request, "1"), " ")
			for _, header := range []http.Header{{}, {"Authorization": {"Bearer wrong"}}} {
				r, _ := http.NewRequest(method, "https://"+addresses[0]+path, nil)
				r.Header = header
				response, err := local.Do(r)
				if err != nil {
					t.Fatal(err)
				}
				_ = response.Body.Close()
				admitted := response.StatusCode != http.StatusUnauthorized
				if admitted != slices.Contains(routes[anyone], route) {
					t.Fatalf("%s with %v: %s", request, header, response.Status)
				}
			}
		}
	}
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
