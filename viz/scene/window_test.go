package scene

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestAWindowFitsAndShowsItsFocus(t *testing.T) {
	for slots := 1; slots <= maxSlots; slots++ {
		for last := range raft.Index(60) {
			for focus := range last + 1 {
				var w window
				w.fit(last, focus, slots)
				if w.n != min(slots, int(last)) || w.last() > last || slots > 3 && w.last() != last {
					t.Fatalf("%d entries, focus %d, %d slots: %+v", last, focus, slots, w)
				}
				for c := range w.n {
					if from, to := w.column(c); from > to || from < to && from <= focus && focus <= to {
						t.Fatalf("%d entries, focus %d, %d slots: %+v", last, focus, slots, w)
					}
				}
			}
		}
	}
}
