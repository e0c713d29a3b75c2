package serve

// 'raftarium serve' does not serve the web UI. This file contains the log line and the page at /
// that direct users to 'raftarium attach' instead.

import (
	"cmp"
	"io"
	"net/http"
	"strings"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// rootText is served to anyone who can reach the port, so it says nothing about this cluster.
const rootText = `This is a Raftarium server. It serves the HTTP API, but not the web UI.

To see its cluster, run one of these commands, and open the address that it prints.

If the cluster was created with 'raftarium init DIR':

    raftarium attach --config DIR/client/raftarium.yaml

Otherwise, with the address of this server, and with the files that its clients need:

    raftarium attach HOST:PORT --token-file FILE --tls-ca FILE

Add --allow-control to write and read from the web UI. Cutting links also needs --allow-faults on
the servers.
`

// serveRoot responds to browsers with rootText. Other clients get 404.
func serveRoot(w http.ResponseWriter, r *http.Request) {
	w.Header().Add("Vary", "Accept")
	if (r.Method != http.MethodGet && r.Method != http.MethodHead) ||
		!strings.Contains(r.Header.Get("Accept"), "text/html") {
		p := api.NoPath(r)
		p.Text += "; the API is under /v1/, and 'raftarium attach' serves the web UI"
		respond.WriteProblem(w, p)
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = io.WriteString(w, rootText) // the browser may have left
}

// logAttachCommand logs the 'raftarium attach' command to run on this machine to view the cluster.
func (o *options) logAttachCommand(cfg *server.Config) {
	target := cmp.Or(cfg.Members[cfg.ID], cfg.Joined[cfg.ID])
	if o.files.Cert != "" {
		target = "https://" + target
	}
	args := []string{"attach", target}
	add := func(flag, value string) {
		if value != "" {
			args = append(args, flag, value)
		}
	}
	add("--token-file", o.cfg.TokenFile)
	add("--tls-ca", o.files.CA)
	if o.cfg.TLS.RequireCert {
		add("--tls-cert", o.files.Cert)
		add("--tls-key", o.files.Key)
	}
	add("--listen", "127.0.0.1:0")
	cfg.Log.Info("to open the web UI, run this command; with the token and --allow-control, "+
		"the web UI can also act on the cluster", "node", cfg.ID.String(),
		"command", console.CommandLine(args...))
}
