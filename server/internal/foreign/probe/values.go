package probe

// This file has the types for values in a response that may be missing, renamed or new. They never
// fail to decode, and their zero value means "unknown".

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

// Health returns healthy, unhealthy or unknown for a flag that says whether a server is healthy.
func (f Flag) Health() string { return [...]string{"unknown", "unhealthy", "healthy"}[f] }

// Word is one of several names, such as a state. It is converted to lower case.
type Word string

// UnmarshalJSON accepts a string. Any other value leaves the word empty.
func (w *Word) UnmarshalJSON(text []byte) error {
	var s string
	_ = json.Unmarshal(text, &s)
	*w = Word(strings.ToLower(strings.TrimSpace(s)))
	return nil
}

// Number is a term or an index, which may be written as a string.
type Number uint64

// UnmarshalJSON accepts a whole number that is not negative. Any other value becomes 0.
func (n *Number) UnmarshalJSON(text []byte) error {
	u, err := strconv.ParseUint(strings.Trim(string(text), `"`), 10, 64)
	if err != nil {
		u = 0
	}
	*n = Number(u)
	return nil
}
