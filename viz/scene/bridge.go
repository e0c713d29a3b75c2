package scene

import "slices"

// A partition cuts only the links that exist, so a server that is added later reaches all sides.
// Such a server is a bridge. It is drawn on the largest side, and its links cross the line.

// mayBridge reports whether the server at a place may have been absent when the network was cut.
func (p *Picture) mayBridge(place int) bool {
	founders := p.say.Assessment.Source.Founders
	if p.say.Assessment.Source.RealTime { // unknown, but new servers have the highest IDs
		founders = max(3, len(p.places)/2)
	}
	return p.lay.outer[place] || (founders > 0 && int(p.places[place].ID) > founders)
}

// findSides splits the network without the possible bridges, and then adds them one by one. A
// server remains a bridge if adding it would merge two sides.
func (p *Picture) findSides() {
	w := &p.net
	w.bridge, w.bridges = resize(w.bridge, w.n), w.bridges[:0]
	w.host = max(slices.Index(p.lay.outer, false), 0)
	for i := range w.bridge {
		w.bridge[i] = w.cuts > 0 && p.lay.shows.sides && i != w.host && p.mayBridge(i)
	}
	w.split()

	for i, possible := range w.bridge {
		if !possible {
			continue
		}
		before := w.groups
		w.bridge[i] = false
		w.split()
		if w.groups < before {
			w.bridge[i], w.bridges = true, append(w.bridges, p.places[i].ID)
			w.split()
		}
	}

	// Assign the bridges to the largest side of the partition. The method split puts bridges on the
	// same side as the server w.host, so set w.host to a server on the largest side, and split
	// again.
	sizes := make([]int, w.groups)
	for i, g := range w.group {
		if w.bridge[i] {
			continue
		}
		sizes[g]++
		if sizes[g] >= sizes[w.group[w.host]] {
			w.host = i
		}
	}
	w.split()
}
