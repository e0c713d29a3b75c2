package authz_test

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

// TestNamesAreTakenAsPeopleWriteThem parses host names and origins in the forms that users paste:
// lists, URLs and text from error messages.
func TestNamesAreTakenAsPeopleWriteThem(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		parse func([]string) ([]string, error)
		list  string
		want  string // space-separated results, or ":" followed by the expected error text
	}{
		{authz.HostNames, "school.example", "school.example"},
		{authz.HostNames, " School.Example. ", "school.example"},
		{authz.HostNames, "school.example:8080", "school.example"},
		{authz.HostNames, "http://school.example:8080/raft/?x#y", "school.example"},
		{authz.HostNames, "school.example/raft", "school.example"},
		{authz.HostNames, "a.example, b.example c.example", "a.example b.example c.example"},
		{authz.HostNames, "my_laptop", "my_laptop"},
		{authz.HostNames, "10.0.0.1:8080 [::1]:8080 ::1", "10.0.0.1 ::1 ::1"},
		{authz.HostNames, "", ""},
		{authz.HostNames, "*.example", ": wildcards are not"},
		{authz.HostNames, "schüle.example", ": xn--"},
		{authz.HostNames, "http://", ": like school.example"},
		{authz.HostNames, "a@b.example", ": like school.example"},
		{authz.PageOrigins, "https://school.example", "https://school.example"},
		{authz.PageOrigins, "HTTPS://School.Example/", "https://school.example"},
		{authz.PageOrigins, "https://school.example:443/raft/", "https://school.example"},
		{authz.PageOrigins, "http://school.example:80", "http://school.example"},
		{authz.PageOrigins, "https://school.example:80", "https://school.example:80"},
		{authz.PageOrigins, "http://[::1]:80,http://a.example:8000", "http://[::1] http://a.example:8000"},
		{authz.PageOrigins, "chrome-extension://abcdef", "chrome-extension://abcdef"},
		{authz.PageOrigins, "school.example", ": such as https://school.example"},
		{authz.PageOrigins, "school.example:8080", ": such as https://school.example"},
		{authz.PageOrigins, "ws://school.example", ": such as https://school.example"},
		{authz.PageOrigins, "https://me@school.example", ": such as https://school.example"},
		{authz.PageOrigins, "https://*.example", ": wildcards are not"},
		{authz.PageOrigins, "*", ": every page"},
		{authz.PageOrigins, "null", ": any page in a frame"},
	} {
		all, err := test.parse([]string{test.list})
		if says, fails := strings.CutPrefix(test.want, ": "); fails {
			if err == nil || !strings.Contains(err.Error(), says) {
				t.Errorf("%q gives %q and the error %v, which does not say %q", test.list, all, err,
					says)
			}
			continue
		}
		if err != nil || !slices.Equal(all, strings.Fields(test.want)) {
			t.Errorf("%q gives %q and %v, not %q", test.list, all, err, test.want)
		}
	}
}

// TestAGuardReadsNamesItself checks that a Guard built by an embedding program accepts Hosts and
// Origins that were not normalized.
func TestAGuardReadsNamesItself(t *testing.T) {
	t.Parallel()
	g := &authz.Guard{Bind: "127.0.0.1:8080", Hosts: []string{"x.example, http://School.example:8080/"},
		Origins: []string{"https://Page.example:443/raft/"}}
	for _, test := range []struct {
		host, origin string
		want         int
	}{
		{"school.example:9", "", 200}, {"x.example", "", 200}, {"page.example", "", 403},
		{"127.0.0.1", "https://page.example", 200}, {"127.0.0.1", "http://page.example", 403},
	} {
		if w := guarded(g, "GET", test.host, "Origin", test.origin); w.Code != test.want {
			t.Errorf("host %q, origin %q: %d, not %d", test.host, test.origin, w.Code, test.want)
		}
	}
}

// guarded sends a request through g to a handler that always succeeds.
func guarded(g *authz.Guard, method, host string, header ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, "http://x/v1/kv/x", nil)
	r.Host = host
	for i := 0; i < len(header); i += 2 {
		if header[i+1] != "" {
			r.Header.Set(header[i], header[i+1])
		}
	}
	w := httptest.NewRecorder()
	g.Wrap(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("X-Answer", "yes")
	})).ServeHTTP(w, r)
	return w
}

// TestARefusalNamesTheFlagThatHelps extracts the suggested flag from each rejection, and checks
// that applying it allows the request.
func TestARefusalNamesTheFlagThatHelps(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ host, origin, flag, value string }{
		{"School.example:8080", "", "--allow-host", "school.example"},
		{"127.0.0.1", "http://school.example:8090", "--allow-origin", "http://school.example:8090"},
	} {
		says := guarded(&authz.Guard{Bind: "127.0.0.1:1"}, "GET", test.host, "Origin",
			test.origin).Body.String()
		if !strings.Contains(says, test.flag+" "+test.value) {
			t.Errorf("host %q, origin %q: %s", test.host, test.origin, says)
		}
		g := &authz.Guard{Bind: "127.0.0.1:1", Hosts: []string{test.value},
			Origins: []string{test.value}}
		if w := guarded(g, "GET", test.host, "Origin", test.origin); w.Code != 200 {
			t.Errorf("with %s %s: %d %s", test.flag, test.value, w.Code, w.Body)
		}
	}
	for _, header := range [][]string{{"Origin", "null"}, {"Origin", "http://"}} {
		w := guarded(&authz.Guard{Bind: "127.0.0.1:1"}, "GET", "127.0.0.1", header...)
		if w.Code != 403 || strings.Contains(w.Body.String(), "--allow") {
			t.Errorf("%v: %d %s", header, w.Code, w.Body)
		}
	}
	w := guarded(&authz.Guard{Bind: "127.0.0.1:1"}, "GET", "school.example", "Accept",
		"text/html,application/xhtml+xml;q=0.9")
	if w.Header().Get("Content-Type") != "text/plain; charset=utf-8" ||
		!strings.HasPrefix(w.Body.String(), `Raftarium: the host "school.example" is not allowed`) {
		t.Errorf("a person is told %q", w.Body)
	}
}
