package logstore

import (
	"errors"
	"fmt"
	"math"
)

// unfinishedFormat is the format in the identity of a directory that is still being filled. Every
// release refuses a format that it does not know.
const unfinishedFormat = math.MaxUint32

// ErrUnfinished is wrapped by the error for a directory that a restore is still writing, or has
// left incomplete.
var ErrUnfinished = errors.New("holds a restore that has not finished")

// UnfinishedIdentity returns the contents of a file meta.a that makes every attempt to open its
// directory fail with ErrUnfinished. It overrides any identity in meta.b.
func UnfinishedIdentity() []byte {
	m := meta{generation: math.MaxUint64}
	return m.encodeAs(unfinishedFormat)
}

// ReadIdentity returns the identity in a directory and its last boot number, which is 0 if no
// server has started on it. Unlike Inspect, it neither reads the log nor takes the lock. It returns
// ErrNoStore if there is no store.
func ReadIdentity(dir string, fsys FS) (id Identity, boot uint32, err error) {
	f := &File{dir: dir, fs: fsys}
	m, found, err := f.owner(&Report{})
	if gone(err) || (err == nil && !found) {
		err = fmt.Errorf("store: %s %w", dir, ErrNoStore)
	}
	return m.id, m.boot, err
}
