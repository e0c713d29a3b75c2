package watch

import (
	"encoding/json/v2"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// Line is a decoded wire.WatchLine.
type Line struct {
	Index   raft.Index
	Changes []machine.Change // their keys and values belong to the caller

	Error      string
	Status     int
	FirstIndex raft.Index

	parsed jsonLine // kept so that its memory can be reused
}

// jsonLine has the JSON format of wire.WatchLine. It has no pointers to strings, which would cost
// an allocation for each key and value.
type jsonLine struct {
	Index   raft.Index `json:"index"`
	Changes []struct {
		Type        string `json:"type"`
		Key         string `json:"key"`
		KeyBase64   []byte `json:"keyBase64"`
		Value       string `json:"value"`
		ValueBase64 []byte `json:"valueBase64"`
	} `json:"changes"`
	Error      string     `json:"error"`
	Status     int        `json:"status"`
	FirstIndex raft.Index `json:"firstIndex"`
}

// Decode parses one line of a watch stream into l, reusing l.Changes.
func (l *Line) Decode(text []byte) error {
	p := &l.parsed
	*p = jsonLine{Changes: p.Changes[:0]}
	if err := json.Unmarshal(text, p); err != nil {
		return err
	}

	l.Index, l.Error, l.Status, l.FirstIndex = p.Index, p.Error, p.Status, p.FirstIndex
	l.Changes = l.Changes[:0]
	for i := range p.Changes {
		c := &p.Changes[i]
		kind := slices.Index(typeNames[:], c.Type)
		if kind <= 0 {
			return fmt.Errorf("the type %q of a change is not known", c.Type)
		}

		change := machine.Change{Index: p.Index, Kind: machine.ChangeKind(kind),
			Key: either(c.Key, c.KeyBase64)}
		if change.Kind == machine.ChangePut {
			change.Value = either(c.Value, c.ValueBase64)
		}
		l.Changes = append(l.Changes, change)
	}
	return nil
}

// either returns the bytes of a field that is sent either as text or as base64.
func either(text string, binary []byte) []byte {
	if binary != nil {
		return binary
	}
	return []byte(text)
}
