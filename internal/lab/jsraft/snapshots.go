package jsraft

// This file implements the snapshots of the API: onSnapshot, saveSnapshot and applySnapshot.

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// stateMachine is what a process knows of its state machine. The lab derives the contents from the
// index, so a snapshot's data needs to hold nothing else.
type stateMachine struct {
	applied       int64 // the last index that was applied, or loaded from a snapshot
	snapshotAt    int64 // the index of the last snapshot that was taken or loaded
	snapshotEvery int64 // 0 if it takes no snapshots
}

// snapshotPrefix and an index make the data of a snapshot.
const snapshotPrefix = "state after entry "

// SnapshotData returns the data of a snapshot of the entries up to an index.
func SnapshotData(index int) string { return snapshotPrefix + strconv.Itoa(index) }

// snapshotIndex returns the last index that the data of a snapshot covers, or -1 if it is invalid.
func snapshotIndex(data string) int64 {
	text, hasPrefix := strings.CutPrefix(data, snapshotPrefix)
	if index, ok := wholeNumber(text, 1, maxIndex); hasPrefix && ok {
		return index
	}
	return -1
}

// offerSnapshot calls onSnapshot if the state machine has passed a multiple of snapshotEvery. It is
// called between handlers, so a snapshot can cover a few entries more than that multiple.
func (p *process) offerSnapshot() {
	m := &p.machine
	if m.snapshotEvery == 0 || !p.code.onServer["onSnapshot"] || p.result.Failure != nil ||
		m.applied/m.snapshotEvery <= m.snapshotAt/m.snapshotEvery {
		return
	}
	m.snapshotAt = m.applied
	p.tellLab(step.CourseBody{Type: step.CourseSnapshot, Index: m.applied}, -1)
	data := strconv.AppendQuote(nil, snapshotPrefix+string(number(m.applied)))
	p.call(&call{handler: "onSnapshot", arguments: [][]byte{number(m.applied), data}})
}

// saveSnapshot handles the call of that name. The fields are those of the prelude's encode.
func (p *process) saveSnapshot(r *record) *problem {
	text, lostKey, lostValue := r.fields[0], r.fields[1], r.fields[2]
	var snapshot map[string]any
	switch {
	case text == "":
		return notASnapshot.problem(codeOf(lostValue),
			"`{ lastIncludedIndex, lastIncludedTerm, data }`")
	case lostValue != "":
		return lost(lostKey, lostValue)
	case len(text) > maxSavedBytes:
		return saveTooLarge.limit(step.Output, maxSavedBytes>>10)
	case json.Unmarshal([]byte(text), &snapshot) != nil:
		return unreadable.problem()
	}

	value, exists := snapshot["data"]
	if !exists {
		return notSnapshotData.problem(codeOf("undefined"))
	}
	data, _ := value.(string)
	if snapshotIndex(data) < 0 {
		return notSnapshotData.problem(jsonOf(value))
	}

	p.disk.snapshot = []byte(text)
	p.result.Disk = p.disk.encode()
	p.tellLab(step.CourseBody{Type: step.CourseSnapshotSaved, Holds: snapshotIndex(data)}, r.index)
	return nil
}

// applySnapshot handles the call of that name. The judge compares the index with the data.
func (p *process) applySnapshot(r *record) *problem {
	index, isIndex := wholeNumber(r.fields[0], 1, maxIndex)
	data, _ := strconv.Unquote(r.fields[1])
	holds := snapshotIndex(data)
	switch {
	case !isIndex:
		return badSnapshotIndex.problem(codeOf(r.fields[0]))
	case holds < 0:
		return notSnapshotData.problem(codeOf(r.fields[1]))
	}
	p.machine.applied, p.machine.snapshotAt = holds, holds
	p.tellLab(step.CourseBody{Type: step.CourseInstalled, Index: index, Holds: holds}, r.index)
	return nil
}

// disk holds the last values that were given to save and to saveSnapshot, as JSON.
type disk struct{ state, snapshot []byte }

const nothingSaved = "null"

// encode joins the values with a line break, which cannot occur in them.
func (d disk) encode() []byte {
	if string(d.snapshot) == nothingSaved {
		return d.state
	}
	return bytes.Join([][]byte{d.state, d.snapshot}, []byte("\n"))
}

func decodeDisk(data []byte) disk {
	if len(data) == 0 {
		data = []byte(nothingSaved)
	}
	state, snapshot, hasSnapshot := bytes.Cut(data, []byte("\n"))
	if !hasSnapshot {
		snapshot = []byte(nothingSaved)
	}
	return disk{state, snapshot}
}
