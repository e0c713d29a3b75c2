package status

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
)

func (c on) fault(kind assessment.FaultKind) bool { return c.f.Kind == kind }

// The faults of servers and links.
var (
	VotersDown = &Kind{name: "reach.down", about: OfFault, long: "{servers} {is|are} down.",
		holds: func(c on) bool { return c.fault(assessment.ServersDown) }}
	VotersGone = &Kind{name: "reach.gone", about: OfFault,
		long:  "{servers} {is|are} down and cannot restart.",
		holds: func(c on) bool { return c.fault(assessment.ServersGone) }}
	VotersPaused = &Kind{name: "reach.paused", about: OfFault, long: "{servers} {is|are} paused.",
		holds: func(c on) bool { return c.fault(assessment.ServersPaused) }}
	CutOff = &Kind{name: "reach.cutOff", about: OfFault,
		long:  "{servers} {is|are} cut off from {peers}.",
		holds: func(c on) bool { return c.fault(assessment.LinksCut) }}
	RepliesCut = &Kind{name: "reach.repliesCut", about: OfFault,
		long:  "The messages of {peers} reach {servers}, but the replies do not get back.",
		holds: func(c on) bool { return c.fault(assessment.RepliesCut) }}
	MessagesCut = &Kind{name: "reach.messagesCut", about: OfFault,
		long:  "The messages of {peers} do not reach {servers}.",
		holds: func(c on) bool { return c.fault(assessment.MessagesCut) }}
)

// CutsToo follows a reason that names stopped servers, which would suggest that starting them is
// the remedy.
var CutsToo = &Kind{name: "reach.cutsToo",
	long: "Bringing servers back is not enough, because links are cut too.",
	holds: func(c on) bool {
		return c.a.Find(func(s *server) bool { return !s.MayRun() }) != nil && c.a.CutsAlsoStall()
	}}

// describe returns a statement for each of the faults that were found for a server, which may be
// nil.
func describe(a *assessment.Assessment, s *server, faults []assessment.Fault) (all []Statement) {
	for i := range faults {
		if f := &faults[i]; f.Kind == assessment.DiskBlocked {
			all = append(all, DiskFault.About(a, of(a.Server(f.Servers.IDs()[0]))))
		} else {
			all = append(all, First(a, Subject{Server: s, Fault: f}, VotersGone, VotersDown,
				VotersPaused, CutOff, RepliesCut, MessagesCut))
		}
	}
	return all
}

// FaultAround returns the statement of the first kind that is true of the voters of s, or of
// the cluster's voters if s is nil. It returns the zero Statement if there is none.
func FaultAround(a *assessment.Assessment, s *assessment.Server, kinds ...*Kind) Statement {
	all := describe(a, s, a.FaultsAround(s))
	for _, k := range kinds {
		if i := slices.IndexFunc(all, func(f Statement) bool { return f.Kind == k }); i >= 0 {
			return all[i]
		}
	}
	return Statement{}
}

// faultAgain is Again for a statement about a fault.
func (s *Statement) faultAgain(a *assessment.Assessment) Statement {
	return FaultAround(a, a.Server(s.Server), s.Kind)
}
