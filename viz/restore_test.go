package viz

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/input"
)

func TestARunIsRestoredWithItsBranches(t *testing.T) {
	a := newAquarium(t, "sim:?nodes=5&seed=5")
	a.stand(raft.Second)
	a.isolate()
	a.stand(2 * raft.Second)
	a.must(input.Intent{Type: input.Undo})
	a.stand(3 * raft.Second)
	a.stand(2500 * raft.Millisecond)
	a.isolate()
	a.must(input.Intent{Type: input.Branch, A: 1})
	var lines []string
	for i, twig := range a.game.tree() {
		link, x := a.must(input.Intent{Type: input.Share, A: 1, B: float64(i + 1)})["link"], a.game.family[i]
		lines = append(lines, fmt.Sprintf("%s\t%s\t%s\t%d\t%d\t%d\t%d", link, x.what, x.undone,
			twig.From, twig.At, twig.Edge, twig.Head))
	}
	saved := strings.Join(lines, "\n")

	b := newAquarium(t, "sim:?nodes=3")
	for _, damaged := range []string{"", lines[0], lines[0] + "\n" + lines[2],
		lines[0] + "\n" + strings.Replace(lines[1], "run=", "run=A", 1)} {
		if b.ask(input.Intent{Type: input.Restore, A: 1, Text: damaged})["accepted"] == true {
			t.Fatalf("%q was restored", damaged)
		}
	}
	b.must(input.Intent{Type: input.Restore, A: 1, Text: saved})
	if got, want := b.game.tree(), a.game.tree(); len(got) != 3 || !slices.Equal(got, want) {
		t.Errorf("the tree is %v, want %v", got, want)
	}
	for i := range 4 {
		if !slices.Equal(b.branches(), a.branches()) || b.hash() != a.hash() {
			t.Errorf("got %q at %s, want %q at %s", b.branches(), b.hash(), a.branches(), a.hash())
		}
		for _, each := range []*aquarium{a, b} {
			each.must(input.Intent{Type: input.Branch, A: float64(i % 3)})
			each.stand(4 * raft.Second)
		}
	}
}
