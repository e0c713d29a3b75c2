package groupsync

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

type ids = []raft.NodeID

// view is what one server reports. Its log ends at index 10, unless it is empty.
type view struct {
	voters, outgoing, learners    ids
	index, commit                 raft.Index
	doubtful, leads, lacks, empty bool
}

func (v view) config() *wire.Configuration {
	return new(wire.ConfigurationOf(&raft.Configuration{Voters: v.voters, Outgoing: v.outgoing, Learners: v.learners}))
}

type views map[raft.NodeID]view

func (all views) poll(group string, asked ids) (reports []Report) {
	for _, id := range asked {
		v, responds := all[id]
		r := Report{ID: id, Lacks: v.lacks, Catalog: group == "listed"}
		if responds && !v.lacks {
			n := wire.NodeStatus{LastIndex: 10, CommitIndex: v.commit, ConfigIndex: &v.index, Doubtful: v.doubtful}
			if v.leads {
				n.Role = "leader"
			}
			if v.empty {
				n.LastIndex = 0
			}
			r.Status = &wire.Metadata{ID: id, Configuration: *v.config(), Nodes: []wire.NodeStatus{n}}
		}
		reports = append(reports, r)
	}
	return reports
}

func TestCurrentNeedsACommittedConfigurationOnAMajority(t *testing.T) {
	three, two := view{voters: ids{1, 2, 3}, index: 5, commit: 5}, view{voters: ids{2, 3}, index: 7, commit: 7}
	uncommitted := view{voters: ids{1, 2, 3}, index: 9, commit: 8}
	joint := view{voters: ids{1, 2}, outgoing: ids{1, 3}, index: 5, commit: 5}
	for name, test := range map[string]struct {
		views
		want string
	}{
		"a majority agrees":        {views{1: three, 2: three}, "[S1 S2 S3]"},
		"isolated":                 {views{1: three}, "none"},
		"missed its removal":       {views{1: three, 2: two, 3: two}, "[S2 S3]"},
		"a wiped founder":          {views{1: {voters: ids{1}, commit: 2, doubtful: true}, 2: three, 3: three}, "[S1 S2 S3]"},
		"uncommitted":              {views{1: uncommitted, 2: uncommitted}, "none"},
		"the same voters again":    {views{1: three, 2: uncommitted}, "none"},
		"joint":                    {views{1: joint, 2: joint}, "none"},
		"a newly founded cluster":  {views{1: three, 2: {voters: ids{2}, commit: 3}}, "none"},
		"two clusters are current": {views{1: three, 2: {voters: ids{2}, index: 3, commit: 3}, 3: {voters: ids{3}, index: 9, commit: 9}}, "none"},
	} {
		got := "none"
		if c := Current(test.poll, test.views[1].config(), ids{2}); c != nil {
			got = fmt.Sprint(c.Voters)
		}
		if got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestAPollFromAnEarlierTermIsDiscarded(t *testing.T) {
	was := raft.Status{Term: 3, Config: (&raft.Configuration{Voters: ids{1, 2}}).Pack()}
	is, want := was, view{voters: ids{1}}.config()
	if c := NextChange(&was, &is, want); c == nil || fmt.Sprint(c.Vote, c.Remove) != "[S1] [S2]" {
		t.Errorf("in the same term: %+v", c)
	}
	is.Term = 5
	if c := NextChange(&was, &is, want); c != nil {
		t.Errorf("in a later term: %+v", c)
	}
}

func TestAReplacementNamesItsObstacle(t *testing.T) {
	learner := view{voters: ids{1}, learners: ids{2}, index: 5, commit: 10}
	leader, done := learner, view{voters: ids{2}, index: 9, commit: 9}
	leader.leads, done.leads = true, true
	empty := view{voters: ids{1}, empty: true}
	for _, test := range []struct {
		group string
		views
		ready, committed string
	}{
		{"a", views{1: leader, 2: {lacks: true}}, "S2 does not run the group a", "S2 does not run the group a"},
		{"listed", views{1: leader, 2: {lacks: true}}, "S2 has not started", "S2 has not started"},
		{"a", views{1: leader, 2: empty}, "in the group a: it has 0 of 10", "in the group a: it has 0 of 10"},
		{"a", views{1: leader, 2: learner}, "<nil>", "which S1 leads, has not committed"},
		{"a", views{1: leader}, "<nil>", "S2 does not respond"},
		{"a", views{1: empty, 2: empty}, "<nil>", "the group a has no leader"},
		{"listed", views{1: empty, 2: empty}, "may still need S1", "has no leader"},
		{"a", views{1: learner, 2: learner}, "may still need S1", "has no leader"},
		{"a", views{2: {voters: ids{3}}, 3: leader}, "<nil>", "which S3 leads"},
		{"a", views{2: done}, "<nil>", "<nil>"},
	} {
		ready := CheckReady(test.poll, test.group, learner.config(), &raft.Change{Vote: ids{2}, Remove: ids{1}})
		committed := CheckCommitted(test.poll, test.group, done.config(), ids{1})
		if !strings.Contains(fmt.Sprint(ready), test.ready) || !strings.Contains(fmt.Sprint(committed), test.committed) {
			t.Errorf("%+v:\nready: %v\ncommitted: %v", test, ready, committed)
		}
	}
}

func TestOnlyAGroupThatNeverHadDataIsUnused(t *testing.T) {
	empty, lacks, complete := view{empty: true}, view{lacks: true}, wire.Record{AllGroups: true}
	for name, test := range map[string]struct {
		group string
		views
		first wire.Record
	}{
		"unused":                    {"a", views{1: empty, 2: lacks}, complete},
		"about to start":            {"a", views{1: empty, 2: empty, 3: lacks}, complete},
		"in the catalog":            {"listed", views{1: empty, 2: lacks}, complete},
		"a removed server has data": {"a", views{1: empty, 2: lacks, 3: {}}, complete},
		"in the inventory":          {"a", views{1: empty, 2: lacks}, wire.Record{AllGroups: true, Groups: []string{"a"}}},
		"an incomplete inventory":   {"a", views{1: empty, 2: lacks}, wire.Record{}},
	} {
		if got := IsUnused(test.poll, test.group, &test.first, ids{1, 2}, ids{1, 2, 3}); got != (name == "unused") {
			t.Errorf("%s: IsUnused returns %v", name, got)
		}
	}
}
