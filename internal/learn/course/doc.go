// Package course compiles the page's course (/?course) from the text files in chapters/.
//
// A chapter is a sequence of steps. Each step pauses a simulated cluster at one moment, shows a
// caption, and plays to the next step when the visitor presses its button.
// Build runs every cluster on the real core, and fails if a caption's claims do not hold at the
// moment at which the page shows it.
//
// # Steps
//
// The files use the scenario language (raftarium scenario --grammar) and these additional lines:
//
//	chapter TITLE        the first line of a file; files are read in the order of their numbers
//	cluster              starts a new cluster; scenario settings and setup commands follow
//	rewind STEP          starts a cluster that repeats an earlier one up to that step; if the
//	                     previous step is later than that, the page visibly winds time back
//	off BUG: LABEL       runs this cluster with one rule switched off (see package mutant)
//	without RULE: LABEL  only shows that a setting has switched off pre-vote or snapshots
//	on                   after rewind: runs this cluster with all rules, and says so
//	draw SUBJECT         adds details to this cluster's pictures: disk, serials, members or
//	                     progress
//	step ID: TITLE       starts a step; its address is /?course=ID
//	shown TITLE          the title if the visitor did not reach the previous goal on their own
//	was ID...            the addresses of removed steps that now open this step
//	> TEXT               the caption
//	- ANSWER, + ANSWER   a wrong and the right answer to the caption's question
//	= TEXT               explains the answer; optional if the step goes on to play the answer
//	button LABEL         the step's button; "Next" by default
//	you COMMAND          a command that the visitor issues, with the button or on the canvas
//	tap S1 S2            servers that can be tapped to give that command; by default its target
//	layout ring|rows     the canvas layout, from this step on
//	hide NAME...         the complete list of hidden elements (scene.ParseHidden), from here on
//	show NAME...         removes names from the list of hidden elements
//	light TOKEN...       what the step highlights (scene.ParseSpotlight)
//	beside STEP: LABEL   twice: shows the pictures of two earlier steps side by side
//	position QUERY       links to the analysis board, as in logs=1,2/1/1&leader=1
//
// Every step needs at least one claim: an expect line before the next command or run.
//
// In a caption, *word* defines a technical term. Servers (S1), entries (x = 5) and terms (term 2)
// have the same colour as on the canvas. [text|TOKEN] does the same for any other text, with a
// highlight token. Each text needs a translation in static/features/languages/texts.
//
// # Goals
//
// A step with a goal lets the visitor act freely on the cluster:
//
//	goal CONDITION        what the visitor must achieve (parseCondition in internal/learn/goal)
//	impossible CONDITION  the same, but Raft prevents it; the page describes each failed attempt
//	pick                  the visitor tries to pick two majorities that share no server
//	moves NAME...         the moves on the card: timeout, kill, cut, write, read, heal, wait
//	move LABEL: JSON      another button, with a "partition" or "change" command of the page's API
//	route MOVE, MOVE      a known solution, or a failed attempt; a move is a coach.Move or a LABEL
//	why - TEXT, why + TEXT  a wrong and the right reason why the goal is impossible
//	because TEXT          shown with the verdict on the chosen reason
//	hint TEXT             only for pick; package coach derives other hints from the position
//
// The commands between the goal's caption and the next step record the outcome for visitors who
// skip the goal or have no WebGL. Build fails unless they and every route reach the goal, or show a
// failed attempt at an impossible one. The caption stays during all moves, so it must not describe
// the position in the present tense.
//
// The next step is the goal's outcome. If it has nothing to play, the page shows it over the
// visitor's own cluster. Its caption must therefore be true for every route to the goal. The page
// adds a sentence about what happened, such as "S1 and S3 both won term 1."
//
// # Parts
//
// The course consists of parts, each with its own progress bar, word budget and ending:
//
//	ending ID: TITLE     starts the last step of a part; the next chapter starts a new part
//	* TEXT               one item of the ending's list of what was learned
//
// The ending keeps playing its cluster, and offers the next part, the museum and the paper.
//
// # The exam
//
//	exam                 includes exam.txt
//
// The exam's first step offers the tasks. Each task is a step with a goal, followed by its outcome.
// static/features/course/exam.js names the tasks and leads from one to another.
//
// # Adding a step
//
//  1. Write it as described above, and add its ID to internal/learn/course/testdata/addresses.txt.
//     IDs appear in URLs and must keep working.
//  2. Translate it in course.txt or course-two.txt (see static/EXTENDING.md).
//  3. Run 'go test ./internal/learn/course -short=false', which checks its claims, length, terms
//     and pictures.
//
// # Recorded runs
//
// The course's recorded runs already contain the learner's commands. The requested command simply
// continues the run, and any other starts a branch. Every step therefore has a fixed simulated
// time, to which tests, URLs and pictures can refer.
package course
