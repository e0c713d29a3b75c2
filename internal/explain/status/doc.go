// Package status holds every claim that Raftarium makes about a cluster or a request. A claim is a
// Statement: a Kind and its arguments. The table gives each kind its condition and its wording.
// The package sees only an assessment.Assessment, and never the state or the events.
//
// A condition must be enough by itself to make its wording true, whichever other statements a
// surface prefers. The oracle in internal/testenv/statustest checks each kind against the
// simulator, and fails for a kind that it cannot check or that no sampled moment shows.
//
// Read the files in this order:
//
//   - statement.go: kinds, subjects and statements
//   - wording.go: the placeholders in a wording
//   - table_*.go: the kinds, by topic; table.go is the generated list of all of them
//   - answer.go, headline.go, conditions.go, why.go, story.go, surfaces.go: which statements each
//     text consists of
//
// The stage chooses its own statements, in viz/internal/narration.
package status
