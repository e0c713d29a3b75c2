package main

// The runs behind the museum's front room were found by random search, and contain much that has
// nothing to do with their bug. This file dims or hides what their captions do not mention.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// allMessages lists the messages that are hidden while an exhibit is paused at a caption. They
// would stand still in flight, and cover what the caption describes.
var allMessages = []string{"client", "heartbeat", "append", "appendReply", "vote", "voteReply",
	"preVote", "preVoteReply", "read", "readReply"}

// subjects lists elements of the stage, with the words by which a text mentions them.
var subjects = []struct {
	elements string
	words    *regexp.Regexp
}{
	{"client you", regexp.MustCompile(`(?i)\b(client|reads?\b|a write|retried)`)},
	{"values", regexp.MustCompile(`(?i)\b(appl[iy]|x = )`)},
	{"logs append",
		regexp.MustCompile(`(?i)\b(entr[yi]|logs?\b|snapshot|commit|append|change|x = )`)},
	{"appendReply", regexp.MustCompile(`(?i)\b(acknowledg|reject|commit|answers)`)},
	{"heartbeat", regexp.MustCompile(`(?i)\b(hear|lease|message|reject)`)},
	{"vote voteReply preVote preVoteReply",
		regexp.MustCompile(`(?i)\b(vot[ei]|elect|wins?\b|candidate|become the leader|to lead)`)},
	{"timers", regexp.MustCompile(`(?i)\b(time[ord]|lease|clock|election)`)},
}

// unmentioned returns the elements of the stage that an English text does not mention.
func unmentioned(text string) []string {
	hidden := []string{"sides"}
	for _, s := range subjects {
		if !s.words.MatchString(text) {
			hidden = append(hidden, strings.Fields(s.elements)...)
		}
	}
	return hidden
}

// focus sets what an exhibit hides, and what each of its two steps highlights.
func (x *exhibit) focus() error {
	text := x.Title + " " + x.Steps[0].Text + " " + x.Steps[1].Text
	x.Hidden = unmentioned(text)
	nameSubjects(x.Steps)
	// During playback, the servers of both captions are in view.
	x.Steps[0].Playing = spotlightOf(strings.Join(serverName.FindAllString(text, -1), " "))
	for i := range x.Steps {
		p, err := openAtFirstStep(x.URI, x.Steps[i:])
		if err != nil {
			return err
		}
		x.Steps[i].Named = narrowToEntries(x.Steps[i].Named, p.State())
		x.Steps[i].Hidden = allMessages
	}
	// The votes and refusals of earlier elections are not part of the story.
	x.Steps[0].Hidden = slices.Concat(allMessages, []string{"votes"})
	return nil
}

// narrowToEntries turns tokens such as "S1 e7" into "S1:e7". That dims the other entries of S1, and
// the servers that have an entry 7 but are not named. A server without such an entry stays in view.
func narrowToEntries(spotlight string, s *trace.State) string {
	var tokens []string
	var servers []raft.NodeID
	var entries []raft.Index
	for token := range strings.FieldsSeq(spotlight) {
		var n int
		if _, err := fmt.Sscanf(token, "S%d", &n); err == nil {
			servers = append(servers, raft.NodeID(n))
		} else if _, err := fmt.Sscanf(token, "e%d", &n); err == nil {
			entries = append(entries, raft.Index(n))
		} else if token[0] != 't' { // a term would highlight whole logs
			tokens = append(tokens, token)
		}
	}
	if len(servers) == 0 || len(entries) == 0 {
		return spotlight
	}
	for _, id := range servers {
		n := s.Node(id)
		held := slices.DeleteFunc(slices.Clone(entries), func(i raft.Index) bool {
			return n == nil || i <= n.Log.Base.Index || i > n.Log.Last().Index
		})
		for _, i := range held {
			tokens = append(tokens, fmt.Sprintf("%v:e%d", id, i))
		}
		if len(held) == 0 {
			tokens = append(tokens, id.String())
		}
	}
	return strings.Join(tokens, " ")
}
