// Package learn groups the packages that teach Raft: the course, the answers and the analysis
// board. It has no code of its own. The museum of bugs is in internal/runs/museum.
//
// Most of the content is in text files, which extend the scenario language
// (internal/runs/scenario). Each is a script for the simulator with captions, and with claims that
// the run must fulfil. scripts/build-wasm runs the scripts and writes the results for the page,
// whose JavaScript is in static/features.
//
// # Reading order
//
//  1. Package lesson converts one scenario into what the page plays.
//  2. Package playback plays a run as the page would, so that captions can be checked.
//  3. Package course describes the format of a chapter. Read course/chapters/1-problem.txt with it.
//  4. Packages goal and coach implement the steps in which the visitor chooses the moves.
//
// The other packages can be read independently.
//
// # Map
//
// The course:
//
//	course          the chapters (chapters/*.txt), the exam, and their compiler
//	goal            decides from a run's events whether the visitor has reached a goal
//	coach           plays the visitor's moves, and searches for hints
//
// The answers of Ask:
//
//	answers         the questions with their runs (content/), and the definitions of terms
//	answers/pages   generates the pages under ask/, whose scripts are in static/features/ask
//	translation     translates those pages, and other pictures, at build time
//
// The analysis board:
//
//	board           decides whether typed logs can occur, who can win, and which entries are safe
//	board/notation  parses and formats those logs
//	board/replay    builds a run of the simulator that reaches them
//
// Scripts and runs:
//
//	lesson          converts a scenario into what the page plays and prints
//	script          runs a visitor's own script within limits
//	playback        plays a link without a browser
//
// # Where the code runs
//
// The packages course, answers and playback run only in the build and in tests. The visitor's
// browser runs goal, coach and board in wasm/kit, script and lesson in wasm/script, and
// lesson/diagrams in wasm/diagrams, so their imports add to the download.
//
// # Adding a lesson
//
//  1. Write it in internal/runs/scenario/library, as docs/teaching.md describes, and list it in
//     internal/runs/scenario/library.go.
//  2. Run 'go test ./internal/runs/scenario -rewrite' and 'go test ./internal/learn/lesson'.
//  3. Translate it in scenarios.txt (see static/EXTENDING.md).
//
// # Why the board replays logs
//
// The analysis board reaches typed logs by a real run, and never sets a server's state. The run
// proves that the logs can occur, and links, rewinding and the checks work on it unchanged. Its
// leaders append no entry of their own, as in the paper's Figure 7.
//
// The board uses the visitor's names, indexes and terms, but the simulation numbers all three from
// 1. docs/analysis-board.md#names-and-numbers says where each numbering is shown.
package learn
