package viz

import (
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/panel"
)

// The questions of Ask.
const (
	// AskSearch asks for what is told of the run in which the text occurs.
	AskSearch = "search"
	// AskWhy asks one of the questions of status.Why, which is the text, about A.
	AskWhy = "why"
	// AskMoment asks for the state that is shown, with the newest bodies, as an event that is a key
	// frame in the encoding of package trace and not as JSON: the kit begins a simulation with it.
	AskMoment = "moment"
	// AskTree asks how the run and its branches hang together.
	AskTree = "tree"
	// AskPicture asks for the picture of a branch, by its place in the list, A, as SVG of B by C
	// CSS pixels.
	AskPicture = "picture"
	// AskFilm plans a film from moment A to moment B at the speed shown, with C microseconds for
	// each frame. With any text, A is the length of the film, which ends at B. The answer has the
	// moments of the frames and the texts below them (film.go).
	AskFilm = "film"
	// AskFrame asks for frame A of that film, as SVG of B by C CSS pixels. With any text, the
	// animations in it have ended.
	AskFrame = "frame"
	// AskClients asks for what clients asked and were told from the event of ordinal A on, as a
	// batch of package livelinear and not as JSON.
	AskClients = "clients"
)

// askEvent requests the ID and the time of the event with ordinal A, and the server that it is
// about. The source view looks up the event's lines with them.
const askEvent = "event"

// askEpisode requests the events of an episode. The text is the key of its row.
const askEpisode = "episode"

// askEntry requests the key of the log entry that is drawn at A, B, in device pixels.
const askEntry = "entry"

// askSequence requests the sequence diagram for a panel of A by B CSS pixels. C is Until of
// sequencepanel.Request, and the text has Unfolded and SetUpEnd, separated by a semicolon. There is
// no answer if the picture has not changed.
const askSequence = "sequence"

// askSequenceDetails is like askSequence, but requests the details instead of the summary.
const askSequenceDetails = "sequenceDetails"

// askSequenceRows exports the rows from A up to B of that picture. The text names the format.
const askSequenceRows = "sequenceRows"

// Ask answers at once, as JSON, a question about the run that is watched, which changes nothing.
// Nil is no answer: nothing is watched, or there is no such question.
func (g *Game) Ask(what string, a, b, c float64, text string) []byte {
	if g.player == nil || !g.player.Ready() || g.book() == nil || len(text) > textLimit {
		return nil
	}
	switch what {
	case askSequence, askSequenceDetails:
		return g.drawSequence(int(whole(a)), int(whole(b)), uint64(whole(c)), text,
			what == askSequenceDetails)
	case askSequenceRows:
		return g.sequence.panel.Export(text, int(whole(a)), int(whole(b)))
	case AskSearch:
		f := g.book().Search(text, uint32(g.view.Hidden), g.player.Ordinal())
		own := g.labels()
		for i, r := range f.Rows {
			f.Rows[i].Name, f.Rows[i].Text = own.ServerNames().Relabel(r.Name), own.Relabel(r.Text)
		}
		return f.Append(nil)
	case askEpisode:
		return g.book().AppendEpisode(nil, text, g.player.Ordinal())
	case AskWhy:
		g.assess()
		answer := status.Why(g.view.Assessment, text, uint64(whole(a)))
		if own := g.labels(); own.Names != nil {
			return panel.AppendAnswer(nil, &answer, own.ServerNames())
		}
		return panel.AppendAnswer(nil, &answer, g.names())
	case AskMoment:
		var enc trace.Encoder
		return enc.Append(nil, &trace.Event{Body: trace.KeyFrame{State: g.state(),
			Bodies: g.player.Bodies().Newest(momentBodies)}})
	case AskTree:
		return panel.AppendTree(nil, g.tree())
	case AskPicture:
		return panel.AppendText(nil, g.preview(whole(a), float32(b), float32(c)))
	case AskFilm:
		return g.beginFilm(raft.Time(whole(a)), raft.Time(whole(b)), raft.Time(whole(c)),
			text != "")
	case AskFrame:
		return panel.AppendText(nil, g.drawFilm(whole(a), float32(b), float32(c), text != ""))
	case askEvent:
		return g.identify(uint64(whole(a)))
	case askEntry:
		return g.entryAt(float32(a), float32(b))
	case AskClients:
		return g.clients(uint64(whole(a)))
	}
	return nil
}

// identify answers askEvent with an array: the ID's three parts, the time, the server or 0, and
// the subject and the text of the event's sentence.
func (g *Game) identify(k uint64) []byte {
	ev, ok := g.player.Event(k)
	if !ok {
		return nil
	}
	server := eventtext.Subject(&ev)
	if v, ok := ev.Body.(trace.Violation); ok && len(v.Nodes) > 0 {
		server = v.Nodes[0]
	}
	b := []byte{'['}
	for _, n := range []uint64{uint64(ev.ID.Node), uint64(ev.ID.Boot), ev.ID.N, uint64(ev.At),
		uint64(server)} {
		b = append(strconv.AppendUint(b, n, 10), ',')
	}
	told := panel.Tell(g.book(), k, &ev)
	own := g.labels()
	b = panel.AppendText(b[:len(b)-1], own.ServerNames().Relabel(told.Name))
	b = panel.AppendText(b, own.Relabel(told.Text))
	return append(b, ']')
}

// momentBodies is how many bytes of bodies AskMoment gives.
const momentBodies = 256 << 10
