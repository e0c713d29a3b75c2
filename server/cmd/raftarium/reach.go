package main

import (
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/web/qrcode"
	"github.com/raftarium/raftarium/server/supervisor"
)

// allowFlags adds the flags that let in names of the server and pages of other origins.
func allowFlags(cmd *cobra.Command, hosts, origins *[]string) {
	f := cmd.Flags()
	f.StringSliceVar(hosts, "allow-host", nil, "another host `name` under which browsers may "+
		"open this server, as school.example; IP addresses are always allowed")
	f.StringSliceVar(origins, "allow-origin", nil, "`origin` of other pages that may use this "+
		"server, as https://school.example")
}

// checkAllowed says how a name or an origin is written, if one is not.
func checkAllowed(hosts, origins []string) error {
	if _, err := server.HostNames(hosts); err != nil {
		return usage(fmt.Errorf("--allow-host: %w", err))
	}
	if _, err := server.PageOrigins(origins); err != nil {
		return usage(fmt.Errorf("--allow-origin: %w", err))
	}
	return nil
}

// listenAt reads the address of the page. A port alone is one of loopback, as the default has it.
func listenAt(written string) (string, error) {
	addr := strings.TrimSpace(written)
	if _, err := strconv.Atoi(addr); err == nil {
		addr = "127.0.0.1:" + addr
	}
	host, port, err := net.SplitHostPort(addr)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	if err != nil || port == "" || strings.Contains(host, "/") {
		return "", usagef("--listen %q: must be host:port, as 127.0.0.1:8080, or :8080 for all "+
			"addresses of this machine; ports go up to 65535", written)
	}
	return strings.TrimPrefix(addr, "*"), nil
}

// greetOthers says how other machines reach the page, and what they need.
func greetOthers(out io.Writer, s *supervisor.Supervisor) {
	outside := s.Outside()
	if len(outside) == 0 {
		fmt.Fprintf(out, "  only this machine can open it; to let others in, use --listen :8080\n"+
			"  pages of other servers may watch; to act they need the token in %s\n", s.TokenFile())
		return
	}
	fmt.Fprintf(out, "  other machines: %s%s; for other host names use --allow-host\n"+
		"  they may watch; to act or to use the API they need the token in %s\n", s.Scheme(),
		strings.Join(outside, " or "+s.Scheme()), s.TokenFile())
	if s.Scheme() == "http://" {
		fmt.Fprintln(out, "  connections are not encrypted, so others in the network could read "+
			"the token; see --tls-cert")
	}
}

// greetClass says where the teacher and the class open the page.
func greetClass(out io.Writer, s *supervisor.Supervisor) {
	outside := s.Outside()
	if len(outside) == 0 {
		fmt.Fprint(out, "\n  Class: other machines cannot reach this page. Connect this "+
			"machine to the network of the class, and do not name it in --listen as 127.0.0.1.\n")
		return
	}
	address := s.Scheme() + outside[0] + "/?follow=class"
	fmt.Fprintf(out, "\n  Class: open %s/?teach=class here.\n  The class follows at %s\n\n",
		s.URL(), address)
	if !isTerminal(out) {
		return
	}
	if code, err := qrcode.Text(address); err == nil {
		fmt.Fprintln(out, code)
	}
}
