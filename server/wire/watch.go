package wire

import "github.com/raftarium/raftarium/raft"

// WatchLine is one line of the response to GET /v1/watch?key=KEY or ?prefix=PREFIX.
type WatchLine struct {
	// Index is the log index up to which all changes have been sent, including those of this line.
	// A client that reconnects asks for the changes from Index+1.
	Index raft.Index `json:"index"`
	// Changes are all the watched changes of the entry at Index. A progress line has none.
	Changes []KeyChange `json:"changes,omitempty"`

	// Error is set in the last line if the server ends the stream. The Status field then holds the
	// HTTP status that describes the error. If that status is 410, FirstIndex holds the oldest
	// index still retained.
	Error      string     `json:"error,omitempty"`
	Status     int        `json:"status,omitempty"`
	FirstIndex raft.Index `json:"firstIndex,omitempty"`
}

// KeyChange is the JSON form of one change to a key. Only a put has a value.
type KeyChange struct {
	Type string `json:"type"` // ChangePut, ChangeDelete or ChangeExpire
	KeyValue
}

// The values of KeyChange.Type.
const (
	ChangePut    = "put"
	ChangeDelete = "delete"
	ChangeExpire = "expire" // the key was deleted because its TTL expired
)
