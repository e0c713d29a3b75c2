package main

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/web/pagebuild"
	"github.com/raftarium/raftarium/server/internal/tools/web/pagelinks"
	"github.com/raftarium/raftarium/server/internal/tools/web/qrcode"
)

// printRunAccess prints who can use the cluster of 'raftarium run', and what they need.
func printRunAccess(out io.Writer, links pagelinks.Links, tokenFile string) {
	if links.OwnerKey == "" {
		fmt.Fprintf(out, "  only this machine can open it; to let others in, use --listen :8080\n"+
			"  every user of this machine can read and write its data, and control it\n"+
			"  administrative commands need the token in %s\n", tokenFile)
		return
	}
	printKeys(out, links, "?live")
	fmt.Fprintf(out, "  commands and the API need the token in %s\n", tokenFile)
	if len(links.Outside) > 0 && links.Scheme == "http://" {
		fmt.Fprintln(out, "  connections are not encrypted, so others in the network could read "+
			"access keys, the token and the data; see --tls-cert")
	}
}

// printKeys explains the owner's URL, which the caller has printed, and prints the URL for viewers.
// The query opens the cluster in the web UI. It prints nothing for a program without keys.
func printKeys(out io.Writer, links pagelinks.Links, query string) {
	if links.OwnerKey == "" {
		return
	}
	fmt.Fprintln(out, "  that URL contains the owner key, so keep it to yourself")
	if links.ViewerKey == "" {
		return
	}

	fmt.Fprintf(out, "  to let others watch: %s\n", links.Viewer(query))
	switch others := links.Outside; len(others) {
	case 0:
		fmt.Fprintln(out, "  behind a proxy, use its public address in these URLs, and keep #key=")
	case 1:
		fmt.Fprintln(out, "  for other host names, use --allow-host")
	default:
		fmt.Fprintf(out, "  this machine is also %s; for other host names, use --allow-host\n",
			strings.Join(others[1:], " and "))
	}
}

// printClassroom prints the URLs for the teacher and the students, and on a terminal a QR code for
// the students' URL.
func printClassroom(out io.Writer, links pagelinks.Links) {
	if len(links.Outside) == 0 {
		fmt.Fprint(out, "\n  Class: other machines cannot reach this web UI. Connect this "+
			"machine to the network of the class, and do not name it in --listen as 127.0.0.1.\n")
		return
	}
	address := links.Viewer("?follow=class")
	fmt.Fprintf(out, "\n  Class: open %s here.\n  The class follows at %s\n\n",
		links.Owner("?teach=class"), address)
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
