package vault

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe/probetest"
)

// TestAClusterIsRead parses recorded responses of Vault 2.0.1.
func TestAClusterIsRead(t *testing.T) {
	c := probetest.Serve(t, 3, probetest.Read(t, "testdata/vault.json"))
	if !Recognise(t.Context(), c.URLs[2], nil) {
		t.Error("Vault is not recognised")
	}
	client := New(nil, "secret")
	defer client.Close()
	all, err := client.Cluster(t.Context(), c.URLs[2])
	want := fmt.Sprintf("{vault-1  127.0.0.1:31711 %s yes true yes 75 3 0s healthy 2.0.1}",
		c.URLs[0])
	if err != nil || len(all) != 3 || fmt.Sprint(all[0]) != want {
		t.Errorf("the members are %v, %v; want %s", all, err, want)
	}
	if c.Header().Get("X-Vault-Token") != "secret" {
		t.Error("it got no token")
	}
	s, err := client.Server(t.Context(), c.URLs[0])
	if err != nil || s.State != "Leader" || s.Address != "127.0.0.1:31711" || s.Commit != 75 {
		t.Errorf("the leader says %+v, %v", s, err)
	}
}

// TestAMemberThatIsDownIsNotHeardOf checks that a killed leader does not count as reachable,
// although the new leader still reports its status as "alive".
func TestAMemberThatIsDownIsNotHeardOf(t *testing.T) {
	c := probetest.Serve(t, 2, probetest.Read(t, "testdata/vault-elected.json"))
	client := New(nil, "secret")
	defer client.Close()
	all, err := client.Cluster(t.Context(), c.URLs[1])
	if err != nil || len(all) != 3 || all[0].Reachable == probe.Yes ||
		all[1].Reachable != probe.Yes || !all[1].Leader {
		t.Errorf("the members are %+v, %v", all, err)
	}
}

// TestTheLeaderAndItsTermComeFromOneResponse simulates an election between the request for the Raft
// configuration and the request for the autopilot state.
func TestTheLeaderAndItsTermComeFromOneResponse(t *testing.T) {
	const state = "2 /v1/sys/storage/raft/autopilot/state"
	r := probetest.Read(t, "testdata/vault.json")
	r[state] = probetest.Read(t, "testdata/vault-elected.json")[state]
	client := New(nil, "secret")
	defer client.Close()
	all, err := client.Cluster(t.Context(), probetest.Serve(t, 2, r).URLs[1])
	if err != nil || len(all) != 3 || all[0].Leader || !all[1].Leader || all[1].LastTerm <= 3 {
		t.Errorf("the members are %+v, %v", all, err)
	}
}

func TestMissingAndNewValuesAreUnknown(t *testing.T) {
	c := probetest.Serve(t, 1, probetest.Read(t, "testdata/vault.json").Edit(`"voter"`, `"votes"`,
		`"healthy"`, `"well"`, `"alive"`, `"thriving"`, `"is_self"`, `"active"`))
	client := New(nil, "secret")
	defer client.Close()
	all, err := client.Cluster(t.Context(), c.URLs[0])
	if err != nil || len(all) != 3 || all[1].Voter != probe.Unknown ||
		all[1].Reachable != probe.Unknown || all[1].Health != "unknown" {
		t.Errorf("the members are %+v, %v", all, err)
	}
	if s, err := client.Server(t.Context(), c.URLs[0]); err != nil || s.State != "" {
		t.Errorf("the server says %+v, %v", s, err)
	}
}

func TestServersThatCannotTellSayWhy(t *testing.T) {
	for _, test := range []struct{ seal, want string }{
		{`{"sealed":true,"storage_type":"raft"}`, "is sealed: unseal it"},
		{`{"sealed":false,"storage_type":"file"}`, "keeps its data in file and not in Raft"},
		{`{"sealed":false,"storage_type":"raft"}`, "has no leader that it can ask"},
	} {
		r := probetest.Recording{
			"1 /v1/sys/seal-status": {Status: http.StatusOK, Body: []byte(test.seal)},
			"1 /v1/sys/storage/raft/configuration": {Status: http.StatusServiceUnavailable,
				Body: []byte(`{"errors":["it says why"]}`)}}
		c := probetest.Serve(t, 1, r)
		client := New(nil, "secret")
		_, err := client.Cluster(t.Context(), c.URLs[0])
		client.Close()
		if err == nil || !strings.HasPrefix(err.Error(), c.URLs[0]+" "+test.want) {
			t.Errorf("%s is %v; want %s", test.seal, err, test.want)
		}
	}
}
