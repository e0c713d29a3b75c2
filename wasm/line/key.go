package line

// This file chooses the credential of a connection. A token is part of the line's URI, and is sent
// to all members of its cluster. A key comes from a link that run, attach or tap has printed, and
// belongs to one address. The web UI therefore looks it up for each connection, and it is never
// part of a URI.

import (
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
)

// Key is the web UI's credential for the server that a connection leads to.
type Key struct {
	Text string // empty if the web UI has none
	// Relayed is true if the connection leads to the web UI's own server, which relays the cluster
	// at the line's address. That server must not receive the line's token.
	Relayed bool
	// Refused is called if the server has refused Text. The web UI must not offer it again.
	Refused func()
}

// SetKey sets the key for the connection that has just opened. Call it before Greet.
func (l *Line) SetKey(key Key) {
	if l.token != "" && !key.Relayed {
		key = Key{} // the user has entered the token after any link was opened
	}
	l.key = key
}

// credential returns what the first frame of the connection presents.
func (l *Line) credential() string {
	if l.key.Relayed || l.token == "" {
		return l.key.Text
	}
	return l.token
}

// refusesKey reports whether a frame ends the connection because of the key that was sent.
func (l *Line) refusesKey(frame []byte) bool {
	t, _, _, err := framing.Split(frame)
	if l.key.Text == "" || err != nil || t != framing.TypeEnd {
		return false
	}
	_, body, _ := framing.Decode(frame) // Feed reports a malformed frame
	end, ok := body.(framing.End)
	return ok && end.Why == denial.BadToken
}

// dropKey connects again without the refused key. The server may need none, or the web UI may have
// another one.
func (l *Line) dropKey() {
	l.key.Refused()
	l.key, l.keyRefused = Key{}, true
	l.connected, l.retrying = false, l.roams()
	l.out.Dial(l.stream, l.uri(), 0)
}

// denialReason returns the reason to show for a stream that has ended with a denial. A user who has
// opened a link with a key must not be told only that a key is needed.
func (l *Line) denialReason() string {
	why := l.remote.Ended()
	if l.keyRefused && why != denial.BadToken {
		return denial.BadKey
	}
	return why
}
