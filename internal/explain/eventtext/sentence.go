package eventtext

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Sentence tells an event in plain words, and names the section of the paper ("5.2") or thesis
// ("thesis 9.6") that it rests on, or none. The text goes on where the name of Subject's server
// left off; without a subject it is a whole sentence. s is the state just before the event, and
// adds detail; it may be nil, and the state just behind the event does less well but says nothing
// wrong.
func Sentence(ev *trace.Event, s *trace.State, v Voice) (text, section string) {
	text, section = eventText(ev, s, v)
	if v.Forwards && mayForward(ev) {
		text += "; it may forward the request to the leader"
	}
	return text, section
}

// eventText chooses the words for an event by its kind.
func eventText(ev *trace.Event, s *trace.State, v Voice) (text, section string) {
	switch b := ev.Body.(type) {
	case trace.Decided:
		if ev.How == trace.Sampled {
			return observedText(ev.ID.Node, &b.Note), ""
		}
		if ev.How == trace.Inferred {
			return inferredText(ev.ID.Node, &b.Note), sectionOf(&b.Note, facts.Node(s, ev.ID.Node))
		}
		return decidedText(ev, &b.Note, s, v), sectionOf(&b.Note, facts.Node(s, ev.ID.Node))
	case trace.Sent, trace.Delivered, trace.Dropped, trace.Duplicated, trace.Rescheduled,
		trace.Flow:
		return carriedText(ev, s), ""
	case trace.Invoked, trace.Requested, trace.Answered, trace.Returned:
		return clientText(ev, s, v), ""
	case trace.Violation:
		return b.Text, b.Section
	case trace.LinkSet:
		return linkText(&b, s), ""
	case trace.SettingChanged:
		return settingText(&b), ""
	case trace.DiskSet:
		return fmt.Sprintf("The disk of %v %s", b.Node, diskWay(&b.Disk)), ""
	case trace.ClockSet:
		return fmt.Sprintf("The clock of %v %s", b.Node, clockWay(b.Clock)), ""
	case trace.Saved, trace.SaveFailed, trace.Applied, trace.Loaded:
		return diskText(ev), ""
	case trace.Silent:
		if why := factOf(facts.Node(s, b.Node), trace.FactNotVisible); why != "" {
			return "is not visible from here: " + why, ""
		}
		if why := factOf(facts.Node(s, b.Node), trace.FactNoAnswer); why != "" {
			return "does not answer: " + why, ""
		}
		return lifeText(ev), ""
	case trace.Crashed:
		return crashedText(&b, facts.Node(s, b.Node)), ""
	case trace.Started, trace.Paused, trace.Resumed, trace.Stopped:
		return lifeText(ev), ""
	}
	if m, ok := ev.Body.(trace.Measured); ok {
		return measuredText(&m, s), ""
	}
	return besideText(ev), ""
}

// Subject gives the server that a sentence is about; 0 if it is about none or several.
func Subject(ev *trace.Event) raft.NodeID {
	switch b := ev.Body.(type) {
	case trace.Crashed:
		return b.Node
	case trace.Paused:
		return b.Node
	case trace.Resumed:
		return b.Node
	case trace.Silent:
		return b.Node
	case trace.Measured:
		return b.Node
	case trace.Printed:
		return b.Node
	case trace.Violation, trace.Caption, trace.KeyFrame, trace.Accepted, trace.Refused,
		trace.Missed,
		trace.LinkSet, trace.Dropped, trace.Duplicated, trace.Rescheduled, trace.Flow,
		trace.Invoked,
		trace.Returned:
		return 0
	}
	if world.IsServer(ev.ID.Node) {
		return ev.ID.Node
	}
	return 0
}

// Line tells an event in one line: its time, its server, its sentence, the section. s and v are as
// for Sentence. If the sentence omits its reason, the line also omits the section of that rule.
func Line(ev *trace.Event, s *trace.State, v Voice) string {
	text, section := Sentence(ev, s, v)
	if d, ok := ev.Body.(trace.Decided); ok && v.Distrusts(&d.Note) {
		// A sentence that never states a reason is the same with and without the bug. It keeps its
		// reference to the Raft paper.
		v.Bug = ""
		if withReason, _ := Sentence(ev, s, v); withReason != text {
			section = ""
		}
	}
	who := ""
	if id := Subject(ev); id != 0 {
		who = id.String()
	}
	if section != "" {
		text += " (" + section + ")"
	}
	at := Moment(ev.At)
	return strings.Repeat(" ", max(9-len(at), 0)) + at + "  " + who +
		strings.Repeat(" ", max(3-len(who), 0)) + " " + text
}

// lifeText tells of the beginning, the end and the pauses of a server.
func lifeText(ev *trace.Event) string {
	switch b := ev.Body.(type) {
	case trace.Started:
		return startedText(&b)
	case trace.Paused:
		return "is paused: it keeps its memory but does nothing"
	case trace.Resumed:
		return "resumes where it was paused"
	case trace.Stopped:
		return "has shut down cleanly"
	}
	return "is not responding: it may or may not be running"
}

func startedText(b *trace.Started) string {
	verb := "starts"
	if b.Restart {
		verb = "restarts"
	}
	last := b.Base.Index
	if k := len(b.Runs); k > 0 {
		last = b.Runs[k-1].To
	}
	if b.Term == 0 && last == 0 {
		return verb + " without saved data"
	}
	vote := "no vote"
	if b.Vote != 0 {
		vote = "its vote for " + b.Vote.String()
	}
	return fmt.Sprintf("%s with the data it had saved: term %d, %s and %s", verb, b.Term, vote,
		logUpTo(last))
}

// logUpTo names a log by where it ends.
func logUpTo(last raft.Index) string {
	if last == 0 {
		return "an empty log"
	}
	return fmt.Sprintf("its log up to entry %d", last)
}

// crashedText describes a crash. n is the server before the crash, or nil if that is not known.
func crashedText(b *trace.Crashed, n *trace.NodeState) string {
	text, back := "crashes", b.Stays
	switch b.Why {
	case downcause.Killed:
		text, back = "is killed", false
	case downcause.Died:
		text = "dies"
	case downcause.PowerLost:
		text = "loses power"
	case downcause.DiskError:
		text = "stops because its disk has failed"
	case downcause.DamagedLog:
		text, back = "cannot start because its log is damaged", false
	case downcause.Wiped:
		text, back = "loses its disk with all data", false
		if n != nil && n.Store == "memory" {
			text = "is down permanently and has lost its data, which was in memory"
		}
	case downcause.DataLost:
		text, back = "cannot return, because its log files are missing", false
	case downcause.Removed:
		text, back = "is no longer a member of the cluster", false
	case downcause.Broken:
		text, back = "is stopped because an invariant is broken", false
	}
	switch {
	case b.Losing > 0:
		text += fmt.Sprintf("; %s may be lost",
			count(b.Losing, "unfinished write", "unfinished writes"))
	case back:
		text += "; it stays down until it is restarted"
	}
	return text
}

// diskText tells what a host has done for its node.
func diskText(ev *trace.Event) string {
	switch b := ev.Body.(type) {
	case trace.Saved:
		vote := ""
		if b.Vote != 0 {
			vote = ", its vote for " + b.Vote.String()
		}
		return fmt.Sprintf("has saved term %d%s and %s", b.Term, vote, logUpTo(b.Last.Index))
	case trace.SaveFailed:
		return "cannot save: " + b.Err
	case trace.Applied:
		return "applies " + entries(b.From, b.To) + " to its state machine"
	case trace.Loaded:
		return fmt.Sprintf("loads the snapshot up to entry %d into its state machine",
			b.Snapshot.Index)
	}
	return ""
}

// diskWay tells how a disk works from now on.
func diskWay(d *trace.Disk) string {
	switch {
	case d.Stuck:
		return "hangs"
	case d.Full:
		return "is full"
	case d.Failing:
		return "fails"
	case d.Damage >= trace.DamageEmpty:
		return exchanged[d.Damage-trace.DamageEmpty]
	case d.Damage != trace.DamageNone:
		return "is damaged"
	case d.Slow > 0:
		return "takes " + status.Span(d.Slow) + " longer for each write"
	}
	return "works normally"
}

// exchanged tells what a server will find at its next start instead of its disk.
var exchanged = [...]string{"is replaced by an empty one", "is replaced by an older copy",
	"has become read-only", "is replaced by another server's disk"}

// clockWay tells how a clock goes from now on.
func clockWay(c trace.NodeClock) string {
	switch {
	case c.Skew > 0:
		return "is " + status.Span(c.Skew) + " ahead"
	case c.Skew < 0:
		return "is " + status.Span(-c.Skew) + " behind"
	case c.Drift > 0:
		return share("runs ", uint32(c.Drift)) + " too fast"
	case c.Drift < 0:
		return share("runs ", uint32(-int64(c.Drift))) + " too slow"
	}
	return "is correct"
}

// besideText tells what lies beside the run.
func besideText(ev *trace.Event) string {
	switch b := ev.Body.(type) {
	case trace.Caption:
		return b.Text
	case trace.Printed:
		return "prints: " + verbatim.Mark(trace.PlainText(b.Text))
	case trace.NewHistory:
		return "The cluster was restored, wiped or replaced, so a new history begins: " + b.Why
	case trace.KeyFrame:
		return "From here on the whole state is known again"
	case trace.Missed:
		if b.Count == 0 {
			return fmt.Sprintf("From here on, events of %v are left out", ev.ID.Node)
		}
		text := count(b.Count, "event", "events")
		if world.IsServer(ev.ID.Node) {
			text += " of " + ev.ID.Node.String()
		}
		if text += " are missing here"; b.Count == 1 {
			text = strings.Replace(text, " are missing", " is missing", 1)
		}
		if b.Why != "" {
			text += ": " + b.Why
		}
		return text
	case trace.Accepted:
		return fmt.Sprintf("Command %d was accepted", b.Command)
	case trace.Refused:
		return "Refused: " + b.Why
	case nil:
		return "an empty event"
	}
	return fmt.Sprintf("an event of a kind that this version does not know (%d)",
		uint8(ev.Body.Kind()))
}

// linkText tells how a link is from now on.
func linkText(l *trace.LinkSet, s *trace.State) string {
	link := fmt.Sprintf("The link from %v to %v", l.From, l.To)
	switch {
	case l.Link.Cut:
		return link + " is cut"
	case s != nil && facts.Link(s, l.From, l.To).Cut:
		return link + " is healed"
	case l.Link.Clog:
		return link + " is clogged: messages on it wait"
	}
	text := fmt.Sprintf("%s takes %s", link, status.Span(l.Link.Delay))
	if l.Link.Jitter > 0 {
		text = fmt.Sprintf("%s takes %d to %s", link, int64(l.Link.Delay/raft.Millisecond),
			status.Span(l.Link.Delay+l.Link.Jitter))
	}
	return text + share(", loses ", l.Link.Loss) + share(", duplicates ", l.Link.Duplicate) +
		share(", reorders ", l.Link.Reorder)
}

// share gives parts per million as per cent; nothing for none.
func share(text string, ppm uint32) string {
	switch {
	case ppm == 0:
		return ""
	case ppm < 100:
		return fmt.Sprintf("%s%d ppm", text, ppm)
	case ppm%10_000 == 0:
		return fmt.Sprintf("%s%d %%", text, ppm/10_000)
	}
	part := strings.TrimSuffix(strconv.FormatUint(uint64(ppm%10_000/100+100), 10)[1:], "0")
	return fmt.Sprintf("%s%d.%s %%", text, ppm/10_000, part)
}

// CutText tells several changes of links in one sentence, as somebody made them at one moment: S1
// and S2 are cut from S3, S4 and S5. Empty for none.
func CutText(links []trace.LinkSet) string {
	if len(links) == 0 {
		return ""
	}
	isCut, mixed := links[0].Link.Cut, false
	var ids []raft.NodeID
	for _, l := range links {
		mixed = mixed || l.Link.Cut != isCut
		ids = append(insert(ids, l.From), l.To)
		ids = insert(ids[:len(ids)-1], l.To)
	}
	if mixed {
		return fmt.Sprintf("%s change", count(len(links), "link", "links"))
	}
	verb := "cut off from"
	if !isCut {
		verb = "reconnected to"
	}
	if len(links) == 1 {
		return linkText(&links[0], nil)
	}
	if a, b, ok := halves(ids, links); ok {
		is := "are"
		if len(a) == 1 {
			is = "is"
		}
		return fmt.Sprintf("%s %s %s %s", namesOrCount(a), is, verb, namesOrCount(b))
	}
	pairs := map[[2]raft.NodeID]bool{} // both ways are one link
	for _, l := range links {
		pairs[[2]raft.NodeID{min(l.From, l.To), max(l.From, l.To)}] = true
	}
	if len(pairs) == 1 {
		return fmt.Sprintf("%v is %s %v", ids[0], verb, ids[1])
	}
	if isCut {
		return fmt.Sprintf("%d links among %s are cut", len(pairs), namesOrCount(ids))
	}
	return fmt.Sprintf("%d links among %s are healed", len(pairs), namesOrCount(ids))
}

// insert puts an id into a sorted list, once.
func insert(ids []raft.NodeID, id raft.NodeID) []raft.NodeID {
	for i, k := range ids {
		if k == id {
			return ids
		}
		if k > id {
			ids = append(ids, 0)
			copy(ids[i+1:], ids[i:])
			ids[i] = id
			return ids
		}
	}
	return append(ids, id)
}

// halves divides servers in two so that the links are all those between the two, both ways; false
// if that cannot be.
func halves(ids []raft.NodeID, links []trace.LinkSet) (a, b []raft.NodeID, ok bool) {
	first := ids[0]
	across := func(x, y raft.NodeID) bool {
		for _, l := range links {
			if l.From == x && l.To == y {
				return true
			}
		}
		return false
	}
	for _, id := range ids {
		if id != first && across(first, id) {
			b = append(b, id)
		} else {
			a = append(a, id)
		}
	}
	if len(links) != 2*len(a)*len(b) {
		return nil, nil, false
	}
	for _, x := range a {
		for _, y := range b {
			if !across(x, y) || !across(y, x) {
				return nil, nil, false
			}
		}
	}
	if len(a) > len(b) {
		a, b = b, a
	}
	return a, b, true
}
