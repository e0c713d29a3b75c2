package docs

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/system/tcplisten"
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

// The examples use ports that nothing else in the tests takes: childproc and harness choose theirs
// from 11000 up, and the ephemeral range is higher still. A port is chosen before the page starts,
// and may be free for minutes before its server listens on it.
const firstPort, portCount = 10000, 1000

// lastPort is the offset of the most recently chosen port. It starts at a random value, so that two
// simultaneous runs of the tests are unlikely to choose the same ports.
var lastPort atomic.Uint32

func init() { lastPort.Store(rand.Uint32N(portCount)) }

// unused returns a free loopback address that no other page has been given.
func unused(t *testing.T) string {
	t.Helper()
	for range 100 {
		at := fmt.Sprintf("127.0.0.1:%d", firstPort+lastPort.Add(1)%portCount)
		if l, err := tcplisten.Listen(at); err == nil {
			_ = l.Close()
			return at
		}
	}
	t.Fatalf("found no free port between %d and %d", firstPort, firstPort+portCount)
	return ""
}

func TestNoPortIsGivenToTwoPages(t *testing.T) {
	given := map[string]bool{}
	for range 300 {
		at := unused(t)
		if given[at] {
			t.Fatalf("%s was chosen twice", at)
		}
		given[at] = true
	}
}
