package docs

import (
	"fmt"
	"math/rand/v2"
	"net"
	"regexp"
	"strings"
	"testing"
)

// ports maps the addresses in a page's commands to free loopback ports, and maps them back in the
// output.
type ports struct {
	t     *testing.T
	free  map[string]string // loopback address for each address on the page
	shown []string          // pairs for strings.NewReplacer
}

// address matches a host and port in an example. The docs use 10.0.0.N for other machines.
var address = regexp.MustCompile(
	`(127\.0\.0\.1|localhost|0\.0\.0\.0|10\.0\.0\.\d+|\B):([1-9]\d{3})\b`)

// replace replaces each address in commands with its loopback address.
func (p *ports) replace(commands string) string {
	return address.ReplaceAllStringFunc(commands, p.at)
}

// at returns the loopback address that replaces an address on the page.
func (p *ports) at(shown string) string {
	key := shown
	if host, port, _ := strings.Cut(shown, ":"); !strings.HasPrefix(host, "10.") {
		key = "127.0.0.1:" + port
	}
	if p.free[key] == "" {
		p.free[key] = unused(p.t)
		p.shown = append(p.shown, p.free[key], key)
	}
	return p.free[key]
}

// restore replaces the loopback addresses in output with the addresses that the page uses.
func (p *ports) restore(output string) string {
	return strings.NewReplacer(p.shown...).Replace(output)
}

// unused returns a free loopback address. The port is below the ephemeral port range, so no
// outgoing connection and no test that listens on port 0 can take it before it is used.
func unused(t *testing.T) string {
	t.Helper()
	for range 100 {
		at := fmt.Sprintf("127.0.0.1:%d", 10000+rand.IntN(20000))
		if l, err := net.Listen("tcp", at); err == nil {
			_ = l.Close()
			return at
		}
	}
	t.Fatal("found no free port between 10000 and 30000")
	return ""
}
