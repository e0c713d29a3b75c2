package tidy

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// TestAdaptersAreSmall checks everything that an adapter adds to a program with another Raft
// library.
func TestAdaptersAreSmall(t *testing.T) {
	testenv.Slow(t)
	ours := []string{"raft", "internal/text/wordlist", "internal/text/verbatim",
		"internal/text/downcause", "internal/traces/world", "internal/traces/framing",
		"internal/explain", "server/adapter", "server/wire", "server/internal/events/historyjson",
		"server/internal/transport/wsconn", "server/internal/events/stream"}
	mustMatch(t, "server/adapter")
	for _, p := range list(t, platforms[0]) {
		if p.name() != "server/adapter" {
			continue
		}
		for _, dep := range p.Deps {
			name, own := strings.CutPrefix(dep, module)
			first, _, _ := strings.Cut(dep, "/")
			foreign := !own && strings.Contains(first, ".") && first != "golang.org"
			if own && !inPackages(t, name, ours...) ||
				foreign && !under(dep, "github.com/coder/websocket") {
				t.Errorf("%s links %s, which its users do not need", p.name(), dep)
			}
		}
	}
}
