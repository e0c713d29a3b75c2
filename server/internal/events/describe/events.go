package describe

import (
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// MaxCommand is the size of the largest command that is described, in bytes. The event stream omits
// larger payloads.
const MaxCommand = 64 << 10

// maxPerFrame limits the number of descriptions in a frame, to keep it within wire.MaxStream.
const maxPerFrame = 2048

// Annotate adds descriptions to the events of one frame. Entries keep their data, and get a
// trace.EntryDescription beside them. A trace.OpPropose request is recorded with its command in
// Key, which Annotate replaces with a description in Value.
func (d *Describer) Annotate(items []framing.StreamItem) {
	var commands []string
	seen := map[string]bool{}
	annotated(items, func(command string) string {
		if !seen[command] {
			seen[command], commands = true, append(commands, command)
		}
		return ""
	})
	texts := d.describeAll(commands)
	for i, body := range annotated(items, func(command string) string { return texts[command] }) {
		items[i].Event.Body = body
	}
}

// annotated returns the bodies of the events with the descriptions that describe returns.
func annotated(items []framing.StreamItem, describe func(command string) string) []trace.Body {
	remaining := maxPerFrame
	limited := func(command string) string {
		if command == "" || remaining == 0 {
			return ""
		}
		remaining--
		return describe(command)
	}

	bodies := make([]trace.Body, len(items))
	for i := len(items) - 1; i >= 0; i-- { // viewers look at the newest entries
		bodies[i] = items[i].Event.Body
		switch b := bodies[i].(type) {
		case trace.Requested:
			if b.Op == trace.OpPropose {
				b.Key, b.Value = "", limited(b.Key)
				bodies[i] = b
			}
		case trace.Decided:
			if b.Note.Kind == raft.NoteCreated {
				b.Note.Entries = withDescriptions(b.Note.Entries, false, limited)
				bodies[i] = b
			}
		case trace.KeyFrame:
			b.Bodies = withDescriptions(b.Bodies, true, limited)
			bodies[i] = b
		}
	}
	return bodies
}

// withDescriptions returns a copy of entries with a description before or after each command.
func withDescriptions(entries []raft.Entry, before bool,
	describe func(string) string) (all []raft.Entry) {
	for _, e := range entries {
		text := raft.Entry{Index: e.Index, Term: e.Term, Kind: trace.EntryDescription}
		if e.Kind == raft.EntryCommand {
			text.Data = []byte(describe(string(e.Data)))
		}
		switch {
		case len(text.Data) == 0:
			all = append(all, e)
		case before:
			all = append(all, text, e)
		default:
			all = append(all, e, text)
		}
	}
	return all
}
