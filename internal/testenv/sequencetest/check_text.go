package sequencetest

// This file checks the labels of arrows and the phrases of notes. It lists the statements that are
// true of an event, and removes them from the text. What remains must claim nothing.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// claim matches what needs a true statement: numbers, servers' names, roles and outcomes.
var claim = regexp.MustCompile(`\d|\b(granted|refused|rejected|success|ok|unknown|leader|` +
	`candidate|follower|learner|fsync|timeout|lease|killed|paused|resumed|restarts|null|no-op|` +
	`too low|already voted|stale|steps down|times out|forced|member|itself|confirmed|saves|` +
	`saved|disk|reset|compacts|chunk|joint|retry|forgets how|other clients|another client)\b`)

// truths are the statements that are true of an event. In a statement, ^ and $ stand for the start
// and the end of the text.
type truths []string

func (t *truths) add(format string, args ...any) { *t = append(*t, fmt.Sprintf(format, args...)) }

func (t *truths) addIf(condition bool, format string, args ...any) {
	if condition {
		t.add(format, args...)
	}
}

// unsupported returns the first claim in a text that is not part of a true statement, or "".
func (t truths) unsupported(text string) string {
	slices.SortStableFunc(t, func(a, b string) int { return len(b) - len(a) })
	text = "^" + verbatim.Strip(text) + "$"
	for _, truth := range t {
		if truth != "" {
			text = removeWords(text, truth)
		}
	}
	return claim.FindString(text)
}

// removeWords removes words from a text, except where they are part of a longer word or number.
func removeWords(text, words string) string {
	continues := func(i int) bool {
		return i >= 0 && i < len(text) && strings.IndexByte(wordBytes, text[i]) >= 0
	}
	for from := 0; ; {
		i := strings.Index(text[from:], words)
		if i < 0 {
			return text
		}
		from += i
		if continues(from-1) || continues(from+len(words)) {
			from++
		} else {
			text = text[:from] + "|" + text[from+len(words):]
		}
	}
}

const wordBytes = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-"

// name returns the name that a server must have in a diagram.
func (r *Run) name(id raft.NodeID) string {
	for _, m := range r.Header.Members {
		if m.ID == id && m.Name != "" {
			return m.Name
		}
	}
	return id.String()
}

func (r *Run) names(ids []raft.NodeID) string {
	var names []string
	for _, id := range ids {
		names = append(names, r.name(id))
	}
	return strings.Join(names, ", ")
}

func indexRange(from, to raft.Index) string {
	if from == to {
		return fmt.Sprint(from)
	}
	return fmt.Sprintf("%d–%d", from, to)
}

// lossReasons has a word that the reason for a lost message must contain.
var lossReasons = map[trace.DropWhy]string{trace.DropLoss: "loss", trace.DropCut: "cut",
	trace.DropDown: "down", trace.DropPerson: "drop", trace.DropFull: "full",
	trace.DropClosed: "no "}

// checkLabels checks the names of the lifelines, and each arrow's label against its own message.
func (c *checker) checkLabels() {
	for _, l := range c.d.Lifelines {
		if isServer(l.ID) && l.Name != c.name(l.ID) {
			c.errorf("the lifeline of %s is named %q", c.name(l.ID), l.Name)
		}
	}

	for _, m := range c.messages {
		a := c.drawn[m]
		if a == nil {
			continue
		}

		if a.Label != c.d.Rows[a.Head.Row].Label || a.Label.String() == "" {
			c.errorf("%v has the label %q in a row with the label %q", m, a.Label,
				c.d.Rows[a.Head.Row].Label)
		}
		if a.IsLost() && !strings.Contains(a.Fate, lossReasons[m.dropped]) {
			c.errorf("%v was dropped as %q, and is drawn as %q", m, m.dropped, a.Fate)
		}
		if a.Fate == "in flight" && (c.isLive() || a.Head.Seen) {
			c.errorf("%v is not known to be in flight", m)
		}

		name, t := c.labelTruths(m)
		namesRequest := m.kind == sequence.Response && m.request.isNamedBy(a.Label.Name)
		if name != a.Label.Name && !namesRequest && (m.rpc != nil || m.request != nil) {
			c.errorf("%v is named %q, want %q", m, a.Label.Name, name)
		}
		if word := t.unsupported(a.Label.Detail); word != "" {
			c.errorf("%v has the label %#v, in which %q follows from none of %q", m, a.Label, word,
				t)
		}
	}
}

// checkPhrases checks each phrase against every one of its events.
func (c *checker) checkPhrases() {
	c.eachPhrase(func(row int, lifeline raft.NodeID, p *sequence.Phrase) {
		var peers []raft.NodeID
		for _, k := range p.Ordinals {
			if note := noteOf(&c.Events[k]); note != nil && !slices.Contains(peers, note.Peer) {
				peers = append(peers, note.Peer)
			}
		}
		for _, k := range p.Ordinals {
			t := c.phraseTruths(int(k), lifeline, peers)
			c.addAppended(&t, p, place{row, lifeline})
			if word := t.unsupported(p.Text); word != "" {
				c.errorf("row %d has the phrase %+v, in which %q follows from none of %q", row, *p,
					word, t)
			}
		}
	})
}
