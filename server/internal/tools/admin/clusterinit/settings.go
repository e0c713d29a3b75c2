package clusterinit

// This file writes the settings files. ParseAddresses admits no quotes or backslashes, so double
// quotes are enough to make any address a YAML string.

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/store"
)

const relativePaths = `
# Paths in this file are relative to its folder, so the folder can be moved or copied.
relative-to: file
`

// serverSettings returns the settings of the server at p.Addresses[i]. certificate is the name of
// its certificate and key files, without the extension.
func (p *Plan) serverSettings(i int, certificate string) string {
	peers := make([]string, len(p.Addresses))
	for k, addr := range p.Addresses {
		peers[k] = fmt.Sprintf("%d=%s", k+1, addr)
	}
	var b strings.Builder
	fmt.Fprintf(&b, `# Server S%d. Start it with: raftarium serve --config %s
# Any flag of 'raftarium serve --help' can be set here.
%s
id: %[1]d
# These two are the same on all servers. The cluster was created with these peers.
cluster: %[4]s
peers: %[5]q
`, i+1, SettingsFile, relativePaths, p.UUID, strings.Join(peers, ","))
	if addr := p.Addresses[i]; isName(addr) && !address.Loopback(addr) {
		fmt.Fprintf(&b, `
# Listen on all interfaces, because a machine often resolves its own name to loopback.
listen: ":%s"
allow-host: %q
`, port(addr), address.Host(addr))
	}
	if p.Store == store.KindMemory {
		b.WriteString("\n# This server loses its data whenever it stops.\nstore: memory\n")
	} else {
		b.WriteString("\nstore: file\ndata: data\n")
	}
	fmt.Fprintf(&b, `
# Servers authenticate each other with the secret. Clients send the token, also on loopback.
secret-file: secret
token-file: token
require-token: true
tls-ca: ca.crt
tls-cert: %q
tls-key: %q

# If true, anyone with the token can cut links, force elections and take snapshots.
allow-faults: %t
`, certificate+".crt", certificate+".key", p.AllowFaults)
	return b.String()
}

func (p *Plan) clientSettings() string {
	return fmt.Sprintf(`# Settings for clients.
# Pass this file to any command, as in: raftarium status --config %s
%s
cluster: %s
endpoints: %q

# The token allows reads, writes and administration.
token-file: token
tls-ca: ca.crt

# The address of the page that 'raftarium attach' serves. Port 0 picks a free one.
listen: "127.0.0.1:0"
`, SettingsFile, relativePaths, p.UUID, strings.Join(p.Addresses, ","))
}
