// Package proto is a stub for github.com/golang/protobuf/proto, with the names that etcd's Raft
// library refers to. That library's messages have generated encoders, so the WebAssembly program
// needs neither a type registry nor reflection, which would triple its size. Functions that would
// need reflection return an error or panic.
package proto

import (
	"errors"
	"fmt"
)

// ProtoPackageIsVersion3 is referenced by generated code as a compile-time version check.
const ProtoPackageIsVersion3 = true

// Message is implemented by all generated message types.
type Message interface{ ProtoMessage() }

// InternalMessageInfo is the type through which generated code calls reflection-based functions.
type InternalMessageInfo struct{}

var errNone = errors.New("this program has no reflection of messages")

// Marshal is not implemented and always returns an error.
func (*InternalMessageInfo) Marshal([]byte, Message, bool) ([]byte, error) { return nil, errNone }

// Merge is not implemented and panics.
func (*InternalMessageInfo) Merge(_, _ Message) { panic(errNone) }

// DiscardUnknown is not implemented and panics.
func (*InternalMessageInfo) DiscardUnknown(Message) { panic(errNone) }

// Marshal is not implemented and always returns an error.
func Marshal(Message) ([]byte, error) { return nil, errNone }

// UnmarshalJSONEnum is not implemented and always returns an error.
func UnmarshalJSONEnum(map[string]int32, []byte, string) (int32, error) { return 0, errNone }

// CompactTextString returns only the name of the message's type.
func CompactTextString(m Message) string { return fmt.Sprintf("%T", m) }

// EnumName returns the name of an enum value, or its number if it has no name.
func EnumName(names map[int32]string, v int32) string {
	if name, ok := names[v]; ok {
		return name
	}
	return fmt.Sprint(v)
}

// RegisterType is a no-op, because this stub has no type registry.
func RegisterType(Message, string) {}

// RegisterEnum is a no-op, because this stub has no type registry.
func RegisterEnum(string, map[int32]string, map[string]int32) {}

// RegisterFile is a no-op, because this stub has no type registry.
func RegisterFile(string, []byte) {}
