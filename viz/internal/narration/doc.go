// Package narration chooses what the stage says about a cluster. Its claims are statements of
// package status. It knows no geometry: where a text may not fit, it returns a long and a brief
// form, and package scene picks one.
//
// A text depends only on the run and the playback position. Seeking to a position produces the same
// text as playing up to it, provided that playback is slow enough for the text to be read.
//
// Read the files in this order:
//
//	narrator.go      the inputs of a frame; also hidden.go, spotlight*.go and subject.go
//	statement.go     how a statement is put into words
//	config.go        the members; server_state.go has predicates about one server
//	header.go        a server's role, term and status; footer.go has its process and values
//	caption.go       the statement under a server, and which one takes precedence
//	tally.go, seats.go, timer.go, disk.go, members.go, serial.go
//	                 the counts and marks beside a server, by topic
//	partition.go     the sides of a partition
//	harm.go          lost writes and other safety violations
//	message.go       what messages say; request.go does the same for clients
//	label.go         cuts, dropped messages, and the servers of a large cluster
//	entry.go         the labels of log entries; also members_entry.go
//	receipt.go       the visitor's writes and reads
//	past*.go         recent messages and timer resets, which a trace.State does not have
//	values.go        applied values, which are computed by replaying the log; also rivals.go
//	words.go         the cache of strings; excerpt.go shortens keys and values
//
// Each text needs a translation in static/features/languages.
package narration
