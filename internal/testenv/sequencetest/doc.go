// Package sequencetest checks sequence diagrams against the events that they were made from. Only
// tests import it.
//
// A Run pairs the events into messages and requests by itself, and shares no code with package
// sequence. Run.Check then compares any diagram of those events with them, and CheckPicture and
// CheckDocument examine its drawing.
//
//   - run.go, traffic.go: what happened
//   - check.go, check_*.go: the checks
//   - truths_*.go: what a label or a phrase may say about an event
//   - svg.go, figure.go: the shapes of a picture, read from its SVG
//   - episodes.go: the basic episodes of Raft, which must fit a laptop's screen
//   - visitor.go: reads a simulation or a recording
//
// A text with a number, a server's name, a role or an outcome fails the check unless a truths file
// lists its wording. Add new wordings there, with values that come from the event.
//
// server/internal/tools/supervisor runs the checks on live servers, and internal/runs/etcdengine on
// etcd's core.
package sequencetest
