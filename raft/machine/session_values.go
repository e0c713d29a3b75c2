package machine

import "slices"

// The result of a conditional write includes the value that the write found, and the session table
// caches that result for a retry. To bound the table's size, it caches only short values. A retry
// then has the outcome of the first attempt, but has Result.ValueOmitted in place of a long value.
//
// Omitting a value needs no feature level. Apply never reads a cached value, so servers that cache
// different values still agree on all keys, on the outcome of every write, and on which sessions
// they evict.
//
// A limit on the total size would keep more long values, but what it keeps would depend on the
// order of earlier requests. Evicting sessions earlier would weaken the retry guard.

// MaxCachedValue is the length in bytes of the longest value that a session caches. The cached
// values of all sessions therefore take at most 4 MiB.
const MaxCachedValue = 1 << 10

// withoutLongValue returns an encoded result without its value if that is too long to be cached.
// Otherwise it returns the result unchanged.
func withoutLongValue(result []byte) []byte {
	if len(result) <= MaxCachedValue {
		return result
	}
	value, rest, err := cutText(result[1:])
	if err != nil || len(value) <= MaxCachedValue {
		return result
	}
	return append([]byte{result[0] | flagOmitted, 0}, rest...)
}

// dropLongValues removes values longer than MaxCachedValue from restored sessions. Releases up to
// 0.3 stored them in snapshots, as did later releases while any member ran 0.3 or older.
func (kv *KV) dropLongValues() {
	var ids, shortened [][]byte
	kv.sessions.ascend(nil, func(id, b []byte) bool {
		s := decodeSession(b)
		if short := withoutLongValue(s.result); len(short) < len(s.result) {
			s.result = short
			ids, shortened = append(ids, slices.Clone(id)), append(shortened, s.append(nil))
		}
		return true
	})
	for i, id := range ids {
		kv.sessions.set(id, shortened[i])
	}
	kv.mayHaveLongValues = false
}
