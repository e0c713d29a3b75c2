// Package pagebuild builds the web UI for a binary that was installed without it. 'go install'
// compiles from the module cache, which does not contain the UI's WebAssembly files. This package
// builds them on the first start, with the local Go toolchain, and caches them for later starts.
package pagebuild

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/raftarium/raftarium/static"
)

// Provide makes the web UI available to package static. If the UI is neither embedded nor cached,
// Provide builds it, which takes a minute or two. It returns when the UI is ready, the build has
// failed or ctx is cancelled. It passes progress messages to report, and also shows the progress to
// browsers.
func Provide(ctx context.Context, report func(line string)) {
	if static.Built() {
		return
	}

	begun := time.Now()
	b, err := newBuilder()
	if err == nil && !b.done() {
		report("this program was installed without its page, which is built now, once per version")
		err = b.build(ctx, func(step string) {
			report(step)
			static.Notice(func() string {
				return fmt.Sprintf("The page is being built, once for this version. That takes a "+
					"minute or two; so far %.0f s.\n\nNow: %s\n\nThe cluster runs already.\n",
					time.Since(begun).Seconds(), step)
			})
		})
		if err == nil {
			report(fmt.Sprintf("the page is ready after %.0f s", time.Since(begun).Seconds()))
			for _, line := range b.notice {
				report(line)
			}
			if b.notice != nil {
				report("To build the page again, delete " + b.cacheDir + " and restart.")
			}
		}
	}

	switch {
	case err == nil:
		static.Use(os.DirFS(b.cacheDir))
	case ctx.Err() == nil:
		report("there is no page: " + err.Error())
		static.Notice(func() string {
			return "There is no page: " + err.Error() + "\n\nThe cluster and its API work.\n"
		})
	}
}
