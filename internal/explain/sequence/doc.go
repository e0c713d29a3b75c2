// Package sequence turns a range of events into the rows of a sequence diagram. Package
// viz/sequencesvg draws the rows, and package internal/explain/mermaid writes them as text.
//
// It works in two phases:
//
//  1. A Recorder turns each event into at most a few steps, such as the departure of a message or
//     a note, and decides whether a step is drawn or folded. See recorder.go, and the record_*.go
//     files for messages, clients' requests and notes.
//  2. Recorder.Diagram arranges the drawn steps in rows, and counts the folded ones. See
//     arrange.go.
//
// # Folding
//
// A message is folded if it is a heartbeat, if it repeats the previous one of its kind on its link,
// or if it only serves the requests of background clients. It is drawn after all if it causes a
// drawn note or reply, if it is the first to be lost to a cut or a crash, if the visitor drops it,
// or if a violation names it as evidence. Requests that are sent together with the same label are
// drawn or folded together.
//
// # Summaries
//
// A summary folds more than that. It keeps the changes of terms, roles, votes and logs, and the
// leader's commits, with the messages that caused them and the replies that they counted. It also
// keeps the first attempt of each request, and all evidence of a violation. See summary.go.
//
// # Excerpts
//
// The answers of Ask show excerpts, whose author chooses the messages, notes and fields, and may
// add notes and summaries that the answer's script checks. See excerpt.go.
//
// # Only what was observed
//
// Labels and notes repeat the fields of events, and the values that the state had before them.
// They name a reason only if the event reports one. None is derived from Raft's rules, because a
// run may have a rule switched off. What a source only invents to fill the state, such as the lab's
// Saved events, is left out.
//
// # Why the diagram is not to scale
//
// The sequence diagram is in order, and not to scale. On a time axis, an election takes a few
// milliseconds between waits that are a hundred times longer, which leaves no room for labels. The
// Perfetto export has a scale. The diagram is SVG that Go writes, and is not drawn on the stage, so
// that the web UI and the exports share one drawing and the browser does the scrolling. Its lines
// are horizontal or vertical, because sloping arrows cannot avoid labels.
//
// The margin has the time of a row's first box or arrival; a lost message or a response may be
// drawn at the time of its sending. A broadcast takes several rows if its arrivals are far apart,
// or if something else happens between them. The web UI's panel holds about a hundred rows at a
// time.
package sequence
