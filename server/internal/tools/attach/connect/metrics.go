package connect

import (
	"errors"
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/server/internal/tools/attach"
)

// readMetricsURL parses and normalizes one value of --metrics-urls. Without a scheme it uses plain
// HTTP, as most metrics ports do, also in clusters whose client ports use TLS.
func readMetricsURL(written string) (string, error) {
	if strings.Contains(written, "@") { // the URL may contain a password, so do not quote it
		return "", errors.New("--metrics-urls: remove the user and the password from the URL; " +
			"etcd's metrics need no login")
	}

	withoutPath := strings.TrimSuffix(strings.TrimSuffix(written, "/"), "/metrics")
	at, err := attach.ReadURL(withoutPath, false)
	if err != nil {
		return "", fmt.Errorf("--metrics-urls %q: pass the scheme, the host and the port, as in "+
			"http://10.0.0.1:2381", written)
	}

	// ReadURL adds the client port to a URL that has none.
	port := at[strings.LastIndex(at, ":"):]
	if !strings.HasSuffix(":"+withoutPath, port) {
		return "", fmt.Errorf("--metrics-urls %q: add the port of etcd's --listen-metrics-urls, "+
			"which is usually 2381", written)
	}
	return at, nil
}
