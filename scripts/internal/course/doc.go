// Package course compiles the page's course (/?course) from the text files in chapters/.
//
// A chapter is a sequence of steps. Each step pauses a simulated cluster at one moment, shows a
// caption, and plays to the next step when the visitor presses its button or answers its question.
// Build runs every cluster on the real core, and fails if a caption's claims do not hold at the
// moment at which the page shows it.
//
// The files use the scenario language (raftarium scenario --grammar) and these additional lines:
//
//	chapter TITLE        the first line of a file
//	cluster              starts a new cluster; scenario settings and setup commands follow
//	rewind STEP          starts a cluster that repeats an earlier one up to that step
//	off BUG: LABEL       runs this cluster with one rule switched off (see package mutant)
//	step ID: TITLE       starts a step; its address is /?course=ID
//	> TEXT               the caption
//	- ANSWER, + ANSWER   a wrong and the right answer to the caption's question
//	verdict              this step says whether the last question was answered correctly
//	button LABEL         the step's button; "Next" by default
//	you COMMAND          a command that the visitor issues, with the button or on the canvas
//	tap S1 S2            servers that can be tapped to give that command; by default its target
//	layout ring|rows     the canvas layout, from this step on
//	hide NAME...         the complete list of hidden elements (scene.ParseHidden), from here on
//	show NAME...         removes names from the list of hidden elements
//	light [only] TOKEN...  highlights the tokens (scene.ParseSpotlight) in addition to the items
//	                       that the caption names; with "only", instead of those items
//	entry x = 5 on S1 S2   claims that exactly these servers ("none": no server) have the entry
//	value x = 5 on S1 S2   claims that exactly these running servers have applied the value
//
// Every step needs at least one claim: an entry, value or expect line before time passes.
//
// In a caption, *word* defines a technical term. Servers (S1), entries (x = 5) and terms (term 2)
// have the same colour as on the canvas, and are highlighted there. [text|TOKEN] does the same for
// any other text, with a highlight token. Each text needs a translation in
// static/features/languages/texts/course.txt.
package course
