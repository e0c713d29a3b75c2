package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// oneServer starts a mock of a single-server cluster that requires the token.
func oneServer(t *testing.T) (address string) {
	t.Helper()
	self := raft.NodeID(1)
	st := wire.Metadata{ID: self, Cluster: "fake", Term: 1, Leader: &self,
		Configuration: wire.Configuration{Voters: []raft.NodeID{self}}}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer "+servedSecret {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		_ = json.NewEncoder(w).Encode(st) // an encoding error would fail the command
	}))
	t.Cleanup(s.Close)
	address = s.Listener.Addr().String()
	st.Members = []wire.MemberStatus{{ID: self, Address: address}}
	return address
}

// A token file such as --token-file <(pass raftarium) can be read only once, although the command
// sends several requests.
func TestTheTokenCanComeFromAPipe(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no /dev/fd")
	}
	address := oneServer(t)
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close() //nolint:errcheck // it was only read
	if _, err := w.WriteString(servedSecret); errors.Join(err, w.Close()) != nil {
		t.Fatal(err)
	}
	out, _, err := call("members", "list", "--endpoints", address, "--token-file",
		fmt.Sprintf("/dev/fd/%d", r.Fd()))
	if err != nil || !strings.HasPrefix(out, "S1  voter") {
		t.Errorf("%q, %v", out, err)
	}
}

// Admin commands must ignore HTTP_PROXY, as server/client does, so that all commands take the same
// route to a server.
func TestCommandsUseNoProxy(t *testing.T) {
	usual := http.DefaultTransport.(*http.Transport)
	proxy := usual.Proxy
	defer func() { usual.Proxy = proxy }()
	usual.Proxy = func(r *http.Request) (*url.URL, error) {
		return nil, fmt.Errorf("%s goes through a proxy", r.URL)
	}
	secret := t.TempDir() + "/secret"
	write(t, secret, []byte(servedSecret))
	address := oneServer(t)
	for _, command := range []string{"status", "events"} {
		_, _, err := call(command, "--endpoints", address, "--token-file", secret)
		if err != nil && strings.Contains(err.Error(), "proxy") {
			t.Errorf("%s: %v", command, err)
		}
	}
}

func TestTheOnlyVoterKeepsLeadership(t *testing.T) {
	address, token := oneServer(t), filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte(servedSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	_, _, err := call("transfer", "--endpoints", address)
	refusedWith(t, err, exit.Failed, "as data/token")
	if err != nil && strings.Contains(err.Error(), "start the cluster") {
		t.Errorf("it runs, but %v", err)
	}
	_, _, err = call("transfer", "--endpoints", address, "--token-file", token)
	refusedWith(t, err, exit.Failed, "S1 is the only server with a vote")
}
