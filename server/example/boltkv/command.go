package boltkv

import (
	"encoding/binary"
	"fmt"
	"math"
	"strconv"

	"go.etcd.io/bbolt"
)

// A command is stored in the log, so its format must stay readable:
//
//	operation (1 byte) | length of the key (4 bytes) | key | value
const (
	opPut       = 'P'
	opIncrement = 'I'
	headerSize  = 5
)

// The limits are part of the machine's behaviour, so they must be the same on all servers.
const (
	maxKeySize   = 1 << 10
	maxValueSize = 1 << 20
)

// ErrorPrefix starts the result of an invalid command. Such a command changes nothing.
const ErrorPrefix = "error: "

// Put returns a command that sets the value of a key. Its result is empty.
func Put(key, value []byte) []byte { return encode(opPut, key, value) }

// Increment returns a command that adds 1 to the decimal value of a key. A missing or empty value
// counts as 0. The result is the new value. The command is not deduplicated, so it must not be
// retried after an unknown outcome.
func Increment(key []byte) []byte { return encode(opIncrement, key, nil) }

func encode(op byte, key, value []byte) []byte {
	command := append(make([]byte, 0, headerSize+len(key)+len(value)), op)
	command = binary.BigEndian.AppendUint32(command, uint32(len(key)))
	return append(append(command, key...), value...)
}

func decode(command []byte) (op byte, key, value []byte, ok bool) {
	if len(command) < headerSize {
		return 0, nil, nil, false
	}
	keySize, rest := binary.BigEndian.Uint32(command[1:]), command[headerSize:]
	if uint64(keySize) > uint64(len(rest)) {
		return 0, nil, nil, false
	}
	return command[0], rest[:keySize], rest[keySize:], true
}

// execute applies one command. It returns an error only if the database has failed. Anything that
// bbolt would reject must be caught first, or one bad command would stop every server.
func execute(data *bbolt.Bucket, command []byte) (result []byte, err error) {
	op, key, value, ok := decode(command)
	switch {
	case !ok:
		return invalid("the command is truncated"), nil
	case len(key) == 0 || len(key) > maxKeySize:
		return invalid("the key must have 1 to %d bytes", maxKeySize), nil
	case len(value) > maxValueSize:
		return invalid("the value must have at most %d bytes", maxValueSize), nil
	case op == opPut:
		return nil, data.Put(key, value)
	case op == opIncrement:
		return increment(data, key)
	}
	return invalid("operation %d is unknown", op), nil
}

func increment(data *bbolt.Bucket, key []byte) (result []byte, err error) {
	var n int64
	if old := data.Get(key); len(old) > 0 {
		n, err = strconv.ParseInt(string(old), 10, 64)
	}
	if err != nil || n == math.MaxInt64 {
		return invalid("the value is not an integer, or is out of range"), nil
	}
	value := strconv.AppendInt(nil, n+1, 10)
	return value, data.Put(key, value)
}

func invalid(format string, args ...any) []byte {
	return fmt.Appendf([]byte(ErrorPrefix), format, args...)
}
