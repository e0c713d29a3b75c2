// Package scene turns the state of a cluster into a picture: a flat list of shapes in device
// pixels, with the areas that can be clicked. It does not paint, so a picture can be tested as text
// and viewed as SVG.
//
// Each mark has one meaning. A hue is a term. An entry is hollow in memory, pale on disk, and solid
// with a tick when it is committed. Red is a safety violation, green is a confirmed answer, grey is
// a server that is down, and a dashed line is a cut. Messages have the text colour: requests
// filled, replies hollow.
//
// Build lists the steps of a frame. The files are named for what they draw:
//
//	layout*.go      where the servers are: cards on a ring, lanes, or circles in a large cluster
//	server*.go      a server's name, role and status; also timer.go and votes.go
//	cause*.go       the sentence at a server that explains why something happened
//	log*.go         the visible entries and their animations; also entry*.go and snapshot.go
//	message*.go     messages as icons, entries or words
//	link.go, cut.go the network; scar.go computes the line of a partition, side.go its labels
//	visitor*.go     the visitor's receipts and requests; request.go draws those of other clients
//	subject.go      when disks (disk.go), serial numbers (serial.go) and members*.go are shown
//	read.go         the round that confirms a read, and stale reads
//	harm.go         lost writes and other safety violations
//	legend.go       the names of the marks; rule.go names a rule that is switched off
//
// A trace.State has no history and no applied values. Recent events come from a Past, and values
// are computed by replaying the entries (replay.go).
//
// All lengths that go in and out of the package are device pixels; View.Scale says how many of them
// make a CSS pixel.
package scene
