package pageserver

// This file removes what quotes the user's source code or variables from a verdict.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft/trace"
)

// hiddenError replaces the status of a failed build or trial run for a page without the token.
const hiddenError = "The program could not be tested. The terminal shows the error."

// withoutEffects returns a copy of a verdict without the effects of its lines and without its
// example, which quote the program's variables. The verdict may be nil.
func withoutEffects(original *verdict.Verdict) *verdict.Verdict {
	if original == nil {
		return nil
	}
	v := *original
	v.Story, v.Example = slices.Clone(v.Story), nil
	for i := range v.Story {
		lines := slices.Clone(v.Story[i].Lines)
		for k := range lines {
			lines[k].Effect = ""
		}
		v.Story[i].Lines = lines
	}
	return &v
}

// withoutOutput returns a copy of a verdict without the program's prints and stack traces. Debug
// output has variables, and the stack traces of Python and Node.js quote source lines. The verdict
// may be nil.
func withoutOutput(original *verdict.Verdict) *verdict.Verdict {
	if original == nil {
		return nil
	}
	v := *original
	v.Prints, v.Detail = nil, ""
	return &v
}

func isPrint(ev trace.Event) bool { return ev.Body.Kind() == trace.KindPrinted }
