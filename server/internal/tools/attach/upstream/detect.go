package upstream

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

const (
	detectTimeout  = 3 * time.Second        // for the first response
	detectGrace    = 300 * time.Millisecond // for the other URLs, after another product responded
	maxStatusBytes = 1 << 20
)

// Detection is what Detect has found.
type Detection struct {
	Found      bool // a Raftarium server has responded
	NeedsToken bool // it does not let this machine read without a token
}

// Detect checks whether a Raftarium server responds at one of the URLs. It sends no token and no
// password, because those may be meant for another product.
func Detect(ctx context.Context, urls []string, config *tls.Config) Detection {
	pool, err := newPool(urls, endpoint.Options{TLS: config})
	if err != nil {
		return Detection{}
	}
	defer pool.HTTP.CloseIdleConnections()

	var probes sync.WaitGroup
	// Deferred calls run in reverse order, so cancel stops the probes before probes.Wait waits for
	// them.
	defer probes.Wait()
	ctx, cancel := context.WithTimeout(ctx, detectTimeout)
	defer cancel()

	results := make(chan Detection, len(pool.Seeds()))
	for _, address := range pool.Seeds() {
		probes.Go(func() {
			d, err := detectAt(ctx, pool, address)
			if err == nil && !d.Found {
				time.AfterFunc(detectGrace, cancel)
			}
			results <- d
		})
	}

	for range cap(results) {
		if d := <-results; d.Found {
			return d
		}
	}
	return Detection{}
}

// detectAt requests /v1/status. It avoids Pool.Probe, which also tries /v1/kv, a path that Consul
// has too.
func detectAt(ctx context.Context, pool *endpoint.Pool, address string) (Detection, error) {
	url := pool.URL(address, "/v1/status")
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return Detection{}, err
	}
	resp, err := pool.HTTP.Do(req)
	if err != nil {
		return Detection{}, err
	}
	defer resp.Body.Close()
	var body struct{ Cluster, Outcome string } // a status, or one of our error responses
	err = json.NewDecoder(io.LimitReader(resp.Body, maxStatusBytes)).Decode(&body)
	return Detection{Found: err == nil && (body.Cluster != "" || body.Outcome != ""),
		NeedsToken: resp.StatusCode == http.StatusUnauthorized}, nil
}
