package viz

import (
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/world"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/player"
	"github.com/raftarium/raftarium/viz/scene"
)

const (
	filmLeast = 10 * raft.Millisecond // of wall time that a frame stands
	filmMost  = 3000                  // frames
)

// film is a part of a run that is drawn frame by frame, whatever the stage shows meanwhile.
type film struct {
	moments []player.Moment
	cursor  *world.Cursor
	picture scene.Picture
	view    scene.View // what all frames have in common
	frame   raft.Time  // how long each is shown
}

// beginFilm plans a film of the run that is shown, from one moment to another at the speed shown.
// If last is set, from is the length of the film in wall time, and the film ends at to. It returns
// the moments of the frames, and the texts below them: [frame, title, text] for each change.
func (g *Game) beginFilm(from, to, frame raft.Time, last bool) []byte {
	p := g.player
	frame = max(frame, filmLeast)
	f := &film{cursor: p.Line().Cursor(), frame: frame, view: scene.View{Scale: 1, Playing: true,
		Theme: g.view.Theme, Hidden: g.view.Hidden, Layout: g.view.Layout, Bodies: p.Bodies()}}
	if last {
		f.moments = p.RetraceLast(to, min(from, filmMost*frame), frame)
	} else {
		f.moments = p.Retrace(from, to, frame, filmMost)
	}
	g.film = f
	b := append([]byte(nil), `{"moments":[`...)
	for i, m := range f.moments {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendInt(b, int64(m.At), 10)
	}
	b = append(b, `],"texts":[`...)
	var said panel.Why
	for i, m := range f.moments {
		f.cursor.Forward(m.At)
		w := panel.WhyNow(f.cursor.State(), p.Bodies(), g.exhibited.actAfter(f.cursor.Ordinal()))
		if i > 0 && w == said {
			continue
		}
		if i > 0 {
			b = append(b, ',')
		}
		said = w
		b = strconv.AppendInt(append(b, '['), int64(i), 10)
		b = append(panel.AppendText(panel.AppendText(b, w.Title), w.Text), ']') // with commas
	}
	return append(b, "]}"...)
}

// drawFilm returns frame k of the film that was planned last, as SVG; width and height are in CSS
// pixels. After the last frame it returns nothing and forgets the film.
func (g *Game) drawFilm(k int64, width, height float32, settled bool) string {
	f := g.film
	if f == nil || k >= int64(len(f.moments)) {
		g.film = nil // it keeps a whole run in memory
		return ""
	}
	m := f.moments[k]
	f.cursor.Forward(m.At)
	v := f.view
	v.Width, v.Height = side(width), side(height)
	v.Now, v.Speed, v.Wall = m.At, m.Speed, raft.Time(k+1)*f.frame
	v.ReducedMotion = settled // a frame that stands for a while shows no animation half done
	scene.Build(&f.picture, f.cursor.State(), v)
	return scene.SVG(&f.picture)
}

// side keeps the width or the height of a drawing within bounds.
func side(n float32) float32 { return min(max(n, 100), 2000) }
