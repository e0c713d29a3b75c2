// Package denial defines the reasons with which a hub ends the event stream of an unauthorized
// viewer, and recognizes those for refusing its commands.
//
// A browser can neither set headers on a websocket nor read the status of a failed handshake, so
// the token and the denial both travel in frames. Viewers recognize a denial by the text of the End
// frame. The texts are therefore part of the protocol and must not change.
package denial

import "strings"

const (
	// NoToken is sent to a viewer that presented no token.
	NoToken = "a token is needed to watch this cluster"
	// NoKey is sent instead of NoToken if the program's printed URLs contain access keys.
	NoKey = "a link with a key is needed to watch this cluster"
	// BadToken is sent to a viewer whose token is not accepted, also in the middle of a stream.
	BadToken = "the token is wrong or has been revoked"
	// BadKey is not sent by servers. The web UI shows it if an access key is refused, and the retry
	// without that key is refused too.
	BadKey = "the key in the link is wrong or no longer valid"
)

// Is reports whether the text of an End frame is a denial. Reconnecting to the same server with the
// same token would not help.
func Is(why string) bool {
	return why == NoToken || why == NoKey || why == BadToken || why == BadKey
}

// NeedsKey reports whether a denial asks for a printed link, and not for a token.
func NeedsKey(why string) bool { return why == NoKey || why == BadKey }

// NeedsControl reports whether the reason why a viewer may only watch (trace.Header.Why) says that
// no token would help, because commands are possible only through 'raftarium attach
// --allow-control'.
func NeedsControl(why string) bool { return strings.Contains(why, "--allow-control") }
