package relay

import (
	"cmp"
	"context"
	"slices"

	"github.com/raftarium/raftarium/server/internal/tools/attach"
	"github.com/raftarium/raftarium/server/internal/tools/attach/upstream"
)

// Detect reports whether a Raftarium server responds at one of the URLs of target, or else at one
// of their fallbacks. It returns target with the URLs to use. It sends no token and no password,
// because those may be meant for another product.
func Detect(ctx context.Context, target attach.Config) (attach.Config, bool) {
	if responds(ctx, &target) {
		return target, true
	}
	if len(target.Fallbacks) == 0 {
		return target, false
	}
	target.URLs = slices.Clone(target.URLs)
	for i, url := range target.URLs {
		target.URLs[i] = cmp.Or(target.Fallbacks[url], url)
	}
	return target, responds(ctx, &target)
}

func responds(ctx context.Context, target *attach.Config) bool {
	return upstream.Detect(ctx, target.URLs, target.TLS).Found
}
