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
//
// # Adding a statement
//
//  1. Declare a Kind, with a condition and a wording, in the file
//     internal/explain/status/table_*.go for its topic. The wording must be true whenever the
//     condition holds. Set predicts if the claim relies on Raft's rules.
//  2. Regenerate the list of kinds: 'go test ./internal/explain/status -rewrite'.
//  3. Add a check to one of the files internal/testenv/statustest/check_*.go, which compare
//     statements with the simulator's own state. Run 'go test ./internal/testenv/statustest
//     -short=false'. If its random runs do not produce your statement, add a script that does to
//     that package's testdata. For a statement about real clusters, add a fault to blind.go there,
//     or make a recording with scripts/record-faults.
//  4. Show the statement. For a caption about a server, add the kind to one of the lists in
//     viz/internal/narration/caption.go, which are in order of precedence. For the headline, select
//     it in internal/explain/status/headline.go.
//  5. Run 'go test ./viz -run TestSurfaces -rewrite', and read the changes in
//     viz/testdata/surfaces. If nothing has changed, add a script to that directory that shows the
//     statement. If the picture has changed, also run 'go test ./viz/scene -rewrite'.
//  6. Translate the wording in statements.txt (see static/EXTENDING.md).
package status
