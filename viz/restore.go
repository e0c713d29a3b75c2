package viz

// This file restores a simulation and its branches after a reload or the Back button. Each is
// replayed from its own link in the same engine, and none is shown until all are complete.

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
)

// linkOpener is a source whose engine can also run other links. Closing it closes those runs.
type linkOpener interface {
	OpenLink(link string) trace.Source
}

// savedBranch describes a run or a branch. See panel.Branch and panel.Twig for the fields.
type savedBranch struct {
	link, what, undone string
	from               int
	at, edge, head     raft.Time
}

// restoration is the progress of an input.Restore.
type restoration struct {
	saved  []savedBranch
	shown  int
	family []*exhibit // the last one is being replayed
}

// parseBranches parses one savedBranch from each line, with its fields in order and separated by
// tabs. It returns nil if a field is missing, or a branch does not follow its parent.
func parseBranches(text string) (all []savedBranch) {
	for line := range strings.SplitSeq(text, "\n") {
		fields := strings.Split(line, "\t")
		number := func(i int) raft.Time {
			n, _ := strconv.ParseUint(fields[i], 10, 53)
			return raft.Time(n)
		}
		if len(fields) != 7 || number(3) >= raft.Time(max(len(all), 1)) {
			return nil
		}
		all = append(all, savedBranch{fields[0], fields[1], fields[2], int(number(3)),
			number(4), number(5), number(6)})
	}
	return all
}

// restore starts to replay the original run of an input.Restore. Invalid input fails without an
// error text, because the web UI then opens a single branch and shows its own message.
func (g *Game) restore(in input.Intent) {
	saved := parseBranches(in.Text)
	if whole(in.A) >= int64(len(saved)) {
		g.desk.Settle(in.Ticket, false, "")
	} else if g.request(saved[0].link, in.Ticket) {
		g.next.restoring = &restoration{saved: saved, shown: int(whole(in.A))}
		g.next.restoring.replay(g.next)
	}
}

// replay adds the next branch, and starts to run it as far as it had come.
func (r *restoration) replay(x *exhibit) {
	b := &r.saved[len(r.family)]
	if len(r.family) > 0 {
		x.from, x.at, x.what, x.undone = r.family[b.from], b.at, b.what, b.undone
		x.uri = x.from.uri
	}
	r.family = append(r.family, x)
	x.player.Hold()
	_ = x.player.SeekTime(max(b.edge, b.head)) // if that is too far, it opens as its link does
}

// continueRestoring advances the restoration of a run by one frame.
func (g *Game) continueRestoring(run *exhibit) {
	r := run.restoring
	last := r.family[len(r.family)-1]
	last.player.Tick(0)
	switch engine, ok := run.src.(linkOpener); {
	case !ok || last.trouble() != "":
		g.refuse(run, "")
	case !last.player.Ready() || last.player.Clock().Seeking:
	case len(r.family) < len(r.saved):
		link := r.saved[len(r.family)].link
		r.replay(g.exhibit(link, engine.OpenLink(link), 0))
	default:
		for i, x := range r.family {
			_ = x.player.SeekTime(r.saved[i].head) // as in replay
			x.player.Tick(0)
		}
		g.next, run.restoring = nil, nil
		g.arrived(run)
		g.family = r.family
		g.turnTo(r.family[r.shown])
	}
}
