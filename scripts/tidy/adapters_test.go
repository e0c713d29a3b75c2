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
	ours := []string{"raft", "internal/text/wordlist", "internal/explain", "internal/text/verbatim",
		"server/adapter", "server/wire", "server/internal/events/historyjson",
		"server/internal/transport/wsconn", "server/internal/events/stream",
		"internal/text/downcause", "internal/explain/eventicon"}
	mustMatch(t, "server/adapter", "server/internal/node/historyfile")
	for _, p := range list(t, platforms[0]) {
		if p.name() != "server/adapter" {
			continue
		}
		for _, dep := range p.Deps {
			name, own := strings.CutPrefix(dep, module)
			first, _, _ := strings.Cut(dep, "/")
			foreign := !own && strings.Contains(first, ".") && first != "golang.org"
			if own && !inPackages(t, name, ours...) ||
				own && name == "server/internal/node/historyfile" ||
				foreign && !under(dep, "github.com/coder/websocket") {
				t.Errorf("%s links %s, which its users do not need", p.name(), dep)
			}
		}
	}
}
