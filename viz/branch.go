package viz

import (
	"errors"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/runs/opening"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/player"
)

// mostBranches bounds the branches of a run.
const mostBranches = 32

// Brancher is a source that can go on differently from a place in its past. The branch is pending,
// as a source is that was just opened. (A trace.Forker gives it at once.)
type Brancher interface {
	Branch(at trace.Position) trace.Source
}

// Linker is a source that can be asked for a link to a place. Linked gives the oldest answer that
// was not given yet. (A trace.Sharer gives it at once.)
type Linker interface {
	AskLink(at trace.Position)
	Linked() (link, why string, ok bool)
}

// fork begins a branch.
func fork(src trace.Source, at trace.Position) (trace.Source, error) {
	switch s := src.(type) {
	case Brancher:
		return s.Branch(at), nil
	case trace.Forker:
		return s.Fork(at)
	}
	return nil, errors.New("this source cannot go on differently from its past")
}

// branch begins a branch of what is watched at a place. When it is there it is watched, and then
// does what is asked for, if anything; what tells people what it is.
func (g *Game) branch(at player.Place, ticket uint64, then []trace.Command, what string) {
	x := g.exhibited
	why := ""
	switch {
	case g.next != nil:
		why = "something else is being opened"
	case len(g.family) > mostBranches:
		why = "this run has " + strconv.Itoa(mostBranches) + " branches already; open a link to " +
			"one of them to go on from there"
	}
	if why != "" {
		g.desk.Settle(ticket, false, why)
		return
	}
	src, err := fork(x.src, at.Position)
	if err != nil {
		g.desk.Settle(ticket, false, err.Error())
		return
	}
	b := &exhibit{uri: x.uri, src: src, player: x.player.Branch(src, at), ticket: ticket,
		from: x, at: at.At, what: what, then: then}
	if x.book != nil { // nil before the first event
		b.book = x.book.Branch(at.Ordinal, at.At, b.player.Began())
	}
	for _, a := range x.acts {
		if a.Ordinal < at.Ordinal {
			b.acts = append(b.acts, a)
		}
	}
	b.observe()
	g.next = b
}

// gestureMost is how many commands a gesture may be: a stroke across all links of 101 servers cuts
// 5,050.
const gestureMost = 8192

// branches reports whether to act now begins a branch: in the past, and anywhere in a run that a
// link brought, which stays as it was shared. The page's starting run is a link too, but after its
// last command it continues like any new run.
func (g *Game) branches() bool {
	x, p := g.exhibited, g.player
	if p.InPast() {
		return true
	}
	run, shared := valueIn(x.uri, "run")
	if n := len(x.script.times); n > 0 && opening.Is(run) && p.Clock().Goal > x.script.times[n-1] {
		return false
	}
	return shared && x.from == nil && p.Ready() && p.Err() == nil &&
		p.Header().Caps&trace.CanFork != 0
}

// branchTo begins a branch in which a command is done. One gesture may be several commands: those
// that come while their branch begins are for it too.
func (g *Game) branchTo(c trace.Command) {
	b := g.next
	if b != nil && b.from == g.exhibited && len(b.then) > 0 && len(b.then) < gestureMost {
		b.then = append(b.then, c)
		b.what = several(wording(&b.then[0]), len(b.then))
		return
	}
	g.branch(g.player.Place(), c.ID, []trace.Command{c}, wording(&c))
}

// turnTo watches another one of the same family.
func (g *Game) turnTo(x *exhibit) {
	g.exhibited, g.player = x, x.player
	g.chosen = false
	if x.from == nil || len(x.then) == 0 || x.then[0].Kind != trace.CommandMessage {
		g.letGoOfMessage() // else it is the same message, in the branch
	}
}

// chooseBranch turns to a branch by its place in the list.
func (g *Game) chooseBranch(i int64) string {
	if i < 0 || i >= int64(len(g.family)) {
		return "there is no branch " + strconv.FormatInt(i, 10)
	}
	g.turnTo(g.family[i])
	return ""
}

// undo goes on without the last thing that was done before the play-head: in a branch, as all that
// was is kept.
func (g *Game) undo(ticket uint64) {
	if g.next != nil { // one after the other
		g.undos = append(g.undos, ticket)
		return
	}
	if !g.showing() || g.player.Header().Caps&trace.CanFork == 0 {
		g.desk.Settle(ticket, false, "nothing can be taken back here")
		return
	}
	acts, k := g.exhibited.acts, g.player.Ordinal()
	last := len(acts) - 1
	for last >= 0 && acts[last].Ordinal >= k {
		last--
	}
	if last < 0 {
		g.desk.Settle(ticket, false, "nothing was done up to here")
		return
	}
	first := last
	for first > 0 && acts[first-1].together(&acts[last]) {
		first--
	}
	undone := several(acts[first].what, last-first+1)
	g.branch(acts[first].Place, ticket, nil, "without "+undone)
	if g.next != nil {
		g.next.undone = undone
	}
}

// act is something that somebody did, and its place.
type act struct {
	player.Place
	wish
}

// wish is a command in words, and the frame in which it was handed over: what one gesture does is
// undone at once. The frame is 0 for what a shared run does again.
type wish struct {
	what  string
	frame uint64
	cmd   trace.Command
}

// together reports whether two acts were one gesture: in a shared run what was done at one moment.
func (a *act) together(b *act) bool {
	return a.frame == b.frame && (a.frame != 0 || a.At == b.At)
}

// did takes note of what the source has accepted, and of what it does again.
func (x *exhibit) did(k uint64, ev *trace.Event, before *trace.State) {
	a, ok := ev.Body.(trace.Accepted)
	if !ok {
		if n := len(x.acts) - 1; n >= 0 && x.acts[n].what == "" && ev.Body.Kind().InRun() {
			x.acts[n].what = redone(ev, before)
		}
		return
	}
	w, ok := x.asked[a.Command]
	if !ok && a.Command != 0 {
		return // another one's
	}
	delete(x.asked, a.Command)
	place := player.Place{Ordinal: k}
	place.Events, place.At = before.Events, ev.At
	x.acts = append(x.acts, act{place, w})
	if ok && len(x.news) < gestureMost {
		x.news = append(x.news, w.cmd)
	}
}

// redone says in few words what a shared run has done again, by the first that came of it.
func redone(ev *trace.Event, before *trace.State) string {
	text, _ := eventtext.Sentence(ev, before, eventtext.Voice{})
	if id := eventtext.Subject(ev); id != 0 {
		return id.String() + " " + text
	}
	return strings.Replace(text, "The link", "the link", 1)
}

// hand hands a command to the source that is watched.
func (g *Game) hand(c trace.Command) {
	x := g.exhibited
	if x.asked == nil {
		x.asked = map[uint64]wish{}
	}
	if len(x.asked) < gestureMost {
		x.asked[c.ID] = wish{wording(&c), g.steps, c}
	}
	if g.fromControl {
		g.player.Act(c, g.slowMotion)
		return
	}
	g.player.Do(c)
}

// share asks for a link to the place that is shown, or to the edge; or to that of another branch.
func (g *Game) share(in input.Intent) {
	ticket := in.Ticket
	if !g.showing() {
		g.desk.Settle(ticket, false, noSource)
		return
	}
	x := g.exhibited
	if k := whole(in.B); k > int64(len(g.family)) {
		g.desk.Settle(ticket, false, "there is no such branch")
		return
	} else if k > 0 {
		x = g.family[k-1]
	}
	at := x.player.Edge()
	if x == g.exhibited && in.A == 0 {
		at = x.player.Place().Position
	}
	switch s := x.src.(type) {
	case Linker:
		if x.player.Header().Caps&trace.CanShare == 0 {
			break
		}
		s.AskLink(at)
		x.sharing = append(x.sharing, ticket)
		return
	case trace.Sharer:
		link, err := s.Link(at)
		g.desk.SettleLink(ticket, link, reason(err))
		return
	}
	g.desk.Settle(ticket, false,
		"only a simulation runs the same everywhere, so only that can be shared as a link")
}

// watchLinks answers those who asked for a link.
func (g *Game) watchLinks() {
	for _, x := range g.family {
		if len(x.sharing) == 0 {
			continue
		}
		if s, ok := x.src.(Linker); ok {
			for link, why, ok := s.Linked(); ok && len(x.sharing) > 0; link, why, ok = s.Linked() {
				g.desk.SettleLink(x.sharing[0], link, why)
				x.sharing = x.sharing[1:]
			}
		}
		if why := x.trouble(); why != "" {
			g.noLinks(x, why)
		}
	}
}

// noLinks tells those who wait for a link that there will be none.
func (g *Game) noLinks(x *exhibit, why string) {
	for _, t := range x.sharing {
		g.desk.Settle(t, false, why)
	}
	x.sharing = nil
}

// placeIn gives the moment that an address asks to look at first; false if it names none.
func placeIn(uri string) (raft.Time, bool) {
	text, ok := valueIn(uri, "at")
	at, err := strconv.ParseInt(text, 10, 53)
	return raft.Time(at), ok && err == nil && at >= 0
}

// valueIn gives what an address has behind a key of its query; false if that is not in it.
func valueIn(uri, key string) (string, bool) {
	_, query, _ := strings.Cut(uri, "?")
	for pair := range strings.SplitSeq(query, "&") {
		if text, ok := strings.CutPrefix(pair, key+"="); ok {
			return text, true
		}
	}
	return "", false
}

// listBranches lists the family for the page.
func (g *Game) listBranches(dst []panel.Branch) []panel.Branch {
	if len(g.family) < 2 {
		return dst
	}
	for i, x := range g.family {
		b := panel.Branch{Name: "Run", On: x == g.exhibited}
		if x.from != nil {
			b.Name, b.What, b.At = "Branch "+strconv.Itoa(i), x.what, x.at
			b.Undone = x.undone
		}
		dst = append(dst, b)
	}
	return dst
}

// several says that something was done, and more of the kind with it.
func several(what string, n int) string {
	if n < 2 {
		return what
	}
	return what + " and " + strconv.Itoa(n-1) + " more"
}

// wording says a command in few words.
func wording(c *trace.Command) string {
	switch c.Kind {
	case trace.CommandCut, trace.CommandHeal, trace.CommandLink:
		between := "→"
		if c.Both {
			between = "–"
		}
		return c.Kind.String() + " " + c.From.String() + between + c.To.String()
	case trace.CommandPropose:
		return "write " + verbatim.Mark(c.Key)
	case trace.CommandRead:
		return "read " + verbatim.Mark(c.Key)
	case trace.CommandHealAll:
		return "heal all"
	case trace.CommandCampaign:
		return "election of " + c.Node.String()
	case trace.CommandTransfer:
		return "hand over to " + c.Node.String()
	case trace.CommandSet:
		return "change of a setting"
	case trace.CommandChange:
		return "membership change"
	case trace.CommandMessage:
		return handWords(c)
	}
	if c.Node != 0 {
		return c.Kind.String() + " " + c.Node.String()
	}
	return c.Kind.String()
}
