package machine

import "io"

// This file has the optional interfaces of a machine whose clones and snapshots hold resources,
// such as files or open transactions.

// CloneReleaser is a StateMachine whose clones hold resources.
type CloneReleaser interface {
	// ReleaseClone frees what Clone has acquired. It is called exactly once on each result of
	// Clone, after the last use of that clone, and never on the original machine. It must not close
	// anything that the clone shares with the original.
	ReleaseClone()
}

// ReleasingViewer is a StateMachine whose views hold resources. A server calls its method instead
// of Viewer.View.
type ReleasingViewer interface {
	// ViewWithRelease is like Viewer.View, and also returns a function that frees the view.
	//
	// Unless release is nil, it is called exactly once: after snapshot has returned, or when it is
	// certain that snapshot will never be called. It may run concurrently with the machine's
	// methods, and further views may be taken before it is called.
	ViewWithRelease() (snapshot func() []byte, release func())
}

// ReleasingStreamer is a StateMachine whose streams hold resources. A server calls its method
// instead of Streamer.Stream. To also read snapshots as streams, implement Streamer with a Stream
// method that returns nil.
type ReleasingStreamer interface {
	// StreamWithRelease is like Streamer.Stream, and also returns a function that frees the stream.
	// The rules for release are those of ReleasingViewer.
	StreamWithRelease() (write func(to io.Writer) error, release func())
}

// ReleasingPreparer is a StateMachine whose prepared restores hold resources. A server calls its
// method instead of Preparer.Prepare.
type ReleasingPreparer interface {
	// PrepareWithRelease is like Preparer.Prepare, and also returns a function that frees the
	// prepared state. The rules for release are those of ReleasingViewer. It is therefore also
	// called after restore, and must then leave alone what has become the machine's state.
	PrepareWithRelease(snapshot io.Reader) (restore, release func(), err error)
}

// ReleaseClone releases a result of Clone, if it is a CloneReleaser.
func ReleaseClone(clone StateMachine) {
	if r, ok := clone.(CloneReleaser); ok {
		r.ReleaseClone()
	}
}
