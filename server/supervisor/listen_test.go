package supervisor

import (
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server"
)

// fakeListener is a net.Listener that only reports an address.
type fakeListener struct {
	net.Listener
	addr string
}

func (l fakeListener) Addr() net.Addr { return l }
func (fakeListener) Network() string  { return "tcp" }
func (l fakeListener) String() string { return l.addr }

// This test checks the URLs that are printed for each kind of listen address.
func TestThePageIsReachedByWhatIsPrinted(t *testing.T) {
	own := []string{"10.0.0.7", "fd00::7"}
	for _, test := range []struct {
		bind, url string
		names     []string
		outside   []string
	}{
		{"127.0.0.1:8080", "http://127.0.0.1:8080", nil, nil},
		{"127.0.0.1:8080", "http://127.0.0.1:8080", []string{"x.example"}, nil},
		{"[::1]:8080", "http://[::1]:8080", nil, nil},
		{"[::]:8080", "http://127.0.0.1:8080", nil, []string{"10.0.0.7:8080", "[fd00::7]:8080"}},
		{"0.0.0.0:80", "http://127.0.0.1:80", []string{"x.example"}, []string{"x.example:80"}},
		{"10.0.0.9:8080", "http://10.0.0.9:8080", nil, []string{"10.0.0.9:8080"}},
	} {
		s := &Supervisor{listener: fakeListener{addr: test.bind}}
		s.front = &front{guard: &server.Guard{Bind: s.Addr(), Hosts: test.names}, own: own}
		if s.URL() != test.url || !slices.Equal(s.Outside(), test.outside) {
			t.Errorf("%s, called %q: %s, and for others %q", test.bind, test.names, s.URL(), s.Outside())
		}
	}
}

// Start normalizes the allowed hosts and origins, and rejects invalid ones.
func TestNamesAreReadAtTheStart(t *testing.T) {
	c := Config{Listen: "laptop:8080", AllowHosts: []string{" http://School.example:8080"},
		AllowOrigins: []string{"https://page.example/raft/"}}
	if err := c.normalizeHosts(); err != nil || !slices.Equal(c.AllowHosts, []string{"school.example",
		"laptop"}) || !slices.Equal(c.AllowOrigins, []string{"https://page.example"}) {
		t.Errorf("%q, %q: %v", c.AllowHosts, c.AllowOrigins, err)
	}
	_, err := Start(Config{Nodes: 1, Listen: "127.0.0.1:0", AllowHosts: []string{"*"}})
	if err == nil || !strings.HasPrefix(err.Error(), "--allow-host: ") {
		t.Errorf("a wildcard: %v", err)
	}
}
