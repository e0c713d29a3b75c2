package decision

// This file explains a server that leaves out a peer when it asks for votes or counts copies.

var (
	sendsVoteRequest = call{pattern(`\.sendrequestvote\(`)}
	loops            = pattern(`^(?:for|while)\b|\.(?:foreach|map)\(`)
)

// matchEquality matches source code that compares a match index with == or ===.
var matchEquality = pattern(`match\w*(?:\[[^=]*\]|\.get\(\w+\))? *===? *\w|=== *[\w.]*match`)

// uncountedCopy proposes the comparison that counted only followers with one exact index, if any.
func (x *explainer) uncountedCopy() {
	x.follow(x.during(func(e *event) bool {
		return e.statement != nil && matchEquality.MatchString(e.text)
	}), 1, aboutCommitOrLog)
}

// unaskedPeer proposes the loop that sent the vote requests of x.focus, but not to every peer.
func (x *explainer) unaskedPeer() {
	for e := x.during(sendsVoteRequest.ran); e != nil; e = e.caller {
		for c := e; c != nil; c = c.previous {
			if c.statement != nil && loops.MatchString(c.text) &&
				(c.Number == e.Number || c.indent < e.indent) {
				x.remarked(c, "leaves out a peer")
				x.add(e, 0.7)
				return
			}
		}
	}
	x.omitted(askingForVotes)
}
