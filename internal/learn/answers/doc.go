// Package answers holds the questions of Ask (ask/ in the web UI). Each has a short answer, and a
// run of the simulator that proves it. Load runs every script, and fails if a claim does not hold.
// Package pages turns the result into HTML.
//
// # An answer
//
// An answer is the file content/TOPIC/NUMBER-NAME.txt. Its address is ask/NAME/, so a released
// answer keeps its name. The numbers order the answers, and the front page lists the first three of
// each topic. The file starts with these lines:
//
//	question TEXT      the title
//	answer TEXT        one short sentence; the first is the answer itself
//	item TEXT          one sentence of a numbered list, for a procedure
//	names A, B         other names for the subject, which the page lists under "Also called"
//	subjects A, B      terms that the search ranks like names, in any language; they are not shown
//	search WORDS       more words that people search for, in any language; they are not shown
//	source paper 5.2   a section; also "thesis 6.2" and "figure 8"
//	related NAME...    answers, and lesson:NAME, exhibit:NAME, chapter:STEP or board:QUERY
//	explains KIND...   the kinds of statement from which Ask why links here
//	cannot TEXT        says what the simulator cannot show
//	fact TEXT          one sentence about a real system
//	cite LABEL URL     after a fact: the version and the file that it was read in
//	see NAME           after a fact: the answer whose run shows the mechanism
//
// The lines question, answer, source and related are required. A lesson's name is that of
// its file in internal/runs/scenario/library, an exhibit's is in internal/runs/museum/exhibits or
// raft/mutant, and STEP is the ID of a step in internal/learn/course/chapters. Only one answer may
// explain a kind.
//
// # Its run
//
// The run follows after a line "---". Only an answer with a "cannot" line may have none. It is a
// script in the scenario language (raftarium scenario --grammar), with the default settings of the
// museum's staged exhibits, and with these additional lines:
//
//	from lesson NAME         starts from a lesson's script; later settings replace its own
//	from exhibit NAME        the same for a staged exhibit
//	from exhibit NAME fixed  the same without the exhibit's bug
//	through TEXT             continues that script through its next line that starts with TEXT
//	hide NAME...             elements that the pictures leave out (scene.ParseHidden)
//	cover                    after a caption: the page opens at this step instead of the last one
//
// A run has two to five captions. Each describes the state at its place in the script, and is
// followed by an optional "light" line and at least one "expect" line. A variable that a caption
// names must be visible in its picture.
//
// To show why a rule is needed, write two runs, which start with "--- Without RULE" and
// "--- With RULE". They must have the same commands in the same order. Their settings, waits and
// captions may differ. A third run may show another case. The pictures of a run with a title have
// no notice about a disabled rule, so the title must say what differs from Raft.
//
// # Its sequence diagram
//
// A run with a "diagram" line opens on a sequence diagram, which ends at the last caption. A step
// highlights what has happened since the previous caption. These lines apply at their place in the
// script, and do not affect the simulation:
//
//	diagram               the diagram starts here
//	arrows CLASS...       the messages to draw, among those that arrive from here on
//	notes TOPIC...        the notes to draw; crashes, restarts and cuts are always drawn
//	fields NAME...        the fields that the labels of votes and appends show; "delay" adds
//	                      how long a request was in flight
//	client B              later requests are drawn on the lifeline Client B, until "client A"
//	state S1 VARIABLE...  a note with current values, such as lastApplied or nextIndex[S3]
//	note S1 TEXT          a note in your own words
//	fold TEXT, endFold    everything between these two lines becomes one row with the text
//	measure TEXT          labels the time until "endMeasure TEXT"; both must be at drawn events
//
// The lines note and endFold must follow an "expect" or "run until" line that checks their text.
// A class or a topic can be limited to one server, as in "heartbeat:S3", and a class to the
// messages between two, as in "vote:S2:S3". Their names and defaults are in
// internal/explain/sequence/excerpt_filter.go.
//
// A note is drawn in a box on its server's lifeline. If a drawn message has arrived there in the
// same step and within 10 ms, its arrow ends in that box, unless that would reorder the notes. The
// messages that the server has sent at the time of the note leave the box. A box is highlighted if
// a drawn message has elected a leader, replaced entries or installed a snapshot, even if your note
// stands in for the server's own.
//
// On a phone, a box has about 12 characters a line, and a longer word widens its column. The tests
// require an English diagram to fit. A translation that is too wide scrolls sideways.
//
// # Terms and translations
//
// content/terms.txt defines Raft's terms and the simulator's settings; see Term. Each text that is
// shown needs a record in static/features/languages/texts/ask.
//
// # Adding an answer
//
//  1. Write it as described above. An answer about messages, order or time needs a sequence
//     diagram.
//  2. Run 'go test ./internal/learn/answers', which reports failed claims, broken links and missing
//     translations. Add -shots DIR to save the pictures, and check them.
package answers
