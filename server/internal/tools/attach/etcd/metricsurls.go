package etcd

import "context"

type metricsURLsKey struct{}

// WithMetricsURLs returns a context that passes the URLs of members' metrics ports to attach.Open.
// They are not a field of attach.Config, because that package must not gain exported names.
func WithMetricsURLs(ctx context.Context, urls []string) context.Context {
	return context.WithValue(ctx, metricsURLsKey{}, urls)
}

// MetricsURLs returns the URLs that WithMetricsURLs has stored in a context, or nil.
func MetricsURLs(ctx context.Context) []string {
	urls, _ := ctx.Value(metricsURLsKey{}).([]string)
	return urls
}
