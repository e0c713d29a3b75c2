// Package errcode defines the values by which clients tell errors apart, so that they do not depend
// on the wording of messages. The values are part of the protocol, and must not change.
package errcode

// Values of the field why of an error response, in addition to those in package wire.
const (
	UnknownPath    = "unknownPath"    // the server has no such route
	UnknownGroup   = "unknownGroup"   // the cluster has no such Raft group
	NoTTL          = "noTTL"          // the key to renew has no TTL
	FutureIndex    = "futureIndex"    // a watch starts beyond the end of the log
	HandlerFailed  = "handlerFailed"  // a handler failed, and may have had an effect
	HostNotAllowed = "hostNotAllowed" // the server does not know the name in the Host header
	GroupsPending  = "groupsPending"  // a membership change is not complete in every group
)

// Values of wire.MemberStatus.Unreachable which show that the member is not running. They are also
// shown to the user.
const (
	PeerRefused = "connection refused: no server listens there"
	PeerClosed  = "the other end closed the connection"
)

// PeerOutdated is the value of wire.MemberStatus.Unreachable for a member that is refused because
// its release is too old. OutdatedRelease is for messages that start with the member's name. Such
// a message is sent as a websocket's close reason, which is limited to 123 bytes.
const (
	PeerOutdated    = "it " + OutdatedRelease
	OutdatedRelease = "runs a release before 0.10; upgrade all servers to 0.12 before you " +
		"upgrade any to a later release"
)
