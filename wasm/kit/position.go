//go:build js

package main

import (
	"cmp"
	"strconv"
	"syscall/js"

	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/internal/learn/board/notation"
	"github.com/raftarium/raftarium/internal/learn/board/replay"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

type object = map[string]any

// askPosition answers {position: text} with a board.Analysis. It answers {position: text, run:
// "history"} and {position: text, run: "erase", index, term} with a replay.Run. With {link: true},
// the text keeps the meaning that it had in released links, and {call: true} marks the argument of
// position(). The response is {analysed: result}, or {analysed: {error, line}}; line is set only if
// the text is invalid.
func askPosition(request js.Value) {
	js.Global().Call("postMessage", object{"analysed": answerPosition(request)})
}

func answerPosition(request js.Value) object {
	read := notation.Read
	if request.Get("link").Truthy() {
		read = notation.ReadLink
	} else if request.Get("call").Truthy() {
		read = notation.ReadCall
	}
	r, invalid := read(request.Get("position").String())
	if invalid != nil {
		return object{"error": invalid.Error(), "line": invalid.Line}
	}

	verbatim.SetEnabled(true) // the visitor's names are never translated
	defer verbatim.SetEnabled(false)
	if !request.Get("run").Truthy() {
		return analysisObject(r)
	}

	p := r.Position
	a := board.Analyse(p)
	var run *replay.Run
	var err error
	if request.Get("run").String() == "erase" {
		run, err = replay.Erasure(p, a, raft.Index(intOf(request.Get("index"))),
			raft.Term(intOf(request.Get("term"))))
	} else {
		run, err = replay.History(p, a)
	}
	if err != nil {
		return object{"error": plain(err)}
	}

	return object{"uri": run.URI, "position": float64(run.Position), "end": float64(run.End),
		"steps": mapArray(run.Steps, func(s replay.Step) any {
			return object{"at": float64(s.At), "text": s.Text, "spotlight": s.Spotlight}
		})}
}

func analysisObject(r *notation.Reading) object {
	p := r.Position
	a := board.Analyse(p)
	drawn := cmp.Or(a.Filled, p)
	given := *p // without the logs that were chosen for unknown ones
	given.NamedTerm = p.Term()
	short := p.Shortened()

	var indexes, terms []any
	for i := range board.MaxEntries + 1 {
		indexes = append(indexes, p.LastIndex(i))
	}
	for term := range raft.Term(board.MaxTerm + 1) {
		terms = append(terms, p.OwnTerm(term))
	}

	return object{
		"text": r.Source, "query": notation.Query(drawn), "plain": r.IsPlain(),
		"givenQuery": notation.Query(&given), "indexes": indexes, "terms": terms,
		"notes": arrayOf(r.Notes),
		"alternatives": mapArray(r.Alternatives, func(other notation.Alternative) any {
			return object{"label": other.Label, "text": other.Source}
		}),
		"laterText": notation.WithDirective(r.Source, "term", strconv.Itoa(p.OwnTerm(a.LaterTerm))),
		"term":      int(p.Term()), "leader": int(p.Leader),
		"servers": mapArray(p.Servers(), func(id raft.NodeID) any {
			return object{"id": int(id), "name": p.Name(id), "shortName": short.Name(id),
				"log":  numbers([]byte(drawn.Log(id))),
				"down": p.IsDown(id), "gone": p.IsGone(id), "unknown": p.IsUnknown(id)}
		}),
		"verdict": string(a.Verdict), "reason": a.Reason, "laterTerm": int(a.LaterTerm),
		"heading": r.Heading(a),
		"marked": mapArray(a.Marked, func(c board.Cell) any {
			return object{"node": int(c.Node), "index": int(c.Index)}
		}),
		"canWin": numbers(a.CanWin()),
		"elections": mapArray(a.Elections, func(e board.Election) any {
			return object{"candidate": int(e.Candidate), "wins": e.Wins, "undecided": e.Undecided,
				"votes": mapArray(e.Votes, func(v board.Vote) any {
					return object{"voter": int(v.Voter), "grants": v.Grants, "why": v.Why,
						"undecided": v.Undecided}
				})}
		}),
		"safe": a.Safe, "safeWhy": a.SafeWhy,
		"unsafe": mapArray(a.Unsafe, func(u board.Unsafe) any {
			return object{"index": int(u.Index), "term": int(u.Term),
				"holders": numbers(u.Holders), "why": u.Why, "commit": u.Commit}
		}),
		"assumptions": a.Assumptions,
		"gap":         object{"node": int(p.Gap.Node), "index": int(p.Gap.Index)},
	}
}

// openPosition returns a still picture of the position in a "sim:?logs=" URI.
func openPosition(uri string) (trace.Source, error) {
	p, err := notation.Parse(uri)
	if err != nil {
		return nil, err
	}
	return replay.Still(p, uri), nil
}

// intOf returns 0 for a value that is not a number.
func intOf(v js.Value) int {
	if v.Type() != js.TypeNumber {
		return 0
	}
	return v.Int()
}

func mapArray[T any](items []T, convert func(T) any) (array []any) {
	for _, item := range items {
		array = append(array, convert(item))
	}
	return array
}

func numbers[T byte | raft.NodeID](items []T) []any {
	return mapArray(items, func(n T) any { return int(n) })
}
