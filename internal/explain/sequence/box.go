package sequence

// This file turns the notes of one cell into the lines of its box.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// box is the notes of a cell, and the phrases that are made from them.
type box struct {
	notes    []*step
	phrases  []Phrase
	emphasis Emphasis
	// appended has the indexes of the phrases about entries that a follower has appended.
	appended []int
}

func (b *box) hasFsync() bool {
	return slices.ContainsFunc(b.notes, func(s *step) bool { return s.isFsync })
}

func (b *box) isFsyncOnly() bool { return len(b.notes) == 1 && b.notes[0].isFsync }

// isCoveredBy reports whether an fsync has made a change of the box durable.
func (b *box) isCoveredBy(fsync *step) bool {
	return slices.ContainsFunc(b.notes, func(s *step) bool {
		savesEntry := len(s.entries) > 0 && s.entries[0].Index <= fsync.upTo
		return s.persistent && (fsync.text == completeFsync || savesEntry)
	})
}

// add appends the lines of a note.
func (b *box) add(s *step, isSummary bool) {
	previous := &details{}
	if len(b.notes) > 0 {
		previous = b.notes[len(b.notes)-1].details
	}
	b.notes, b.emphasis = append(b.notes, s), max(b.emphasis, s.emphasis)

	// In a summary, remove the previous note's line about a new term if the note s makes that line
	// redundant (see the field impliesTerm).
	if isSummary && s.impliesTerm && previous.decision == raft.NoteTermAdvanced {
		b.phrases = b.phrases[:len(b.phrases)-1]
	}
	for i := range b.phrases {
		if s.emphasis != 0 && b.phrases[i].Tone == Strong { // only the main phrase is bold
			b.phrases[i].Tone = Plain
		}
	}

	if s.prelude != "" {
		b.phrases = append(b.phrases, s.phrase(s.prelude, Plain))
	}

	p := s.phrase(s.text, s.tone)
	if isSummary && s.summary != "" {
		p.Text = s.summary
	}
	if isSummary || (s.decision != raft.NoteCommitAdvanced && !s.isFsync) {
		p.Entries, p.Log = slices.Clone(s.entries), slices.Clone(s.log)
	}

	switch last := len(b.phrases) - 1; {
	case s.decision == raft.NoteAppended && len(p.Entries) > 0:
		b.addAppended(p, previous, isSummary)
	case s.decision == raft.NoteCompacted && last >= 0 && b.phrases[last].Text == p.Text:
		b.phrases[last].Ordinals = append(b.phrases[last].Ordinals, s.ordinal)
	case !s.isProgress || !previous.isProgress || !b.phrases[last].mergePeers(&p):
		b.phrases = append(b.phrases, p)
	}

	if s.reason != "" {
		b.phrases = append(b.phrases, s.phrase(s.reason, Quiet))
	}
	if s.authors != "" {
		b.phrases = append(b.phrases, s.phrase(s.authors, Quiet))
	}
}

func (s *step) phrase(text string, tone Tone) Phrase {
	return Phrase{Text: text, Tone: tone, Inferred: s.inferred, Ordinals: []uint64{s.ordinal}}
}

// addAppended adds the phrase about a follower's new entries. If they replace others, the phrase
// gets the resulting log.
func (b *box) addAppended(p Phrase, previous *details, isSummary bool) {
	if len(previous.entries) > 0 && previous.decision == raft.NoteAppended {
		// A server reports the entries of each term separately.
		last := &b.phrases[len(b.phrases)-1]
		last.Entries = append(last.Entries, p.Entries...)
		last.Ordinals = append(last.Ordinals, p.Ordinals...)
		last.Text = fmt.Sprintf("appends %s", last.Indexes())
		if last.Log != nil {
			last.Log = append(last.Log, p.Entries...)
		}
		return
	}
	isTruncation := func(earlier Phrase) bool {
		return slices.ContainsFunc(earlier.Log, func(e Entry) bool { return e.Deleted })
	}
	if i := slices.IndexFunc(b.phrases, isTruncation); i >= 0 {
		old := b.phrases[i].Log
		kept := slices.IndexFunc(old, func(e Entry) bool { return e.Deleted })
		p.Log = slices.Concat(old[:kept], p.Entries)
		if isSummary {
			b.phrases[i].Text = fmt.Sprintf("replaces %s", rangeOf(old[kept:]))
		}
	}
	b.appended, b.phrases = append(b.appended, len(b.phrases)), append(b.phrases, p)
}

// raise updates the entries that the box has appended, after a step that saves or commits them. In
// a summary, "appends" becomes "saves" once all of them are saved.
func (b *box) raise(s *step, state EntryState, isSummary bool) {
	for _, i := range b.appended {
		p := &b.phrases[i]
		for _, entries := range [][]Entry{p.Entries, p.Log} {
			for k := range entries {
				if entries[k].Index <= s.upTo {
					entries[k].State = max(entries[k].State, state)
				}
			}
		}
		if isSummary && state == Saved && p.Entries[len(p.Entries)-1].Index <= s.upTo {
			p.Text = fmt.Sprintf("saves %s", p.Indexes())
		}
	}
}

// raiseEntries applies an fsync or a new commit index to the boxes that it completes.
func (a *arranger) raiseEntries(s *step) {
	if c := a.targets[s.message]; s.decision == raft.NoteCommitAdvanced && c != nil && c.isOpen() {
		c.raise(s, Committed, a.Summary)
	}
	if !s.isFsync {
		return
	}
	own := a.noteCells[s.details]
	for c := a.newest(s.lifeline); c.isOpen() && (own == nil || c == own); c = c.previous {
		if c.position < a.lastDecision { // see isLeadersDecision
			break
		}
		c.raise(s, Saved, a.Summary)
		if c.emphasis >= SnapshotInstalled { // the entries of earlier boxes may be gone
			break
		}
	}
}

// mergePeers adds next to p if both set a variable to the same value for different peers, so that
// "matchIndex[S3] 3 → 4" and "matchIndex[S4] 3 → 4" become "matchIndex[S3, S4] 3 → 4".
func (p *Phrase) mergePeers(next *Phrase) bool {
	head, value, found := strings.Cut(p.Text, "]")
	variable, peers, _ := strings.Cut(head, "[")
	peer, hasVariable := strings.CutPrefix(next.Text, variable+"[")
	peer, hasValue := strings.CutSuffix(peer, "]"+value)
	if !found || !hasVariable || !hasValue || p.Inferred != next.Inferred {
		return false
	}
	if !slices.Contains(strings.Split(peers, ", "), peer) {
		head += ", " + peer
	}
	p.Text, p.Ordinals = head+"]"+value, append(p.Ordinals, next.Ordinals...)
	return true
}

// limitEmphasis leaves only the most important kind of box highlighted in each episode, and none
// beside a violation. An episode is the rows between two waits.
func limitEmphasis(rows []Row) {
	for len(rows) > 0 {
		end, highest := 0, Emphasis(0)
		for ; end < len(rows) && (end == 0 || rows[end].Wait == 0); end++ {
			if rows[end].Kind == ViolationRow {
				highest = violated
			}
			for _, n := range rows[end].Notes {
				highest = max(highest, n.Emphasis)
			}
		}
		for _, r := range rows[:end] {
			for i := range r.Notes {
				if r.Notes[i].Emphasis < highest {
					r.Notes[i].Emphasis = 0
				}
			}
		}
		rows = rows[end:]
	}
}
