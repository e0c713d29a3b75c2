//go:build js

// Command engine simulates clusters in a Worker of the page. It has the code of "raftarium sim",
// checks the run, and sends the same frames as a live cluster. It draws nothing and knows nothing
// of the page.
package main

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/wasm/worker"
)

func main() { worker.Serve(open, nil) }

// open makes a source of what the page asks for.
func open(uri string) (trace.Source, error) {
	if !strings.HasPrefix(uri, "sim:") {
		return nil, fmt.Errorf("the engine opens addresses that begin with sim:, not %q",
			uri[:min(len(uri), 40)])
	}
	r, err := branch.Open(uri) // with the right rules: bugs are in the kit
	if err != nil {
		return nil, err // not r, which would be a source that is nil
	}
	return r, nil
}
