package main

import (
	"context"
	"fmt"
	"io"

	"github.com/raftarium/raftarium/server/internal/lab/pageserver"
)

// openLabPage starts serving the lab's page at the value of --listen. If the page has to be built
// first, the progress is written to log from another goroutine.
func openLabPage(ctx context.Context, listen string, log io.Writer) (*pageserver.Server, error) {
	address, err := listenAt(listen)
	if err != nil {
		return nil, err
	}
	return pageserver.Listen(ctx, address, func(line string) { fmt.Fprintln(log, "  "+line) })
}
