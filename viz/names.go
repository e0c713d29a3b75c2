package viz

import (
	"cmp"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/labels"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

// names returns the names under which the servers of the current source are shown.
func (g *Game) names() servernames.Names {
	if g.player == nil {
		return nil
	}
	h := g.player.Header()
	return servernames.Of(&h)
}

// labels returns the names and numbers of the analysis board, or the zero Labels if it is not open.
func (g *Game) labels() labels.Labels { return *cmp.Or(g.view.Annotation.Labels, &labels.Labels{}) }

// buildPicture is scene.Build with the progress reports and the server names of the current source.
func (g *Game) buildPicture(p *scene.Picture, s *trace.State, v scene.View) {
	if g.player != nil {
		h := g.player.Header()
		v.Progress = facts.ProgressReportsOf(&h)
	}
	if own := g.view.Annotation.Labels; own != nil { // also for films, which have no annotation
		v.Labels = own
	}
	scene.Build(p, s, v)
	if names := g.names(); names != nil {
		for i := range p.Shapes {
			p.Shapes[i].Text = names.Relabel(p.Shapes[i].Text)
		}
	}
}

// subtitle returns the text below a picture of a moment, with the server names of the current
// source.
func (g *Game) subtitle(a *assessment.Assessment, playing bool) (title, text string) {
	answer := status.Subtitle(a, playing)
	return g.relabel(answer.Title.Title()), g.relabel(answer.Text())
}

// relabel returns a text with the names and numbers under which the current source is shown.
func (g *Game) relabel(text string) string {
	own := g.labels()
	return own.Relabel(g.names().Relabel(text))
}
