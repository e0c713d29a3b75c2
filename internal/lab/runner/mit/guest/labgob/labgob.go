//go:build wasip1 && go1.21

// Package labgob replaces the package labgob of the MIT course.
package labgob

import (
	"encoding/gob"
	"io"
	"reflect"

	"github.com/raftarium/raftarium/internal/lab/runner/mit/guest/codec"
)

// LabEncoder writes values in the gob format.
type LabEncoder struct{ encoder *codec.GobEncoder }

// LabDecoder reads values in the gob format.
type LabDecoder struct{ decoder *gob.Decoder }

// NewEncoder returns an encoder that writes to w.
func NewEncoder(w io.Writer) *LabEncoder { return &LabEncoder{codec.NewGobEncoder(w)} }

// NewDecoder returns a decoder that reads from r.
func NewDecoder(r io.Reader) *LabDecoder { return &LabDecoder{gob.NewDecoder(r)} }

// Encode writes a value, and warns of its unexported fields.
func (e *LabEncoder) Encode(value any) error {
	codec.CheckFields(value)
	return e.encoder.Encode(value)
}

// EncodeValue writes the value that v holds.
func (e *LabEncoder) EncodeValue(v reflect.Value) error { return e.Encode(v.Interface()) }

// Decode reads a value. It warns of unexported fields, and if the target already has a value.
func (d *LabDecoder) Decode(target any) error {
	codec.CheckTarget(target)
	return d.decoder.Decode(target)
}

// Register allows values of value's type to be sent in interfaces, like gob.Register.
func Register(value any) {
	codec.CheckFields(value)
	gob.Register(value)
	codec.Register(reflect.TypeOf(value).String(), value)
}

// RegisterName is like Register with a chosen name for the type.
func RegisterName(name string, value any) {
	codec.CheckFields(value)
	gob.RegisterName(name, value)
	codec.Register(name, value)
}
