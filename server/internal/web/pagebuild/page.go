// Package pagebuild provides the page of a program that was installed without one. 'go install'
// compiles the program from the module cache, where the page's own programs are not built. So they
// are built at the first start, with the Go that is on this machine, and kept for later ones.
package pagebuild

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/raftarium/raftarium/static"
)

// Provide sees to it that package static has a page to serve, and returns when it has, or when that
// failed. It builds the page if need be, which takes a minute or two, and ends with ctx. tell gets
// a line for people at each step; browsers are shown the same.
func Provide(ctx context.Context, tell func(line string)) {
	if static.Built() {
		return
	}
	begun := time.Now()
	b, err := newBuilder()
	if err == nil && !b.done() {
		tell("this program was installed without its page, which is built now, once per version")
		err = b.build(ctx, func(step string) {
			tell(step)
			static.Notice(func() string {
				return fmt.Sprintf("The page is being built, once for this version. That takes a "+
					"minute or two; so far %.0f s.\n\nNow: %s\n\nThe cluster runs already.\n",
					time.Since(begun).Seconds(), step)
			})
		})
		if err == nil {
			tell(fmt.Sprintf("the page is ready after %.0f s", time.Since(begun).Seconds()))
		}
	}
	switch {
	case err == nil:
		static.Use(os.DirFS(b.kept))
	case ctx.Err() == nil:
		tell("there is no page: " + err.Error())
		static.Notice(func() string {
			return "There is no page: " + err.Error() + "\n\nThe cluster and its API work.\n"
		})
	}
}
