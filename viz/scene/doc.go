// Package scene turns the state of a cluster into a picture: a flat list of shapes in device
// pixels, with the areas that can be clicked. It does not paint, so a picture can be tested as text
// and viewed as SVG. Package narration chooses the texts that describe the cluster; this package
// places those texts, and adds only the labels that explain its visual symbols, called marks.
//
// Each mark has one meaning. A hue is a term. An entry is hollow in memory, pale on disk, and solid
// with a tick when it is committed. Red is a safety violation, green is a confirmed answer, grey is
// a server that is down, and a dashed line is a cut. Messages have the colour of their term.
// Requests are filled and replies are hollow; votes are round and acknowledgements are square.
//
// Read the files in this order:
//
//	build.go        the steps of a frame; view.go is its input, and picture.go its output
//	narrate.go      what the narrator is given
//	layout*.go      where the servers are: cards on a ring, lanes, or circles in a large cluster
//	pen.go          basic shapes; vacancy.go and label.go find space, and easing.go animates
//	server*.go      a server's card; also timer.go, tally.go, disk.go and brackets.go
//	seats*.go       the votes or copies that a server has counted
//	cause_tab.go    the caption under a server
//	log*.go         the visible entries and their animations; also entry.go and snapshot.go
//	message*.go     messages as icons, entries or words; message_rest.go keeps them off texts
//	link.go, cut.go the network; scar.go computes the line of a partition, side.go its labels
//	barrier.go      where a cut stops a message
//	visitor*.go     the visitor's receipts and requests; request.go draws those of other clients
//	comparison.go   two entries that a check has compared; progress.go has a leader's indexes
//	annotation*.go  logs as lists of terms, and the results of an analysis
//	marks.go        the names of the marks, for legend.go and tooltip.go
//	rule.go         the notice about a rule that is switched off
//
// All lengths that go in and out of the package are device pixels; View.Scale says how many of them
// make a CSS pixel.
package scene
