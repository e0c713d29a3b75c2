//go:build wasip1 && go1.21

// Package labgob replaces the package labgob of the MIT course.
package labgob

import (
	"encoding/gob"
	"io"
	"reflect"

	"github.com/raftarium/raftarium/server/internal/lab/mit/guest/codec"
)

// LabEncoder writes values in the gob format.
type LabEncoder = codec.GobEncoder

// LabDecoder reads values in the gob format.
type LabDecoder = gob.Decoder

// NewEncoder returns an encoder that writes to w.
func NewEncoder(w io.Writer) *LabEncoder { return codec.NewGobEncoder(w) }

// NewDecoder returns a decoder that reads from r.
func NewDecoder(r io.Reader) *LabDecoder { return gob.NewDecoder(r) }

// Register allows values of value's type to be sent in interfaces, like gob.Register.
func Register(value any) {
	gob.Register(value)
	codec.Register(reflect.TypeOf(value).String(), value)
}

// RegisterName is like Register with a chosen name for the type.
func RegisterName(name string, value any) {
	gob.RegisterName(name, value)
	codec.Register(name, value)
}
