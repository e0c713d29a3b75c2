package viz

import (
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/player"
	"github.com/raftarium/raftarium/viz/scene"
)

const (
	minFrameTime  = 10 * raft.Millisecond // the minimum wall time per frame
	maxFilmFrames = 3000
)

// film is a part of a run that is being exported frame by frame, independently of what the canvas
// shows.
type film struct {
	moments  []player.Moment
	cursor   *world.Cursor
	player   *player.Player
	assessor assessment.Assessor
	book     *panel.Book
	line     *world.Timeline
	past     scene.Past
	picture  scene.Picture
	view     scene.View // the settings that all frames share
	frame    raft.Time  // the wall time for which each frame is shown
}

// beginFilm prepares the export of the current run as an animation, at the current playback speed.
// The animation normally covers the run between the times from and to. If the last argument is
// true, from is instead the animation's duration in wall time, and to is still its end. beginFilm
// returns JSON with the time of each frame, and a [frame, title, text] triple for each change of
// the subtitle.
func (g *Game) beginFilm(from, to, frame raft.Time, last bool) []byte {
	p := g.player
	frame = max(frame, minFrameTime)
	f := &film{cursor: p.Line().Cursor(), frame: frame, view: scene.View{Scale: 1, Playing: true,
		Theme: g.view.Theme, Hidden: g.view.Hidden | narration.HideKey, Layout: g.view.Layout,
		Bodies:  p.Bodies(),
		Measure: g.view.Measure, ExpectsRequests: g.exhibited.expectsRequests()},
		player: p, book: g.book()}

	if last {
		f.moments = p.RetraceLast(to, min(from, maxFilmFrames*frame), frame)
	} else {
		f.moments = p.Retrace(from, to, frame, maxFilmFrames)
	}
	g.film, f.line, f.view.Past = f, p.Line(), &f.past

	b := append([]byte(nil), `{"moments":[`...)
	for i, m := range f.moments {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendInt(b, int64(m.At), 10)
	}

	b = append(b, `],"texts":[`...)
	var previous [2]string
	for i, m := range f.moments {
		f.advance(m)
		title, text := g.subtitle(f.view.Assessment, true)
		if i > 0 && previous == [2]string{title, text} {
			continue
		}
		previous = [2]string{title, text}

		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendInt(append(b, '['), int64(i), 10)
		// AppendText writes the separating commas.
		b = append(panel.AppendText(panel.AppendText(b, title), text), ']')
	}
	return append(b, "]}"...)
}

// drawFilm returns frame k of the film that beginFilm prepared, as SVG. width and height are in CSS
// pixels. If k is past the last frame, it releases the film and returns an empty string.
func (g *Game) drawFilm(k int64, width, height float32, settled bool) string {
	f := g.film
	if f == nil || k >= int64(len(f.moments)) {
		g.film = nil // the film would keep the whole run in memory
		return ""
	}
	m := f.moments[k]
	f.advance(m)
	f.past.Follow(f.line, f.cursor.Ordinal())
	v := f.view
	v.Width, v.Height = clampSide(width), clampSide(height)
	v.Now, v.Speed, v.Wall = m.At, m.Speed, raft.Time(k+1)*f.frame
	if settled { // a still frame should not show a half-finished animation
		v.ReducedMotion, v.Wall = true, 0
	}
	g.buildPicture(&f.picture, f.cursor.State(), v)
	return scene.SVG(&f.picture)
}

// advance moves the film to a moment, and assesses it.
func (f *film) advance(m player.Moment) {
	if m.Ordinal > 0 {
		f.cursor.SeekOrdinal(m.Ordinal)
	} else {
		f.cursor.Forward(m.At)
	}
	k, header := f.cursor.Ordinal(), f.player.Header()
	f.view.Receipts = f.player.ReceiptLog().At(f.view.Receipts[:0], k, m.At)
	in := assessment.Input{State: f.cursor.State(), Header: &header, Now: m.At,
		Receipts: f.view.Receipts, History: f.player.History(), Ordinal: k}
	in.Lost = lostIn(f.book, &in, f.view.Bodies)
	f.view.Assessment = f.assessor.Assess(in)
}

// clampSide limits the width or height of an exported image, in CSS pixels.
func clampSide(n float32) float32 { return min(max(n, 100), 2000) }
