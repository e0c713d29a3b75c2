package narration

import "github.com/raftarium/raftarium/raft"

// This file builds the labels of configuration entries.

// The forms in which a list of servers is written, from the longest to the shortest.
const (
	asNames  = iota // S1 S2 S3
	AsRanges        // S1–S3
)

// ServerList returns a sorted list of servers in one of the forms above.
func (w *Words) ServerList(ids []raft.NodeID, form int) (list string) {
	for len(ids) > 0 {
		run, text := 1, w.Name(ids[0])
		for form != asNames && run < len(ids) && ids[run] == ids[0]+raft.NodeID(run) {
			run++
		}
		if run > 2 {
			text, ids = w.Pair(text, "–", w.Name(ids[run-1])), ids[run-1:]
		}
		ids = ids[1:]
		if list != "" {
			text = w.Pair(list, " ", text)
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
	voters, voterCount := w.describeServers(conf.Voters, "voter", "voters")
	learners, learnerCount := w.describeServers(conf.Learners, "learner", "learners")
	forms := [][2]string{{voters, learners}, {voterCount, learners}, {voterCount, learnerCount}}
	if conf.Joint() {
		forms = [][2]string{{"old " + w.ServerList(conf.Outgoing, AsRanges),
			"new " + w.ServerList(conf.Voters, AsRanges)}, {"old and new", "voters"}}
	} else if learners == "" {
		forms[1] = [2]string{"voters", w.ServerList(conf.Voters, AsRanges)}
	}
	text := w.Join(forms[0][0], forms[0][1])
	return EntryLabel{text: text, Forms: append(forms, [][2]string{{"members"}, {"config"}}...)}
}

// describeServers returns texts such as "voters S1–S3" and "3 voters", or "" if there are none.
func (w *Words) describeServers(ids []raft.NodeID, singular, plural string) (list, count string) {
	if len(ids) == 0 {
		return "", ""
	}
	noun := plural
	if len(ids) == 1 {
		noun = singular
	}
	return noun + " " + w.ServerList(ids, AsRanges), w.Around("", uint64(len(ids)), " "+noun)
}
