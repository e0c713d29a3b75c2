package viz

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/servernames"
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

// buildPicture is scene.Build with the progress reports and the server names of the current source.
func (g *Game) buildPicture(p *scene.Picture, s *trace.State, v scene.View) {
	if g.player != nil {
		h := g.player.Header()
		v.Progress = facts.ProgressReportsOf(&h)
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
	answer, names := status.Subtitle(a, playing), g.names()
	return names.Relabel(answer.Title.Title()), names.Relabel(answer.Text())
}
