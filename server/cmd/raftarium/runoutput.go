package main

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/raftarium/raftarium/server/internal/console"
	"github.com/raftarium/raftarium/server/internal/web/pagebuild"
	"github.com/raftarium/raftarium/server/internal/web/qrcode"
	"github.com/raftarium/raftarium/server/supervisor"
)

// printRemoteAccess prints whether other machines can open the page, at which URLs, and which token
// they need.
func printRemoteAccess(out io.Writer, s *supervisor.Supervisor) {
	outside := s.Outside()
	if len(outside) == 0 {
		fmt.Fprintf(out, "  only this machine can open it; to let others in, use --listen :8080\n"+
			"  viewers need no token, and see all keys and values\n"+
			"  pages of other servers may watch; to act they need the token in %s\n", s.TokenFile())
		return
	}
	fmt.Fprintf(out, "  other machines: %s%s; for other host names use --allow-host\n"+
		"  they may watch without a token, and see all keys and values\n"+
		"  to act or to use the API they need the token in %s\n", s.Scheme(),
		strings.Join(outside, " or "+s.Scheme()), s.TokenFile())
	if s.Scheme() == "http://" {
		fmt.Fprintln(out, "  connections are not encrypted, so others in the network could read "+
			"the token; see --tls-cert")
	}
}

// printClassroom prints the URLs for the teacher and the students, and on a terminal a QR code for
// the students' URL.
func printClassroom(out io.Writer, s *supervisor.Supervisor) {
	outside := s.Outside()
	if len(outside) == 0 {
		fmt.Fprint(out, "\n  Class: other machines cannot reach this web UI. Connect this "+
			"machine to the network of the class, and do not name it in --listen as 127.0.0.1.\n")
		return
	}
	address := s.Scheme() + outside[0] + "/?follow=class"
	fmt.Fprintf(out, "\n  Class: open %s/?teach=class here.\n  The class follows at %s\n\n",
		s.URL(), address)
	if !console.EnableANSI(out) {
		return
	}
	if code, err := qrcode.Text(address); err == nil {
		fmt.Fprintln(console.Raw(out), code)
	}
}

// messageQueue buffers status lines for the terminal while the page is being served.
type messageQueue chan string

func newMessageQueue() messageQueue { return make(messageQueue, 256) }

func (t messageQueue) add(line string) {
	select {
	case t <- line:
	default: // drop the line, so that a blocked terminal cannot block the page
	}
}

// show builds the page's WebAssembly if necessary, and prints queued lines until ctx is done. It
// then calls stop to restore default signal handling, so that a second Ctrl-C exits immediately.
func (t messageQueue) show(ctx context.Context, stop func(), out io.Writer) {
	provided := make(chan struct{})
	go func() {
		defer close(provided)
		pagebuild.Provide(ctx, func(line string) { fmt.Fprintln(out, "  "+line) })
	}()
	for {
		select {
		case line := <-t:
			fmt.Fprintln(out, console.Escape(line))
		case <-ctx.Done():
			stop()
			<-provided
			return
		}
	}
}
