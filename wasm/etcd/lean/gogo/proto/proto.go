// Package proto implements the small part of github.com/gogo/protobuf/proto that etcd's Raft
// library uses.
package proto

import "bytes"

// Message is a message that can encode itself.
type Message interface{ Marshal() ([]byte, error) }

// Equal reports whether two messages of the same type have the same encoding.
func Equal(a, b Message) bool {
	x, xErr := a.Marshal()
	y, yErr := b.Marshal()
	return xErr == nil && yErr == nil && bytes.Equal(x, y)
}
