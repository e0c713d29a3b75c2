package attach

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/raftarium/raftarium/server/internal/admin/hints"
	"github.com/raftarium/raftarium/server/internal/foreign/probe"
)

// Limits for the requests that detect which kind of server is at an address.
const (
	detectTimeout  = 2 * time.Second
	maxDetectBytes = 64 << 10 // the maximum number of response bytes to read
)

// diagnose describes the server at an address. err is the result of the attempt to attach to that
// server.
func diagnose(ctx context.Context, at string, err error) Standing {
	var unknown *net.DNSError
	switch {
	case err == nil:
		return Standing{Kind: "etcd"}
	case hints.Refused(err), errors.Is(err, context.DeadlineExceeded),
		errors.As(err, &unknown):
		return Standing{}
	case isRaftarium(fetchPrefix(ctx, at+"/v1/status")):
		return Standing{Kind: "raftarium"}
	}
	why := err.Error() + "."
	if strings.Contains(why, " --") {
		why += " The flags are those of 'raftarium attach'."
	}
	return Standing{Why: why}
}

// isRaftarium reports whether body is a Raftarium server's response to /v1/status: either the
// status, or the error for a missing token.
func isRaftarium(body []byte) bool {
	var s struct {
		Cluster string `json:"cluster"`
		Outcome string `json:"outcome"`
	}
	return json.Unmarshal(body, &s) == nil && (s.Cluster != "" || s.Outcome != "")
}

// fetchPrefix returns up to maxDetectBytes of the response to a GET request, or nil on error.
func fetchPrefix(ctx context.Context, url string) []byte {
	ctx, cancel := context.WithTimeout(ctx, detectTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil
	}
	c := http.Client{Transport: &http.Transport{DisableKeepAlives: true},
		CheckRedirect: probe.NoRedirect}
	res, err := c.Do(r)
	if err != nil {
		return nil
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, maxDetectBytes))
	if err != nil {
		return nil
	}
	return body
}
