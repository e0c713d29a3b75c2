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
)

// The bounds of finding out what stands at an address.
const (
	standTime = 2 * time.Second
	standRead = 64 << 10 // bytes of an answer that are looked at
)

// standing says what stands at an address, after it was tried to open it.
func standing(ctx context.Context, at string, err error) Standing {
	var unknown *net.DNSError
	switch {
	case err == nil:
		return Standing{Kind: "etcd"}
	case hints.Refused(err), errors.Is(err, context.DeadlineExceeded),
		errors.As(err, &unknown):
		return Standing{}
	case isRaftarium(read(ctx, at+"/v1/status")):
		return Standing{Kind: "raftarium"}
	}
	why := err.Error() + "."
	if strings.Contains(why, " --") {
		why += " The flags are those of 'raftarium attach'."
	}
	return Standing{Why: why}
}

// isRaftarium knows the status of a cluster, and the error of a server that wants a token for it.
func isRaftarium(body []byte) bool {
	var s struct {
		Cluster string `json:"cluster"`
		Outcome string `json:"outcome"`
	}
	return json.Unmarshal(body, &s) == nil && (s.Cluster != "" || s.Outcome != "")
}

// read returns the beginning of an answer; nil for none.
func read(ctx context.Context, url string) []byte {
	ctx, cancel := context.WithTimeout(ctx, standTime)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil
	}
	c := http.Client{Transport: &http.Transport{DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return http.ErrUseLastResponse
		}}
	res, err := c.Do(r)
	if err != nil {
		return nil
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, standRead))
	if err != nil {
		return nil
	}
	return body
}
