package panel

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestEventsFold(t *testing.T) {
	row := func(k uint64, ms raft.Time, icon string, id raft.NodeID, text string) Row {
		return Row{K: k, At: ms * raft.Millisecond, Icon: icon, Node: id, Text: text}
	}
	e := Events{Rows: []Row{
		row(1, 10, "vote", 1, "stands"),
		row(2, 11, "vote", 3, "votes for S1"),
		row(3, 11, "vote", 2, "refuses"),
		row(4, 12, "vote", 4, "votes for S1"),
		row(5, 13, "vote", 5, "votes for S1"),
		row(6, 14, "client", 1, "takes x = 1"),
		row(7, 14, "client", 2, "takes x = 1"),
		row(8, 90, "vote", 2, "votes for S1"),
	}}
	e.Rows[4].Current = true
	e.fold()
	want := []string{"stands", "votes for S1", "refuses", "takes x = 1", "takes x = 1",
		"votes for S1"}
	if len(e.Rows) != len(want) {
		t.Fatalf("%d rows, want %d: %v", len(e.Rows), len(want), e.Rows)
	}
	for i, r := range e.Rows {
		if r.Text != want[i] || r.Current != (i == 1) {
			t.Errorf("row %d: %q, current %t; want %q, %t", i, r.Text, r.Current, want[i], i == 1)
		}
	}
	if r := e.Rows[1]; r.K != 2 || r.Also != "S4 and S5" || e.Rows[5].Also != "" {
		t.Errorf("folded are %+v", e.Rows)
	}
}

func TestFoldingKeepsTheOrderOfOneServer(t *testing.T) {
	rows := []Row{{Node: 1, Icon: "config", Text: "entry 5"}, {Node: 2, Icon: "config", Text: "entry 4"}}
	if got := same(rows, &Row{Node: 2, Icon: "config", Text: "entry 5"}); got != -1 {
		t.Errorf("the last event of S2 is folded into row %d, before its previous one", got)
	}
	if got := same(rows, &Row{Node: 3, Icon: "config", Text: "entry 5"}); got != 0 {
		t.Errorf("the event of S3 is folded into row %d, want 0", got)
	}
}

func TestARepeatedRowIsNotFolded(t *testing.T) {
	for _, times := range [][2]int{{1, 6}, {6, 1}} {
		rows := []Row{{Node: 4, Icon: "preVote", Text: "asks again", Times: times[0]}}
		if same(rows, &Row{Node: 3, Icon: "preVote", Text: "asks again", Times: times[1]}) >= 0 {
			t.Errorf("rows with the counts %v are folded", times)
		}
	}
}
