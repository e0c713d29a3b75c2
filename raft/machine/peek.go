package machine

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// Peek decodes only the operation, TTL, key and value of an encoded Command, and ignores the
// remaining fields. The returned strings are substrings of command, so nothing is copied.
func Peek(command string) (c Command, err error) {
	for _, prefix := range [...]Op{OpGuard, OpTTL} {
		if command == "" || Op(command[0]) != prefix {
			continue
		}
		v, n := uvarint(command[1:])
		if n == 0 {
			return c, errShort
		}
		command = command[1+n:]

		if prefix != OpTTL {
			continue
		}
		c.TTL = raft.Time(v)
		if v == 0 || v > uint64(MaxTTL) {
			return c, errTTL
		}
	}

	if command == "" {
		return c, errShort
	}
	c.Op = Op(command[0])
	if !c.Op.hasKey() {
		return c, fmt.Errorf("operation %d is unknown", command[0])
	}

	rest := command[1:]
	for _, part := range []*string{&c.Key, &c.Value} {
		size, n := uvarint(rest)
		if n == 0 || size > uint64(len(rest)-n) {
			return c, errShort
		}
		*part, rest = rest[n:n+int(size)], rest[n+int(size):]
	}
	return c, nil
}

// uvarint is like binary.Uvarint, but reads from a string. n is 0 if s does not start with a valid
// varint.
func uvarint(s string) (v uint64, n int) {
	for shift := uint(0); n < len(s) && shift < 64; shift += 7 {
		b := s[n]
		n++
		v |= uint64(b&0x7f) << shift
		if b < 0x80 {
			return v, n
		}
	}
	return 0, 0
}
