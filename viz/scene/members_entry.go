package scene

import "github.com/raftarium/raftarium/raft"

// This file builds the labels of configuration entries.

// The forms in which a list of servers is written, from the longest to the shortest.
const (
	asNames   = iota // S1 S2 S3
	asRanges         // S1–S3
	asNumbers        // 1–3
	listForms
)

// servers returns a sorted list of servers in one of the forms above.
func (w *words) servers(ids []raft.NodeID, form int) (list string) {
	name, separator := named, " "
	if form == asNumbers {
		name, separator = plain, ","
	}
	for len(ids) > 0 {
		run, text := 1, w.number(name, uint64(ids[0]))
		for form != asNames && run < len(ids) && ids[run] == ids[0]+raft.NodeID(run) {
			run++
		}
		if run > 2 {
			text, ids = w.pair(text, "–", w.number(name, uint64(ids[run-1]))), ids[run-1:]
		}
		if ids = ids[1:]; list != "" {
			text = w.pair(list, separator, text)
		}
		list = text
	}
	return list
}

// configLabel returns the texts of a configuration entry.
func (w *words) configLabel(e *raft.Entry) entryLabel {
	conf, err := raft.Packed(e.Data).Unpack()
	if err != nil || len(conf.Voters) == 0 { // another implementation's format
		return entryLabel{text: "members"}
	}
	l := entryLabel{kind: "members"}
	for form := range listForms {
		text, space := w.servers(conf.Voters, form), " "
		if form == asNumbers {
			space = ""
		}
		if conf.Joint() {
			l.kind = "old and new members"
			text = w.servers(conf.Outgoing, form) + space + "→" + space + text
		} else if len(conf.Learners) > 0 {
			l.kind, text = "voters + learners", text+space+"+"+space+w.servers(conf.Learners, form)
		}
		l.members[form] = text
	}
	l.text = l.members[asRanges]
	return l
}

// cellWeight returns how many times as wide as a write the cell for log index i is.
func (b *pen) cellWeight(i raft.Index) float32 {
	if b.classify(i); b.p.classes[i%raft.Index(len(b.p.classes))].config {
		return clamp(b.p.Places[0].log.hw/b.k/90, 1.3, 2)
	}
	return 1
}
