package replay

// This file describes what happened in a term. The captions come from the observed state.

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/raft"
)

// serverState is what a caption compares before and after a term.
type serverState struct {
	log board.Log
	up  bool
}

func (d *director) snapshot() (servers []serverState) {
	for _, id := range d.servers {
		servers = append(servers, serverState{d.log(id), d.state.Node(id).Alive})
	}
	return servers
}

func (d *director) caption(at raft.Time, spotlight string, sentences ...string) {
	d.steps = append(d.steps, Step{at, strings.Join(sentences, " "), spotlight})
}

func (d *director) captionRound(start raft.Time, r board.Round, elected bool,
	before []serverState) {
	own := d.log(r.Leader)
	leader := d.labels.Name(r.Leader)
	term := d.labels.OwnTerm(r.Term)
	first, last := d.labels.FirstIndex(len(before[r.Leader-1].log)+1), d.labels.LastIndex(len(own))

	sentences := []string{fmt.Sprintf("%v still leads term %d.", leader, term)}
	if elected {
		sentences[0] = fmt.Sprintf("%v wins term %d.", leader, term)
	}
	if first == last {
		sentences = append(sentences, fmt.Sprintf("It appends entry %d.", first))
	} else if first+1 == last {
		sentences = append(sentences, fmt.Sprintf("It appends entries %d and %d.", first, last))
	} else if first < last {
		sentences = append(sentences, fmt.Sprintf("It appends entries %d to %d.", first, last))
	}

	var whole, part, crashed []raft.NodeID
	spotlight := r.Leader.String()
	for i, now := range d.snapshot() {
		id := d.servers[i]
		if before[i].up && !now.up {
			crashed = append(crashed, id)
		}
		if id == r.Leader || now.log == before[i].log {
			continue
		}
		spotlight += " " + id.String()
		if now.log == own {
			whole = append(whole, id)
		} else {
			part = append(part, id)
		}
	}

	switch {
	case whole != nil && part != nil:
		sentences = append(sentences, fmt.Sprintf(
			"It copies its log to %s, and a part of it to %s.",
			d.labels.NameList(whole), d.labels.NameList(part)))
	case whole != nil:
		sentences = append(sentences, fmt.Sprintf("It copies its log to %s.",
			d.labels.NameList(whole)))
	case part != nil:
		sentences = append(sentences, fmt.Sprintf("It copies a part of its log to %s.",
			d.labels.NameList(part)))
	}

	if d.cutOff != nil {
		sentences = append(sentences, fmt.Sprintf("A partition separates it from %s.",
			d.labels.NameList(facts.Select(d.servers, d.isCutOff))))
	}
	if crashed != nil {
		sentences = append(sentences, d.describeCrashes(crashed))
	}

	d.caption(start, spotlight, sentences...)
}

func (d *director) describeCrashes(ids []raft.NodeID) string {
	if len(ids) == 1 {
		return fmt.Sprintf("%v crashes and stays down.", d.labels.Name(ids[0]))
	}
	return fmt.Sprintf("%s crash and stay down.", d.labels.NameList(ids))
}

func (d *director) describeRestarts(ids []raft.NodeID) string {
	if len(ids) == 1 {
		return fmt.Sprintf("%v comes back.", d.labels.Name(ids[0]))
	}
	return fmt.Sprintf("%s come back.", d.labels.NameList(ids))
}
