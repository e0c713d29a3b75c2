package panel

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
)

// Service says whether the cluster takes writes. That is apart from the checks: a cluster in which
// nothing works breaks no promise.
type Service struct {
	Writes bool
	Down   raft.Time // for how long it has taken none
	// Unknown is set if the visible members report neither a leader nor an outage.
	Unknown bool
}

// outages are the times in which no write could be committed; the last one may still go on, to -1.
type outages []Stint

// observe takes the state after an event that may have changed it.
func (o *outages) observe(at raft.Time, s *trace.State) {
	k := len(*o)
	down := k > 0 && (*o)[k-1].To < 0
	switch can := !world.Outage(s); {
	case can && down:
		(*o)[k-1].To = at
	case !can && !down:
		if k >= outageLimit {
			*o = append((*o)[:0], (*o)[outageLimit/4:]...)
		}
		*o = append(*o, Stint{at, -1})
	}
}

// at returns how it was at a moment.
func (o outages) at(t raft.Time) Service {
	for k := len(o) - 1; k >= 0; k-- {
		if o[k].From <= t {
			if o[k].To < 0 || t < o[k].To {
				return Service{Down: t - o[k].From}
			}
			break
		}
	}
	return Service{Writes: true}
}

func (v *Service) write(w *writer) {
	w.object("service")
	w.boolAt("writes", v.Writes)
	numberAt(w, "down", int64(v.Down))
	if v.Unknown {
		w.boolAt("unknown", true)
	}
	w.close('}')
}
