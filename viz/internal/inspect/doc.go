// Package inspect derives the contents of the Inspect tab: a report about the selected message,
// server, log entry or event. It knows nothing about geometry or HTML.
//
// The result of a check always comes from the notes that the core recorded, and never from
// evaluating the rule again. The values beside it come from the state before the decision. If the
// two disagree, as they do when a rule is off, the report says so.
//
// Read the files in this order:
//
//   - selection.go: what can be selected, and its key in an address
//   - report.go: the result
//   - inspector.go: the entry point, its cache, and the report about an event
//   - delivery.go: finding the events that belong to a message
//   - message.go, fields.go: the report about a message
//   - checklist.go: combining recorded results with values
//   - votes.go, appends.go, snapshots.go: the checks for each kind of message
//   - server.go, entry.go: the reports about a server and an entry
//
// # Adding a field or a check
//
// Add it to this package, and translate it in inspect.txt (see static/EXTENDING.md). Take a check's
// result from the notes that the core has recorded (h.noted), instead of computing it again.
package inspect
