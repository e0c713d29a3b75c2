package probe

// This file defines lenient JSON types for fields that another version of a product may omit or
// change. Decoding never fails, and the zero value means "unknown".

import (
	"encoding/json"
	"strconv"
	"strings"
)

// Flag is a boolean that may be unknown.
type Flag uint8

// The values of a Flag.
const (
	Unknown Flag = iota
	No
	Yes
)

// UnmarshalJSON accepts true and false, also as strings in any letter case.
func (f *Flag) UnmarshalJSON(text []byte) error {
	*f = map[string]Flag{"true": Yes, "false": No}[strings.ToLower(strings.Trim(string(text), `"`))]
	return nil
}

// String returns yes, no or unknown.
func (f Flag) String() string { return [...]string{"unknown", "no", "yes"}[f] }

// Health formats a health flag as "healthy", "unhealthy" or "unknown".
func (f Flag) Health() string { return [...]string{"unknown", "unhealthy", "healthy"}[f] }

// Enum is a string from a fixed set, such as a Raft role. It is converted to lower case when it is
// decoded.
type Enum string

// UnmarshalJSON accepts a string. Any other JSON value decodes to "".
func (w *Enum) UnmarshalJSON(text []byte) error {
	var s string
	_ = json.Unmarshal(text, &s)
	*w = Enum(strings.ToLower(strings.TrimSpace(s)))
	return nil
}

// Number is a term or an index, which may be written as a string.
type Number uint64

// UnmarshalJSON accepts a non-negative integer, quoted or not. Any other JSON value decodes to 0.
func (n *Number) UnmarshalJSON(text []byte) error {
	u, err := strconv.ParseUint(strings.Trim(string(text), `"`), 10, 64)
	if err != nil {
		u = 0
	}
	*n = Number(u)
	return nil
}
