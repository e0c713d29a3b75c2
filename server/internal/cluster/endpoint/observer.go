package endpoint

import "context"

// Observer receives the connection events of a stream that reconnects by itself, such as a watch.
// The stream calls it from the goroutine that iterates, so its methods must not block.
type Observer interface {
	// Receiving reports that the server at an address has started to send the stream.
	Receiving(addr string)
	// Interrupted reports that the stream has ended, or that an attempt to resume it has failed.
	Interrupted(addr string, err error)
}

type observerKey struct{}

// WithObserver returns a context whose streams report to o.
func WithObserver(ctx context.Context, o Observer) context.Context {
	return context.WithValue(ctx, observerKey{}, o)
}

// ObserverOf returns the Observer of a context, or one that ignores all events.
func ObserverOf(ctx context.Context) Observer {
	if o, ok := ctx.Value(observerKey{}).(Observer); ok {
		return o
	}
	return noObserver{}
}

type noObserver struct{}

func (noObserver) Receiving(string)          {}
func (noObserver) Interrupted(string, error) {}
