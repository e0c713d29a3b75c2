package endpoint

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

const knownUUID = "5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11"

// withMembers returns the status of the first server of a cluster with the given addresses.
func withMembers(cluster string, addresses ...string) wire.Metadata {
	st := wire.Metadata{Cluster: cluster, ID: 1}
	for i, addr := range addresses {
		st.Members = append(st.Members, wire.MemberStatus{ID: raft.NodeID(i + 1), Address: addr})
	}
	return st
}

// The two ways to wait for the seeds: that of the commands, and that of the Go client.
var waits = map[string]func(context.Context, *Pool) error{
	"round": func(ctx context.Context, p *Pool) error {
		p.ProbeAll(ctx, p.Seeds(), testRound)
		return p.Settle()
	},
	"background": func(ctx context.Context, p *Pool) error {
		go p.Run(ctx, 3*time.Second, func(time.Time) {})
		synctest.Wait()
		return p.AwaitAgreement(ctx)
	},
}

func TestASilentSeedIsSkippedOnlyIfTheClusterIsConfirmed(t *testing.T) {
	up := servers{
		"s1:1":           status(knownUUID, 1),
		"tunnel1:1":      status(knownUUID, 1),
		"tunnel2:1":      status(knownUUID, 2),
		"other:1":        withMembers("b", "other:1"),
		"localhost:7001": withMembers("c", "127.0.0.1:7001", "127.0.0.1:7002"),
		"localhost:9001": withMembers("c", "127.0.0.1:7001", "127.0.0.1:7002"), // a tunnel
		"down:1":         {},
		"alias1:1":       status(knownUUID, 1),
	}
	for seeds, confirmed := range map[string]bool{
		"s1:1 s2:1":                     true,
		"s1:1 S2:1 s3:1":                true,
		"s1:1 down:1":                   true,
		"tunnel1:1 s2:1":                true,
		"tunnel1:1 tunnel2:1 tunnel3:1": true,
		"localhost:7001 localhost:7002": true,
		"other:1 s2:1":                  false,
		"s3:1 s2:1 other:1":             false,
		"other:1 s2:1 down:1":           false,
		"tunnel1:1 tunnel3:1":           false,
		"tunnel1:1 alias1:1 tunnel3:1":  false,
		"localhost:7001 127.0.0.2:7002": false,
		"localhost:9001 127.0.0.1:7002": false,
	} {
		for name, wait := range waits {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
				defer cancel()
				err := wait(ctx, up.pool(Options{}, strings.Fields(seeds)...))

				_, unconfirmed := errors.AsType[*UnconfirmedError](err)
				if confirmed && (err != nil || ctx.Err() != nil) {
					t.Errorf("%s, %s: %v, %v", seeds, name, err, ctx.Err())
				}
				if !confirmed && !unconfirmed {
					t.Errorf("%s, %s: got %v, want an UnconfirmedError", seeds, name, err)
				}
			})
		}
	}

	for name, wait := range waits {
		synctest.Test(t, func(t *testing.T) {
			p := up.pool(Options{Cluster: uuid.MustParse(knownUUID)}, "tunnel1:1", "tunnel3:1")
			if err := wait(t.Context(), p); err != nil {
				t.Errorf("with Options.Cluster, %s: %v", name, err)
			}
		})
	}
}

// slowServer delays every response from the host slow:1.
type slowServer struct{ servers }

func (s slowServer) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == "slow:1" && !timeutil.Sleep(r.Context(), 4*time.Second) {
		return nil, r.Context().Err()
	}
	return s.servers.RoundTrip(r)
}

func TestASlowSeedStillReportsItsCluster(t *testing.T) {
	for name, wait := range waits {
		for _, cluster := range []string{"a", "b"} {
			synctest.Test(t, func(t *testing.T) {
				p := New([]string{"s1:1", "slow:1"}, Options{})
				p.HTTP.Transport = slowServer{servers{"s1:1": status("a", 1),
					"slow:1": status(cluster, 2)}}
				ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
				defer cancel()

				err := wait(ctx, p)
				if (cluster == "a" && err != nil) || (cluster == "b" && !IsClusterError(err)) {
					t.Errorf("%s, with a slow server of cluster %s: %v", name, cluster, err)
				}
			})
		}
	}
}
