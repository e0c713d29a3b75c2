package viz

import (
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/player"
)

// replayView describes the replay that is playing or offered. It returns nil if there is none.
func replayView(p *player.Player) *panel.Replay {
	e, ok := p.Episode()
	if !ok {
		return nil
	}
	view := &panel.Replay{Kind: string(e.Kind), Node: e.Node, Took: e.End - e.Start}
	if r := p.Replaying(); r != nil {
		view.Playing, view.Sampled, view.Progress = true, r.Sampled, r.Played()
		for _, s := range r.Steps() {
			view.Steps = append(view.Steps,
				panel.ReplayStep{After: max(s.At-e.Start, 0), What: s.What, Node: s.Node})
		}
	}
	return view
}
