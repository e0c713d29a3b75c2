package host

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestAlignedIndexHasTheMostTrailingZeros(t *testing.T) {
	for from := raft.Index(1); from < 200; from++ {
		want := from
		for to := from; to < 200; to++ {
			if to&-to > want&-want {
				want = to
			}
			if got := alignedIndex(from, to); got != want {
				t.Fatalf("alignedIndex(%d, %d) = %d, want %d", from, to, got, want)
			}
		}
	}
}
