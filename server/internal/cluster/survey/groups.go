package survey

// This file extends a survey of the first Raft group to the other groups.

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
)

// maxParallelGroups limits how many Raft groups are polled at once.
const maxParallelGroups = 16

// otherGroups tracks whether the members have caught up in the Raft groups other than the first.
// Stopping a server takes it out of all groups, so a rolling restart must wait for each of them.
type otherGroups struct {
	cluster  GroupedCluster
	progress map[string]*Progress // by name
	caughtUp map[string]bool
}

// survey returns a survey of each other group, and adds their problems to first.
func (o *otherGroups) survey(ctx context.Context, first *Survey) []*Survey {
	names, err := first.discover(ctx)
	if err != nil && first.CanCommit {
		first.CanCommit, first.Unknown = false, true
		first.Why = fmt.Sprintf("no server has listed its groups: %v; use --group to check one "+
			"group", o.cluster.Reason(err))
	}
	groups := make([]*Survey, len(names))
	slots := make(chan struct{}, maxParallelGroups)
	var wait sync.WaitGroup
	for i, name := range names {
		slots <- struct{}{}
		wait.Go(func() {
			groups[i] = first.surveyGroup(ctx, name)
			<-slots
		})
	}
	wait.Wait()
	first.include(groups)
	return groups
}

// checkReady returns an error for the first group that has other members than the first group, or
// whose members have not caught up.
func (o *otherGroups) checkReady(first *Survey, groups []*Survey) (late error) {
	for _, g := range groups {
		name, err := g.Group, first.compareMembers(g)
		if err == nil && !o.caughtUp[name] {
			o.progress[name] = cmp.Or(o.progress[name], &Progress{})
			err = g.checkReady(o.progress[name].Goal(g, time.Now()))
		}
		o.caughtUp[name] = err == nil
		if err != nil && late == nil {
			late = fmt.Errorf("group %s: %w; see 'raftarium status --group %s'", name, err, name)
		}
	}
	return late
}

// compareMembers returns an error if the group g has other members than the first group, s.
func (s *Survey) compareMembers(g *Survey) error {
	if s.Leader == 0 || g.ids == nil || reflect.DeepEqual(g.Members, s.Members) {
		return nil
	}
	return fmt.Errorf("the members (%s) or voters (%s) differ from those of the "+
		"first group", humanize.List(g.ids), humanize.List(g.Members.Voters))
}

// surveyGroup surveys another group. It asks no member that has failed to respond about the first
// group, and avoids the metrics, whose size grows with each group.
func (s *Survey) surveyGroup(ctx context.Context, name string) *Survey {
	c := &collector{remote: s.collector.remote, pool: s.Pool, group: name,
		tunnelled: s.collector.tunnelled, asked: map[raft.NodeID]bool{}}
	for _, r := range s.Servers {
		c.asked[r.ID] = !s.Local || r.paused
	}

	c.reports = c.poll(ctx, s.routesTo(name), "")
	g := &Survey{Unknown: true,
		Why: "no server has reported on the group; add one that runs it to --endpoints"}
	if c.newest() != nil {
		c.complete(ctx, true)
		g = c.survey()
		g.verify(ctx)
	}
	g.Group = name

	lacking := 0
	for _, id := range s.ids {
		r := c.find(func(r *report) bool { return r.member == id })
		if text := r.describeMissing(id, name); text != "" {
			g.Mismatches = append(g.Mismatches, text)
			lacking++
		}
	}
	if c.newest() == nil && lacking == len(s.ids) {
		g.Unknown, g.Why = false, "no member runs it"
	}

	if err := s.compareMembers(g); err != nil {
		g.Mismatches = append(g.Mismatches, "In this group, "+err.Error())
	}
	return g
}

// include adds the other groups to the survey of the first one. The worst verdict prevails.
func (s *Survey) include(groups []*Survey) {
	for _, g := range groups {
		s.Cuts = append(s.Cuts, cutsIn(g.Group, g.statuses)...)

		// Servers repeat the first group's texts in every group.
		g.Mismatches = slices.DeleteFunc(g.Mismatches, func(text string) bool {
			return slices.Contains(s.Mismatches, text)
		})
		if !g.CanCommit || len(g.Mismatches) > 0 {
			s.Groups = append(s.Groups, g)
		}

		isFirstProblem := !g.CanCommit && s.CanCommit
		isFirstKnownFailure := !g.CanCommit && !g.Unknown && s.Unknown
		isFirstSplit := g.split && !s.split
		if isFirstProblem || isFirstKnownFailure || isFirstSplit {
			s.CanCommit, s.Unknown, s.split, s.partial = false, g.Unknown, g.split, true
			s.Why = "group " + g.Group + ": " + g.Why
		}
	}
}

// DescribeGroups returns a paragraph for each problem in s.Groups. Groups with the same problem
// share a paragraph.
func (s *Survey) DescribeGroups() (paragraphs []string) {
	names := map[string][]string{}
	for _, g := range s.Groups {
		verdict := "has a warning"
		if g.Unknown {
			verdict = "is in an unknown state: " + g.Why
		} else if !g.CanCommit {
			verdict = g.Inability() + ": " + g.Why
		}
		text := strings.Join(append([]string{verdict}, g.Mismatches...), ".\n  ")
		if names[text] == nil {
			paragraphs = append(paragraphs, text)
		}
		names[text] = append(names[text], g.Group)
	}
	for i, text := range paragraphs {
		subject := "The group "
		if len(names[text]) > 1 {
			subject = "Each of the groups "
		}
		paragraphs[i] = subject + strings.Join(names[text], ", ") + " " + text
	}
	return paragraphs
}
