package released

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/system/tcplisten"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/scripts/internal/relay"
)

// proofField is the field without which release 0.12 sends the secret itself to a peer.
const proofField = `,"proof":true`

// newRecordedCluster returns three servers whose traffic passes relays that record it. Its clients
// use a token, so that only a server could send the secret. It starts no server.
func newRecordedCluster(t *testing.T) (*cluster, *relay.Network) {
	network := relay.New(func([]byte) raft.NodeID { return relay.Client })
	network.Record()
	t.Cleanup(network.Close)

	c := newClusterWith(t, harness.Config{Dir: t.TempDir(), Founders: 3, Relayed: true,
		Token: "the-token-of-the-clients"}, 3)
	for i, s := range c.servers {
		c.addresses[i] = s.Listen // a relay would accept requests before its server has started
		if _, err := network.Listen(s.ID, s.Address, s.Listen); err != nil {
			t.Fatal(err)
		}
	}
	return c, network
}

// addressesFile returns the path of the file in which a server saves its peers.
func (c *cluster) addressesFile(id int) string {
	return filepath.Join(c.servers[id-1].Data, "addresses")
}

// awaitProofFields waits until a server has saved both of its peers with proofField.
func (c *cluster) awaitProofFields(id int) {
	c.t.Helper()
	c.await("the file addresses has the field proof for both peers", func() bool {
		saved, _ := os.ReadFile(c.addressesFile(id)) // it may not exist yet
		return strings.Count(string(saved), proofField) == 2
	})
}

// removeProofFields removes proofField from the file of a server that is stopped.
func (c *cluster) removeProofFields(id int) {
	c.t.Helper()
	path := c.addressesFile(id)
	without := strings.ReplaceAll(readFile(c.t, path), proofField, "")
	if err := os.WriteFile(path, []byte(without), 0o600); err != nil {
		c.t.Fatal(err)
	}
}

// await waits until a condition holds.
func (c *cluster) await(what string, holds func() bool) {
	c.t.Helper()
	for end := time.Now().Add(waitTimeout); !holds(); time.Sleep(pollInterval) {
		if time.Now().After(end) {
			c.t.Fatalf("timed out waiting until %s", what)
		}
	}
}

// upgradeRecorded upgrades a cluster from 0.12 and downgrades it again, and checks that no server
// sends the secret. Each server is upgraded with a file addresses that lacks proofField.
func upgradeRecorded(t *testing.T) {
	old := releasedBinary(t)
	t.Parallel()
	c, network := newRecordedCluster(t)
	c.upgradeAndDowngrade(old, "orders", func(id int, program string) {
		for via := 1; via <= 3; via++ { // the followers forward this write
			c.do(via, "PUT", "/v1/kv/x", "1")
		}
		c.awaitProofFields(id)
		c.stop(id)
		if program == currentBinary {
			c.removeProofFields(id)
		}
	})
	c.stopAll()

	// These texts show that the recording has peer connections and forwarded writes.
	for _, text := range []string{"GET /v1/peer?", "Authorization: Raftarium challenge=",
		"X-Raftarium-Forwarded: "} {
		if !network.Recorded(text) {
			t.Errorf("the relays have not seen %q", text)
		}
	}
	if network.Recorded(secret) {
		t.Error("the secret has passed a relay")
	}
}

// Real peers always offer a challenge, so only an impostor shows whether a server would fall back
// to the plain secret.
func TestAnImpostorDoesNotGetTheSecretAfterAnUpgradeOrADowngrade(t *testing.T) {
	old := releasedBinary(t)
	t.Parallel()
	c := newCluster(t, t.TempDir(), 3, 3)
	c.startAll(old)
	c.do(1, "PUT", "/v1/kv/x", "1")
	c.awaitProofFields(1)
	for id := 1; id <= 3; id++ {
		c.stop(id)
	}

	c.removeProofFields(1)
	if c.sendsSecretToImpostor(currentBinary) {
		t.Error("the current version has sent the secret")
	}
	if c.sendsSecretToImpostor(old) {
		t.Error("0.12 has sent the secret after the downgrade")
	}

	c.removeProofFields(1)
	if !c.sendsSecretToImpostor(old) {
		t.Error("0.12 has not sent the secret without the field proof, so this test shows nothing")
	}
}

// sendsSecretToImpostor runs S1 with a program, while a server that rejects every request without a
// challenge listens at the address of S2. It reports whether that server has received the secret.
func (c *cluster) sendsSecretToImpostor(program string) (sent bool) {
	c.t.Helper()
	l, err := tcplisten.Listen(c.addresses[1])
	if err != nil {
		c.t.Fatal(err)
	}
	// The fallback would be the second request, and further ones are redials.
	const requests = 4
	headers := make(chan string, requests)
	impostor := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case headers <- r.Header.Get("Authorization"):
		default:
		}
		w.WriteHeader(http.StatusUnauthorized)
	})}
	go func() { _ = impostor.Serve(l) }() // returns when it is closed
	defer impostor.Close()

	c.start(program, 1)
	c.await("S1 has dialed the impostor", func() bool { return len(headers) == requests })
	if program == currentBinary {
		c.awaitProofFields(1)
	}
	c.stop(1)

	for range requests {
		if strings.Contains(<-headers, secret) {
			sent = true
		}
	}
	return sent
}
