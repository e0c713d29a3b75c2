package supervisor

import (
	"net/http"
	"strings"
	"testing"
)

// keyWatches checks that watching keys requires the token in every group, although the web UI's
// websocket at the same path does not.
func keyWatches(t *testing.T, p *program) {
	for _, path := range []string{"/v1/watch", "/v1/groups/first/watch", "/v1/groups/g/watch"} {
		status, body, _ := p.do("GET", path+"?prefix=", "", "X-Forwarded-For", "192.0.2.1")
		if status != http.StatusUnauthorized || !strings.Contains(body, "token") {
			t.Errorf("%s without the token, through a proxy: %d %s", path, status, body)
		}
	}
}
