package raft

import (
	"encoding/binary"
	"math/bits"
	"testing"
)

// slowDigest is the reference implementation of the digest. It processes one word at a time.
func slowDigest(d Digest, t Term, k EntryKind, data []byte) Digest {
	words := []uint64{uint64(t), uint64(k) | uint64(len(data))<<8}
	for ; len(data) > 0; data = data[min(8, len(data)):] {
		var word [8]byte
		copy(word[:], data)
		words = append(words, binary.LittleEndian.Uint64(word[:]))
	}
	h := uint64(d) ^ digestSeed
	for _, w := range words {
		hi, lo := bits.Mul64(h^w^digestSeed, digestMul)
		h = hi ^ lo ^ bits.RotateLeft64(w, 23)
	}
	return Digest(h)
}

// Digests are persisted in recordings and stores, so the optimized implementation must always match
// the reference.
func TestDigestIsTheDefinedOne(t *testing.T) {
	var data []byte
	d := Digest(0)
	for k := range 70 {
		want := slowDigest(d, Term(k), EntryKind(k%3), data)
		if d = d.Append(Term(k), EntryKind(k%3), data); d != want {
			t.Fatalf("with %d bytes the digest is %x, want %x", len(data), d, want)
		}
		data = append(data, byte(37*k+1))
	}
	if d != 0x5f4bf05ac59acd6d {
		t.Errorf("the last digest is %#x, which was another when the format was released", uint64(d))
	}
}
