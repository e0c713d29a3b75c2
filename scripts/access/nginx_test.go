//go:build linux

package access

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// path is a way to reach a program.
type path struct {
	name    string
	address string // to connect to
	host    string // the Host header as the program receives it
	// looksLocal is true if the program cannot distinguish the client from one on its machine.
	looksLocal bool
}

func (p *program) directPath() path {
	address := net.JoinHostPort("127.0.0.1", p.port)
	return path{name: "on loopback", address: address, host: address, looksLocal: true}
}

// startNginx starts three proxies for each program, and fills in the programs' paths.
func startNginx(t *testing.T, programs []*program) {
	const host, forwardedFor = "proxy_set_header Host $http_host;", "proxy_set_header X-Forwarded-For $remote_addr;"

	var servers strings.Builder
	for _, p := range programs {
		direct := p.directPath()
		p.paths = []path{direct}
		if p.onNetwork {
			outside := net.JoinHostPort(otherAddress, p.port)
			p.paths = append(p.paths, path{name: "from another machine", address: outside, host: outside},
				path{name: "from another machine with a loopback Host", address: outside, host: direct.host})
		}

		for _, proxy := range []struct{ name, settings string }{
			{"through nginx", host + forwardedFor},
			{"through nginx without X-Forwarded-For", host},
			{"through a bare proxy_pass", ""},
		} {
			address := net.JoinHostPort(otherAddress, nextPort())
			fmt.Fprintf(&servers, "server { listen %s; location / { proxy_pass http://%s; proxy_http_version 1.1; "+
				"proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade; proxy_buffering off; %s } }\n",
				address, direct.address, proxy.settings)

			through := path{name: proxy.name, address: address, host: address}
			switch {
			case proxy.settings == "":
				through.host, through.looksLocal = direct.host, true
			case p.allowsHost:
				through.host = publicName
			}
			p.paths = append(p.paths, through)
		}
	}

	dir := t.TempDir()
	conf := "daemon off; master_process off; user root root; pid pid; error_log error.log;\n" +
		"events { worker_connections 4096; }\nhttp {\naccess_log off; client_body_temp_path a; proxy_temp_path b;\n" +
		"fastcgi_temp_path c; uwsgi_temp_path d; scgi_temp_path e;\n" + servers.String() + "}\n"
	must(t, os.WriteFile(filepath.Join(dir, "nginx.conf"), []byte(conf), 0o600))
	nginx := start(t, dir, testenv.Program(t, "nginx", "/usr/sbin/nginx"), "-p", dir, "-c", "nginx.conf")

	last := programs[len(programs)-1].paths
	await(t, nginx, "nginx to listen", func() bool { return accepts(last[len(last)-1].address) })
}

func accepts(address string) bool {
	conn, err := net.Dial("tcp", address)
	return err == nil && conn.Close() == nil
}
