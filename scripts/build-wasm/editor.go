package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/codemirror"
)

// codeMirrorPrefix starts the name of the CodeMirror bundle in static/dist.
const codeMirrorPrefix = "codemirror-"

// The time that npm gets. A build that can do without CodeMirror does not wait as long.
const (
	optionalNPMTimeout = time.Minute
	requiredNPMTimeout = 10 * time.Minute
)

// writeCodeMirror puts the CodeMirror bundle into dist. If it cannot be built, a site fails. Any
// other build gets an empty Program, and a notice for the user that explains the plain text box.
func writeCodeMirror(o options, dist string) (p Program, notice string, err error) {
	timeout := optionalNPMTimeout
	if o.site != "" {
		timeout = requiredNPMTimeout
	}
	body, err := cachedCodeMirror(o.cache, timeout)
	if err != nil {
		remedy := "Check that npm works and can reach its registry"
		if errors.Is(err, codemirror.ErrNoNPM) {
			remedy = "Install Node.js 26 or later with npm"
		}
		if o.site != "" {
			return Program{}, "", fmt.Errorf("the site and releases need the CodeMirror editor, "+
				"but %w\n%s, and build again", err, remedy)
		}
		// server/internal/tools/web/pagebuild recognises this notice by its marker.
		notice = "[!] The code editor in the web UI is a plain text box, because " + err.Error() +
			"\nEvery level of “Build your own Raft” works in it, but it has no completion.\n" +
			remedy + ", and build again, to get CodeMirror.\n"
		return Program{}, notice, nil
	}
	p = Program{File: codeMirrorPrefix + hash(body) + ".js", Bytes: len(body)}
	return p, "", writeChanged(filepath.Join(dist, p.File), body)
}

// cachedCodeMirror returns the bundle from the cache, or builds it and stores it there.
func cachedCodeMirror(cache string, timeout time.Duration) ([]byte, error) {
	cached := filepath.Join(cache, codeMirrorPrefix+codemirror.Key()+".js")
	if body, err := os.ReadFile(cached); err == nil && len(body) > 0 {
		return body, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	body, err := codemirror.Bundle(ctx)
	if err != nil {
		return nil, err
	}
	return body, keep(cached, body)
}
