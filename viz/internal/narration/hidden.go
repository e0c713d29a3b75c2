package narration

import (
	"strings"

	"github.com/raftarium/raftarium/raft/trace"
)

// Hidden is a set of what is not drawn.
type Hidden uint32

// HideClients hides the clients' requests.
const HideClients Hidden = 1 << 31

// Hide returns the set that contains the given classes of message.
func Hide(classes ...trace.Class) Hidden {
	var h Hidden
	for _, c := range classes {
		h |= 1 << c
	}
	return h
}

// Has reports whether messages of a class are hidden.
func (h Hidden) Has(c trace.Class) bool { return h&(1<<c) != 0 }

// The parts of the picture that can be hidden, besides messages and clients.
const (
	HideTerms    Hidden = 1 << (30 - iota) // term numbers and term colours
	HideRoles                              // crowns and the names of roles
	HideTimers                             // election countdowns and leases
	HideVotes                              // the marks that count a candidate's votes
	HideLogs                               // log cells
	HideValues                             // applied values
	HideCommit                             // whether an entry is committed
	HideCaptions                           // small texts around servers and messages
	// HideSides hides the badges that label each side of a network partition.
	HideSides
	HideViolations // the red marks for safety violations

	// HideParts is the set of all of the above.
	HideParts = HideTerms | HideRoles | HideTimers | HideVotes | HideLogs | HideValues |
		HideCommit | HideCaptions | HideSides | HideViolations | HideYou | HideLabels
)

// HideLabels hides the words of messages, the captions and the legend. It is one of HideParts.
const HideLabels Hidden = 1 << 16

// HideYou hides the visitor's card with its receipts. It is one of HideParts.
const HideYou Hidden = 1 << 18

// hideRule hides the notice about a disabled rule, for a picture whose title replaces it.
const hideRule Hidden = 1 << 19

// HideKey hides the legend's "full legend" button. Exported films set it, because they are not
// interactive.
const HideKey Hidden = 1 << 15

// HidePrints hides the output of a user's program in 'raftarium lab'. It affects only the event
// list.
const HidePrints Hidden = 1 << 20

var hiddenNames = map[string]Hidden{
	"client": HideClients, "terms": HideTerms, "roles": HideRoles, "timers": HideTimers,
	"votes": HideVotes, "logs": HideLogs, "values": HideValues, "commit": HideCommit,

	"captions": HideCaptions, "sides": HideSides, "violations": HideViolations,
	"print": HidePrints, "you": HideYou, "labels": HideLabels, "rule": hideRule,
}

// ParseHidden parses a comma-separated list of message classes (see trace.Class) and of the names
// client, you, print, terms, roles, timers, votes, logs, values, commit, captions, labels, sides,
// rule and violations. It ignores unknown names.
func ParseHidden(commaSeparated string) (h Hidden) {
	for name := range strings.SplitSeq(commaSeparated, ",") {
		name = strings.TrimSpace(name)
		h |= hiddenNames[name]
		for c := trace.ClassHeartbeat; c <= trace.ClassOther; c++ {
			if c.String() == name {
				h |= Hide(c)
			}
		}
	}
	return h
}
