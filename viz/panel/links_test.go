package panel

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestOneChangeOfTheNetworkIsOneRow(t *testing.T) {
	for _, clock := range []struct {
		live bool
		gap  raft.Time
	}{{false, 0}, {true, ms}} {
		s := newStory(4)
		if clock.live {
			s.book.header.Clock = trace.Running
		}
		// Each step has the side of each server. The last one leaves a one-way cut as well.
		for i, side := range []string{"abab", "abba", "abcc", "aaaa", "abbb", "aaaa"} {
			at := raft.Time(i+1) * raft.Second
			for from := range 4 {
				for to := range 4 {
					cut := side[from] != side[to] || i == 5 && from == 2 && to == 3
					s.add(at, trace.Network, trace.LinkSet{From: raft.NodeID(from + 1),
						To: raft.NodeID(to + 1), Link: trace.Link{Cut: cut}})
					at += clock.gap
				}
				if clock.live { // other events come in between
					s.add(at, trace.Supervisor, trace.Paused{Node: 1})
				}
			}
		}
		var got []string
		for _, r := range s.book.rows {
			if r.Icon == "cut" || r.Icon == "heal" {
				got = append(got, r.Text)
			}
		}
		want := []string{"S1 and S3 are cut off from S2 and S4",
			"The network is split into 2 sides: S1, S4 | S2, S3",
			"The network is split into 3 sides: S1 | S2 | S3, S4",
			"The network is healed: no link is cut", "S1 is cut off from S2, S3 and S4",
			"The cut links are now: S3 → S4"}
		if !slices.Equal(got, want) {
			t.Errorf("live %t: got %q, want %q", clock.live, got, want)
		}
	}
}
