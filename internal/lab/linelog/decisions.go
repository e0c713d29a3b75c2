package linelog

// The lab infers a decision, such as a commit, from messages, and so it may report the decision
// later than the program made it. This file finds the line that made it, from the names of the
// variables that the lines changed. A wrong guess only opens the source view at another line.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// topic is the part of Raft's state that a change affects.
type topic int

const (
	otherTopic topic = iota
	termTopic
	voteTopic
	roleTopic
	commitTopic
	matchTopic
	appendTopic
	truncateTopic
	topics // the number of topics
)

// recentChange is a server's most recent change on one topic.
type recentChange struct {
	Position
	value string
	// reported is the time of the first decision that was mapped to this change, or 0.
	reported raft.Time
}

func (s *serverLog) noteChanges(r *record) {
	for i, line := range r.Lines {
		for _, c := range line.Changes {
			if line.File != "" {
				s.changes[topicOf(&c)] = recentChange{Position: r.position(i), value: c.New}
			}
		}
	}
}

func topicOf(c *step.Change) topic {
	path, _, isElement := strings.Cut(c.Name, "[")
	name := strings.ToLower(path[strings.LastIndexByte(path, '.')+1:])
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(name, w) })
	}

	switch {
	case c.Length && !isElement && has("log", "entries"):
		before, _ := strconv.Atoi(c.Old)
		if after, _ := strconv.Atoi(c.New); after < before {
			return truncateTopic
		}
		return appendTopic
	case !c.Length && has("match"):
		return matchTopic
	case c.Length || isElement:
	case has("commit"):
		return commitTopic
	case has("votedfor", "voted_for", "votefor", "vote_for"):
		return voteTopic
	case has("term") && !has("last", "prev", "snap"):
		return termTopic
	case has("state", "role", "status", "isleader", "is_leader"):
		return roleTopic
	}
	return otherTopic
}

// changeFor returns the line that made the change which an inferred decision describes. The change
// must be from the time of the decision, or else must not have been reported before.
func (s *serverLog) changeFor(n *raft.Note, at raft.Time) (Position, bool) {
	var c *recentChange
	mayBeEarlier := true
	switch n.Kind {
	case raft.NoteTermAdvanced:
		c = &s.changes[termTopic]
		mayBeEarlier = c.value == strconv.FormatUint(uint64(n.Term), 10)
	case raft.NoteCommitAdvanced:
		c = &s.changes[commitTopic]
		mayBeEarlier = c.value == strconv.FormatUint(uint64(n.Index), 10)
	case raft.NoteBecameLeader, raft.NoteBecameCandidate:
		c = &s.changes[roleTopic]
	case raft.NoteCreated, raft.NoteAppended:
		c = &s.changes[appendTopic]
	case raft.NoteTruncated:
		c = &s.changes[truncateTopic]
	case raft.NoteBecameFollower:
		c, mayBeEarlier = &s.changes[roleTopic], false
	case raft.NoteVoteGranted:
		c, mayBeEarlier = &s.changes[voteTopic], false
	case raft.NoteProgress:
		c, mayBeEarlier = &s.changes[matchTopic], false
	default:
		return Position{}, false
	}

	wasReportedBefore := c.reported != 0 && c.reported != at
	fitsInTime := c.At == at || (mayBeEarlier && !wasReportedBefore)
	if c.Server == 0 || !fitsInTime {
		return Position{}, false
	}

	c.reported = at
	return c.Position, true
}
