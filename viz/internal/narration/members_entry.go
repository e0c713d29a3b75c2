package narration

import "github.com/raftarium/raftarium/raft"

// This file builds the labels of configuration entries.

// The forms in which a list of servers is written, from the longest to the shortest.
const (
	asNames   = iota // S1 S2 S3
	AsRanges         // S1–S3
	AsCompact        // S1–3; without the S, it would read as a range of entries
	listForms
)

// ServerList returns a sorted list of servers in one of the forms above.
func (w *Words) ServerList(ids []raft.NodeID, form int) (list string) {
	name, separator := named, " "
	if form == AsCompact {
		name, separator = Plain, ","
	}
	for len(ids) > 0 {
		run, text := 1, w.Number(name, uint64(ids[0]))
		if list == "" {
			text = w.Number(named, uint64(ids[0]))
		}
		for form != asNames && run < len(ids) && ids[run] == ids[0]+raft.NodeID(run) {
			run++
		}
		if run > 2 {
			text, ids = w.Pair(text, "–", w.Number(name, uint64(ids[run-1]))), ids[run-1:]
		}
		if ids = ids[1:]; list != "" {
			text = w.Pair(list, separator, text)
		}
		list = text
	}
	return list
}

// configLabel returns the texts of a configuration entry.
func (w *Words) configLabel(e *raft.Entry) EntryLabel {
	conf, err := raft.Packed(e.Data).Unpack()
	if err != nil || len(conf.Voters) == 0 { // another implementation's format
		return EntryLabel{text: "members"}
	}
	l := EntryLabel{Kind: "members", Brief: "members"}
	for form := range listForms {
		text, space := w.ServerList(conf.Voters, form), " "
		if form == AsCompact {
			space = ""
		}
		if conf.Joint() {
			l.Kind = "old and new members"
			text = w.ServerList(conf.Outgoing, form) + space + "→" + space + text
		} else if len(conf.Learners) > 0 {
			l.Kind, l.Brief = "voters + learners", "+ learners"
			text += space + "+" + space + w.ServerList(conf.Learners, form)
		}
		l.Members[form] = text
	}
	l.text = l.Members[AsRanges]
	return l
}
