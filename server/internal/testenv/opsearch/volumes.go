package opsearch

// This file starts all servers without their volumes, and checks the rule of the data marker.

import (
	"slices"
	"strings"
)

// markerName is the name of every data marker in the servers' messages.
const markerName = "MARKER"

// markerPath returns the value of founders.Settings.Marker.
func (r *replica) markerPath() string {
	if r.group == 0 && r.server.marked {
		return markerName
	}
	return ""
}

func (c *cluster) isUnmounted() bool {
	return slices.ContainsFunc(c.servers, func(s *server) bool { return s.volume != nil })
}

// volumeMoves returns the moves that unmount or mount all volumes.
func (c *cluster) volumeMoves() []Move {
	switch {
	case c.isUnmounted():
		return []Move{{Verb: "mount-all"}}
	case c.Start.Markers && c.histories[0].last() > 0:
		return []Move{{Verb: "unmount-all"}}
	}
	return nil
}

// unmountAll is a power failure after which every server has an empty mount point.
func (c *cluster) unmountAll() {
	running := c.stopAll()
	for _, s := range c.servers {
		if s.dirs[0].used {
			s.volume = new(s.dirs)
			s.dirs, s.isNew = [groups]directory{{used: true, wiped: true}, {wiped: true}}, false
		}
	}
	for _, s := range running {
		s.start()
	}
}

// mountAll follows the advice of founders.DescribeMissingData. A server that has voted or received
// entries keeps its new directory, which counts as the loss of its volume.
func (c *cluster) mountAll() {
	running := c.stopAll()
	for _, s := range c.servers {
		isUnused := s.dirs[0].image.Vote == 0 && s.dirs[0].lastIndex() == 0
		if s.volume != nil && isUnused {
			s.dirs = *s.volume
		}
		s.volume = nil
	}
	c.checkSurvivors()
	for _, s := range running {
		s.start()
	}
}

// stopAll stops all servers, and returns those that were running.
func (c *cluster) stopAll() (running []*server) {
	for _, s := range c.servers {
		if s.running() {
			running = append(running, s)
		}
		s.stop()
	}
	return running
}

// mountAsAdvised mounts the volumes if a message advises that, and reports whether it did.
func (c *cluster) mountAsAdvised() bool {
	if !c.isUnmounted() || !c.advises("volumes are not mounted") {
		return false
	}
	c.logf("REMEDY: mount the volumes")
	c.mountAll()
	return true
}

// startOverAsAdvised deletes the markers if a message advises that, and no data is left. It reports
// whether it did.
func (c *cluster) startOverAsAdvised() bool {
	hasData := func(s *server) bool { return !s.stray && s.dirs[0].lastIndex() > 0 }
	if slices.ContainsFunc(c.servers, hasData) || !c.advises("To start over") {
		return false
	}

	c.logf("REMEDY: start over")
	for _, s := range c.servers {
		s.marked = false
	}
	for _, s := range c.stopAll() {
		s.start()
	}
	return true
}

// advises reports whether a message of any running replica contains the words.
func (c *cluster) advises(words string) bool {
	for r := range c.replicas {
		for _, m := range r.gate.mismatches() {
			if strings.Contains(m.Text, words) {
				return true
			}
		}
	}
	return false
}

// checkMarkers checks a leader of the first group that was elected with an empty log. No server
// with a marker may have voted for it. If the cluster has committed entries, its initial voters
// must not have elected that leader.
func (r *replica) checkMarkers() {
	if r.group > 0 || r.status.Last.Index > 1 || !r.Start.Markers {
		return
	}

	for _, s := range r.servers {
		if im := &s.dirs[0].image; s.marked && im.Term == r.status.Term && im.Vote == r.server.id {
			r.fail("safe", "%v has a marker, but has elected the empty %v", s.id, r.server.id)
		}
	}
	if h := &r.histories[0]; h.last() > 0 && slices.Equal(r.config.Voters, h.founders) {
		r.fail("safe", "the initial voters have elected the empty %v again", r.server.id)
	}
}

// createMarker does what a server does once its first group has a durable entry.
func (r *replica) createMarker() {
	if r.group == 0 && r.Start.Markers {
		r.server.marked = true
	}
}
