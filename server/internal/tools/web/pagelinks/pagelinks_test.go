package pagelinks

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

func TestTheLinksFitTheListenAddress(t *testing.T) {
	own := []string{"10.0.0.7", "fd00::7"}
	for _, test := range []struct {
		bind           string
		names, outside []string
		owner, viewer  string // viewer is "" if there is no viewer key
	}{
		{"127.0.0.1:8080", nil, nil, "http://127.0.0.1:8080", ""},
		{"[::1]:8080", nil, nil, "http://[::1]:8080", ""},
		{"127.0.0.1:8080", []string{"x.example"}, nil,
			"http://127.0.0.1:8080/#key=OWNER", "http://127.0.0.1:8080/?live#key=VIEWER"},
		{"[::]:8080", nil, []string{"10.0.0.7:8080", "[fd00::7]:8080"},
			"http://127.0.0.1:8080/#key=OWNER", "http://10.0.0.7:8080/?live#key=VIEWER"},
		{"0.0.0.0:80", []string{"x.example"}, []string{"x.example:80"},
			"http://127.0.0.1:80/#key=OWNER", "http://x.example:80/?live#key=VIEWER"},
		{"10.0.0.9:8080", nil, []string{"10.0.0.9:8080"},
			"http://10.0.0.9:8080/#key=OWNER", "http://10.0.0.9:8080/?live#key=VIEWER"},
	} {
		g := &authz.Guard{Bind: test.bind, Hosts: test.names, Token: "the token of this test"}
		g.Keys = authz.NeedsKeys(g, false)
		keys := strings.NewReplacer("OWNER", authz.OwnerKey(g), "VIEWER", authz.ViewerKey(g))

		l, viewer := onMachine(g, false, own), ""
		if l.ViewerKey != "" {
			viewer = l.Viewer("?live")
		}
		if l.Owner("") != keys.Replace(test.owner) || viewer != keys.Replace(test.viewer) ||
			!slices.Equal(l.Outside, test.outside) {
			t.Errorf("%s, called %q: %s and %s, outside %q", test.bind, test.names, l.Owner(""),
				viewer, l.Outside)
		}
	}
}
