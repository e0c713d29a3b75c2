package machine

import (
	"encoding/binary"
	"hash/crc32"
)

// Checksum returns a checksum of the keys, their values and their TTLs. It does not depend on the
// order of the writes, on sessions or on the feature level. Servers of different versions compare
// it, so its definition must not change.
//
// It is the sum of one hash per entry, and takes constant time: a write subtracts the hash of the
// old entry and adds that of the new one.
func (kv *KV) Checksum() uint64 { return kv.values.sum.total + kv.expiries.sum.total }

// entrySum is the sum of the hashes of a sorted map's entries.
type entrySum struct {
	hashing hashing
	total   uint64
	// large caches the hashes of entries with at least largeEntry bytes, by key. Reading an old
	// entry from main memory costs more than hashing a new one, which is in the CPU's cache.
	large *sorted
}

const largeEntry = 4 << 10

func (s *entrySum) add(key, entry []byte) {
	hash := s.hashing.of(entry)
	s.total += hash
	if s.large != nil && len(entry) >= largeEntry {
		s.large.set(key, binary.LittleEndian.AppendUint64(nil, hash))
	}
}

func (s *entrySum) remove(key, entry []byte) {
	if s.large == nil || len(entry) < largeEntry {
		s.total -= s.hashing.of(entry)
		return
	}
	hash, _ := s.large.get(key)
	s.total -= binary.LittleEndian.Uint64(hash)
	s.large.delete(key)
}

func (s *entrySum) copy() entrySum {
	c := *s
	if s.large != nil {
		c.large = s.large.copy()
	}
	return c
}

// hashing selects what a sorted map's entries contribute to its sum.
type hashing uint8

const (
	hashNothing hashing = iota
	hashValues          // the key and the value
	hashTTLs            // the key and the TTL, but not the index of the last renewal
)

// newSummed returns an empty map that maintains the sum of its entries' hashes.
func newSummed(h hashing) *sorted {
	s := newSorted()
	s.sum.hashing = h
	if h == hashValues {
		s.sum.large = newSorted()
	}
	return s
}

// of returns the hash of an entry in the encoding of a leaf, or 0 if entry is empty. It uses
// CRC-32C, which processors compute in hardware.
func (h hashing) of(entry []byte) uint64 {
	if h == hashNothing || len(entry) == 0 {
		return 0
	}
	var ttl uint64
	if h == hashTTLs {
		_, end := textAt(entry, 0)
		expiry, _ := textAt(entry, end)
		ttl, _ = binary.Uvarint(expiry)
		entry = entry[:end]
	}
	crc := crc32.Checksum(entry, crc32.MakeTable(crc32.Castagnoli))
	return mix(mix(ttl) ^ uint64(len(entry))<<32 ^ uint64(crc))
}

// mix is the finalizer of SplitMix64. A CRC is linear, so without it related changes to two entries
// could cancel out in the sum.
func mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
