package check_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// hubSends adds a key frame of the hub that started in the given second.
func (s *story) hubSends(boot uint32) *story {
	id := trace.EventID{Node: trace.FirstHub, Boot: boot, N: uint64(len(s.evs))}
	s.evs = append(s.evs, trace.Event{ID: id, Body: trace.KeyFrame{State: s.state()}})
	return s
}

// hide adds events of a server that are missing from the stream, followed by a key frame.
func (s *story) hide(id raft.NodeID, hidden ...trace.Body) *story {
	from := len(s.evs)
	s.tell(id, hidden...).hubSends(200)
	s.evs = append(s.evs[:from], s.evs[len(s.evs)-1])
	return s
}

// skipNumber leaves out one event number of a server.
func (s *story) skipNumber(id raft.NodeID) *story {
	s.tell(id, forgot())
	s.evs = s.evs[:len(s.evs)-1]
	return s
}

// startedWith returns the start of a server whose log has entries of term 1 up to an index.
func startedWith(term raft.Term, vote raft.NodeID, last raft.Index) trace.Started {
	s := trace.Started{Restart: true, Members: []raft.NodeID{1, 2, 3}, Term: term, Vote: vote}
	if last > 0 {
		s.Runs = []trace.Run{{From: 1, To: last, Term: 1, Digest: digest(last, 1)}}
	}
	return s
}

// A hub that starts on an emptied server gets the other servers' older events, but not the vote
// that its own server has lost.
func TestAVoteThatWasLostWithTheDataIsNotMissingFromAnElection(t *testing.T) {
	follows := note(raft.Note{Kind: raft.NoteBecameFollower, Term: 1, Peer: 1})
	inDoubt := note(raft.Note{Kind: raft.NoteDoubtful, Why: raft.WhyForgot})
	trusted := note(raft.Note{Kind: raft.NoteTrusted})
	elect := func(s *story) *story {
		return s.tell(1, trace.Missed{Why: trace.WhySampled}, startedWith(0, 0, 0), candidate(1),
			saved(1, 1, 0, 0), leader(1))
	}
	followers := func(s *story, events ...trace.Body) *story { return s.tell(2, events...).tell(3, events...) }

	for name, test := range map[string]struct {
		story    *story
		isBroken bool
	}{
		"voters in doubt":             {followers(elect(three()), inDoubt, follows), false},
		"voters that have recovered":  {elect(followers(three(), inDoubt, follows, trusted)), false},
		"voters that have their data": {followers(elect(three()), follows), true},
	} {
		if found, _ := test.story.judgeWith(realHeader); (len(found) > 0) != test.isBroken {
			t.Errorf("%s: the checker reports %q", name, found)
		}
	}
}

func TestWhatMakesTheStreamOfRealServersIncomplete(t *testing.T) {
	const hub, otherHub = 100, 200
	begun := func() *story { return led().hubSends(hub) }
	restart, silent := startedWith(1, 1, 1), trace.Silent{Node: 2}
	inDoubt := note(raft.Note{Kind: raft.NoteDoubtful, Why: raft.WhyForgot})
	cut := trace.LinkSet{From: 2, To: 3, Link: trace.Link{Cut: true}}
	for _, c := range []struct {
		name  string
		story *story
		want  check.Limits
	}{
		{"a kill that the hub has seen", begun().tell(trace.FirstHub, silent).tell(2, restart).hubSends(hub), 0},
		{"a server that stays silent", begun().tell(trace.FirstHub, silent), check.ServerSilent},
		{"a server that has shut down", begun().tell(2, trace.Stopped{}).tell(trace.FirstHub, silent), 0},
		{"a move to another hub", begun().hubSends(otherHub).tell(1, forgot()).tell(2, forgot()).tell(3, forgot()), 0},
		{"a server that the other hub never hears", begun().hubSends(otherHub).tell(1, forgot()).tell(3, forgot()),
			check.ServerSilent},
		{"a kill during a move", begun().tell(2, restart).hubSends(otherHub).tell(1, forgot()).tell(2, forgot()).
			tell(3, forgot()), check.Gaps},
		{"a start with an entry that was not reported", begun().tell(2, startedWith(1, 1, 2)), check.Gaps},
		{"a skipped number", begun().skipNumber(2).tell(2, forgot()).hubSends(hub), check.Gaps},
		{"the number of a repeated cut", begun().tell(3, cut).skipNumber(2).tell(2, forgot()).hubSends(hub), 0},
		{"a copy with an older term and log", begun().tell(2, saved(2, 0, 1, 1), startedWith(1, 1, 0), inDoubt),
			check.RestartedInDoubt},
	} {
		found, checker := c.story.judgeWith(realHeader)
		coverage := check.NewCoverage(realHeader)
		for i := range c.story.evs {
			coverage.Observe(&c.story.evs[i])
		}
		got, inBrowser := checker.Limits()&incomplete, coverage.Limits()&incomplete
		if got != c.want || inBrowser != c.want || len(found) > 0 {
			t.Errorf("%s: the limits are %b, and %b in the web UI; want %b; it reported %q", c.name, got,
				inBrowser, c.want, found)
		}
	}
}

func TestWhatARestartProvesAcrossAGap(t *testing.T) {
	const shorter = "restartsTrue: S2 had saved its log up to index 1 and came back with a log that ends at 0."
	gap := trace.Missed{Count: 5}
	running := []trace.Body{forgot(), forgot(), forgot(), forgot(), forgot(), forgot(), forgot(), forgot()}
	hiddenStart := func(s trace.Started, then ...trace.Body) []trace.Body {
		return append(append([]trace.Body{s}, then...), running...)
	}
	uncommitted := func() *story { return led().tell(1, created(2, 1)).tell(2, appended(2, 2, 1), saved(1, 1, 2, 1)) }
	for _, c := range []struct {
		name, want string
		story      *story
	}{
		{"a committed entry is lost", shorter, led().tell(2, gap, startedWith(5, 0, 0), forgot())},
		{"an uncommitted entry is lost in a later term", "", uncommitted().tell(2, gap, startedWith(2, 0, 1), forgot())},
		{"an uncommitted entry is lost in its own term", "restartsTrue: S2 had saved its log up to index 2",
			uncommitted().tell(2, gap, startedWith(1, 1, 1), forgot())},
		{"the start is in the gap too", shorter, led().hide(2, hiddenStart(startedWith(1, 1, 0))...)},
		{"it is in doubt after such a start", "", led().hide(2, hiddenStart(startedWith(1, 1, 0),
			note(raft.Note{Kind: raft.NoteDoubtful, Why: raft.WhyForgot}))...)},
		{"it has an older term after such a start", "votesKept: S2 had saved term 1 and came back with term 0.",
			led().hide(2, hiddenStart(startedWith(0, 0, 1))...)},
		{"only its leader knows what it has acknowledged", "restartsTrue: S2 had saved its log up to index 7",
			led().tell(2, gap, startedWith(1, 1, 1), forgot(),
				note(raft.Note{Kind: raft.NoteForgot, Peer: 1, Index: 7, To: 1}))},
		{"a leader lacks a committed entry", "leaderCompleteness: S3 leads term 2",
			led().hide(3, candidate(2), saved(2, 3, 0, 0), leader(2))},
	} {
		found, _ := c.story.judgeWith(realHeader)
		all := strings.Join(found, "\n")
		if (all == "") != (c.want == "") || !strings.HasPrefix(all, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, all, c.want)
		}
	}
}
