package history

import (
	"github.com/raftarium/raftarium/internal/explain/condition"
)

// A symptom is a condition that a server's clients experience, such as failed writes. It often has
// the same cause on several servers, and it accompanies every outage.

// isSymptom reports whether an event is a condition of a server that is never given as the cause of
// a change of leader.
func (e *Event) isSymptom() bool {
	kind := e.condition()
	return kind != 0 && e.Peer == 0 && kind.Info().Row.Cause == condition.NoCause
}

// addSymptoms adds each symptom to the outage that accounts for it. The others get episodes, which
// are shared by the servers that had them at the same time.
func (g *grouper) addSymptoms(symptoms []*Event) {
	var own []*Episode
	for _, e := range symptoms {
		nearby := g.around(e.At, e.At)
		outage := latest(nearby, func(p *Episode) bool { return p.accountsFor(e) })
		if outage != nil {
			outage.Events = append(outage.Events, e)
			continue
		}

		p := latest(nearby, func(p *Episode) bool {
			return coincides(p.Events[0], e) && g.ongoing(p.Events[0]) == g.ongoing(e)
		})
		if p == nil {
			own = append(own, g.add(e))
			continue
		}
		p.Servers = insertID(p.Servers, e.Node)
		p.Events = append(p.Events, e)
	}

	for _, p := range own {
		g.describeCondition(p, p.Events[0].condition().Info().Row.Title)
	}
}

// accountsFor reports whether the episode is an outage during which some requests failed.
func (p *Episode) accountsFor(e *Event) bool {
	if p.Outage == nil && p.Kind != Outage {
		return false
	}
	return e.isAboutRequests() && e.At >= p.From-margin && e.Until <= p.Until+reconnectTime
}

func (e *Event) isAboutRequests() bool {
	return e.is(condition.WritesFail) || e.is(condition.ReadsFail)
}
